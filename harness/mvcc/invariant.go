package mvcc

import (
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
)

// liveSnapshots are the protected snapshots of transactions, for the invariant that
// the vacuum removes nothing that one of them sees. They are kept with
// invariants.Enabled only.
type liveSnapshots struct {
	mu   sync.Mutex
	last int
	all  map[int]core.Snapshot
}

// add notes s, which is protected until it is removed.
func (l *liveSnapshots) add(s core.Snapshot) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all == nil {
		l.all = map[int]core.Snapshot{}
	}
	l.last++
	l.all[l.last] = s
	return l.last
}

func (l *liveSnapshots) remove(i int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.all, i)
}

// mustNotSee panics if a snapshot sees one of the versions that p removes. (A transaction that deleted it
// itself has not committed.)
func mustNotSee[V any](p *pass, removed []version[V]) {
	if !invariants.Enabled {
		return
	}
	p.live.mu.Lock()
	defer p.live.mu.Unlock()
	for _, i := range slices.Sorted(maps.Keys(p.live.all)) { // in an order that repeats
		for _, v := range removed {
			s, visible := p.live.all[i], []bool{false}
			err := core.VisibleBatch(s, []core.Version{{Xmin: v.xmin, Xmax: v.xmax}}, visible)
			// Only a serializable transaction is an owner here. Its protection ends when anyone finishes its xid.
			_, owner, _, _, _ := s.Parts()
			if (err != nil || visible[0]) && (owner == core.None || core.IsActive(p.m, owner)) {
				panic(fmt.Sprintf("mvcc: vacuum removes a version created by xid %d and deleted by %d, "+
					"although a snapshot with bound %d still sees that version", v.xmin, v.xmax, s.Bound()))
			}
		}
	}
}
