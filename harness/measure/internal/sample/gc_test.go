package sample

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"xidlab/internal/pin"
)

// TestMakeRoom: what is allocated after it, and a collection, is mapped.
func TestMakeRoom(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if pin.ThreadUsage().Faults == pin.Unknown {
		t.Skip("this system does not count page faults")
	}
	defer GCOff.apply(readMemoryLimits())()
	const size, pages = 32 << 20, 32 << 20 / 4096
	for range 10 { // a process that stands still for long has returned memory by then
		debug.FreeOSMemory()
		makeRoom(size)
		readMemory()
		before := pin.ThreadUsage()
		makeRoom(size) // allocates as much, and writes to it
		faults := pin.ThreadUsage().Sub(before).Faults
		if faults < pages/8 {
			return
		}
		t.Logf("of %d pages %d had to be mapped", pages, faults)
	}
	t.Error("there was never room")
}

// TestLacksRoom: a slice that allocated more than it had room for does not count, as long
// as more can be given.
func TestLacksRoom(t *testing.T) {
	defer GCOff.apply(readMemoryLimits())()
	for _, c := range []struct {
		gc          GC
		room, bytes int64
		lacks       bool
		next        int64
	}{
		{GCOff, 0, leastRoom, false, 0},
		{GCOff, 0, 8 << 20, true, 32 << 20},
		{GCOff, 32 << 20, 32 << 20, false, 32 << 20},
		{GCOff, 32 << 20, 1 << 40, true, GCOff.mostRoom()},
		{GCOff, GCOff.mostRoom(), 1 << 40, false, GCOff.mostRoom()},
		{GCBallast, 0, 1 << 40, false, 0},
		{"100", 0, 1 << 40, false, 0},
	} {
		cell := &cell{mode: Mode{GC: c.gc}, room: c.room}
		if lacks := cell.lacksRoom(&sliceResult{bytes: uint64(c.bytes)}); lacks != c.lacks || cell.room != c.next {
			t.Errorf("gc %s, %d bytes with room for %d: lacks room %v, the next one has %d; want %v, %d", c.gc, c.bytes, c.room, lacks, cell.room, c.lacks, c.next)
		}
	}
}

func TestFastAllocatorsWarmUp(t *testing.T) {
	c := &cell{mode: Mode{GC: GCBallast}}
	for i, step := range []struct {
		bytes        uint64
		repeat, warm bool
	}{{1 << 20, false, false}, {50 << 20, true, true}, {50 << 20, false, true}} {
		if repeat := c.lacksWarmUp(step.bytes, 10*time.Millisecond); repeat != step.repeat || (c.warmUp > 0) != step.warm {
			t.Errorf("sample %d: repeated %v, warm-up %v", i, repeat, c.warmUp)
		}
	}
}
