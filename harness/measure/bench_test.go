package measure

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/verdict"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/variants"
	"xidlab/variants/epoch"
)

// BenchmarkAA is a run of the usual microbenchmarks in which all five variants are the same design, so
// every true speed-up is 1. Run it on an idle machine, with -benchtime 1x.
func BenchmarkAA(b *testing.B) {
	for _, design := range []string{"rwmutex", "epoch"} {
		b.Run(design, func(b *testing.B) {
			s := runCopies(b, design)
			var intervals, covered, ranked float64
			var widths []float64
			for _, p := range s.Panels {
				for _, c := range append(p.Cases, p.Mean) {
					if slices.ContainsFunc(c.Cells, func(cell verdict.Cell) bool { return cell.Fastest }) {
						ranked++
					}
					for _, cell := range c.Cells[1:] {
						intervals, widths = intervals+1, append(widths, cell.Speedup.Spread())
						if cell.Speedup.Lo <= 1 && cell.Speedup.Hi >= 1 {
							covered++
						}
					}
				}
			}
			b.ReportMetric(intervals, "intervals")
			b.ReportMetric(covered, "covering")
			b.ReportMetric(ranked, "false-winners")
			b.ReportMetric(100*stats.Summarize(widths).Median, "half-width-%")
		})
	}
}

func runCopies(b *testing.B, design string) *verdict.Matrix {
	c := Config{Workloads: workloads.Names(func(e workloads.Entry) bool {
		return e.Kind == measured.KindCalls && !e.IsOperation() && e.Refusal(workloads.Run) == ""
	})}
	v := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == design })]
	for i := range 5 {
		v.Name = fmt.Sprint("copy", i)
		c.Variants = append(c.Variants, v)
	}
	return verdict.NewMatrix(runWith(b, c))
}

// delayed is epoch with a known delay in each transaction. Embedding costs it its sessions and its CSN hints.
type delayed struct {
	*epoch.Manager
	rounds int
	turn   *sync.Mutex // if not nil, the delays take turns
}

func (m delayed) Retain(x core.Xid) core.Guard {
	if m.turn != nil {
		m.turn.Lock()
		defer m.turn.Unlock()
	}
	runtime.KeepAlive(cpuwork.Compute(uint64(x), m.rounds))
	return m.Manager.Retain(x)
}

// BenchmarkSplit reports how much of a known delay the split finds, in ns for each attempt. It should give 2 µs of
// computing to the manager. Under one lock, 50 µs keep the second CPU waiting or spinning for as long. Run it on an idle
// machine, with -benchtime 1x.
func BenchmarkSplit(b *testing.B) {
	c := Config{Workloads: []string{"txn"}, Store: new(true), Duration: new(time.Minute), Threads: []int{2}}
	add := func(name string, delay time.Duration, turn *sync.Mutex) {
		rounds := int(delay.Seconds() * cpuwork.RoundsPerSecond())
		c.Variants = append(c.Variants, variants.Variant{Name: name, New: func() core.Manager { return delayed{epoch.New(), rounds, turn} }})
	}
	add("plain", 0, nil)
	add("computes", 2*time.Microsecond, nil)
	add("queues", 50*time.Microsecond, new(sync.Mutex))
	r := runWith(b, c)
	lines := verdict.Decide(r).Lines
	for _, l := range lines[1:] {
		commits := 1.0 // for each attempt, in the geometric mean
		for _, row := range r.Store {
			if conflicts, _ := row.Metric("write-conflicts-percent"); row.Variant == l.Variant {
				commits *= math.Pow(1-conflicts/100, 1/float64(len(l.Speedup.Cases)))
			}
		}
		b.ReportMetric(commits*(l.Split.Manager-lines[0].Split.Manager), l.Variant+"-manager-ns")
		b.ReportMetric(commits*(l.Split.Waiting-lines[0].Split.Waiting), l.Variant+"-waiting-ns")
	}
}

func runWith(b *testing.B, c Config) *measured.Run {
	c.Dir, c.Seed, c.Machine, c.Display = b.TempDir(), rand.Uint64(), host.Real(), new(transcript)
	c.Judge = func(r *measured.Run, _ string) *measured.Run { return r }
	r, err := Run(b.Context(), c)
	if err != nil {
		b.Fatal(err)
	}
	return r.File.Run()
}
