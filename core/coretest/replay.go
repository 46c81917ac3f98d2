package coretest

import (
	"xidlab/core"
	wrong "xidlab/internal/horizon"
)

// replay observes commits one by one, as a recovery does, at every offset in a block of xids.
// Local transactions in between make the manager reserve xids from an unaligned bound.
func replay(t *trial) {
	for gap := range core.Xid(70) {
		x := t.m.PeekNext() + 999 + gap
		t.observe(x)
		s := t.snapshot(core.None)
		t.hides(s, x+1)
		t.is(x+1, core.Unallocated)
		if next := t.m.PeekNext(); next != x+1 || s.Bound() != x+1 {
			t.fail("PeekNext() = %s and %s.Bound() = %s, want %s", name(next), s.name, name(s.Bound()), name(x+1))
		}
		t.observe(x + 1)
		t.hides(s, x+1)
		s = t.snapshot(core.None)
		t.includes(s, x)
		t.includes(s, x+1)
		t.hides(s, x+2)

		for range gap % 3 {
			local := t.begin()
			t.is(local, core.Active)
			t.hides(t.snapshot(core.None), local)
			t.commit(local)
		}
		t.is(x+1, core.Committed)
		t.forget()
	}
}

// replayOverReserved replays after a write, for which the manager may have reserved the xids of the log.
func replayOverReserved(t *trial) {
	t.allocate() // a manager's first block of xids may be short
	for _, distance := range []core.Xid{1, 2, 1000} {
		first := t.allocate()
		before, x := t.snapshot(core.None), first+distance
		if t.has[x] {
			continue
		}
		var g guard
		if t.have.all(retains) {
			g = t.retain(core.None)
		}
		t.observe(x)
		t.hides(before, x)
		for y := first; y <= min(x, first+4); y++ {
			t.is(y, core.Committed)
		}
		t.includes(t.snapshot(core.None), x)
		if r, ok := t.m.(core.Retainer); ok {
			if h, _ := r.OldestRequired(); h > x {
				t.fail("OldestRequired() = %s, but %s does not include %s; %s", name(h), g.name, name(x), wrong.TooHigh)
			}
			t.release(g, true)
		}
		a, b := t.allocate(), t.begin()
		if t.commit(b); min(a, b) <= x {
			t.fail("want xids above the replayed %s, because rows of the log may carry the others", name(x))
		}
	}
}
