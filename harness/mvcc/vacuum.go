package mvcc

import (
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
)

// Vacuum removes versions that nobody can see, and returns how many. Any number
// may run beside everything else.
//
// It may remove a version
//   - whose creator has aborted: no snapshot includes it, and whoever rolled it
//     back has no business with it any more;
//   - whose deleter has committed and is below the bound that OldestRequired gave
//     before the first latch was taken. The bound is above no active xid and no xid
//     that committed after the snapshot of a live guard or of a registered
//     transaction: so the deleter had committed, before each of these snapshots,
//     which include it, and so does every later one. Nothing is read through other
//     snapshots; BeginAt asks the manager for a guard, who knows what bound it gave.
//
// A deleter that has aborted is taken off its version. Then no version names an xid
// that had aborted below the bound: it had finished when the bound was given, so
// what it wrote was there, and nobody will ever get an xid below. So these are for
// PruneAborted to forget; one that names them now would be taken for committed.
//
// Without a Retainer nobody knows what snapshots there are: then what has aborted
// is removed, and nothing forgotten.
func (s *Store[V]) Vacuum() (removed int) {
	var bound core.Xid // None: nothing is below
	if s.retainer != nil {
		bound, _ = s.retainer.OldestRequired()
	}
	for _, t := range s.scopes.Load().all {
		removed += sweep(&t.rows, s, bound)
		sweep(&t.claims, s, bound) // they are counted with their rows
	}
	if s.retainer != nil && s.pruner != nil {
		s.pruner.PruneAborted(bound)
	}
	return removed
}

// sweep is the vacuum of one table.
func sweep[V, W any](t *table[V], s *Store[W], bound core.Xid) (removed int) {
	for i := range t.stripes {
		removed += sweepStripe(&t.stripes[i], s, bound)
	}
	return removed
}

func sweepStripe[V, W any](st *stripe[V], s *Store[W], bound core.Xid) (removed int) {
	st.latch.Lock()
	defer st.latch.Unlock()
	d := st.data.Write()
	for _, p := range d.places() {
		c := d.chains[p]
		kept := c.versions[:0]
		for _, v := range c.versions {
			if s.m.Status(v.xmin) == core.Aborted {
				continue
			}
			if v.xmax != core.None {
				switch s.m.Status(v.xmax) {
				case core.Aborted:
					v.xmax, v.deletion = core.None, 0
				case core.Committed:
					if v.xmax < bound {
						s.live.mustNotSee(v.xmin, v.xmax)
						c.buried = max(c.buried, v.deletion)
						continue
					}
				}
			}
			kept = append(kept, v)
		}
		removed += len(c.versions) - len(kept)
		clear(c.versions[len(kept):])
		c.versions = kept
		if len(kept) == 0 && (c.buried == 0 || !s.opt.Buried) {
			delete(d.chains, p)
		}
	}
	return removed
}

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

// mustNotSee panics if a snapshot sees the version. (A transaction that deleted it
// itself has not committed.)
func (l *liveSnapshots) mustNotSee(xmin, xmax core.Xid) {
	if !invariants.Enabled {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, i := range slices.Sorted(maps.Keys(l.all)) { // in an order that repeats
		if s := l.all[i]; core.Visible(s, xmin, xmax) {
			panic(fmt.Sprintf("mvcc: the vacuum removes a version of xid %d, deleted by %d, which a snapshot with bound %d sees", xmin, xmax, s.Bound()))
		}
	}
}
