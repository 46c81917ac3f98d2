package epoch

import (
	"sort"

	"xidlab/core"
)

// A rule describes aborts that a prune forgets: those below a bound that were not pinned and had
// happened by a CSN. An abort is forgotten by the first rule that covers it.
type rule struct {
	from, below core.Xid // earlier rules cover what this one would below from
	at          uint64   // the last CSN of an abort that it covers
	csn         uint64   // of the prune
	pinned      *pinSet
	parts       deferrals // if not nil, the rule covers only what one of these does
}

// spans reports whether r, apart from pins, covers the xids below end that have aborted by the CSN last.
func (r *rule) spans(end core.Xid, last uint64) bool {
	return end <= r.below && last <= r.at && (r.parts == nil || r.parts.cover(end, last))
}

// covers reports whether r covers x, which has aborted at this CSN.
func (r *rule) covers(x core.Xid, abort uint64) bool {
	return r.spans(x+1, abort) && r.pinned.count(x) == 0
}

// coversAll reports whether r covers every xid in [from, end) that has aborted by the CSN last.
func (r *rule) coversAll(from, end core.Xid, last uint64) bool {
	return r.spans(end, last) && r.pinned.first(from) >= uint64(end)
}

// A pruneList is the prunes of a directory that wait, or whose aborts may still be in the log, and
// what a new prune has to know. A prune appends its rule, and a sweep removes the first ones.
type pruneList struct {
	rules   []rule   // ascending in at and csn; later directories append to the same array
	below   core.Xid // not below the bound of any of them
	pending *prune   // the prune that is under way, or nil. No sweep applies it
	sweep   *sweep   // that is under way, or nil

	// Only the holder of the maintenance mutex changes these, except that any thread takes
	// the first deferrals out to run them.
	deferred  deferrals // later directories append to the same array
	granted   grant     // the last RetainSnapshot that has succeeded
	pins      *pinSet
	oldestPin uint64 // or noPin
	pruned    prunedMark
}

// newRule returns the rule of a prune that takes effect next after d.
func (d *directory) newRule(below core.Xid, at uint64) rule {
	return rule{from: max(d.prunes.pruned.first(), d.settled), below: below, at: at, pinned: d.prunes.pins}
}

// reaches reports whether a prune may cover x, or a larger xid.
func (l *pruneList) reaches(x core.Xid) bool { return x < l.below || l.pending != nil }

func (l *pruneList) add(r rule) {
	if r.from < r.below {
		l.rules, l.below = append(l.rules, r), max(l.below, r.below)
	}
}

// drop removes the first n rules.
func (l *pruneList) drop(n int) {
	if l.rules = l.rules[n:]; len(l.rules) == 0 {
		l.rules, l.below = nil, 0
	}
}

// upTo returns how many rules have a CSN of at most n.
func (l *pruneList) upTo(n uint64) int {
	return sort.Search(len(l.rules), func(i int) bool { return l.rules[i].csn > n })
}

// forgottenAt returns the CSN at which a prune of d forgets x, whose word w is aborted; or never,
// and then none of them does so at or below at.
func (d *directory) forgottenAt(x core.Xid, w word, at uint64) uint64 {
	abort, l := w.number(), &d.prunes
	if x < l.below {
		for _, r := range l.rules[sort.Search(len(l.rules), func(i int) bool { return l.rules[i].at >= abort }):] {
			if r.covers(x, abort) {
				return r.csn
			}
		}
	}
	if p := l.pending; p != nil && p.rule.covers(x, abort) {
		if csn := d.m.verdict(p, at); abort < csn {
			return csn
		}
	}
	return never
}

// forgetsAll returns the CSN that forgottenAt has for every abort in [from, end), if a look at a few
// rules shows it. last is the largest CSN of these aborts.
func (d *directory) forgetsAll(from, end core.Xid, last uint64) (csn uint64, ok bool) {
	const few = 16
	l := &d.prunes
	if from < l.below {
		for _, r := range l.rules[:min(len(l.rules), few)] {
			if r.below > from {
				return r.csn, r.coversAll(from, end, last)
			}
		}
		return never, false
	}
	if l.pending == nil {
		return never, true
	}
	csn = d.m.verdict(l.pending, 0)
	return csn, l.pending.rule.coversAll(from, end, last) && last < csn
}
