package coretest

import (
	"math/rand/v2"
	"slices"

	"xidlab/core"
)

// listing has the promises of [core.GuardLister].
var listing = []check{
	{"the list has the guards of a few sessions, and no others", 0, func(t *trial) { newListTrial(t).play(3, 300) }},
	{"the list has the guards of many sessions, and no others", 0, func(t *trial) { newListTrial(t).play(64, 400) }},
	{"the list has a guard of RetainSnapshot between two others", retains, func(t *trial) {
		l := newListTrial(t)
		var guards []guard
		for range 3 {
			guards = append(guards, t.retain(core.None))
			l.commit()
		}
		l.check(guards[0].snap(), guards[1].snap(), guards[2].snap())
		copied := t.retainSnapshot(guards[1].snap())
		t.release(guards[1], true)
		l.check(guards[0].snap(), copied.snap(), guards[2].snap())
		t.release(copied, true)
		l.check(guards[0].snap(), guards[2].snap())
	}},
	{"the list covers every snapshot of an active transaction", retains, owning(func(t *trial) {
		l, x := newListTrial(t), t.begin()
		var snaps []snap
		for range 3 {
			l.commit()
			snaps = append(snaps, t.snapshot(x))
		}
		l.commit()
		l.csns, l.from = l.lister.GuardCSNs()
		l.say("GuardCSNs() = %v, %d", l.csns, l.from)
		l.covers(snaps)
		if first := csnOf(snaps[0]); l.includedAt(l.from) < l.includedAt(first) && !core.HorizonLags(t.m) {
			t.fail("the second result must have reached the commits that %s includes, whose CSN is %d", snaps[0].name, first)
		}
		t.rollback(x)
		l.returned = slices.Clone(l.csns)
		l.check()
	})},
	{"the list has a serializable transaction", serializes, func(t *trial) {
		l, x := newListTrial(t), t.begin()
		s, err := t.m.(core.Serializer).BeginSerializable(x)
		t.finish("BeginSerializable", x, err)
		l.commit()
		l.check(t.named(s))
	}},
}

// A listTrial compares the lists of a manager with its guards and commits.
type listTrial struct {
	*trial
	lister    core.GuardLister
	sequencer core.Sequencer // nil if the stamps are the CSNs
	writer    connection
	stamp     core.Xid // of the running commit
	commits   []uint64 // the CSNs that the manager has told

	csns, returned []uint64 // a copy of the latest list, and the manager's slice
	from           uint64
}

func newListTrial(t *trial) *listTrial {
	l := &listTrial{trial: t, lister: core.GuardListerOf(t.m), sequencer: core.SequencerOf(t.m)}
	if only, ok := core.AsSessionsOnly(t.m); ok {
		l.writer = connection{t, only.Design.Open(func(_, stamp core.Xid) { l.stamp = stamp }), "writer"}
	} else {
		l.writer = t.connect()
	}
	return l
}

// play lets readers come and go in any order, beside a writer.
func (l *listTrial) play(readers, steps int) {
	if l.maxOpen > 1 { // such a limit may count sessions
		readers = min(readers, l.maxOpen-1)
	}
	var idle, reading []connection
	var live []snap
	for range readers {
		idle = append(idle, l.connect())
	}
	rng := rand.New(rand.NewPCG(1, 0))
	for range steps {
		switch i := rng.IntN(2 * readers); {
		case i < len(idle):
			reading, live = append(reading, idle[i]), append(live, idle[i].retain())
			idle = slices.Delete(idle, i, i+1)
		case i < readers:
			i -= len(idle)
			reading[i].release()
			idle, reading, live = append(idle, reading[i]), slices.Delete(reading, i, i+1), slices.Delete(live, i, i+1)
		default:
			l.commit()
		}
		l.check(live...)
		l.forget()
	}
}

func (l *listTrial) commit() {
	x := l.writer.begin()
	l.stamp = core.None
	l.writer.commit()
	csn := uint64(l.stamp)
	if l.sequencer != nil {
		csn = l.sequencer.CommitCSN(l.writer.session, x)
	} else if csn == 0 {
		l.fail("the commit wrote no stamp back; a GuardLister must do that, or be a Sequencer")
	}
	if csn != 0 {
		l.commits = append(l.commits, csn)
	}
}

func csnOf(s snap) uint64 {
	_, _, _, _, csn := s.Parts()
	return csn
}

// check takes all live guards. They must be in the previous list too, or be later than it.
func (l *listTrial) check(live ...snap) {
	l.covers(live)
	csns, from := l.lister.GuardCSNs()
	if !slices.Equal(l.returned, l.csns) {
		l.fail("the previous list has changed to %v; return a new slice, because the vacuum reads it without a lock",
			l.returned)
	}
	l.csns, l.returned, l.from = slices.Clone(csns), csns, from
	l.say("GuardCSNs() = %v, %d", l.csns, l.from)
	l.covers(live)
	if len(l.commits) == 0 {
		return
	}
	latest := l.commits[len(l.commits)-1]
	needed := map[int]bool{len(l.commits): true} // by the number of commits that a CSN includes
	for _, g := range live {
		needed[l.includedAt(csnOf(g))] = true
		if l.sequencer == nil && g.Includes(core.Xid(latest)) != (latest <= csnOf(g)) {
			l.fail("%s has the CSN %d, which contradicts its answer for the stamp %d", g.name, csnOf(g), latest)
		}
	}
	if core.HorizonLags(l.m) {
		return
	}
	if l.from < latest {
		l.fail("no other call is running, so the second result must have reached the commit at %d", latest)
	}
	for _, csn := range l.csns {
		if !needed[l.includedAt(csn)] {
			l.fail("the list has %d, but no live guard includes the same commits; "+
				"the store would keep versions for it", csn)
		}
	}
}

func (l *listTrial) includedAt(csn uint64) int {
	n, _ := slices.BinarySearch(l.commits, csn+1)
	return n
}

func (l *listTrial) covers(live []snap) {
	for _, g := range live {
		if csn := csnOf(g); csn < l.from && !slices.Contains(l.csns, csn) {
			l.fail("the guard %s has the CSN %d, which is neither listed nor at least %d; "+
				"the vacuum would remove versions that it needs", g.name, csn, l.from)
		}
	}
}
