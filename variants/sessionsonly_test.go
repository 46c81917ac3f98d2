package variants

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/stress"
	"xidlab/harness/workload"
	"xidlab/internal/oltp"
	"xidlab/internal/test/testsize"
)

//ci:skip race -- It runs one goroutine at a time.
func TestSessionsOnlyConform(t *testing.T) {
	for _, v := range SessionsOnly {
		t.Run(v.Name, func(t *testing.T) { coretest.RunSuite(t, v.New, !testsize.Long()) })
		t.Run(v.Name+"-small", func(t *testing.T) { coretest.RunSuite(t, v.Small, !testsize.Long()) })
	}
}

func TestPointerToSessionsOnly(t *testing.T) {
	open := func() core.Manager { return new(SessionsOnly[1].New().(core.SessionsOnly)) }
	if lacks := coretest.Lacks(open()); !slices.Equal(lacks, []string{"core.Manager"}) {
		t.Errorf("it lacks %v", lacks)
	}
	r, err := stress.Run(t.Context(), stress.Config{
		Manager: open, Loads: sessionLoads(), Modes: []stress.Mode{{Workers: 2}}, Rounds: 1, Steps: 2, Interleave: true,
	})
	if err != nil || r.Violation != nil || r.Ops == 0 {
		t.Errorf("%+v, %v", r, err)
	}
}

func sessionLoads() (loads []workload.Load) {
	for _, s := range stress.Scripts() {
		loads = append(loads, s)
	}
	for _, mix := range slices.Concat(workload.All(), workload.Operations(), workload.Stored()) {
		loads = append(loads, mix)
	}
	return loads
}

// Every load either refuses the manager or passes the history checker.
func TestSessionsOnlyHistories(t *testing.T) {
	for _, v := range SessionsOnly {
		for _, open := range []func() core.Manager{v.New, v.Small} {
			r, err := stress.Run(t.Context(), stress.Config{
				Name: v.Name, Manager: open, Loads: sessionLoads(), Modes: []stress.Mode{{Workers: 4}}, Rounds: 1, Steps: 10, Interleave: true,
			})
			if err != nil || r.Violation != nil {
				t.Fatalf("%s: %v, %+v", v.Name, err, r.Violation)
			}
			if r.Cells != 4 || r.MetFinish == 0 || r.Answers == 0 || len(r.Notes) != 1 {
				t.Errorf("%s: want a script and three workloads that overlap, and one note: %+v", v.Name, r)
			}
		}
	}
}

// Without a recorder, the workloads and the store get the stamps themselves.
func TestSessionsOnlyWorkloads(t *testing.T) {
	loads := sessionLoads()[len(stress.Scripts()):]
	for _, l := range oltp.All(oltp.MinRows) {
		loads = append(loads, l)
	}
	for _, v := range SessionsOnly {
		ran := 0
		for _, l := range loads {
			run, err := l.Start(v.New(), 2, 1)
			if errors.Is(err, workload.ErrUnsupported) {
				continue
			}
			must(err)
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

// Neither an old guard nor a series of short sessions makes these designs grow.
func TestSessionsOnlyReclaim(t *testing.T) {
	const transactions, most = 1 << 17, 256 << 10
	for _, v := range SessionsOnly {
		m := v.New()
		reader, writer := core.Open(m), core.Open(m)
		retain(reader)
		before := liveHeap()
		for i := range transactions {
			if i%1000 == 0 {
				writer.Close()
				writer = core.Open(m)
			}
			begin(writer)
			must(writer.Commit())
		}
		if grown := liveHeap() - before; grown > most {
			t.Errorf("%s grew by %.0f bytes in %d transactions", v.Name, grown, transactions)
		}
		reader.Close()
	}
}
