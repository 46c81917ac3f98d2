package mvcc

import (
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
)

// Vacuum removes the versions that no snapshot can see, and returns their number. It
// may run concurrently with all operations, including other vacuums.
//
// It removes a version in two cases:
//   - Its creator aborted, so no snapshot includes it.
//   - Its deleter committed and is below the horizon, which Vacuum gets from
//     OldestRequired before it takes any latch. The horizon is at or below every
//     active xid, and every xid that committed after the snapshot of a live guard or
//     registered transaction. The deletion is therefore visible to all those
//     snapshots and to later ones. The store reads through no other snapshots:
//     BeginAt needs a guard, which the manager refuses if the horizon has passed the
//     snapshot.
//
// Vacuum also clears aborted deleters. After that, no version refers to an aborted
// xid below the horizon: such a transaction had finished writing before the scan,
// and no new xid is that low. PruneAborted can then forget these xids, which makes
// them count as committed.
//
// Without a Retainer the live snapshots are unknown, so Vacuum removes only aborted
// versions and prunes nothing.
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
	d.dirty = slices.DeleteFunc(d.dirty, func(p place) bool {
		c := d.chains.get(p)
		removed += sweepChain(c, s, bound)
		if len(c.versions) == 0 && (c.buried == 0 || !s.opt.Buried) {
			d.chains.remove(p)
		}
		return !c.dirty
	})
	return removed
}

// sweepChain leaves c dirty if a later vacuum may find more to do without a further write.
func sweepChain[V, W any](c *chain[V], s *Store[W], bound core.Xid) (removed int) {
	kept, dirty := c.versions[:0], false
	for _, v := range c.versions {
		creator := s.status(v.xmin, &v.xminCommitted)
		if creator == core.Aborted {
			continue
		}
		if v.xmax != core.None {
			switch s.status(v.xmax, &v.xmaxCommitted) {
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
		kept, dirty = append(kept, v), dirty || creator != core.Committed || v.xmax != core.None
	}
	removed = len(c.versions) - len(kept)
	clear(c.versions[len(kept):])
	c.versions, c.dirty = kept, dirty
	return removed
}

// status asks the manager about x unless the hint bit is set, and updates the bit.
func (s *Store[V]) status(x core.Xid, committed *bool) core.Status {
	if *committed {
		return core.Committed
	}
	status := s.m.Status(x)
	*committed = status == core.Committed
	return status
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
			panic(fmt.Sprintf("mvcc: vacuum removes a version created by xid %d and deleted by %d, although a snapshot with bound %d still sees that version", xmin, xmax, s.Bound()))
		}
	}
}
