package oltp

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/internal/test/varianttest"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/hekaton"
)

func metric(metrics []workload.Metric, name string) float64 {
	if i := slices.IndexFunc(metrics, func(m workload.Metric) bool { return m.Name == name }); i >= 0 {
		return metrics[i].Value
	}
	return -1
}

// A design that lists its guards keeps one old version of each updated row, and any other keeps them all.
func TestHeldReaderRetains(t *testing.T) {
	const steps = 3 * vacuumSteps / 2
	for _, v := range varianttest.With[varianttest.Guarded](t, variants.All, variants.SessionsOnly) {
		for _, scan := range []string{"false", "true"} {
			l, m := small(t, "ycsb-a/reads=0/skew=0/hold=1s/scan="+scan), v.New()
			metrics, err := drive(l, m, 1)
			want := steps * stepTransactions * l.length
			if core.GuardListerOf(m) != nil { // the worker goes through all operations several times
				rows := map[uint32]bool{}
				for _, op := range l.operations() {
					rows[op.row] = true
				}
				want = len(rows)
			}
			// A commit skips its hint if a vacuum or a scan holds the latch, and the row may then keep more.
			got := int(metric(metrics, RetainedVersions))
			if err != nil || got < want || got > want+2*l.rows || (metric(metrics, "scan-ms") >= 0) != l.scan {
				t.Errorf("%s on %s: %v, %v; want %d versions", l.Name(), v.Name, metrics, err, want)
			}
		}
	}
}

// forgetsGuards lists none. It has only sessions, so the store's own invariants do not notice that first.
type forgetsGuards struct{ *hekaton.Manager }

func (m forgetsGuards) Lists(outer core.GuardLister) bool { return outer == m }

func (m forgetsGuards) GuardCSNs() ([]uint64, uint64) {
	_, from := m.Manager.GuardCSNs()
	return nil, from
}

type limited struct {
	*epoch.Manager
	open int
}

func (m limited) MaxOpen() int { return m.open }

func TestHeldReaderFailures(t *testing.T) {
	started, err := small(t, "tpc-b/hold=1s").Start(epoch.New(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	r := started.(*run)
	r.held.err = errors.New("a scan has failed")
	if _, err := r.Finish(); !errors.Is(err, r.held.err) {
		t.Errorf("after a failed scan: %v", err)
	}

	forgetful := core.SessionsOnly{Design: forgetsGuards{hekaton.New()}}
	if started, err = small(t, "tpc-b/hold=1s").Start(forgetful, 1, 1); err != nil {
		t.Fatal(err)
	}
	for range 4 { // too few for a vacuum beside the worker
		started.Worker(0).Step(nil)
	}
	if _, err := started.Finish(); err == nil || !strings.Contains(err.Error(), "the long reader") {
		t.Errorf("a list without the reader: %v", err)
	}

	_, without := small(t, "tpc-b").Start(limited{epoch.New(), 3}, 3, 1)
	_, with := small(t, "tpc-b/hold=1s").Start(limited{epoch.New(), 3}, 3, 1)
	if without != nil || !errors.Is(with, workload.ErrUnsupported) {
		t.Errorf("with room for the workers alone: %v without the reader, and %v with it", without, with)
	}
	if _, err := Find("ycsb-a/scan=true"); err == nil || !strings.Contains(err.Error(), "hold=") {
		t.Errorf("a scan without a reader: %v", err)
	}
}

// The workers count their steps in batches. A vacuum must still be due once in each period.
func TestOneVacuumInEachPeriod(t *testing.T) {
	const periods = 12
	for _, name := range []string{"ycsb-a", "ycsb-a/ops=10", "ycsb-a/ops=300"} {
		m := &hinting{Manager: epoch.New()}
		started, err := small(t, name+"/reads=100").Start(m, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		r, setup := started.(*run), m.asked
		for r.steps.Load() < periods*r.period {
			r.workers[0].Step(nil)
			r.vacuuming.Lock()
			vacuums := int64(m.asked - setup)
			if r.vacuuming.Unlock(); vacuums != r.steps.Load()/r.period {
				t.Fatalf("%s: %d vacuums after %d steps, with a period of %d", name, vacuums, r.steps.Load(), r.period)
			}
		}
		if _, err := r.Finish(); err != nil || r.workers[0].attempts != r.steps.Load()*stepTransactions {
			t.Errorf("%s: %d steps for %d transactions, %v", name, r.steps.Load(), r.workers[0].attempts, err)
		}
	}
}

// With a flush, a vacuum is due only after seconds.
func TestScansDoNotWaitForAVacuum(t *testing.T) {
	r, _ := attempt(t, "tpc-b/flush=1us/hold=1s/scan=true", countedSteps)
	if metrics, err := r.Finish(); err != nil || metric(metrics, "scan-ms") < 0 {
		t.Errorf("no scan has run: %v, %v", metrics, err)
	}
}

func TestYieldsDoNotGrowWithTheMachine(t *testing.T) {
	for running, want := range map[int]int64{1: 8, 2: 8, 7: 8, 8: 16, 64: 128} {
		if got := pause(running); got != want {
			t.Errorf("%d running workers yield every %d transactions, want %d", running, got, want)
		}
	}
}
