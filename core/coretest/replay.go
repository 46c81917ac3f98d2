package coretest

import "xidlab/core"

// replay observes commits one by one, as a replica does, at every offset in a block of xids.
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
