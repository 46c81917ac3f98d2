package sched

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// The steps of a litmus test.
const (
	loadStep  = 0
	swapStep  = 1
	plainStep = 14
)

// An observation is what each step of a litmus test has read, and the final memory.
type observation struct {
	read   [3][4]uint64
	memory [2]uint64
}

// stored is the value that a step writes.
func stored(thread, i int) uint64 { return uint64(10*thread + i + 1) }

// tso returns the observations that total store order allows, by brute force.
func tso(threads [][]step) map[observation]bool {
	type state struct {
		observation
		next, flushed [3]int // the plain stores in [flushed, next) are buffered
	}
	seen, final := map[state]bool{}, map[observation]bool{}
	var visit func(state)
	visit = func(s state) {
		if seen[s] {
			return
		}
		seen[s] = true
		ended := true
		for t, steps := range threads {
			if n, i := s, s.flushed[t]; i < s.next[t] {
				if steps[i].what == plainStep {
					n.memory[steps[i].where] = stored(t, i)
				}
				n.flushed[t]++
				visit(n)
			}
			ended = ended && s.flushed[t] == len(steps)
			n, i := s, s.next[t]
			if i == len(steps) || steps[i].what == swapStep && s.flushed[t] < i {
				continue
			}
			switch at := steps[i].where; steps[i].what {
			case swapStep:
				n.read[t][i], n.memory[at] = s.memory[at], stored(t, i)
			case loadStep:
				n.read[t][i] = s.memory[at]
				for j := s.flushed[t]; j < i; j++ {
					if steps[j] == (step{plainStep, at}) {
						n.read[t][i] = stored(t, j)
					}
				}
			}
			n.next[t]++
			visit(n)
		}
		if ended {
			final[s.observation] = true
		}
	}
	visit(state{})
	return final
}

// observed returns the observations that a search finds. It replays each from its text.
func observed(t *testing.T, cfg Config, threads [][]step) map[observation]bool {
	var o observation
	var memory *[2]Uint64
	program := func() (bodies []func()) {
		o, memory = observation{}, new([2]Uint64)
		for id, steps := range threads {
			bodies = append(bodies, func() {
				for i, s := range steps {
					switch a := &memory[s.where]; s.what {
					case loadStep:
						o.read[id][i] = a.Load()
					case swapStep:
						o.read[id][i] = a.Swap(stored(id, i))
					case plainStep:
						StorePlain(a, stored(id, i))
					}
				}
			})
		}
		return bodies
	}
	result := func() observation { return observation{o.read, [2]uint64{memory[0].Load(), memory[1].Load()}} }
	found := map[observation]bool{}
	Explore(t.Context(), cfg, program, func(x *Execution) bool {
		if x.Failure() != nil {
			t.Fatalf("%v: %v", threads, x.Failure())
		}
		if want := result(); !found[want] {
			found[want] = true
			s, err := ParseSchedule(x.Schedule().String())
			if err != nil || !slices.Equal(s, x.Schedule()) || Replay(program, s, nil).Deviated() || result() != want {
				t.Fatalf("%v: schedule %v does not replay (%v)", threads, x.Schedule(), err)
			}
		}
		return true
	})
	return found
}

// TestBufferStrategies: in the store buffering litmus test every strategy finds all four
// outcomes, including that both loads miss both stores.
func TestBufferStrategies(t *testing.T) {
	threads := [][]step{{{plainStep, 0}, {loadStep, 1}}, {{plainStep, 1}, {loadStep, 0}}}
	for _, s := range []Strategy{DPOR, DFS, PCT, Random} {
		if got := observed(t, Config{Strategy: s, Bound: 2, MaxExecutions: 500}, threads); len(got) != 4 {
			t.Errorf("%v finds %v", s, got)
		}
	}
}

// TestBufferIsTSO: DPOR finds exactly what total store order allows.
func TestBufferIsTSO(t *testing.T) {
	for seed := range testsize.Pick[uint64](150, 10_000) {
		threads := randomThreads(seed, []int{loadStep, loadStep, plainStep, plainStep, swapStep})
		if got, want := observed(t, Config{}, threads), tso(threads); !maps.Equal(got, want) {
			t.Fatalf("seed %d: %v: %d observations, TSO has %d", seed, threads, len(got), len(want))
		}
	}
}

// TestBufferOrdersCalls: an operation that sees a plain store returns after the storing
// operation was called.
func TestBufferOrdersCalls(t *testing.T) {
	var seen uint64
	Explore(t.Context(), Config{}, func() []func() {
		var a Uint64
		return []func(){
			func() { Call(0); StorePlain(&a, 1); Return(0) },
			func() { Call(1); seen = a.Load(); Return(1) },
		}
	}, func(x *Execution) bool {
		if ordered := x.Ops(nil)[1].CallsBefore & 1; ordered != seen {
			t.Errorf("%v: the load returns %d, and its order after the store is %d", x.Schedule(), seen, ordered)
		}
		return true
	})
}

var runMutants = flag.Bool("mutants", false, "run the tests against each mutant of the store buffer")

// TestMutants: every edit in buffer.mutants applies. With -mutants, the tests kill each.
func TestMutants(t *testing.T) {
	if p := mutationtest.Mutate(t, ".", "*.mutants"); *runMutants {
		p.Kill(t, "^Test(Buffer|Channel|Goroutines|Timer).*$")
	}
}
