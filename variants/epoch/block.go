package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// The allocator hands out blocks of xids, and a hash of a goroutine's stack address
// selects its block: the line that every Begin would write is then touched once
// in a block, and the words of a block's xids lie on lines that are likely
// cached. A block of one xid makes the manager Ordered.
//
// The words alone say who has what; a cursor only says where to look. Of a
// block's xids the first belongs to whoever allocates the block: it is active
// from then on, though its word may still be zero. Every other xid is reserved
// until a Begin has marked its word, or an AllocateCommitted has decided it, or
// somebody who has to get past it has sealed it (see seal); all three are
// compare-and-swaps from the word, so exactly one of them happens (I11). A Begin
// that comes too late leaves the rest of the block, most likely sealed as well, and
// allocates one: that first xid cannot be sealed, so walks and Begins do not chase
// each other through new blocks for ever.
//
// So a cursor may be old, and moving it on is a plain store. Of two goroutines that
// read the same one, one gets the xid, and the other a new block. Who was stopped
// before he moved a cursor on moves it back, to an xid that somebody has: the next
// Begin there allocates a block.
//
// What is sealed, and what is left of a block that has no place at a cursor,
// is never handed out. It comes to count as committed: nobody has it, so nobody
// can tell, and walks and the log's memory get past it.

// A cursor is where goroutines with one stack hash take their next xid: a multiple
// of the block's size if it has to make a new block first.
type cursor struct {
	next atomic.Uint64
	_    [120]byte
}

// first reports whether x is the first xid of its block. (The block of None has
// one fewer.)
func (m *Manager) first(x core.Xid) bool { return uint64(x)&m.blockMask == 0 || x == 1 }

// idle reports whether nobody has x, whose word is w, so that a walk has to seal
// it before it gets past.
func (m *Manager) idle(x core.Xid, w word) bool {
	return w.tag() == reserved && !m.first(x)
}

// local returns the caller's cursor, nil if there are none, and where it is. It is
// inlined.
func (m *Manager) local() (*atomic.Uint64, core.Xid) {
	return m.localBy(placement.index)
}

// localBy takes index as a parameter to keep local within the inlining budget: see clock.
func (m *Manager) localBy(index func(placement, int) int) (*atomic.Uint64, core.Xid) {
	if m.blockMask == 0 {
		return nil, core.None
	}
	c := &m.cursors[index(m.placement, len(m.cursors))].next
	return c, core.Xid(c.Load())
}

// take makes x, which has a word unless it is finished, what the tag says: begun, or
// committed. It reports false if x is somebody else's by now, or has been sealed.
func (m *Manager) take(x core.Xid, tag int) bool {
	for {
		s, c, w := m.load(x)
		if w.tag() != reserved {
			return false
		}
		next := w.begun() // I2: with the bound
		if tag == committed {
			next = newWord(committed, m.clock.drawAbove(w)) // I1
		}
		if c.CompareAndSwap(uint64(w), uint64(next)) {
			return true
		}
		if tag == committed {
			if _, ok := m.overtake(s, c, w, tag, next.number()); ok {
				return true
			}
		}
	}
}

// newBlock allocates a block, takes its first xid, and puts the rest at the
// cursor c, which was at old; if it is there no more the rest is left to be
// sealed.
//
// ObserveCommitted may leave the allocator inside a block. The fetch-add then covers
// the rest of that block, which stays reserved, and the start of the next: still
// exactly one first xid (I11).
func (m *Manager) newBlock(c *atomic.Uint64, old core.Xid) (core.Xid, *segment, *atomic.Uint64) {
	m.prepare()
	next := m.next.Add(m.blockMask + 1)
	start := core.Xid((next - 1) &^ m.blockMask &^ parity)
	if next&m.blockMask != 0 && !m.realign(next) {
		c = nil // the rest of the block may belong to another gap
	}
	x := max(start, 1)
	d := m.dir.Load()
	if after := start + core.Xid(m.blockMask) + 1; d.requestFor(after) != noRequest { // as it is if d lacks x
		d = m.allocated(x, after)
	}
	if c != nil && !c.CompareAndSwap(uint64(old), uint64(x)+1) { // I4: after the segment
		m.count(blocksLost)
	}
	s := d.from(d.index(x))
	return x, s, s.cell(x, d.stride)
}

// realign moves the allocator from next to the end of that block. It fails if
// another Begin or ObserveCommitted has moved it first.
func (m *Manager) realign(next uint64) bool {
	ok := m.next.CompareAndSwap(next, (next|m.blockMask)+1)
	if !ok {
		m.count(blocksLost)
	}
	return ok
}

// seal makes sure that the xid whose word w, loaded from c, is reserved is never
// handed out. It counts as committed from then on, since a draw is what a
// snapshot is compared with; but it holds no horizon back. If w has changed it
// does nothing. The run belongs to the caller's scan.
func (m *Manager) seal(c *atomic.Uint64, w word, run *sealRun) {
	n := run.draw(&m.clock, w)
	if c.CompareAndSwap(uint64(w), uint64(newWord(sealed, n))) {
		m.count(seals)
	}
}

// A sealRun lets one scan seal many words with one reading of the hardware clock. The scan
// must keep to a directory and a limit that it has loaded before. Then each of these words
// existed at the reading, so a reader that has found it reserved since has pushed it (I17).
type sealRun struct{ csn uint64 }

// draw returns the CSN at which to seal w.
func (r *sealRun) draw(c *clock, w word) uint64 {
	if !c.isHardware || r.csn <= w.number() {
		r.csn = c.drawAbove(w) // after w was loaded (I1)
	}
	return r.csn
}
