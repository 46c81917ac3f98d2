package allocator

import (
	"testing"
	"unsafe"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/variants/epoch/internal/placement"
)

func newAllocator(block int) *Allocator {
	a := new(Allocator)
	a.Init(block, 1, placement.ByStack, new(sync.Tally))
	return a
}

// TestBlockAfterJump: wherever a jump ends, the next block starts at the next boundary (I11).
func TestBlockAfterJump(t *testing.T) {
	for last := core.Xid(8); last < 24; last++ {
		a := newAllocator(8)
		stale := a.Load()
		a.NewBlock()
		before := a.Load()
		if a.Jump(stale, last) || !a.Jump(before, last) || !a.Load().JumpedSince(before) || a.PeekNext() != last+1 {
			t.Fatalf("jump to %d: the next xid is %d", last, a.PeekNext())
		}
		start, after := a.NewBlock()
		if want := last/8*8 + 8; start != want || !a.Align(after) || a.PeekNext() != want+8 || !a.Load().JumpedSince(before) {
			t.Errorf("jump to %d: a block from %d to %d, want one from %d", last, start, a.PeekNext(), want)
		}
		if a.Blocks() != 2 {
			t.Errorf("jump to %d: %d blocks, want 2", last, a.Blocks())
		}
	}
}

func TestSinglesFollowScans(t *testing.T) {
	a := newAllocator(8)
	a.NewBlock()
	for _, c := range []struct {
		name                   string
		scanned, x, rest, next core.Xid
	}{
		{"no scan yet", 1, 0, 0, 0},
		{"a close scan", 8, 8, 0, 9},
		{"still close", 8, 9, 0, 10},
		{"the scan has fallen behind", 8, 10, 11, 16},
		{"on a boundary", 8, 0, 0, 0},
	} {
		if x, rest, next := a.NewSingle(c.scanned); x != c.x || rest != c.rest || next != c.next {
			t.Errorf("%s: %d, %d, %d; want %d, %d, %d", c.name, x, rest, next, c.x, c.rest, c.next)
		}
	}
}

func TestCursorsAreApartOnlyIfPadded(t *testing.T) {
	for _, padded := range []bool{true, false} {
		a := new(Allocator)
		cursorBy := a.paddedBy
		if a.Init(64, 8, placement.ByStack, new(sync.Tally)); !padded {
			a.Unpad()
			cursorBy = a.unpaddedBy
		}
		address := func(fromEnd int) uintptr {
			c, _ := cursorBy(func(_ placement.Policy, n int) int { return n - fromEnd })
			return uintptr(unsafe.Pointer(c))
		}
		if c, _ := a.Cursor(); c == nil {
			t.Errorf("padded %v: no cursor", padded)
		}
		gap := address(1) - address(2)
		if padded && gap < 128 || !padded && gap != unsafe.Sizeof(Cursor{}) || a.InUse() != 8*64 {
			t.Errorf("padded %v: cursors are %d bytes apart, and hold %d xids", padded, gap, a.InUse())
		}
	}
}
