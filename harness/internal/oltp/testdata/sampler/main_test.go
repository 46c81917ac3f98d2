package main

import (
	"testing"

	"xidlab/core"
)

// The replay chooses its calls by whether the manager has only sessions.
func TestManagerFitsTheCase(t *testing.T) {
	for _, c := range []struct {
		variant, family    string
		onlySessions, safe bool
	}{
		{"epoch", "trace", false, true}, {"epoch", "ycsb-a", false, true}, {"epoch", "equal-trace", true, true},
		{"hekaton", "equal-trace", true, true}, {"floor", "ycsb-a", false, false},
	} {
		m, safe := manager(c.variant, c.family)
		if _, only := core.AsSessionsOnly(m); only != c.onlySessions || safe != c.safe {
			t.Errorf("%+v: only sessions %v, safe %v", c, only, safe)
		}
	}
}

func TestEqualTracePassesItsChecks(t *testing.T) {
	m, _ := manager("epoch", "equal-trace")
	run, err := reducedTrace().Start(m, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		run.Worker(0).Step(nil)
	}
	if _, err := run.Finish(); err != nil {
		t.Error(err)
	}
	if h := m.(core.SessionsOnly).Design.Horizon(); h < 100 {
		t.Errorf("the horizon has stayed at %d", h)
	}
}
