package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// PeekNext returns the first xid that is not allocated, with one load.
func (m *Manager) PeekNext() core.Xid { return m.xids.PeekNext() }

// Begin starts a transaction. It usually costs one CAS, on a cache line that no other goroutine writes. Once per block
// it also increments the shared allocator, and once per segment it extends and compacts the commit log.
func (m *Manager) Begin() core.Xid {
	cursor, x := m.xids.Cursor()
	if m.xids.InsideBlock(x) && m.log.Cached(x).TryBegin(x) { // fast path
		cursor.Pass(x)
		return x
	}
	return m.beginSlow(cursor, x)
}

func (m *Manager) beginSlow(cursor *allocator.Cursor, x core.Xid) core.Xid {
	if !m.Ordered() {
		// Like takeSlow, but shorter: an empty cursor has no block to try, and a single xid leaves it empty.
		if x == core.None && m.xids.IsClose(m.PeekNext(), m.scanned()) {
			if single := m.beginSingle(); single != core.None {
				return single
			}
		}
		if taken := m.takeSlow(cursor, x, status.InProgress); taken != core.None {
			return taken
		}
	}
	return m.beginBlock(cursor, x)
}

// beginSingle is the fast path of [Manager.takeSlow] while scans stay close. It returns None if one has sealed its xid.
func (m *Manager) beginSingle() core.Xid {
	m.prepare()
	x := m.xids.Single()
	if m.requestFor(m.log.Current(), x+1) != noRequest {
		m.allocated(x, x+1) // I4
	}
	if m.log.Cached(x).TryBegin(x) || m.take(x, status.InProgress) || m.xids.IsFirst(x) { // I11
		return x
	}
	return core.None
}

// beginBlock allocates a block for the cursor, and begins the block's first xid.
func (m *Manager) beginBlock(cursor *allocator.Cursor, old core.Xid) core.Xid {
	x, s, c := m.newBlock(cursor, old)
	if c != nil {
		c.CompareAndSwap(uint64(s.Initial()), uint64(s.Initial().Begun())) // I11: x is active even if the CAS fails
	}
	return x
}

// AllocateCommitted does the work of Begin and Commit with a single CAS.
func (m *Manager) AllocateCommitted() core.Xid {
	cursor, x := m.xids.Cursor()
	if m.xids.InsideBlock(x) {
		if s := m.log.Cached(x); s.Has(x) {
			// Fast path. The word need not be loaded first: the CAS fails if a reader has pushed it (I1).
			if _, ok := status.Decide(s.BlockCell(x), s.Initial(), status.Committed, &m.clock); ok {
				cursor.Pass(x)
				return x
			}
		}
	}
	return m.allocateSlow(cursor, x)
}

func (m *Manager) allocateSlow(cursor *allocator.Cursor, x core.Xid) core.Xid {
	if !m.Ordered() {
		if taken := m.takeSlow(cursor, x, status.Committed); taken != core.None {
			return taken
		}
	}
	for {
		x, s, c := m.newBlock(cursor, x)
		if c != nil { // it is nil if another thread has guessed x, and its segment is compacted already
			if _, ok := status.Decide(c, s.Initial(), status.Committed, &m.clock); ok {
				return x
			}
		}
		if s, c, w := m.log.Load(x); m.finishWord(s, c, w, status.Committed) { // a reader has pushed, or x has finished
			m.waiters.Wake(x) // I26
			return x
		}
	}
}

// takeSlow takes an xid from the cursor's block, or else allocates a single xid. It returns None if the caller has to
// allocate a block.
//
// Goroutines that share a cursor race for the same xid. The loser tries the following xids, because a new block for
// each lost race would waste all but one of its xids.
//
// Scans such as OldestActive seal the unused xids that they scan past, so no Begin can take them. If
// a scan followed each transaction, a block would cost dozens of seals and yield one xid. So a cursor
// whose block was sealed early, or listed, allocates single xids for as long as scans stay close.
func (m *Manager) takeSlow(cursor *allocator.Cursor, old core.Xid, state status.State) core.Xid {
	for x := old; m.xids.InsideBlock(x); x++ {
		if m.take(x, state) {
			cursor.Pass(x)
			return x
		}
		if _, c, w := m.log.Load(x); c == nil || w.State() == status.Sealed {
			// The scan may have stopped in another cursor's block, and then stays a block away however often it runs.
			// Count it as close, or the cursors would go on taking blocks and sealing each other's.
			// A block far behind the allocator does not count, because its cursor was merely idle.
			if m.xids.SealedEarly(old) && x+m.xids.InUse() >= m.PeekNext() {
				m.xids.NoteWaste()
			}
			break
		}
	}
	const tries = 4 // a scan may seal a single xid before it is taken
	for i := 0; i < tries && (m.xids.SealedEarly(old) || m.xids.Waste() >= old); i++ {
		m.prepare()
		x, rest, next := m.xids.NewSingle(m.scanned())
		if x == core.None {
			break
		}
		if m.allocated(x, next); rest != old {
			cursor.Replace(old, rest) // I4: publish the xids only once their segment exists
		}
		if state == status.InProgress && m.log.Cached(x).TryBegin(x) {
			return x
		}
		// I11: the first xid of a block is the caller's, even if another thread has guessed it and changed its word.
		if m.take(x, state) || m.xids.IsFirst(x) && (state == status.InProgress || m.Commit(x) == nil) {
			return x
		}
	}
	return core.None
}

// scanned returns the xid near which a scan has last sealed the log, or 1. It is only a hint.
func (m *Manager) scanned() core.Xid {
	return max(core.Xid(m.oldest.Load()), core.Xid(m.horizon.Load()), m.xids.Waste())
}

// take changes the word of x from Reserved to InProgress or Committed. It fails if another thread has
// taken or sealed x.
func (m *Manager) take(x core.Xid, state status.State) bool {
	for {
		s, c, w := m.log.Load(x)
		if w.State() != status.Reserved {
			return false
		}
		if state == status.InProgress {
			if c.CompareAndSwap(uint64(w), uint64(w.Begun())) {
				return true
			}
		} else if _, ok := m.tryFinish(s, c, w, state); ok {
			return true
		}
	}
}

// newBlock allocates a block, and returns its first xid with that xid's segment and cell. If no other goroutine has
// moved the cursor, it points the cursor at the rest of the block. Otherwise the rest stays unused, and scans will seal
// it.
func (m *Manager) newBlock(cursor *allocator.Cursor, old core.Xid) (core.Xid, *commitlog.Segment, *status.Cell) {
	m.prepare()
	start, after := m.xids.NewBlock()
	if !m.xids.Align(after) {
		cursor = nil // do not use the rest of the block: replay may have committed it
	}
	x := max(start, 1)
	d := m.log.Current()
	// If the segment of x is missing, m.requestFor reports that work is due too, and m.allocated adds the segment.
	if next := start + m.xids.BlockSize(); m.requestFor(d, next) != noRequest {
		d = m.allocated(x, next)
	}
	if cursor != nil && !cursor.Replace(old, x+1) { // I4: publish the xids only once their segment exists
		m.tally.Add(counter.BlocksLost, 1)
	}
	s := d.Segment(x)
	return x, s, d.Cell(s, x)
}
