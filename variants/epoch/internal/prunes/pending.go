package prunes

import (
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/status"
)

// A Pending is a prune that is under way. Like a transaction, it has a status word. The word holds a lower bound that
// readers push until the prune is decided, and then Pruned with the prune's CSN.
type Pending struct {
	Cell     status.Cell
	words    *status.Words
	rule     Rule // rule.CSN is unset; the CSN is in Cell
	deferred bool // any thread may complete it; otherwise only the PruneAborted that made it
}

// NewPending returns a prune of the xids in [settled, below) that have aborted by the CSN lastAbort. It spares the pins
// of l.
func (l *List) NewPending(words *status.Words, settled, below core.Xid, lastAbort uint64) *Pending {
	pins := *l.Pins()
	pins.flush()
	return &Pending{words: words, rule: Rule{From: max(pins.Mark.First(), settled), Below: below, LastAbort: lastAbort, pinned: pins.set, pinChanges: pins.changes}}
}

// Pending returns the prune that is under way, or nil.
func (l *List) Pending() *Pending { return l.pending }

// Start makes p the prune that is under way.
func (l *List) Start(p *Pending) { l.pending = p }

// Finish replaces the pending prune by its rule r. Only the thread that started the prune may append to the shared
// array of rules. Any other thread sets helper to true, and appends to a copy.
func (l *List) Finish(r Rule, helper bool) {
	if l.pending = nil; helper {
		l.rules = slices.Clip(l.rules)
	}
	if r.From < r.Below {
		r.span = newSpan(r.Below, len(l.rules), func(i int) span { return l.rules[i].span })
		l.rules, l.below = append(l.rules, r), max(l.below, r.Below)
	}
}

// Deferred reports whether p was started by StartDeferred. p may be nil.
func (p *Pending) Deferred() bool { return p != nil && p.deferred }

func (p *Pending) Load() status.Word { return status.Word(p.Cell.Load()) }

// Decide gives p the CSN fence+1. The caller has loaded p's word w, and then called Clock.Fence (I1). Decide fails if a
// reader has pushed since the load. If w shows that p is already decided, it returns true.
func (p *Pending) Decide(w status.Word, fence uint64) bool {
	return w.State() == status.Pruned || p.Cell.CompareAndSwap(uint64(w), uint64(status.New(status.Pruned, fence+1)))
}

// Rule returns the rule of p. p must be decided.
func (p *Pending) Rule() Rule {
	r := p.rule
	r.CSN = p.Load().CSN()
	r.LastAbort = min(r.LastAbort, r.CSN-1)
	return r
}

// Push returns the CSN of p. If p is undecided, Push returns Never, and p will take effect above csn.
func (p *Pending) Push(csn uint64) uint64 {
	if w := p.words.LoadAndPush(&p.Cell, csn); w.State() == status.Pruned {
		return w.CSN()
	}
	return clock.Never
}

// A deferral d is a prune that waits for the guards up to d.csn. It covers the xids under d.below that had aborted by
// d.csn.
type deferral struct {
	below core.Xid
	csn   uint64
	span  span
}

// deferrals ascend in csn.
type deferrals []deferral

// cover reports whether one of ds covers every xid less than end that had aborted by the given CSN. It takes O(log n).
func (ds deferrals) cover(end core.Xid, abort uint64) bool {
	for i := len(ds) - 1; i >= 0 && ds[i].csn >= abort; {
		switch d := &ds[i]; {
		case end <= d.below:
			return true
		case end <= d.span.maxBelow:
			i--
		default:
			i -= d.span.length
		}
	}
	return false
}

// maxBelow returns an xid limit that is at least that of each of ds.
func (ds deferrals) maxBelow() (below core.Xid) {
	for i := len(ds) - 1; i >= 0; i -= ds[i].span.length {
		below = max(below, ds[i].span.maxBelow)
	}
	return below
}

func (ds deferrals) before(csn uint64) int {
	return sort.Search(len(ds), func(i int) bool { return ds[i].csn >= csn })
}

// Defer appends a prune that waits for the guards up to csn, and abandons the pending one, if any.
// Deferrals are never merged: RetainSnapshot may yet add a guard that only the later one waits for.
func (l *List) Defer(below core.Xid, csn uint64) {
	s := newSpan(below, len(l.deferred), func(i int) span { return l.deferred[i].span })
	l.pending, l.deferred = nil, append(l.deferred, deferral{below, csn, s})
}

// Waiting returns the number of deferred prunes.
func (l *List) Waiting() int { return len(l.deferred) }

// WaitsFor returns the CSN up to which the i-th deferred prune waits for guards.
func (l *List) WaitsFor(i int) uint64 { return l.deferred[i].csn }

// Ready returns how many deferred prunes can run if the oldest guard has this CSN.
func (l *List) Ready(oldestGuard uint64) int { return l.deferred.before(oldestGuard) }

// StartDeferred replaces the first n deferred prunes by one pending prune. It takes O(log n): during a
// longer step, other threads could keep replacing the directory and starve the caller's Release.
func (l *List) StartDeferred(words *status.Words, settled core.Xid, n int) {
	last, maxBelow := l.deferred[n-1], l.deferred[:n].maxBelow()
	p := l.NewPending(words, settled, maxBelow, last.csn)
	p.deferred = true
	if last.below < maxBelow { // otherwise the last deferral covers everything that the others do
		p.rule.parts = l.deferred[:n]
	}
	l.pending, l.deferred = p, withoutFirst(l.deferred, n)
}

// withoutFirst removes n elements from a list in O(1). If the list's array has become much too large,
// the next append moves the list to a new one.
func withoutFirst[T Rule | deferral](list []T, n int) []T {
	switch list = list[n:]; {
	case len(list) == 0:
		return nil
	case cap(list) > 4*len(list):
		return slices.Clip(list)
	}
	return list
}
