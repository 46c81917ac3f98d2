// Package scorecardtest makes synthetic runs with every stage.
package scorecardtest

import (
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
)

// A Design is a variant and its exact speed in each setting.
type Design struct {
	Name                string
	Alone, Trace, Store float64
}

// Three returns designs among which epoch wins, and its best rival depends on the setting.
func Three() []Design {
	return []Design{{"rwmutex", 1, 1, 1}, {"sharded", 2, 0.5, 1.25}, {"epoch", 4, 3, 1.5}}
}

// Ten adds slower designs to Three.
func Ten() []Design {
	designs := Three()
	for i := range 7 {
		designs = append(designs, Design{"a-rather-long-name-" + strconv.Itoa(i), 1, 0.8, 1})
	}
	return designs
}

// EpochTSC describes a variant of another one's design.
var EpochTSC = evidence.Design{Variant: "epoch-tsc", Facts: evidence.DesignFacts{Family: "epoch"}}

// SessionsOnly describes a built-in variant that has no feature beyond sessions.
func SessionsOnly(variant string) evidence.Design {
	var lacks []string
	for _, f := range format.Features {
		lacks = append(lacks, f.Interface)
	}
	facts := evidence.DesignFacts{Family: variant, Lacks: strings.Join(lacks, ",")}
	return evidence.Design{Variant: variant, SessionsOnly: true, Facts: facts}
}

// Row returns a case in which the machine's speed changes from sample to sample.
func Row(variant, workload string, threads, samples int, speed float64, params ...measured.Param) measured.Row {
	row := measured.Row{Variant: variant, Workload: workload, Params: params, Threads: threads, GC: "ballast"}
	row.Facts.Kind = sample.Kind(workload)
	for i := range samples {
		row.Slices = append(row.Slices, measured.Slice{
			Ops: int64(threads), WorkerOps: slices.Repeat([]int64{1}, threads), Seconds: float64(1+i%3) / speed / 1e6,
			Contamination: measured.Contamination{CoRun: 1},
		})
	}
	return row
}

// Run returns a complete run in which every design passes the check and is steady.
func Run(designs ...Design) *measured.Run {
	r := sample.Run()
	r.Scorecard, r.Concluded = true, true
	for _, d := range designs {
		trace := Row(d.Name, "pgbench-mixed", 2, 40, d.Trace)
		if d.Name == EpochTSC.Variant {
			r.Designs = append(r.Designs, EpochTSC)
		}
		r.Rows = append(r.Rows, Row(d.Name, "txn", 2, 13, d.Alone), trace)
		for _, workers := range []int{2, 256} {
			r.Store = append(r.Store, Row(d.Name, "tpc-b", workers, 9, d.Store, measured.Param{Key: "rows", Value: "100000"}))
		}
		r.Lengths = append(r.Lengths, Row(d.Name, "tpc-b", 2, 9, 1, measured.Param{Key: "rows", Value: "100000"}, measured.Param{Key: "ops", Value: "16"}))
		r.Checks = append(r.Checks, measured.Check{Variant: d.Name, Operations: 250_000})
		e := measured.Endurance{
			Variant: d.Name, Goroutines: 64, Planned: 5, Seconds: 5, Transactions: 5e6, PeakHeap: 5 << 20,
			Latency: measured.Latency{Count: 5e6, Max: 1.3e9, Quantiles: []measured.Quantile{{Q: 0.999, Nanoseconds: 12e3}}},
		}
		for s := int64(1); s <= 5; s++ {
			e.Intervals = append(e.Intervals, measured.Interval{End: float64(s), Rate: 1e6 * d.Alone, Heap: s << 20, LagTransactions: s * 1e6, P999: 12e3, Max: 1.3e9})
		}
		r.Endurance = append(r.Endurance, e)
	}
	return r
}
