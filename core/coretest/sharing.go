package coretest

import (
	"xidlab/core"
	wrong "xidlab/internal/horizon"
)

// sharing has the promises about RetainSnapshot of a snapshot that is still protected.
var sharing = []check{
	{"a guard's snapshot can be shared after a prune", retains | prunes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			g := t.retain(core.None)
			return g.snap(), func() { t.release(g, true) }
		})
	}},
	{"a guard's snapshot can be shared after its owner has finished", retains | prunes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			x := t.begin()
			g := t.retain(x)
			t.commit(x)
			return g.snap(), func() { t.release(g, true) }
		})
	}},
	{"a guard's snapshot can be shared with another owner", retains | prunes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			g, x := t.retain(core.None), t.begin()
			s := t.withOwner(g.snap(), x)
			t.commit(x)
			return s, func() { t.release(g, true) }
		})
	}},
	{"a session's snapshot can be shared after a prune", retains | prunes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			c := t.connect()
			return c.retain(), c.close
		})
	}},
	{"an active transaction's snapshot can be shared without its owner", retains | prunes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			x := t.begin()
			return t.withOwner(t.snapshot(x), core.None), func() { t.commit(x) }
		})
	}},
	{"a serializable transaction's snapshot can be shared without its owner", retains | prunes | serializes, func(t *trial) {
		t.sharesAfterPrune(func() (snap, func()) {
			x := t.begin()
			s, err := t.m.(core.Serializer).BeginSerializable(x)
			t.finish("BeginSerializable", x, err)
			return t.withOwner(t.named(s), core.None), func() { t.rollback(x) }
		})
	}},
	{"a newer guard does not vouch for a snapshot that a prune has passed", retains | prunes, func(t *trial) {
		t.rollback(t.begin())
		s := t.snapshot(core.None)
		t.prune(t.m.PeekNext(), 1)
		g := t.retain(core.None)
		t.tooOld(s)
		t.release(g, true)
	}},
}

// share is retainSnapshot for a snapshot that is protected.
func (t *trial) share(s snap) guard {
	t.Helper()
	t.advice = "; " + wrong.Shared
	g := t.retainSnapshot(s)
	t.advice = ""
	return g
}

// sharesAfterPrune lets a deferred prune run after protect has taken a snapshot. It then ends that protection, and hands
// the snapshot from guard to guard beside more commits, horizons and prunes.
func (t *trial) sharesAfterPrune(protect func() (s snap, end func())) {
	xs := core.NewXidSet(t.begin(), t.begin(), t.begin(), t.begin())
	seen, before, after, hidden := xs[0], xs[1], xs[2], xs[3]
	t.commit(seen)
	t.rollback(before)
	older := t.retain(core.None)
	t.prune(t.m.PeekNext(), 0)
	s, end := protect()
	t.rollback(after)
	t.commit(hidden)
	t.release(older, true)
	t.is(before, core.Committed)
	for range 3 {
		g := t.share(s)
		end()
		s, end = g.snap(), func() { t.release(g, true) }
		t.prune(t.m.PeekNext(), 0) // the next guard has the same snapshot, so it defers this prune too
		for range 10 {
			t.commit(t.begin())
		}
		t.holdsAtMost(hidden)
		t.is(after, core.Aborted)
		t.includes(s, seen)
		for _, x := range []core.Xid{before, after, hidden} {
			t.hides(s, x)
		}
		t.forget()
	}
	end()
	t.is(after, core.Committed)
	t.required(core.None)
	t.tooOld(s)
}

// holdsAtMost claims that the horizon has not passed x.
func (t *trial) holdsAtMost(x core.Xid) {
	t.Helper()
	h, _ := t.m.(core.Retainer).OldestRequired()
	t.say("OldestRequired() = %s", name(h))
	if h > x {
		t.fail("want at most %s; %s", name(x), wrong.TooHigh)
	}
}
