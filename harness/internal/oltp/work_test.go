package oltp

import (
	"testing"
	"time"

	"xidlab/harness/internal/oltp/cpuwork"
)

// Every operation of a transaction does its share of the work, whatever the time says.
func TestWorkIsCounted(t *testing.T) {
	for name, operations := range map[string]int{"ycsb-a/ops=5": 5, "ycsb-c/ops=2": 2, "tpc-b/ops=3": 3} {
		r, w := attempt(t, name+"/work=3us", 0)
		r.rounds, w.computed = 1, 3 // a longer run would reach the cycle of compute
		if w.batch(); w.attempts != 1 || w.computed != cpuwork.Compute(3, operations) {
			t.Errorf("%s: %d transactions have computed %d", name, w.attempts, w.computed)
		}
	}
}

func TestWorkIsSpread(t *testing.T) {
	for name, want := range map[string]int{"ycsb-a/work=20us": 5000, "ycsb-a/ops=10/work=20us": 2000} {
		l := small(t, name)
		r, _ := attempt(t, name, 0)
		if got := l.roundsPerOperation(func() float64 { return 1e9 }); got != want ||
			r.rounds != l.roundsPerOperation(cpuwork.RoundsPerSecond) {
			t.Errorf("%s: %d rounds in an operation, want %d; the run has %d", name, got, want, r.rounds)
		}
	}
	if small(t, "ycsb-a").roundsPerOperation(func() float64 { t.Error("it calibrates without work"); return 1 }) != 0 {
		t.Error("there are rounds without work")
	}
}

func TestWithWork(t *testing.T) {
	l := small(t, "ycsb-b/ops=2")
	other := l.WithWork(time.Microsecond)
	if other.Name() != "ycsb-b/rows=1000/ops=2/work=1us" || other.work != time.Microsecond || l.work != 0 ||
		l.Name() != "ycsb-b/rows=1000/ops=2" || &other.operations()[0] != &l.operations()[0] {
		t.Errorf("%s has become %s", l.Name(), other.Name())
	}
}

// BenchmarkWork reports the time of one worker's transaction over the parameter, which should be near 1.
func BenchmarkWork(b *testing.B) {
	const work = 100 * time.Microsecond
	l, x := All(MinRows)[0].WithWork(work), uint64(1)
	rounds := l.length * l.roundsPerOperation(cpuwork.RoundsPerSecond)
	for b.Loop() {
		x = cpuwork.Compute(x, rounds)
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(work), "time/work")
}
