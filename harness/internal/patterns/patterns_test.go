package patterns

import (
	"errors"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
	"xidlab/variants/sharded"
)

// usual returns the rows of the table at their usual sizes. The larger sizes differ only in their long preparation.
func usual() (loads []workload.Load) {
	for i, p := range table {
		loads = append(loads, &Load{i, p.size})
	}
	return loads
}

// perform runs so many steps in each worker, and returns the units of each.
func perform(l workload.Load, m core.Manager, workers, steps int) (units []int, err error) {
	r, err := l.Start(m, workers, 1)
	if err != nil {
		return nil, err
	}
	units = make([]int, workers)
	var wg sync.WaitGroup
	for i := range workers {
		wg.Go(func() {
			for range steps {
				units[i] += r.Worker(i).Step(nil)
			}
		})
	}
	wg.Wait()
	_, err = r.Finish()
	return units, err
}

func TestEveryPatternRuns(t *testing.T) {
	for name, open := range map[string]func() core.Manager{
		"rwmutex": func() core.Manager { return rwmutex.New() },
		"sharded": func() core.Manager { return sharded.New() },
		"epoch":   func() core.Manager { return epoch.New() },
	} {
		for _, l := range usual() {
			for _, workers := range []int{1, 2} {
				if units, err := perform(l, open(), workers, 40); err != nil || workers == 1 && units[0] != 40 {
					t.Errorf("%s on %s with %d workers: %v units, %v", l.Name(), name, workers, units, err)
				}
			}
		}
	}
}

func TestAllHasEachMixAndSizeOnce(t *testing.T) {
	want, names := len(mixes), map[string]bool{}
	for _, p := range table {
		want += 1 + min(p.size, 1)
	}
	for _, l := range All() {
		names[l.Name()] = true
	}
	if len(names) != want || !names["in-progress/long=10"] || !names["in-progress/long=100"] {
		t.Errorf("want %d names, have %v", want, names)
	}
}

func named(t *testing.T, name string) workload.Load {
	for _, l := range All() {
		if l.Name() == name {
			return l
		}
	}
	t.Fatalf("no pattern is named %s", name)
	return nil
}

func TestOnlyReplayedRecordsCount(t *testing.T) {
	if units, err := perform(named(t, "replay-dense"), rwmutex.New(), 2, 10); err != nil || units[0] != 10 || units[1] != 0 {
		t.Errorf("%v units, %v", units, err)
	}
}

func TestLockstepOutlastsAStoppedWorker(t *testing.T) {
	r, err := named(t, "oldest-in-lockstep").Start(rwmutex.New(), 2, 1)
	if err != nil {
		t.Fatal(err)
	}
	for range 5 {
		if units := r.Worker(0).Step(nil); units != 0 {
			t.Errorf("a worker has completed %d operations alone", units)
		}
	}
}

type (
	bare    struct{ core.Manager }
	limited struct{ *rwmutex.Manager }
	failing struct{ *rwmutex.Manager }
)

var errFailing = errors.New("the manager fails")

func (limited) MaxOpen() int            { return 8 }
func (failing) Commit(x core.Xid) error { return errFailing }

func TestLackingCapabilities(t *testing.T) {
	for row, p := range table {
		for _, c := range []struct {
			m     core.Manager
			lacks bool
		}{
			{bare{rwmutex.New()}, p.needs&^room != 0},
			{limited{rwmutex.New()}, p.needs&room != 0},
			{core.SessionsOnly{}, true},
		} {
			_, err := perform(&Load{row, p.size}, c.m, 1, 3)
			if errors.Is(err, workload.ErrUnsupported) != c.lacks || !c.lacks && err != nil {
				t.Errorf("%s on %T: %v", p.name, c.m, err)
			}
		}
	}
}

func TestErrorsOfTheManager(t *testing.T) {
	for _, name := range []string{"txn-guarded", "goroutine-per-request", "in-progress/long=10", "store-begin-at"} {
		if _, err := perform(named(t, name), failing{rwmutex.New()}, 2, 3); !errors.Is(err, errFailing) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
