// Package prunes describes which aborts have been pruned, and at which CSN. A pruned xid counts as committed, because
// the store has removed its rows. That changes what snapshots see, so all aborts of one prune must change at one CSN.
//
// The obvious prune rewrites each aborted word. That cannot be atomic, and it takes time in
// proportion to the aborts. Here a prune publishes one Rule and then commits like a transaction.
// Readers of an aborted word consult the rules, and compaction rewrites the words later.
//
//	I10 A prune's rule enters the directory before the prune obtains its CSN. So every snapshot
//	    at that CSN or above has the rule (I5). A reader of a covered abort pushes an undecided
//	    prune, as it would a transaction. A rule stays until a sweep has rewritten what it covers.
package prunes

import (
	"sort"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/guards"
)

// A Rule covers the aborts below an xid that had happened by a CSN and were not pinned. An abort is
// pruned by the first rule that covers it.
type Rule struct {
	From, Below core.Xid // the range to rewrite; earlier rules cover the aborts below From
	LastAbort   uint64   // the rule covers aborts up to this CSN
	CSN         uint64   // the CSN at which the prune took effect
	pinned      *pinSet
	pinChanges  uint64 // Pins.changes at the time of pinned
	span        span
	parts       deferrals // the deferred prunes that the rule combines, or nil; it covers only their union
}

// Pinned reports whether x was pinned when r was made.
func (r *Rule) Pinned(x core.Xid) bool { return r.pinned.count(x) != 0 }

// spans reports whether r, ignoring pins, covers every xid less than end that had aborted by the given CSN.
func (r *Rule) spans(end core.Xid, abort uint64) bool {
	return end <= r.Below && abort <= r.LastAbort && (r.parts == nil || r.parts.cover(end, abort))
}

// covers reports whether r covers x, which aborted at the given CSN.
func (r *Rule) covers(x core.Xid, abort uint64) bool { return r.spans(x+1, abort) && !r.Pinned(x) }

// coversAll reports whether r covers every xid in [from, end) that had aborted by the given CSN.
func (r *Rule) coversAll(from, end core.Xid, abort uint64) bool {
	return r.spans(end, abort) && r.pinned.first(from) >= end
}

// A List is all the state of pruning. It is part of the commit log's directory. Apart from its pins, it is
// immutable once published: a thread changes a copy, and publishes that with the next directory.
type List struct {
	rules   []Rule   // ascending in LastAbort and CSN; later lists append to the same array
	below   core.Xid // no rule covers this xid or a larger one
	pending *Pending // the prune that is under way, or nil; no sweep applies it
	few     int

	// Only the holder of the maintenance mutex changes these, except that any thread may remove deferrals to run them.
	deferred deferrals    // later lists append to the same array
	Granted  guards.Grant // the guard of the last RetainSnapshot that succeeded
	pins     *atomic.Pointer[Pins]
}

// NewList returns an empty list, whose method AllPrunedAt reads at most the given number of rules.
func NewList(few int) List {
	l := List{few: few}
	l.SetPins(&Pins{oldest: NoPin})
	return l
}

// Rules returns the rules of the completed prunes that no sweep has applied yet, oldest first.
func (l *List) Rules() []Rule { return l.rules }

// UpTo returns how many rules have a CSN of at most csn.
func (l *List) UpTo(csn uint64) int {
	return sort.Search(len(l.rules), func(i int) bool { return l.rules[i].CSN > csn })
}

// Drop removes the first n rules.
func (l *List) Drop(n int) {
	if l.rules = withoutFirst(l.rules, n); l.rules == nil {
		l.below = 0
	}
}

// MayCover reports whether a prune may cover x or a larger xid.
func (l *List) MayCover(x core.Xid) bool { return x < l.below || l.pending != nil }

// PrunedAt takes an aborted xid, the CSN of its abort and the CSN of a snapshot. It returns the CSN of the prune that
// covers x, or Never. It pushes an undecided prune, so after Never, x stays unpruned for that snapshot.
func (l *List) PrunedAt(x core.Xid, abort, snapshot uint64) uint64 {
	if x < l.below {
		later := l.rules[sort.Search(len(l.rules), func(i int) bool { return l.rules[i].LastAbort >= abort }):]
		if r := firstCovering(later, x, abort); r != nil {
			return r.CSN
		}
	}
	if p := l.pending; p != nil && p.rule.covers(x, abort) {
		if csn := p.Push(snapshot); abort < csn {
			return csn
		}
	}
	return clock.Never
}

// firstCovering returns the first of the rules that covers x, which aborted at the given CSN, or nil. It skips
// a run of rules in one step if their limits are too low, or if x was pinned during all of them.
func firstCovering(rules []Rule, x core.Xid, abort uint64) *Rule {
	n := len(rules)
	if n == 0 {
		return nil
	}
	last := &rules[n-1]
	start := max(0, n-last.span.length)
	if r := firstCovering(rules[:start], x, abort); r != nil {
		return r
	}
	if last.span.maxBelow <= x || last.pinned.pinnedSince(x, rules[start].pinChanges) {
		return nil
	}
	if r := firstCovering(rules[start:n-1], x, abort); r != nil || !last.covers(x, abort) {
		return r
	}
	return last
}

// AllPrunedAt is a shortcut for calling PrunedAt on each abort in [from, end). It takes the largest CSN of these
// aborts. It succeeds only if the first few rules show that all have the same result.
func (l *List) AllPrunedAt(from, end core.Xid, abort uint64) (csn uint64, ok bool) {
	if from < l.below {
		for _, r := range l.rules[:min(len(l.rules), l.few)] {
			if r.Below > from {
				return r.CSN, r.coversAll(from, end, abort)
			}
		}
		return clock.Never, false
	}
	if l.pending == nil {
		return clock.Never, true
	}
	csn = l.pending.Push(0)
	return csn, l.pending.rule.coversAll(from, end, abort) && abort < csn
}

// A Mark says which xids the next prune has to read in order to count its aborts.
type Mark struct {
	below    core.Xid // the xids below it have finished and their aborts are pruned or pinned, except in [from, to)
	from, to core.Xid // the range in which pins were removed since the last prune
}

// Unread returns the two ranges below limit that the next prune has to read. Either may be empty.
func (m *Mark) Unread(limit core.Xid) [2][2]core.Xid {
	return [2][2]core.Xid{{m.from, min(m.to, limit)}, {m.below, limit}}
}

// First returns the first xid that the next prune has to read.
func (m *Mark) First() core.Xid {
	if m.from < m.to {
		return m.from
	}
	return m.below
}

// Advance records that a prune has left only pinned aborts below x.
func (m *Mark) Advance(x core.Xid) { m.below, m.from = max(m.below, x), max(m.from, x) }

// unpin records that x may have lost its last pin.
func (m *Mark) unpin(x core.Xid) {
	switch {
	case x >= m.below:
	case m.from >= m.to:
		m.from, m.to = x, x+1
	default:
		m.from, m.to = min(m.from, x), max(m.to, x+1)
	}
}
