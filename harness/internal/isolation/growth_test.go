package isolation

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"
)

// byProcess returns a serializable register history without times, one process after the other.
func byProcess(n, workers, keys int) *History {
	h := blindWrites(Serializable, n, workers, keys)
	for t := range h.Txns {
		tx := &h.Txns[t]
		tx.Invoked, tx.Completed, tx.Sequence = 0, 0, int64(t)+1
		tx.Ops = slices.DeleteFunc(tx.Ops, func(o Op) bool { return o.Kind == Append || o.Kind == ReadList })
	}
	slices.SortStableFunc(h.Txns, func(a, b Txn) int { return cmp.Compare(a.Process, b.Process) })
	return h
}

func TestGroupedByProcess(t *testing.T) {
	stepsPerOperation := func(n int) int {
		x, _ := newIndex(byProcess(n, 10, n/5))
		steps := stepsPerOp * x.ops
		if outcome, a := observe(x).decide(Model{Serializable, SessionOrder}, &steps); outcome != Kept {
			t.Fatalf("%d transactions: %v %v", n, outcome, a.Because)
		}
		return stepsPerOp - steps/x.ops
	}
	if short, long := stepsPerOperation(2000), stepsPerOperation(20_000); 2*long > 3*short {
		t.Errorf("%d steps per operation, and %d in a history of ten times the length", short, long)
	}
}

// BenchmarkGrowth reports how many times as long 100,000 transactions take as 10,000.
func BenchmarkGrowth(b *testing.B) {
	for _, c := range []struct{ workers, keys, keysOfLong int }{{10, 100, 100}, {10, 1000, 10_000}, {50, 100, 100}, {200, 1000, 1000}} {
		b.Run(fmt.Sprintf("processes=%d/keys=%d", c.workers, c.keysOfLong), func(b *testing.B) {
			histories := []*History{byProcess(10_000, c.workers, c.keys), byProcess(100_000, c.workers, c.keysOfLong)}
			var took [2]time.Duration
			for b.Loop() {
				for i, h := range histories {
					start := time.Now()
					if v, err := Check(h); err != nil || !v.holds(Serializable, false) {
						b.Fatalf("%d transactions are not shown to be serializable; error %v", len(h.Txns), err)
					}
					took[i] += time.Since(start)
				}
			}
			b.ReportMetric(float64(took[1])/float64(took[0]), "times")
		})
	}
}
