package coretest

import (
	"slices"

	"xidlab/core"
)

// sessions are the promises of [core.Session]. They apply to every manager, through [core.Open].
var sessions = []check{
	{"a session's transaction is active from Begin until it finishes", 0, func(t *trial) {
		c := t.connect()
		for range 70 { // across the blocks of a manager that allocates in blocks
			x := c.begin()
			t.is(x, core.Active)
			t.oldestActive(x)
			before := t.snapshot(core.None)
			c.commit()
			t.is(x, core.Committed)
			t.hides(before, x)
			t.includes(t.snapshot(core.None), x)
			y := c.begin()
			c.rollback()
			t.is(y, core.Aborted)
			t.hides(t.snapshot(core.None), y)
			t.oldestActive(core.None)
			t.forget()
		}
	}},
	{"sessions and plain calls get distinct xids, which increase if the manager is ordered", 0, func(t *trial) {
		a, b, last := t.connect(), t.connect(), core.None
		for i := range 200 {
			x := [...]func() core.Xid{a.begin, b.begin, t.begin, a.begin}[i%4]()
			if t.m.Ordered() && x <= last || x >= t.m.PeekNext() {
				t.fail("the previous xid was %s, and PeekNext() = %s", name(last), name(t.m.PeekNext()))
			}
			t.commit(x)
			last = x
		}
	}},
	{"a session's snapshot includes exactly the earlier commits", 0, func(t *trial) {
		c, other := t.connect(), t.connect()
		for range 3 {
			x, y := t.begin(), other.begin()
			for i, step := range []func(){func() {}, func() {}, other.commit, func() { t.commit(x) }} {
				step()
				s := c.retain()
				t.lookup(s, y, i >= 2)
				t.lookup(s, x, i >= 3)
				c.release()
			}
			s := c.retain()
			z := t.allocate()
			t.hides(s, z)
			c.release()
			t.includes(c.retain(), z)
			c.release()
		}
	}},
	{"a session's transaction owns a guard that is taken after Begin", 0, func(t *trial) {
		c := t.connect()
		x := c.begin()
		s := c.retain()
		t.includes(s, x)
		c.commit()
		t.includes(s, x)
		c.release()
		y := c.begin()
		s = c.retain()
		t.includes(s, y)
		c.rollback()
		t.hides(s, y)
		c.release()
		t.hides(c.retain(), y)
	}},
	{"a guard that is taken before Begin has no owner until WithOwner", 0, func(t *trial) {
		c := t.connect()
		s := c.retain()
		x := c.begin()
		t.hides(s, x)
		t.includes(t.withOwner(s, x), x)
		c.commit()
		t.hides(s, x)
		y := c.begin()
		c.release()
		t.is(y, core.Active)
		c.commit()
	}},

	// Misuse
	{"a session refuses a second transaction and a second guard", 0, func(t *trial) {
		c := t.connect()
		x := c.begin()
		s := c.retain()
		c.refusesBegin(core.ErrBusy)
		t.inProgress(t.snapshot(core.None), x)
		d := t.allocate()
		c.refusesRetain(core.ErrBusy)
		c.commit()
		t.is(x, core.Committed)
		t.hides(s, d)
		t.requiredIfRetains(min(x, d))
		c.release()
		t.requiredIfRetains(core.None)
	}},
	{"a session refuses to end a transaction or guard that it does not have", 0, func(t *trial) {
		c, bystander := t.connect(), t.connect()
		x := bystander.begin()
		bystander.retain()
		for _, finish := range []func(){c.commit, c.rollback} {
			c.hasNoTransaction()
			c.hasNoGuard()
			c.begin()
			c.hasNoGuard()
			c.retain()
			finish()
			c.hasNoTransaction()
			c.release()
		}
		c.hasNoGuard()
		t.is(x, core.Active)
		bystander.commit()
		bystander.release()
	}},
	{"a closed session refuses every call, and does not disturb a later session", 0, func(t *trial) {
		unused, used := t.connect(), t.connect()
		used.transact()
		for _, c := range []connection{unused, used} {
			c.close()
			later := t.connect()
			x := later.begin()
			later.retain()
			c.refusesBegin(core.ErrClosed)
			c.refusesRetain(core.ErrClosed)
			c.hasNoTransaction()
			c.hasNoGuard()
			c.close()
			later.commit()
			t.requiredIfRetains(x)
			later.release()
		}
	}},
	{"a session's Begin panics once the xids are exhausted", recovers, func(t *trial) {
		t.observe(core.MaxXid)
		c := t.connect()
		for range 2 {
			if x, ended := exhausted(func() core.Xid { x, _ := c.session.Begin(); return x }); !ended {
				t.fail("%s.Begin() = %s, want a panic with %q", c.name, name(x), core.ErrExhausted)
			}
		}
		c.hasNoTransaction()
	}},

	// Plain calls on a session's transaction
	{"a plain Commit finishes a session's transaction", 0, finishedBy(core.Committed, (*trial).commit)},
	{"a plain Rollback finishes a session's transaction", 0, finishedBy(core.Aborted, (*trial).rollback)},
	{"CommitGroup finishes a session's transaction", groupCommits, finishedBy(core.Committed, func(t *trial, x core.Xid) {
		t.group(t.begin(), x)
	})},
	{"CommitSerializable finishes a session's transaction", serializes, finishedBy(core.Committed, func(t *trial, x core.Xid) {
		t.register(x)
		t.commits(x)
	})},
	{"a session can roll back a serializable transaction, but cannot commit it", serializes | retains, func(t *trial) {
		c := t.connect()
		for _, abort := range []func(){c.rollback, c.close} {
			x := c.begin()
			t.register(x)
			t.refused(c.name+".Commit()", c.session.Commit(), x, core.Active, core.ErrRegistered)
			c.refusesBegin(core.ErrBusy)
			t.allocate()
			abort()
			t.is(x, core.Aborted)
			t.required(core.None)
		}
	}},
	{"a session's transaction is over even if a prune has forgotten its abort", prunes, func(t *trial) {
		c := t.connect()
		x := c.begin()
		t.rollback(x)
		t.prune(t.m.PeekNext(), 1)
		c.hasNoTransaction()
		c.transact()
	}},

	// The horizon and prunes
	{"Close rolls back the transaction and releases the guard", 0, func(t *trial) {
		c := t.connect()
		x := c.begin()
		c.retain()
		t.allocate()
		c.close()
		t.is(x, core.Aborted)
		t.requiredIfRetains(core.None)
		c.hasNoTransaction()
		c.hasNoGuard()
	}},
	{"a session's guard holds back the horizon until Release", retains, func(t *trial) {
		c := t.connect()
		for _, commits := range []bool{true, false} {
			d, x := t.begin(), c.begin()
			t.required(min(d, x))
			s := c.retain()
			t.commit(d)
			oldest := d // of the commits that s hides
			if commits {
				c.commit()
				oldest = min(oldest, x)
			} else {
				c.rollback()
			}
			for range 10 {
				oldest = min(oldest, t.allocate())
			}
			t.required(oldest)
			t.hides(s, d)
			c.release()
			t.required(core.None)
			t.tooOld(s)
			t.forget()
		}
	}},
	{"a session's guard holds back the horizon if its snapshot equals the previous one", retains, func(t *trial) {
		c := t.connect()
		for range 3 {
			c.retain()
			c.release()
			t.required(core.None)
			c.retain()
			t.required(t.allocate())
			c.release()
		}
	}},
	{"RetainSnapshot extends the protection that a session gave a snapshot", retains, func(t *trial) {
		c, d := t.connect(), t.begin()
		s := c.retain()
		t.commit(d)
		g := t.retainSnapshot(s)
		c.release()
		t.includes(c.retain(), d)
		c.close()
		t.required(d)
		t.hides(g.snap(), d)
		t.release(g, true)
		t.required(core.None)
	}},
	{"an idle or closed session holds back neither the horizon nor a prune", retains, func(t *trial) {
		_, idle, closed := t.connect(), t.connect(), t.connect()
		idle.transact()
		closed.transact()
		closed.close()
		t.allocate()
		x := t.begin()
		t.rollback(x)
		t.required(core.None)
		if t.have.all(prunes) {
			t.prune(t.m.PeekNext(), 1)
			t.includes(idle.retain(), x)
		}
	}},
	{"a session's cached snapshot does not outlast a prune", prunes, func(t *trial) {
		c, x := t.connect(), t.begin()
		t.rollback(x)
		t.hides(c.retain(), x)
		c.release()
		t.prune(t.m.PeekNext(), 1)
		t.includes(c.retain(), x)
	}},
	{"the last of the older guards runs a deferred prune, whoever holds it", prunes | retains, func(t *trial) {
		for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
			a, b, young := t.connect(), t.connect(), t.connect()
			x := t.begin()
			t.rollback(x)
			a.retain()
			t.allocate()
			b.retain()
			t.allocate()
			g := t.retain(core.None)
			young.retain() // reusing this snapshot would make the prune wait for young too
			young.release()
			t.prune(t.m.PeekNext(), 0)
			s := young.retain()
			ends := []func(){a.release, b.close, func() { t.release(g, true) }}
			for _, i := range order {
				t.is(x, core.Aborted)
				ends[i]()
			}
			t.is(x, core.Committed)
			t.hides(s, x)
			young.release()
			t.includes(young.retain(), x)
			young.release()
			t.forget()
		}
	}},
	{"sessions keep their promises when there are many, and after a long idle time", 0, manySessions},
}

// finishedBy returns the check that a session notices when finish gives its transaction the outcome.
func finishedBy(outcome core.Status, finish func(*trial, core.Xid)) func(*trial) {
	return func(t *trial) {
		for _, next := range []func(connection){
			connection.hasNoTransaction,
			connection.close,
			func(c connection) { c.transact() },
			func(c connection) { c.retain(); c.release() },
		} {
			c := t.connect()
			x := c.begin()
			finish(t, x)
			later := t.begin() // may take the place of x
			next(c)
			t.is(x, outcome)
			t.commit(later)
			t.requiredIfRetains(core.None)
			t.forget()
		}
	}
}

// manySessions twice makes a table of guards grow and shrink. In between, all sessions but one are
// idle while the log is compacted, and every third is replaced.
func manySessions(t *trial) {
	all := make([]connection, guardRoom(t.m))
	for i := range all {
		all[i] = t.connect()
	}
	for range 2 {
		var snaps []snap
		var hidden []core.Xid
		for _, c := range all {
			snaps, hidden = append(snaps, c.retain()), append(hidden, c.begin())
			c.commit()
		}
		for i, c := range all {
			t.hides(snaps[i], hidden[i])
			t.includes(snaps[len(all)-1], hidden[min(i, len(all)-2)])
			t.requiredIfRetains(slices.Min(hidden[i:]))
			c.release()
		}
		for range 100 {
			all[1].transact()
			t.requiredIfRetains(core.None)
		}
		for i := 0; i < len(all); i += 3 {
			all[i].close()
			all[i] = t.connect()
		}
		t.forget()
	}
}

func (t *trial) requiredIfRetains(x core.Xid) {
	t.Helper()
	if t.have.all(retains) {
		t.required(x)
	}
}

func (t *trial) register(x core.Xid) {
	t.Helper()
	_, err := t.m.(core.Serializer).BeginSerializable(x)
	t.finish("BeginSerializable", x, err)
}
