package coretest

import (
	"xidlab/core"
	wrong "xidlab/internal/horizon"
)

// ownership has the promises about the snapshots of an active transaction.
var ownership = []check{
	{"a transaction's snapshots hold the horizon back until it commits", retains, owning(func(t *trial) {
		t.protectsUntil(t.commit)
	})},
	{"a transaction's snapshots hold the horizon back until it rolls back", retains, owning(func(t *trial) {
		t.protectsUntil(t.rollback)
	})},
	{"a transaction's snapshots hold the horizon back until its group commits", retains | groupCommits, owning(func(t *trial) {
		t.protectsUntil(func(x core.Xid) { t.group(t.begin(), x) })
	})},
	{"a transaction's snapshots hold the horizon back until its serializable commit", retains | serializes, owning(func(t *trial) {
		t.protectsUntil(func(x core.Xid) {
			s := t.m.(core.Serializer)
			_, err := s.BeginSerializable(x)
			t.finish("BeginSerializable", x, err)
			t.finish("CommitSerializable", x, s.CommitSerializable(x, core.Writes{}))
		})
	})},
	{"a transaction's snapshot holds the horizon back beside a newer guard", retains, owning(func(t *trial) {
		xs := core.NewXidSet(t.begin(), t.begin())
		t.snapshot(xs[1])
		t.commit(xs[0])
		g := t.retain(core.None)
		t.required(xs[0])
		t.release(g, true)
	})},
	{"each of many transactions holds the horizon back for its own snapshot", retains, owning(func(t *trial) {
		var hidden, owners []core.Xid
		for range 70 {
			hidden = append(hidden, t.begin())
		}
		hidden = core.NewXidSet(hidden...)
		for _, d := range hidden {
			owners = append(owners, t.begin())
			t.snapshot(owners[len(owners)-1])
			t.snapshot(owners[len(owners)/2])
			t.commit(d)
		}
		for i, x := range owners {
			t.forget()
			t.required(min(hidden[i], core.NewXidSet(owners...)[0]))
			t.commit(x)
		}
		t.required(core.None)
	})},
	{"a transaction's snapshot keeps its answers through prunes and many commits", retains | prunes, owning(func(t *trial) {
		before, after, d, x := t.begin(), t.begin(), t.begin(), t.begin()
		t.rollback(before)
		s := t.snapshot(x)
		t.rollback(after)
		t.commit(d)
		t.prune(t.m.PeekNext(), 2) // unlike a guard, s does not defer it
		t.inProgress(s, after, d, x)
		for range 3 {
			for range 20 {
				t.commit(t.begin())
			}
			t.forget()
			t.required(min(d, x))
			t.prune(t.m.PeekNext(), 0)
			for _, y := range []core.Xid{before, after, d} {
				t.hides(s, y)
			}
			t.includes(s, x)
		}
		g := t.retainSnapshot(s)
		t.commit(x)
		t.required(min(d, x))
		t.hides(g.snap(), before)
		t.release(g, true)
		t.required(core.None)
	})},
	{"a newer snapshot of a transaction does not vouch for one that a prune has passed", retains | prunes, func(t *trial) {
		for _, ownsNewer := range []bool{false, true} {
			aborted, x, other := t.begin(), t.begin(), t.begin()
			t.rollback(aborted)
			old := t.retain(x)
			t.release(old, true)
			t.prune(t.m.PeekNext(), 1)
			if t.snapshot(other); ownsNewer {
				t.snapshot(x)
			}
			t.say("RetainSnapshot(%s)", old.name)
			if g, err := t.m.(core.Retainer).RetainSnapshot(old.Snapshot); err == nil {
				t.hides(snap{g.Snapshot, old.name}, aborted) // it may succeed only if it keeps its answers
				g.Release()
			}
			t.commit(x)
			t.commit(other)
		}
	}},
	{"a snapshot for an xid that has not begun leaves that transaction's first snapshot protected", retains, owning(func(t *trial) {
		d := t.begin()
		for x := d; x < d+8; x++ { // the first takes the place that the others would prefer
			t.snapshot(x)
		}
		x := t.begin()
		t.snapshot(x)
		t.commit(d)
		t.required(min(d, x))
	})},
}

// owning makes each failure of run say what the manager must add.
func owning(run func(*trial)) func(*trial) {
	return func(t *trial) {
		t.advice = "; " + wrong.Owner
		run(t)
	}
}

// protectsUntil checks that a transaction protects its first snapshot until finish, and no longer.
func (t *trial) protectsUntil(finish func(core.Xid)) {
	for range 3 { // a manager may reuse the record of the last round
		xs := core.NewXidSet(t.begin(), t.begin(), t.begin())
		aborted, d, x := xs[0], xs[1], xs[2]
		s := t.snapshot(x)
		t.rollback(aborted)
		t.commit(d)
		t.includes(t.snapshot(x), d)
		t.required(d)
		if c, ok := t.m.(core.Checkpointer); ok {
			if _, _, cutoff := c.CheckpointProjection(); cutoff > d {
				t.fail("CheckpointProjection() has the cutoff %s, want at most %s; %s", name(cutoff), name(d), wrong.TooHigh)
			}
		}
		t.hides(s, d)
		t.release(t.retainSnapshot(s), true)
		finish(x)
		t.required(core.None)
	}
}
