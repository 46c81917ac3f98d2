package commitcache

import (
	"xidlab/core"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync/atomic"
)

// A cache maps recently finished xids to their CSNs. It is direct-mapped, written under
// commitQueue and read without a lock.
type cache []entry

// An entry is a sequence lock whose version is its xid: each xid is entered only once.
type entry struct{ xid, csn atomic.Uint64 }

// aborted is set in entry.csn after a rollback. It makes the word exceed every snapshot's
// CSN, so one comparison proves a commit without a look at the aborted set.
const aborted = 1 << 63

func newCache(entries int) cache {
	const perPage = 4096 / 16
	c := make(cache, contract.PowerOfTwo(entries))
	for i := 0; i < len(c); i += perPage {
		c[i].xid.Store(0) // takes the page fault now
	}
	return c
}

func (c cache) entry(x core.Xid) *entry { return &c[int(x)&(len(c)-1)] }

// get returns the CSN of x, which is not None, if e holds it.
func (e *entry) get(x core.Xid) (csn uint64, ok bool) {
	if e.xid.Load() != uint64(x) {
		return 0, false
	}
	csn = e.csn.Load() &^ aborted
	return csn, e.xid.Load() == uint64(x)
}

// committedBy reports whether e proves that x committed with a CSN up to at, which was
// published before the call. An overwrite during the call can only raise the CSN above at.
func (e *entry) committedBy(x core.Xid, at uint64) bool {
	return e.xid.Load() == uint64(x) && e.csn.Load() <= at
}

func (e *entry) set(x core.Xid, csn uint64) {
	atomic.StorePlain(&e.xid, 0)
	atomic.StorePlain(&e.csn, csn)
	e.xid.Store(uint64(x))
}

// addCommitted enters x into the cache. It needs commitQueue, as do evict and advance.
func (m *Manager) addCommitted(x core.Xid, csn uint64) {
	e := m.cache.entry(x)
	if victim := core.Xid(e.xid.Load()); victim != core.None {
		m.evict(victim, e.csn.Load()&^aborted)
	}
	e.set(x, csn)
}

// evict establishes I3 and I4 for an entry that is about to be overwritten.
func (m *Manager) evict(x core.Xid, csn uint64) {
	if uint64(x) > m.maxEvictedXid.Load() || csn > m.maxEvictedCSN.Load() {
		m.advance(x, csn)
	}
	if csn == m.book.Now() { // evicted by its own group, so still prepared
		m.prepared.commitDelayed(x, csn)
	}
	if csn > m.old.state.Read().floor {
		m.old.add(x, csn)
	} else {
		m.lost.Write().add(x, csn)
	}
}

// advance raises the eviction bounds a step beyond x and csn, so that it runs rarely.
func (m *Manager) advance(x core.Xid, csn uint64) {
	maxXid := max(m.maxEvictedXid.Load(), min(uint64(x)+m.step, m.nextXid.Load()-1))
	maxCSN := max(m.maxEvictedCSN.Load(), min(csn+m.step, m.published.Load()), csn)
	m.prepared.delay(core.Xid(maxXid)) // I3

	m.dbMutex.Lock()
	m.announced.Store(maxCSN) // I5
	floor := min(maxCSN, m.snapshots.Read().guards.Since(), m.book.OwnedSince())
	if owners := &m.snapshots.Write().owners; owners.Aged(int(m.step) + 1) {
		owners.Sweep(m.isActive)
	}
	m.dbMutex.Unlock()
	m.lost.Write().firstSnapshot = m.first.Load() // I6: a snapshot that this misses sees the announcement

	m.old.setFloor(floor, m.lost.Write())
	m.maxEvictedCSN.Store(maxCSN)
	m.maxEvictedXid.Store(maxXid)
}
