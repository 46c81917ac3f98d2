package coretest

import (
	"fmt"
	"math"
	"slices"

	"xidlab/core"
	"xidlab/harness/check/script"
	wrong "xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
)

// perThread is the most transactions that a thread opens without trial.begin.
const perThread = script.LeastRoom

// perform runs c, and closes the managers that it has opened.
func (t *trial) perform(c check) {
	defer lifecycle.Close(t.m)
	defer func() { lifecycle.Close(t.other) }()
	defer func() {
		p := recover()
		if breach, ok := p.(sched.Breach); ok { // package onerow has found it, and the manager has not panicked
			t.fail("%s", breach)
		} else if p != nil {
			panic(p)
		}
	}()
	if !t.keepsLimit(c) {
		t.needOpen(perThread)
	}
	c.run(t)
	if t.onlyLags = t.behind != ""; t.onlyLags {
		t.Fatalf("%s", t.behind)
	}
}

// keepsLimit reports whether c itself stays within the manager's limit of open transactions. The limit
// of a manager with only sessions may count those, unless it is 1.
func (t *trial) keepsLimit(c check) bool {
	if _, only := core.AsSessionsOnly(t.m); only {
		return t.maxOpen == 1
	}
	return slices.ContainsFunc(matching, func(m check) bool { return m.name == c.name })
}

// open returns another manager of the same kind, and closes the one that it returned before.
func (t *trial) open() core.Manager {
	lifecycle.Close(t.other)
	t.other = nil // newManager may panic
	t.other = t.newManager()
	return t.other
}

// needOpen skips the check unless the manager has room for n open transactions.
func (t *trial) needOpen(n int) {
	if n > t.maxOpen {
		t.Skipf("room for more than %d open transactions", t.maxOpen)
	}
}

func (t *trial) needVacuum() {
	if wrong.Absent(t.m) {
		t.Skipf("a vacuum")
	}
}

// needOneMore is needOpen for a transaction beside those that the trial has begun. A manager with only sessions
// cannot tell which are open, so its checks keep the limit themselves.
func (t *trial) needOneMore() {
	if _, only := core.AsSessionsOnly(t.m); only || len(t.has) < t.maxOpen {
		return
	}
	open := 0
	for x := range t.has {
		if core.IsActive(t.m, x) {
			open++
		}
	}
	t.needOpen(open + 1)
}

// guardRoom returns how many guards the suite may hold at once. A manager may have a fixed table of readers, and
// cannot declare its size. Released managers rely on these numbers, so no new check may exceed them.
func guardRoom(m core.Manager) int {
	const least, most = 100, 150
	if limit := core.MaxOpen(m); limit < math.MaxInt || capabilitiesOf(m).all(allocates) {
		return min(max(least, limit), most)
	}
	return least
}

// suggestLimit is deferred around a Begin.
func (t *trial) suggestLimit() {
	if p := recover(); p != nil {
		panic(fmt.Sprintf("%v, in Begin; if that is a limit of open transactions by design, state it with the method MaxOpen() int", p))
	}
}

// suiteFor returns the capabilities of the managers, and the layers that apply to them.
func suiteFor(newManager func() core.Manager, recordsLater bool) (capabilities, []layer) {
	m := newManager()
	defer lifecycle.Close(m)
	var optional []layer
	if core.SequencerOf(m) != nil {
		optional = []layer{{"Sequencer", sequencing, true}}
	}
	if core.GuardListerOf(m) != nil {
		optional = append(optional, layer{"GuardLister", listing, true})
	}
	if _, ok := m.(core.Waiter); ok {
		optional = append(optional, layer{"Waiter", waiting, true})
	}
	if _, only := core.AsSessionsOnly(m); only {
		if !recordsLater {
			optional = append(optional, sessionStress)
		}
		return 0, slices.Concat(sessionsOnlyLayers, optional)
	}
	suite := slices.Concat(layers, optional)
	if core.HorizonLags(m) {
		suite = slices.Concat([]layer{{"Lag", lagging, true}}, suite)
	}
	if _, ok := m.(core.Opener); ok {
		suite = slices.Concat(suite, routedLayers)
	}
	return capabilitiesOf(m), suite
}
