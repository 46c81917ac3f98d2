//go:build sim

package clock

import (
	"fmt"
	"testing"

	"xidlab/internal/sched"
	"xidlab/variants/epoch/internal/sizes"
)

// A role says what the result of a step stands for, and so which promises hold for it.
type role int

const (
	captured role = iota
	obtained
	fenced
	latest
	present
)

type step struct {
	name string
	role role
	run  func(*logicalClock) uint64
}

var steps = []step{
	{"capture", captured, (*logicalClock).capture},
	{"obtain", obtained, (*logicalClock).obtain},
	{"advance", obtained, (*logicalClock).advance},
	{"fence", fenced, (*logicalClock).fence},
	{"latestSnapshot", latest, (*logicalClock).latestSnapshot},
	{"now", present, (*logicalClock).now},
}

// A call is a step with its result.
type call struct {
	step
	result uint64
}

// brokenPromise returns the promise that two results break if a has returned before b was called, or "".
func brokenPromise(a, b call) string {
	switch {
	case a.role == captured && b.role == obtained && b.result <= a.result:
		return "I3: a CSN that is obtained after a snapshot is above it"
	case a.role == obtained && b.role == captured && b.result < a.result:
		return "I3: a snapshot has at least every CSN that was obtained before it"
	case a.role == fenced && (b.role == captured || b.role == obtained) && b.result <= a.result:
		return "every CSN after a fence is above it"
	case a.role == latest && b.role == obtained && b.result <= a.result:
		return "a CSN that is obtained after latestSnapshot is above it"
	case b.role == latest && (a.role == obtained || a.role == present):
		if b.result+1 < a.result { // no snapshot need have captured that time
			return "latestSnapshot lags by at most one tick"
		}
	case b.result < a.result: // this includes what now, fence and latestSnapshot promise as bounds
		return "the time never goes back"
	}
	return ""
}

// TestConcurrentSteps checks every schedule of any two steps beside any sequence of two, from each state of the flag
// and in each phase of the ticks. The sequence "now, now" compares the times at any two instants.
func TestConcurrentSteps(t *testing.T) {
	for phase := range uint64(sizes.EagerTicks) {
		for flag := range uint64(2) {
			for i, a := range steps {
				for _, b := range steps[i:] {
					for _, c := range steps {
						for _, d := range steps {
							checkSteps(t, First+phase, flag, [4]step{a, b, c, d})
						}
					}
				}
			}
		}
	}
}

// checkSteps explores three threads, of which the third runs the last two steps.
func checkSteps(t *testing.T, time, flag uint64, s [4]step) {
	// The starting state stands for these calls, which have returned before the threads start.
	past := []call{{step{name: "an earlier commit", role: obtained}, time},
		{step{name: "an earlier snapshot", role: captured}, time - 1 + flag}}
	var calls [len(s)]call
	program := func() []func() {
		c := new(logicalClock)
		c.word.Store(time<<1 | flag)
		run := func(i int) {
			sched.Call(i)
			calls[i] = call{s[i], s[i].run(c)}
			sched.Return(i)
		}
		return []func(){func() { run(0) }, func() { run(1) }, func() { run(2); run(3) }}
	}
	var failure string
	check := func(a, b call) {
		if promise := brokenPromise(a, b); promise != "" {
			failure = fmt.Sprintf("%s returns %d, and then %s returns %d, but %s",
				a.name, a.result, b.name, b.result, promise)
		}
	}
	var ops []sched.Op
	stats := sched.Explore(t.Context(), sched.Config{}, program, func(x *sched.Execution) bool {
		if f := x.Failure(); f != nil {
			failure = f.Error()
			return false
		}
		ops = x.Ops(ops[:0])
		for j, later := range calls {
			for _, earlier := range past {
				check(earlier, later)
			}
			for i, earlier := range calls {
				if ops[i].CallsBefore&(1<<j) == 0 { // in an equivalent schedule, i returns before j is called
					check(earlier, later)
				}
			}
		}
		return failure == ""
	})
	if failure == "" && !stats.Complete {
		failure = "the search is incomplete"
	}
	if failure != "" {
		t.Fatalf("%s || %s || %s %s from time %d, flag %d: %s",
			s[0].name, s[1].name, s[2].name, s[3].name, time, flag, failure)
	}
}
