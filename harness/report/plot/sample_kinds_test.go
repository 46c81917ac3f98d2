package plot

import (
	"slices"
	"strings"
	"sync"
	"time"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/measured"
)

// richRun has figures for all kinds of pictures: sampleRun with one to six threads on a
// machine of eight, with what was counted, allocated and collected, the workloads of
// the costs, and a replayed trace.
func richRun() *measured.Run {
	r := sampleRun(1, 2, 3, 4, 6)
	r.Env.GOMAXPROCS, r.Env.Online, r.Env.Allowed = 8, "0-7", "0-7"
	// Drawing panels takes its time: fewer will do.
	r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool {
		active, ok := row.Param("active")
		return ok && (!row.Pinned || active != "0" && active != "16")
	})
	for i := range r.Rows {
		row := &r.Rows[i]
		if row.Workload != "short-transactions" {
			continue
		}
		row.BytesPerOp, row.AllocsPerOp = map[string]float64{"rwmutex": 416, "sharded": 8.25}[row.Variant], 0.5
		row.Metrics = []measured.Metric{{Name: "retained-B/op", Value: 2}, {Name: lagMean, Value: float64(i)}}
		row.Counters = []measured.Counter{
			{Name: "ticks", Meaning: "the clock <moved> & went on", Value: 1000 / float64(row.Threads)},
			{Name: "only-" + row.Variant, Meaning: "of one", Value: 0.02},
			{Name: "held", Meaning: "a gauge", Value: 7, Gauge: true},
		}
		collected := *row
		collected.GC, collected.GCCycles, collected.GCPause = "ballast", 3, 2*time.Millisecond
		collected.Responses = nil
		replay := *row
		replay.Workload, replay.Counters, replay.Latencies, replay.Sampled = "shop", nil, nil, nil
		replay.Facts.Kind = measured.KindTrace
		replay.Metrics = []measured.Metric{{Name: lagMedian, Value: 20}, {Name: lagMax, Value: 500}}
		row.Responses = []measured.Response{{Requests: 1000, Latency: row.Latencies[0], Slices: []measured.Slice{*row.Sampled}}}
		r.Rows = append(r.Rows, collected, replay)
	}
	r.Rows = append(r.Rows, costRows()...)
	return r
}

// richCharts are those of richRun, for tests that change nothing in them.
var richCharts = sync.OnceValue(func() []*Chart { return Charts(richRun()) })

// costRows are the rows of -costs for the variant epoch: with one thread all take 10
// times F1, with two threads 1.2 times as long as with one. Status was disturbed.
func costRows() (rows []measured.Row) {
	add := func(workload, variant string, threads int, ns, coRun float64) {
		name, rest, _ := strings.Cut(workload, "/")
		row := measured.Row{Workload: name, Variant: variant, Threads: threads, Pinned: true, GC: "off", Unit: "op"}
		for param := range strings.SplitSeq(rest, "/") {
			if key, value, ok := strings.Cut(param, "="); ok {
				row.Params = append(row.Params, measured.Param{Key: key, Value: value})
			}
		}
		for range 6 {
			s := measured.Slice{Seconds: 0.1, Contamination: measured.Contamination{CoRun: coRun}}
			for range threads {
				s.WorkerOps = append(s.WorkerOps, int64(0.1e9/ns))
				s.Ops += int64(0.1e9 / ns)
			}
			row.Slices = append(row.Slices, s)
		}
		rows = append(rows, row)
	}
	add(measured.FetchAddPadded, measured.Reference, 1, 4, 1)
	add(measured.InterfaceCall, measured.Reference, 1, 2, 1)
	add(measured.LoadCompare, measured.Reference, 1, 0.5, 1)
	add(measured.PingPong, measured.Reference, 2, 100, 1)
	for _, load := range costs.Workloads() {
		coRun := 1.0
		if load == "status" {
			coRun = 0.8
		}
		add(load, "epoch", 1, 40, coRun)
		add(load, "epoch", 2, 48, coRun)
	}
	return rows
}

// only returns the charts of a kind.
func only(charts []*Chart, kind string) []*Chart {
	charts, err := Select(charts, kind)
	if err != nil {
		panic(err)
	}
	return charts
}
