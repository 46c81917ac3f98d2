package stress

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/variants"
)

func TestPointerToSessionsOnly(t *testing.T) {
	open := func() core.Manager { return new(variants.SessionsOnly[1].New().(core.SessionsOnly)) }
	if lacks := coretest.Lacks(open()); !slices.Equal(lacks, []string{"core.Manager"}) {
		t.Errorf("it lacks %v", lacks)
	}
	r, err := Run(t.Context(), Config{
		Manager: open, Loads: sessionLoads(), Modes: []Mode{{Workers: 2}}, Rounds: 1, Steps: 2, Interleave: true,
	})
	if err != nil || r.Violation != nil || r.Ops == 0 {
		t.Errorf("%+v, %v", r, err)
	}
}

func sessionLoads() (loads []workload.Load) {
	for _, s := range Scripts() {
		loads = append(loads, s)
	}
	for _, mix := range slices.Concat(workload.All(), workload.Operations(), workload.Stored()) {
		loads = append(loads, mix)
	}
	return loads
}

// Every load either refuses the manager or passes the history checker.
func TestSessionsOnlyHistories(t *testing.T) {
	for _, v := range variants.SessionsOnly {
		for _, open := range []func() core.Manager{v.New, v.Small} {
			r, err := Run(t.Context(), Config{
				Name: v.Name, Manager: open, Loads: sessionLoads(), Modes: []Mode{{Workers: 4}}, Rounds: 1, Steps: 10, Interleave: true,
			})
			if err != nil || r.Violation != nil {
				t.Fatalf("%s: %v, %+v", v.Name, err, r.Violation)
			}
			if r.Cells != 5 || r.MetFinish == 0 || r.Answers == 0 || len(r.Notes) != 1 {
				t.Errorf("%s: want two scripts and three workloads that overlap, and one note: %+v", v.Name, r)
			}
		}
	}
}

// Without a recorder, the workloads and the store get the stamps themselves.
func TestSessionsOnlyWorkloads(t *testing.T) {
	loads := sessionLoads()[len(Scripts()):]
	for _, l := range oltp.All(oltp.MinRows) {
		loads = append(loads, l)
	}
	for _, v := range variants.SessionsOnly {
		ran := 0
		for _, l := range loads {
			run, err := l.Start(v.New(), 2, 1)
			if errors.Is(err, workload.ErrUnsupported) {
				continue
			}
			if err != nil {
				t.Fatal(err)
			}
			var wg sync.WaitGroup
			for i := range 2 {
				wg.Go(func() {
					for range 300 { // enough for the store to vacuum
						run.Worker(i).Step(nil)
					}
				})
			}
			wg.Wait()
			if _, err := run.Finish(); err != nil {
				t.Errorf("%s: %v", v.Name, err)
			}
			ran++
		}
		if ran != 6 {
			t.Errorf("%s ran %d workloads, want three of sessions and three of the store", v.Name, ran)
		}
	}
}
