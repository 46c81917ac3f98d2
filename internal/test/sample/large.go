package sample

import (
	"math"
	"slices"

	"xidlab/internal/measured"
)

// Large returns a large synthetic run, with ten variants on 192 CPUs. It has the workloads of
// [Full] and one more.
func Large() *measured.Run {
	r := Run()
	r.Env.Online, r.Env.Allowed, r.Env.GOMAXPROCS = "0-191", "0-191", 192
	variants := slices.Concat(Variants, []string{"procarray", "csn-log", "flat-combining", "copy-on-write", "hazard-pointers"})
	loads := slices.DeleteFunc(Full().Headline(), func(row *measured.Row) bool { return row.Threads > 1 || row.Variant != measured.Baseline })
	loads = append(loads, &measured.Row{Workload: "txn-snapshot", Params: []measured.Param{{Key: "active", Value: "16"}}})
	for w, load := range loads {
		for _, threads := range []int{1, 2, 4, 8, 16, 32, 64, 96, 128, 192} {
			for v, name := range variants {
				ns := float64(40+9*((v+w)%5)) * math.Pow(float64(threads), 1.1-0.1*float64(v))
				Add(r, Work{
					Workload: load.Workload, Params: load.Params, Threads: threads, Mode: Mode{GC: "ballast"},
					Slices: 16, Disturbed: w * v % 9, Noise: 0.15, Times: map[string]float64{Variants[v%len(Variants)]: ns},
				})
				row := &r.Rows[len(r.Rows)-1]
				dress(row, v)
				row.Variant, row.Responses = name, nil
				for _, op := range []string{"snapshot", "includes"} {
					l := row.Latencies[0]
					l.Op = op
					row.Latencies = append(row.Latencies, l)
				}
			}
		}
	}
	return r
}
