package scorecardtest

import (
	"slices"

	"xidlab/internal/measured"
)

// Review returns a default run of the three main designs on one of the machines in [Counts]. On two CPUs, a commit takes
// 1 µs with epoch, 1.25 µs with sharded, and 2 µs with rwmutex, which leaves the CPUs idle for a quarter of the time.
// The unsafe manager takes 0.8 µs. On more CPUs, the designs lie further apart.
func Review(cpus int) *measured.Run {
	r := Machine(cpus)
	r.Rows, r.Store, r.Curve = nil, nil, nil
	r.Facts = measured.RunFacts{Brief: true, Omitted: 9, Procs: cpus, MarksLoad: true}
	for i, d := range []struct {
		variant       string
		µs, contended float64 // of a commit, and what each CPU beyond two adds
		running       float64
	}{{"rwmutex", 2, 0.5, 0.75}, {"sharded", 1.25, 0.02, 1}, {"epoch", 1, 0.004, 1}, {measured.Reference, 0.8, 0, 1}} {
		row := func(workload string, threads int, work float64, params ...measured.Param) measured.Row {
			busy := float64(min(threads, cpus))
			µs := max(d.µs+work, d.µs+d.contended*(busy-2))
			row := Row(d.variant, workload, threads, 1, busy/µs/float64(threads), params...)
			row.Slices[0].Running = d.running * busy
			row.Slices, row.Unit = slices.Repeat(row.Slices, 12), "transaction"
			return row
		}
		for _, workload := range []string{"ycsb-a", "tpc-b"} {
			r.Store = append(r.Store, row(workload, cpus, 0), row(workload, 256, 0))
		}
		if d.variant == measured.Reference {
			break
		}
		r.Work = append(r.Work, row("ycsb-a", 64, 0, measured.Param{Key: "work", Value: "0"}),
			row("ycsb-a", 64, 20, measured.Param{Key: "work", Value: "20us"}))
		for _, n := range Counts[cpus] {
			alone := row("session-guarded", n, 0)
			alone.Pinned, alone.Facts.Kind = true, measured.KindSessions
			if r.Rows = append(r.Rows, alone); cpus > 2 {
				r.Curve = append(r.Curve, row("ycsb-a", n, 0))
			}
		}
		step := float64(i + 1) // each design has a better p99.9 than the one before, and a worse maximum
		r.Checks = append(r.Checks, measured.Check{Variant: d.variant, Operations: 250_000})
		r.Endurance = append(r.Endurance, measured.Endurance{
			Variant: d.variant, Goroutines: 32 * cpus, Planned: 5, Seconds: 5, PeakHeap: int64(step*step*3) << 20,
			Latency: measured.Latency{Max: 3e7 * step * step * step, Quantiles: []measured.Quantile{
				{Q: 0.5, Nanoseconds: 300 / step}, {Q: 0.99, Nanoseconds: 3e4 / step}, {Q: 0.999, Nanoseconds: 6e6 / step},
			}},
		})
	}
	for _, n := range slices.Compact([]int{1, cpus}) {
		r.Padding = append(r.Padding, Row("epoch", "autocommit", n, 12, 50), Row("epoch/padding=false", "autocommit", n, 12, 50/float64(n)))
	}
	return r
}
