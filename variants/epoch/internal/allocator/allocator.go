// Package allocator hands out ranges of xids, and no xid twice.
//
// The obvious allocator is one counter, whose cache line every Begin would write. This one hands
// out aligned blocks instead, and a goroutine takes xids from the block at its Cursor. With blocks
// of one xid it is the plain counter, and xids are ordered in real time.
//
// A block that nobody uses any more must not hold back the horizon. So scans of the log may seal its unused xids. An
// xid's status word decides who gets it, and a cursor is only a hint:
//
//	I11 The first xid of a block belongs to the thread that allocates the block. It is active
//	    from then on, even while its word still says Reserved. Every other xid is reserved until
//	    one CAS of its word begins, commits or seals it.
//
// A Begin that keeps losing that CAS allocates a new block. No scan can seal a block's first xid, so scans cannot
// starve Begin. A sealed xid counts as committed, which is harmless: no row carries it.
package allocator

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/placement"
)

// An Allocator is a counter of xids, with cursors into the blocks that are in use.
type Allocator struct {
	blockMask uint64
	cursors   []paddedCursor
	placement placement.Policy
	tally     *sync.Tally
	unpadded  []Cursor // in place of cursors, after Unpad
	_         [56]byte
	next      atomic.Uint64 // a Position, which every snapshot reads
	_         [120]byte
	wasted    atomic.Uint64 // see Waste
	_         [120]byte
}

// A Position is a value of the allocator's counter: the next xid, in the top bit a parity that
// each Jump flips, and below that a flag that lasts from Step to EndStep. No Position recurs.
type Position uint64

const parity, stepping = 1 << 63, 1 << 62

// Xid returns the next xid. It is None at first, and exceeds MaxXid once xids are exhausted.
func (p Position) Xid() core.Xid { return core.Xid(p &^ (parity | stepping)) }

// Stepping reports whether a step is under way.
func (p Position) Stepping() bool { return p&stepping != 0 }

// Bound is Xid, but exceeds MaxXid during a step. So a fast path that compares it with an xid needs no other check.
func (p Position) Bound() core.Xid { return core.Xid(p &^ parity) }

// Xmax is Xid, limited to the range from 1 to MaxXid+1.
func (p Position) Xmax() core.Xid { return max(min(p.Xid(), core.MaxXid+1), 1) }

// JumpedSince reports whether the allocator made an odd number of jumps between an earlier position and p.
func (p Position) JumpedSince(earlier Position) bool { return (p^earlier)&parity != 0 }

// Init sets the size of a block and the number of cursors, both powers of two.
func (a *Allocator) Init(block, cursors int, p placement.Policy, tally *sync.Tally) {
	a.blockMask, a.placement, a.tally = uint64(block-1), p, tally
	if block == 1 {
		a.next.Store(1)
	} else {
		a.cursors = make([]paddedCursor, cursors)
	}
}

// Unpad moves the cursors next to each other. Call it before they are used.
func (a *Allocator) Unpad() { a.cursors, a.unpadded = nil, make([]Cursor, len(a.cursors)) }

func (a *Allocator) count() int { return len(a.cursors) + len(a.unpadded) }

func (a *Allocator) Load() Position { return Position(a.next.Load()) }

// PeekNext returns the first xid that is not allocated.
func (a *Allocator) PeekNext() core.Xid { return a.Load().Xmax() }

func (a *Allocator) BlockSize() core.Xid { return core.Xid(a.blockMask + 1) }

// InUse returns the most xids that the cursors' blocks can hold: one block per cursor.
func (a *Allocator) InUse() core.Xid { return core.Xid(a.count()) * a.BlockSize() }

// InsideBlock reports whether x is not on a block boundary. A cursor on a boundary is empty.
func (a *Allocator) InsideBlock(x core.Xid) bool { return uint64(x)&a.blockMask != 0 }

// IsFirst reports whether x is the first xid of its block (I11). Block 0 starts at xid 1.
func (a *Allocator) IsFirst(x core.Xid) bool { return !a.InsideBlock(x) || x == 1 }

// NewBlock allocates a block. It returns the block's start, and the counter's new position, which the
// caller must pass to Align.
//
// A Jump may leave the counter inside a block. Adding the block size then allocates the rest of that block, which stays
// reserved, and part of the next one. That range still includes exactly one first xid (I11).
func (a *Allocator) NewBlock() (start core.Xid, after Position) {
	after = Position(a.next.Add(a.blockMask + 1))
	return (after - 1).Xid() &^ core.Xid(a.blockMask), after
}

// Align moves the counter from p to the end of its block. It fails if another thread has moved the
// counter first. The rest of the block is then not the caller's.
func (a *Allocator) Align(p Position) bool { return uint64(p)&a.blockMask == 0 || a.realign(p) }

func (a *Allocator) realign(p Position) bool {
	ok := a.next.CompareAndSwap(uint64(p), (uint64(p)|a.blockMask)+1)
	if !ok {
		a.tally.Add(counter.BlocksLost, 1)
	}
	return ok
}

// Jump moves the counter from p to just after the given xid, and flips its parity. It fails if the counter is no longer
// at p.
func (a *Allocator) Jump(p Position, last core.Xid) bool { return a.skip(p, last, ^p&parity) }

// Step is Jump, but keeps the parity and sets the flag instead.
func (a *Allocator) Step(p Position, last core.Xid) bool { return a.skip(p, last, p&parity|stepping) }

// EndStep clears the flag that Step has set.
func (a *Allocator) EndStep() { a.next.Add(^uint64(stepping - 1)) }

func (a *Allocator) skip(p Position, last core.Xid, flags Position) bool {
	ok := a.next.CompareAndSwap(uint64(p), uint64(last+1)|uint64(flags))
	if n := (uint64(last) | a.blockMask) - (uint64(p.Xid()-1) | a.blockMask); ok && n != 0 {
		a.tally.Add(counter.JumpedXids, n)
	}
	return ok
}

// Blocks returns how many blocks were allocated.
func (a *Allocator) Blocks() uint64 {
	next := uint64(a.Load().Xid())
	if a.blockMask == 0 {
		next-- // None is in no block
	}
	return (next + a.blockMask - a.tally.Sum(counter.JumpedXids)) >> bits.Len64(a.blockMask)
}

// near returns a quarter of a block.
func (a *Allocator) near() core.Xid { return core.Xid(a.blockMask+3) / 4 }

// IsClose reports whether a scan that has reached the given xid is close to the counter's next xid. A scan wastes the block
// of every cursor. So the distance grows with the cursors beyond the first eight, which bounds the waste per transaction.
func (a *Allocator) IsClose(next, scanned core.Xid) bool {
	return scanned != 1 && next < scanned+a.near()*core.Xid(max(1, a.count()-7))
}

// NoteWaste records that a block would be wasted now, although no scan's result is close to the counter.
func (a *Allocator) NoteWaste() { a.wasted.Store(uint64(a.PeekNext())) }

// Waste returns the next xid at the latest call of NoteWaste, or None.
func (a *Allocator) Waste() core.Xid { return core.Xid(a.wasted.Load()) }

// SealedEarly is called when a cursor's xid x could not be taken. It reports whether the cursor was never filled, or
// had used at most about a quarter of its block.
func (a *Allocator) SealedEarly(x core.Xid) bool {
	return a.blockMask != 0 && (x == core.None || (x-1)&core.Xid(a.blockMask) < a.near())
}

// NewSingle takes the xid that scans of the log have reached. If that is close to the counter, scans would seal a new
// block at once, so it allocates only one xid. Otherwise, if the counter is inside a block, it allocates the remainder
// of that block. It returns the caller's xid, the new value for the caller's cursor, and the counter's next xid. The
// caller's xid is None if a new block is needed.
func (a *Allocator) NewSingle(scanned core.Xid) (x, rest, next core.Xid) {
	p := a.Load()
	switch x = p.Xid(); {
	case scanned == 1: // there has been no scan
	case a.IsClose(x, scanned):
		next = Position(a.next.Add(1)).Xid()
		return next - 1, core.None, next
	case a.InsideBlock(x) && a.realign(p):
		return x, x + 1, x | core.Xid(a.blockMask) + 1
	}
	return core.None, core.None, core.None
}

// Single allocates one xid.
func (a *Allocator) Single() core.Xid { return Position(a.next.Add(1)).Xid() - 1 }

// A Cursor points to the next xid that its goroutines try to take.
type Cursor struct{ next atomic.Uint64 }

// A paddedCursor has its own cache line.
type paddedCursor struct {
	Cursor
	_ [120]byte
}

// Cursor returns the caller's cursor and its xid. With blocks of one xid, it returns nil and None. It passes functions
// so that it can be inlined; see clock.Clock.
//
// The two layouts have separate slices, because a variable stride would put a multiplication on the fast path.
func (a *Allocator) Cursor() (*Cursor, core.Xid) { return a.either(paddedOf, unpaddedOf) }

func (a *Allocator) either(padded, other func(*Allocator) (*Cursor, core.Xid)) (*Cursor, core.Xid) {
	if len(a.cursors) == 0 {
		return other(a)
	}
	return padded(a)
}

func paddedOf(a *Allocator) (*Cursor, core.Xid)   { return a.paddedBy(placement.Policy.Index) }
func unpaddedOf(a *Allocator) (*Cursor, core.Xid) { return a.unpaddedBy(placement.Policy.Index) }

func (a *Allocator) paddedBy(index func(placement.Policy, int) int) (*Cursor, core.Xid) {
	c := &a.cursors[index(a.placement, len(a.cursors))].Cursor
	return c, core.Xid(c.next.Load())
}

func (a *Allocator) unpaddedBy(index func(placement.Policy, int) int) (*Cursor, core.Xid) {
	if len(a.unpadded) == 0 {
		return nil, core.None
	}
	c := &a.unpadded[index(a.placement, len(a.unpadded))]
	return c, core.Xid(c.next.Load())
}

// Load returns the xid that c points to.
func (c *Cursor) Load() core.Xid { return core.Xid(c.next.Load()) }

// Clear empties a cursor that only the caller uses.
func (c *Cursor) Clear() { atomic.StorePlain(&c.next, uint64(core.None)) }

// Pass moves c past x, which the caller has taken. A plain store suffices: at worst a delayed store moves c back to an
// xid that is taken, and the next Begin then allocates a new block (I11).
func (c *Cursor) Pass(x core.Xid) { atomic.StorePlain(&c.next, uint64(x)+1) }

// Replace moves c from old to x. It fails if another goroutine has moved c.
func (c *Cursor) Replace(old, x core.Xid) bool { return c.next.CompareAndSwap(uint64(old), uint64(x)) }
