package coretest

import (
	"math/rand/v2"
	"slices"

	"xidlab/core"
)

// sequencing has the promises of [core.Sequencer].
var sequencing = []check{
	{"CSNs have the order of commits and guards", 0, func(t *trial) {
		const readers = 3
		o, writer, rng := newOrder(t), t.connect(), rand.New(rand.NewPCG(1, 0))
		var sessions [readers]connection
		var guards [readers]*orderedGuard
		for i := range sessions {
			sessions[i] = t.connect()
		}
		read := func() {
			if i := rng.IntN(readers); guards[i] == nil {
				guards[i] = o.guard(sessions[i].retain())
			} else {
				sessions[i].release()
				guards[i] = nil
			}
		}
		for range 200 {
			x := writer.begin()
			read()
			if o.hasNoCSN(writer.session, x); rng.IntN(4) == 0 {
				writer.rollback()
				o.hasNoCSN(writer.session, x)
			} else {
				writer.commit()
				o.committed = append(o.committed, x)
			}
			for range rng.IntN(3) {
				read()
			}
			o.check(writer.session, guards[:]...)
			t.forget()
		}
	}},
	{"OldestCSN counts a guard of RetainSnapshot", retains, func(t *trial) {
		o, first := newOrder(t), t.retain(core.None)
		old := o.guard(first.snap())
		o.committed = append(o.committed, t.allocate())
		young := t.retain(core.None) // it is registered before second, but is newer
		second := t.retainSnapshot(first.snap())
		t.release(first, true)
		o.check(nil, old)
		t.release(young, true)
		t.release(second, true)
		o.check(nil)
	}},
	{"OldestCSN counts the snapshot of an active transaction", retains, owning(func(t *trial) {
		o, x := newOrder(t), t.begin()
		first := o.guard(t.snapshot(x))
		o.committed = append(o.committed, t.allocate())
		o.check(nil, first, o.guard(t.snapshot(x)))
		t.commit(x)
		o.check(nil)
	})},
	{"OldestCSN counts a serializable transaction", serializes, func(t *trial) {
		o, x := newOrder(t), t.begin()
		s, err := t.m.(core.Serializer).BeginSerializable(x)
		t.finish("BeginSerializable", x, err)
		old := o.guard(t.named(s))
		o.committed = append(o.committed, t.allocate())
		o.check(nil, old)
	}},
	{"the members of a group have the CSN of its commit", groupCommits | retains, func(t *trial) {
		o, x, y := newOrder(t), t.begin(), t.begin()
		before := o.guard(t.retain(core.None).snap())
		t.group(x, y)
		o.committed = append(o.committed, x, y)
		o.check(nil, before, o.guard(t.retain(core.None).snap()))
	}},
}

// An order is the true order of a trial's commits and guards, against which it checks their CSNs.
type order struct {
	t         *trial
	sequencer core.Sequencer
	committed []core.Xid
	passed    uint64 // the highest result of OldestCSN
}

type orderedGuard struct {
	name string
	csn  uint64
	sees int // the commits before it
}

func newOrder(t *trial) *order { return &order{t: t, sequencer: core.SequencerOf(t.m)} }

// guard notes a guard that was just taken.
func (o *order) guard(s snap) *orderedGuard {
	_, _, _, _, csn := s.Parts()
	return &orderedGuard{s.name, csn, len(o.committed)}
}

func (o *order) hasNoCSN(s core.Session, x core.Xid) {
	if csn := o.sequencer.CommitCSN(s, x); csn != 0 {
		o.t.fail("CommitCSN(%s) = %d, want 0 for an xid that has not committed", name(x), csn)
	}
}

// check takes all live guards. It ignores those that are nil.
func (o *order) check(s core.Session, live ...*orderedGuard) {
	const recent = 16
	live = slices.DeleteFunc(slices.Clone(live), func(g *orderedGuard) bool { return g == nil })
	oldest := o.sequencer.OldestCSN()
	o.t.say("OldestCSN() = %d", oldest)
	o.passed = max(o.passed, oldest)
	for _, g := range live {
		if g.csn < o.passed {
			o.t.fail("OldestCSN has returned %d, but the live guard %s has the CSN %d", o.passed, g.name, g.csn)
		}
	}
	for i := max(len(o.committed)-recent, 0); i < len(o.committed); i++ {
		x := o.committed[i]
		csn := o.sequencer.CommitCSN(s, x)
		if len(live) == 0 && oldest < csn && !core.HorizonLags(o.t.m) {
			o.t.fail("no guard is live, so OldestCSN must have reached CommitCSN(%s) = %d", name(x), csn)
		}
		for _, g := range live {
			if includes := i < g.sees; csn != 0 && includes != (csn <= g.csn) {
				o.t.fail("CommitCSN(%s) = %d, and %s has the CSN %d, but %[3]s.Includes(%[1]s) is %[5]v",
					name(x), csn, g.name, g.csn, includes)
			}
		}
	}
}
