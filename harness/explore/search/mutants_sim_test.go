//go:build sim

package search

import (
	"cmp"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/harness/explore/internal/progen"
	"xidlab/harness/explore/internal/starvation"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// faults returns the mutants that are edits of a variant's source.
func faults(t *testing.T) []mutant.Mutant {
	list := slices.DeleteFunc(slices.Clone(mutant.All), func(m mutant.Mutant) bool { return m.Fault == "" })
	if len(list) == 0 {
		t.Fatal("there are no mutants")
	}
	return list
}

// TestKillersExist: each known killer is a program of the model checker, or an operation.
func TestKillersExist(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	programs := slices.Concat(explore.Programs, explore.Crossings())
	for _, m := range faults(t) {
		for _, name := range []string{m.Killer(mutant.Starvation), m.Killer(mutant.Stall)} {
			if name != "" && !slices.Contains(starvation.Operations(m.New()), name) {
				t.Errorf("%s: there is no operation %q: choose from %v", m.Name, name, starvation.Operations(m.New()))
			}
		}
		for _, name := range []string{m.Killer(mutant.Explore), m.Killer(mutant.Race), m.Killer(mutant.Progress)} {
			if name != "" && progen.Find(name) == nil && !slices.ContainsFunc(programs, func(p explore.Program) bool { return p.Name == name }) {
				t.Errorf("%s: there is no program %q: xbench explore -list names them", m.Name, name)
			}
		}
	}
}

// TestFaultsAreSound: with no fault switched on, the mutated variants pass the programs
// that kill their mutants.
func TestFaultsAreSound(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, m := range faults(t) {
		fallback := "snapshot"
		if _, only := m.New().(core.SessionsOnly); only {
			fallback = "only-commit"
		}
		killers, cfg := []string{cmp.Or(m.Killer(mutant.Explore|mutant.Race), fallback)}, sched.Config{MaxExecutions: testsize.Pick(100, 100_000)}
		if f := progen.Find(killers[0]); f != nil {
			killers = f.Texts(func(string) bool { return true }, 1)
			cfg = sched.Config{Strategy: sched.DFS, Bound: 1, MaxExecutions: testsize.Pick(20, 0)}
		}
		for _, killer := range killers {
			p, err := explore.Find(killer)
			if err != nil {
				t.Fatal(err)
			}
			r, err := explore.Run(t.Context(), m.New, p, cfg)
			if err != nil || r.Violation != nil || r.Stats.Executions == 0 {
				t.Errorf("%s, switched off, on %s: %v, %+v", m.Name, killer, err, r)
			}
		}
	}
}
