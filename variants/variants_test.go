package variants

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/internal/test/testsize"
)

// Other tests run the suite on small sizes of these variants, which reach more code.
//
//ci:skip sim,race ^TestManagers$/^(sharded|epoch(-recycle|-ordered|-tsc)?|procarray|readview|commitcache)$
func TestManagers(t *testing.T) {
	defer testsize.RelaxGC()()
	for _, v := range All {
		t.Run(v.Name, func(t *testing.T) { coretest.RunSuite(t, v.New, !testsize.Long()) })
	}
}

// No lookup shows a finished owner, so the conformance suite cannot require this of other managers.
func TestFinishedTransactionIsNoOwner(t *testing.T) {
	for _, v := range All {
		m := v.New()
		retainer, ok := m.(core.Retainer)
		if !ok {
			t.Logf("%s is skipped, because it lacks core.Retainer", v.Name)
			continue
		}
		for _, finish := range []func(core.Xid) error{m.Commit, m.Rollback} {
			s := core.Open(m)
			x, err := s.Begin()
			err = errors.Join(err, finish(x))
			guard, failed := s.Retain()
			if err := errors.Join(err, failed); err != nil {
				t.Fatal(err)
			}
			for call, snap := range map[string]core.Snapshot{
				"a session's Retain": guard, "Snapshot": m.Snapshot(x), "Retain": retainer.Retain(x).Snapshot,
			} {
				if _, owner, _, _, _ := snap.Parts(); owner != core.None {
					t.Errorf("%s: %s gives the owner %d, which is %v", v.Name, call, owner, m.Status(owner))
				}
			}
		}
	}
}

// One fuzz target a variant: go test -fuzz cannot choose among subtests.

func FuzzRWMutex(f *testing.F) { coretest.FuzzManager(f, variant(f, "rwmutex").New) }
func FuzzSharded(f *testing.F) { coretest.FuzzManager(f, variant(f, "sharded").New) }
func FuzzEpoch(f *testing.F)   { coretest.FuzzManager(f, variant(f, "epoch").New) }

func variant(t testing.TB, name string) Variant {
	for _, v := range All {
		if v.Name == name {
			return v
		}
	}
	t.Fatalf("no variant %s", name)
	panic("unreachable")
}

// TestConcurrentReplay plays the recorded PostgreSQL workload from several workers at once, over and over;
// the workers check their own invariants (own writes seen, later ones not, the
// horizon at or below what they hold).
func TestConcurrentReplay(t *testing.T) {
	tr, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	const workers = 4
	transactions := 40_000
	if testing.Short() {
		transactions = 8_000
	}
	for _, v := range All {
		t.Run(v.Name, func(t *testing.T) {
			load, err := replay.NewLoad("pgbench-mixed", tr, 0)
			if err != nil {
				t.Fatal(err)
			}
			run, err := load.Start(v.New(), workers, 1)
			if err != nil {
				t.Fatal(err)
			}
			done := make(chan int)
			for i := range workers {
				go func() {
					n := 0
					for w := run.Worker(i); n < transactions/workers; {
						n += w.Step(nil)
					}
					done <- n
				}()
			}
			total := 0
			for range workers {
				total += <-done
			}
			metrics, err := run.Finish()
			if err != nil {
				t.Error(err)
			}
			t.Logf("%d transactions; %v", total, metrics)
		})
	}
}

// TestEpochSnapshotIsFlat: a snapshot of epoch allocates nothing, whatever is
// active. That it costs the same is for BenchmarkSnapshot to show.
func TestEpochSnapshotIsFlat(t *testing.T) {
	for _, active := range []int{0, 4096} {
		m := withActive(variant(t, "epoch"), active)
		if n := testing.AllocsPerRun(1000, func() { sink = m.Snapshot(core.None) }); n != 0 {
			t.Errorf("with %d active transactions a snapshot allocates %v times", active, n)
		}
	}
}

var sink core.Snapshot

func withActive(v Variant, active int) core.Manager {
	m := v.New()
	for range active {
		m.Begin()
	}
	return m
}
