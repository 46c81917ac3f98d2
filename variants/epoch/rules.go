package epoch

import (
	"slices"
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
}

// covers reports whether r covers x, which has aborted at this CSN.
func (r *rule) covers(x core.Xid, abort uint64) bool {
	return x < r.below && abort <= r.at && r.pinned.count(x) == 0
}

// A pruneList is the prunes of a directory whose aborts may still be in the log. The holder of
// the turn appends to it, and a sweep removes the first rules.
type pruneList struct {
	rules   []rule   // ascending in at and csn; later directories append to the same array
	below   core.Xid // not below the bound of any of them
	pending *prune   // the prune whose caller has the turn, or nil. No sweep applies it
	sweep   *sweep   // that is under way, or nil
}

// reaches reports whether a prune may cover x, or a larger xid.
func (l *pruneList) reaches(x core.Xid) bool { return x < l.below || l.pending != nil }

func (l *pruneList) add(rules []rule) {
	for _, r := range rules {
		if r.from < r.below {
			l.rules, l.below = append(l.rules, r), max(l.below, r.below)
		}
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

// listed returns the CSN of the first rule that covers x, which has aborted at this CSN, or never.
func (l *pruneList) listed(x core.Xid, abort uint64) uint64 {
	if x >= l.below {
		return never
	}
	for i := sort.Search(len(l.rules), func(i int) bool { return l.rules[i].at >= abort }); i < len(l.rules); i++ {
		if r := &l.rules[i]; r.covers(x, abort) {
			return r.csn
		}
	}
	return never
}

// whole returns the CSN of a rule that is the first to cover each abort in [from, end), if it finds
// one quickly. lastAbort is the largest CSN of these aborts.
func (l *pruneList) whole(from, end core.Xid, lastAbort uint64) (csn uint64, ok bool) {
	for _, r := range l.rules[:min(len(l.rules), look)] {
		if r.below > from {
			return r.csn, r.below >= end && r.at >= lastAbort && r.pinned.oldest() >= uint64(end)
		}
	}
	return never, false
}

// forgottenAt returns the CSN at which a prune of d forgets x, whose word w is aborted; or never,
// and then none of them does so at or below at.
func (d *directory) forgottenAt(x core.Xid, w word, at uint64) uint64 {
	abort, p := w.number(), d.prunes.pending
	if csn := d.prunes.listed(x, abort); csn != never || p == nil {
		return csn
	}
	if slices.ContainsFunc(p.rules, func(r rule) bool { return r.covers(x, abort) }) {
		if csn := d.m.verdict(p, at); abort < csn {
			return csn
		}
	}
	return never
}
