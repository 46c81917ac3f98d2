package sharded

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// line is what keeps two processors from fighting over neighbours: two cache
// lines, since some processors fetch them in pairs.
const line = 128

// noXid is above every Xid. It is the minimum of an empty set.
const noXid = core.MaxXid + 1

// A shard holds the status of the Xids of one class. The commit of a short transaction writes only this struct, and a
// snapshot reads only this struct. Its fields fit into one cache line, even 8 bytes after the start of that line, which
// is where Go puts a large array with pointers.
//
// Only the holder of mu writes the fields (I1). Anybody may read the atomic ones.
type shard struct {
	mu      sync.Mutex
	version atomic.Uint64 // I4: odd during a change
	base    atomic.Uint64 // of the window
	done    atomic.Uint64 // of the window

	oldestListed atomic.Uint64              // the minimum of fates.listed, or noXid
	copied       atomic.Pointer[[]core.Xid] // an immutable copy of fates.listed, or nil (I5)
	fates        *sync.Cell[fates]          // guarded by mu

	_ [line - 56]byte
}

// The fates of a shard are the part of its state that needs the lock even to be read.
type fates struct {
	listed     ledger.Ascending // the active Xids below the window
	aborts     ledger.Aborts
	registered ledger.Ascending // as serializable: only the tracker finishes them

	// carefulUpTo is the one word that a commit or abort tests for all its rare duties (I13). A test for each duty would
	// make the workload txn take 1.1 times as long on an AMD EPYC.
	carefulUpTo core.Xid

	_ [line]byte
}

// needCare keeps x, and the smaller Xids of the shard, off the fast paths (I13).
func (f *fates) needCare(x core.Xid) {
	f.carefulUpTo = max(f.carefulUpTo, x)
}

// isRegistered reports whether x is registered as serializable.
func (f *fates) isRegistered(x core.Xid) bool {
	return f.registered.Len() > 0 && f.registered.Has(x)
}

// A window tells which Xids of a class have finished, from base on (I2). Bit i of done stands for the i-th Xid of the
// class after base. Bit 0 is never set, and no Xid beyond the bits has finished.
type window struct {
	base core.Xid
	done uint64
}

// finished reports whether x, which is of the window's class and at least its base, has finished.
func (w window) finished(x core.Xid, shift uint) bool { return w.done>>((x-w.base)>>(shift&63))&1 != 0 }

// next returns the first unfinished Xid of the window that is at least x, which is of its class.
func (w window) next(x core.Xid, shift uint) core.Xid {
	x = max(x, w.base)
	return x + core.Xid(bits.TrailingZeros64(^(w.done>>((x-w.base)>>(shift&63)))))<<(shift&63)
}

// active counts the unfinished Xids of the window below bound, which is above its base and its finished Xids.
func (w window) active(bound core.Xid, shift uint) int {
	return int((bound-1-w.base)>>(shift&63)) + 1 - bits.OnesCount64(w.done)
}

// appendActive appends the unfinished Xids of the window below bound.
func (w window) appendActive(set core.XidSet, bound core.Xid, shift uint) core.XidSet {
	for x := w.base; x < bound; x = w.next(x+1<<shift, shift) {
		set = append(set, x)
	}
	return set
}

// window needs the lock, or a check of the version afterwards.
func (s *shard) window() window { return window{core.Xid(s.base.Load()), s.done.Load()} }

// advance starts a change of the shard, or ends it (I4). It needs the lock. The plain stores of a change become visible
// in program order, and the unlock completes them.
func (s *shard) advance() { atomic.StorePlain(&s.version, s.version.Load()+1) }

// status needs the lock of s, the shard of x. No Xid is ever Reserved.
func (m *Manager) status(s *shard, x core.Xid) core.Status {
	f := s.fates.Read()
	if w := s.window(); x < w.base {
		if x >= core.Xid(s.oldestListed.Load()) && f.listed.Has(x) {
			return core.Active
		}
	} else if !w.finished(x, m.shift) {
		if x < m.bound() {
			return core.Active
		}
		return core.Unallocated
	}
	if f.aborts.Aborted(x) {
		return core.Aborted
	}
	return core.Committed
}

// isNext reports whether x is the base of an empty window, as it is if the Xids of a class finish in order.
func (s *shard) isNext(x core.Xid) bool { return s.base.Load() == uint64(x) && s.done.Load() == 0 }

// moveBase is a whole change that finishes the Xid for which isNext holds. It is the fast path of take.
func (s *shard) moveBase(to core.Xid) {
	version := s.version.Load()
	atomic.StorePlain(&s.version, version+1)
	atomic.StorePlain(&s.base, uint64(to))
	atomic.StorePlain(&s.version, version+2)
}

// take marks x as finished, and reports whether it was active. It must be part of a change of s, the shard of x.
// The caller knows that every Xid below allocated is allocated.
func (m *Manager) take(s *shard, x, allocated core.Xid) bool {
	w, shift := s.window(), m.shift&63
	if x < w.base {
		if !s.fates.Write().listed.Remove(x) {
			return false
		}
		m.relist(s)
		return true
	}
	if w.finished(x, shift) || x >= allocated && x >= m.bound() {
		return false
	}
	if (x-w.base)>>shift >= ledger.ShardWindow {
		// Half a window stays, so that the next commits need no slide, and no recent Xid is listed.
		w = m.slide(s, w, x-(ledger.ShardWindow/2)<<shift)
	}
	w.done |= 1 << ((x - w.base) >> shift & 63)
	passed := bits.TrailingZeros64(^w.done)
	atomic.StorePlain(&s.base, uint64(w.base)+uint64(passed)<<shift)
	atomic.StorePlain(&s.done, w.done>>passed)
	return true
}

// putBack undoes take, within the same change. The window does not move back, so x may become listed (I2).
func (m *Manager) putBack(s *shard, x core.Xid) {
	if w := s.window(); x >= w.base {
		atomic.StorePlain(&s.done, w.done&^(1<<((x-w.base)>>m.shift)))
		return
	}
	s.fates.Write().listed.Insert(x)
	m.relist(s)
}

// slide lists the unfinished Xids of w below base, and returns the rest of w. The caller stores the shard's new window.
func (m *Manager) slide(s *shard, w window, base core.Xid) window {
	listed := &s.fates.Write().listed
	for x := w.base; x < base; x = w.next(x+m.stride(), m.shift) {
		listed.Push(x)
	}
	m.relist(s)
	return window{base, w.done >> ((base - w.base) >> m.shift)}
}

// relist must follow each change of the list of s.
func (m *Manager) relist(s *shard) {
	oldest := noXid
	if listed := &s.fates.Read().listed; listed.Len() > 0 {
		oldest = listed.Min()
	}
	atomic.StorePlain(&s.oldestListed, uint64(oldest))
	if s.copied.Load() != nil { // otherwise the change that dropped the copy has made every backlog stale
		s.copied.Store(nil)
		m.relisted.Add(1) // I5: after the copy is gone, so that nobody gets the new count and the old copy
		m.dropLarge()
	}
}

// check looks at I2 where it is cheap to. It needs the lock.
func (m *Manager) check(s *shard) {
	if !invariants.Enabled {
		return
	}
	w, listed := s.window(), &s.fates.Read().listed
	if listed.Len() > 0 && listed.Max() >= w.base || w.done&1 != 0 || w.base > m.bound()+m.stride() {
		panic("sharded: a window starts below a listed xid, at a finished one, or above the allocator's bound")
	}
}
