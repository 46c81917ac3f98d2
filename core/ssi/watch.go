package ssi

import (
	"cmp"
	"slices"
)

// A watchList names the collections and scopes that the oldest open transactions have read. It never changes.
//
// For example, a job scans its tenant, and 30,000 other tenants then commit. A ring has no room to keep them apart, so
// it merges them into one summary of the collection. That summary also covers the job's tenant, and the job would
// fail. So before a ring merges names, it starts a separate summary for each scope of the list.
//
// Read sets are private, and a commit may not lock another bucket. So a ring only asks for a list, and the commit
// builds it after it has released its locks. The ring asks early: a record is then summarized under a list that is
// newer than the record, unless a few very large commits overtake that list.
//
// Safety does not depend on the list. A watched summary starts as the worst case of those that covered its scope, and
// those still get every record. So a ring may start or stop watching any scope at any time.
type watchList struct {
	csn    uint64 // of a commit before the list was built
	scopes []watchedScope
}

type watchedScope struct {
	at   uint64 // the CSN of the reader's snapshot
	name scopeName
}

func (l *watchList) olderThan(csn uint64) bool { return l == nil || l.csn < csn }

// needsWatchList reports whether s may soon merge records that are newer than the tracker's list.
func (s *shelf) needsWatchList(k *Tracker) bool {
	crowded := len(s.summaries.byName) >= len(s.summaries.byKey) // half of the room for tenants is in use
	return crowded && k.watchList.Load().olderThan(s.in(s.next+s.mask/2).csn)
}

// renewWatchList follows the commit with this CSN. The caller holds no lock.
//
// Concurrent callers wait for one of them. If they went on while that one stalls, they would overtake the list.
func (k *Tracker) renewWatchList(csn uint64) {
	old := k.watchList.Load()
	k.renewing.Lock()
	defer k.renewing.Unlock()
	if k.watchList.Load() == old && old.olderThan(csn) {
		k.watchList.Store(&watchList{csn, k.oldestScopes()})
	}
}

// oldestScopes returns up to sizes.watched scopes. A scope counts once for each transaction that has read in it.
func (k *Tracker) oldestScopes() (scopes []watchedScope) {
	most, cutoff, seen := k.sizes.watched, uint64(never), map[uint64]bool{}
	keepOldest := func() {
		if len(scopes) > most {
			slices.SortStableFunc(scopes, func(a, b watchedScope) int { return cmp.Compare(a.at, b.at) })
			scopes, cutoff = scopes[:most], scopes[most-1].at
		}
	}
	for i := range k.buckets {
		b := &k.buckets[i]
		if !k.unlocked {
			b.mu.Lock()
		}
		for t := b.txs.Read().first; t != nil && t.at < cutoff; t = t.next {
			clear(seen)
			for _, keys := range [...][]key{t.reads.wholes, t.reads.singles} {
				for j := 0; j < len(keys) && len(seen) < most; j++ {
					if of := &keys[j]; !seen[of.whole] {
						seen[of.whole], scopes = true, append(scopes, watchedScope{t.at, nameOf(of)})
					}
				}
			}
			if len(scopes) >= 2*most {
				keepOldest()
			}
		}
		k.leave(b)
	}
	keepOldest()
	return scopes
}

// watch keeps a summary for exactly the scopes of the list. No transaction needs the records up to the CSN h.
func (s *summaries) watch(list *watchList, h uint64) {
	watched := map[scopeName]summary{}
	for _, scope := range list.scopes {
		var worst summary
		for _, sum := range s.ofName(scope.name) {
			worst = summary{
				lastWriter: max(worst.lastWriter, sum.lastWriter), lastIn: max(worst.lastIn, sum.lastIn),
				lastPivot: max(worst.lastPivot, sum.lastPivot), firstOut: min(worst.outAfter(h), sum.outAfter(h)),
			}
		}
		watched[scope.name] = worst
	}
	s.watched, s.watchedAt = watched, list.csn
}
