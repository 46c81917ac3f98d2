package coretest

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	wrong "xidlab/internal/horizon"
)

// lagging has the checks of a [core.Lagger]. Its horizon may not move during the other checks,
// which would then pass whatever it forgets to protect.
var lagging = []check{
	{"a lagging horizon advances, also beside a younger guard", retains, func(t *trial) {
		l := newLagTrial(t)
		l.catchUp()
		x := l.committed()
		l.hold(t.retain(core.None))
		l.await(x)
	}},
	{"a lagging horizon advances beside writers that take no guard", retains, func(t *trial) { advancesBeside(t, commitsOnly) }},
	{"a lagging horizon advances beside transactions that all abort", retains, func(t *trial) { advancesBeside(t, abortsOnly) }},
	{"a lagging horizon advances beside readers that have no xid", retains, func(t *trial) { advancesBeside(t, readersOnly) }},
	{"a lagging horizon is safe when it advances", retains, func(t *trial) {
		period := newLagTrial(t).period()
		programs := min(t.times(2000), max(2, t.times(1_000_000)/(lagPhases*period.transactions)))
		for seed := range programs {
			t.m, t.has, t.diary = t.open(), map[core.Xid]bool{}, nil
			l, rng := newLagTrial(t), rand.New(rand.NewPCG(uint64(seed), 2))
			for phase := range lagPhases {
				l.change(rng, seed, phase)
				l.pass(period)
			}
			l.catchUp()
		}
	}},
}

const (
	lagPhases = 3
	lagGrace  = 2 * time.Second // see core.MaxHorizonLag
	lagPoll   = 10 * time.Millisecond
)

// A mix is the calls that each transaction makes while a check waits for the horizon.
type mix string

const (
	guardedCommits mix = "Begin, Retain, Commit and Release"
	commitsOnly    mix = "Begin and Commit"
	abortsOnly     mix = "Begin and Rollback"
	readersOnly    mix = "Retain and Release"
)

// advancesBeside waits twice, since a new manager may move its horizon once whatever the calls.
func advancesBeside(t *trial, m mix) {
	l := newLagTrial(t)
	l.mix = m
	l.catchUp()
	l.catchUp()
}

// A lagTrial computes the exact horizon in time that does not grow with the history, unlike the
// specification.
type lagTrial struct {
	*trial
	retainer         core.Retainer
	mix              mix
	active, pins     []core.Xid
	guards, released []*reader
	floor, highest   core.Xid // of the results since the last pin, and of all
}

type reader struct {
	guard
	hidden core.Xid // the oldest xid that has committed since its snapshot, or MaxXid
}

// A lag is how long a horizon takes to advance.
type lag struct {
	transactions int
	wait         time.Duration
}

func newLagTrial(t *trial) *lagTrial {
	return &lagTrial{trial: t, retainer: t.m.(core.Retainer), mix: guardedCommits}
}

func (l *lagTrial) hold(g guard) { l.guards = append(l.guards, &reader{g, core.MaxXid}) }

func (l *lagTrial) hide(x core.Xid) {
	for _, r := range slices.Concat(l.guards, l.released) {
		r.hidden = min(r.hidden, x)
	}
}

func (l *lagTrial) committed() core.Xid {
	x := l.begin()
	l.commit(x)
	l.hide(x)
	return x
}

func (l *lagTrial) exact() core.Xid {
	h := slices.Min(slices.Concat([]core.Xid{l.m.PeekNext()}, l.active, l.pins))
	for _, r := range l.guards {
		h = min(h, r.hidden)
	}
	return h
}

// ask checks the horizon, and the cutoff now and then, after a number of further transactions.
func (l *lagTrial) ask(further int) core.Xid {
	h, _ := l.retainer.OldestRequired()
	l.judge("OldestRequired()", h, further)
	if c, ok := l.m.(core.Checkpointer); ok && further%64 == 0 {
		_, _, cutoff := c.CheckpointProjection()
		l.judge("the cutoff of CheckpointProjection()", cutoff, further)
	}
	return h
}

func (l *lagTrial) judge(method string, h core.Xid, further int) {
	if exact := l.exact(); h > exact || h < l.floor {
		l.passed = exact
		l.fail("after %d further transactions %s = %s and the exact horizon is %s; %s", further, method, name(h), name(exact), wrong.Fault(h, exact, true, true))
	}
	l.floor, l.highest = h, max(l.highest, h)
}

// run runs transactions and then waits, until the horizon is high enough or the limit is reached.
func (l *lagTrial) run(limit lag, enough func(core.Xid) bool) (took lag, ok bool) {
	l.needOpen(len(l.active) + 1)
	defer func() { l.say("(%d further transactions)", took.transactions) }()
	for !enough(l.ask(took.transactions)) {
		switch {
		case took.transactions < limit.transactions:
			l.transact()
			took.transactions++
			runtime.Gosched()
		case took.wait < limit.wait:
			time.Sleep(lagPoll)
			took.wait += lagPoll
		default:
			return took, false
		}
	}
	return took, true
}

// transact runs one transaction of the mix, without an entry in the diary.
func (l *lagTrial) transact() {
	x := core.None
	if l.mix != readersOnly {
		x = l.m.Begin()
	}
	if l.mix == readersOnly || l.mix == guardedCommits {
		g := l.retainer.Retain(x)
		defer g.Release()
	}
	switch l.mix {
	case abortsOnly:
		if err := l.m.Rollback(x); err != nil {
			l.finish("Rollback", x, err)
		}
	case commitsOnly, guardedCommits:
		if err := l.m.Commit(x); err != nil {
			l.finish("Commit", x, err)
		}
		l.hide(x)
	}
}

func (l *lagTrial) pass(period lag) { l.run(period, func(core.Xid) bool { return false }) }

// builtIn reports whether m is one of xidlab's own variants, or a mutant of one.
func builtIn(m core.Manager) bool {
	return strings.HasPrefix(reflect.Indirect(reflect.ValueOf(m)).Type().PkgPath()+"/", "xidlab/variants/")
}

// await claims that the horizon passes x, if the exact one does. See [core.MaxHorizonLag] for the mixes that only warn.
func (l *lagTrial) await(x core.Xid) lag {
	took, ok := l.run(lag{core.MaxHorizonLag, lagGrace}, func(h core.Xid) bool { return h > x || l.exact() <= x })
	if !ok && l.mix != guardedCommits && !builtIn(l.m) {
		stalled := l.mix
		l.mix = guardedCommits
		l.await(x) // fails if the horizon does not move at all
		l.warn("the horizon stalls while transactions call only " + string(stalled) +
			", so a vacuum would remove nothing; count these calls towards the next advance, or use a timer")
	}
	if l.onlyLags = !ok; !ok {
		l.fail("OldestRequired() is still %s, want more than %s; too low: it must advance within core.MaxHorizonLag transactions and %v if each calls only %s", name(l.floor), name(x), lagGrace, l.mix)
	}
	return took
}

// catchUp ends all that holds the horizon back, and awaits it.
func (l *lagTrial) catchUp() lag {
	for _, x := range l.active {
		l.rollback(x)
	}
	for _, x := range l.pins {
		l.unpin(x)
	}
	for _, r := range l.guards {
		l.release(r.guard, true)
	}
	l.active, l.pins, l.guards = nil, nil, nil
	return l.await(l.committed())
}

// period returns twice the time from one advance to the next.
func (l *lagTrial) period() lag {
	l.catchUp()
	took := l.catchUp()
	return lag{min(2*took.transactions+4, core.MaxHorizonLag), min(2*took.wait, lagGrace)}
}

func takeOne[T core.Xid | *reader](list *[]T, rng *rand.Rand) T {
	i := rng.IntN(len(*list))
	v := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return v
}

// change makes some random calls. A slow horizon leaves time for few programs, so the first starts
// with the likeliest faults: a guard on a new manager, whose snapshot a committed owner has shared.
func (l *lagTrial) change(rng *rand.Rand, seed, phase int) {
	if seed == 0 && phase == 0 {
		x := l.begin()
		own := l.retain(x)
		l.hold(l.retain(core.None))
		l.commit(x)
		l.hide(x)
		l.release(own, true)
		return
	}
	for range 1 + rng.IntN(12) {
		l.step(rng)
		l.ask(0)
	}
}

func (l *lagTrial) step(rng *rand.Rand) {
	switch n := rng.IntN(16); {
	case n < 3 && len(l.active) < 3:
		l.active = append(l.active, l.begin())
	case n < 6 && len(l.active) > 0:
		x := takeOne(&l.active, rng)
		l.commit(x)
		l.hide(x)
	case n == 6 && len(l.active) > 0:
		l.rollback(takeOne(&l.active, rng))
	case n < 10:
		owners := append(slices.Clone(l.active), core.None)
		l.hold(l.retain(takeOne(&owners, rng)))
	case n < 13 && len(l.guards) > 0:
		r := takeOne(&l.guards, rng)
		l.release(r.guard, true)
		l.released = append(l.released, r)
	case n == 13 && len(l.released) > 0:
		l.retainAgain(takeOne(&l.released, rng))
	case n == 14 && l.have.all(pins):
		x := 1 + rng.Uint64N(uint64(l.m.PeekNext()))
		l.pin(core.Xid(x))
		l.pins, l.floor = append(l.pins, core.Xid(x)), min(l.floor, core.Xid(x))
	case len(l.pins) > 0:
		l.unpin(takeOne(&l.pins, rng))
	}
}

func (l *lagTrial) retainAgain(r *reader) {
	g, err := l.retainer.RetainSnapshot(r.Snapshot)
	l.say("%s = RetainSnapshot(%[1]s), error %v", r.name, err)
	switch {
	case errors.Is(err, core.ErrTooOld):
	case err != nil || r.hidden < l.highest:
		l.fail("want %q: a horizon has passed %s, which is invisible to the snapshot", core.ErrTooOld, name(r.hidden))
	default:
		l.guards = append(l.guards, &reader{guard{g, r.name}, r.hidden})
	}
}
