// Package sample generates synthetic results for testing reports: runs with known speeds, and
// files of package evidence. The results are deterministic.
package sample

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// Variants are the variants in all synthetic results.
var Variants = []string{"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered"}

// Machine is the machine that the synthetic results name.
var Machine = evidence.Env{
	OS: "linux", Arch: "amd64", CPU: "AMD EPYC 7R13 Processor", Online: "0-1", Allowed: "0-1", SMT: "off", Nodes: 1,
	Caches: "L1d 32K, L1i 32K, L2 512K, L3 32768K", Governor: "unknown", Turbo: "unknown", Hypervisor: "kvm", Kernel: "6.1.0",
	Mitigations: "spectre_v1: usercopy/swapgs barriers and __user pointer sanitization", Quota: "none",
	Go: "go1.26.0", GOMAXPROCS: 2, ClockSource: "tsc", Clock: "tsc",
}

// Started is the start time of the synthetic results.
var Started = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// Work specifies benchmark cases that differ only in the variant.
type Work struct {
	Workload  string
	Params    []measured.Param
	Threads   int
	Mode      Mode
	Slices    int                // number of samples; 20 if 0
	Times     map[string]float64 // ns per op of each variant
	Noise     float64            // relative noise; 0.03 if 0
	Disturbed int                // number of samples, at the end of each case, that are affected by external load
	Apart     int                // number of samples, at the end of each case, whose threads may not have overlapped
}

// Mode is a measurement mode; the zero value is pinned, with the Go GC off.
type Mode struct {
	Unpinned bool
	GC       string
}

// Run returns a run of the given work, with samples paired across the variants.
func Run(works ...Work) *measured.Run {
	r := &measured.Run{
		Schema: measured.Schema, Xbench: "v0.1.0", Command: []string{"xbench", "run"}, Seed: 1,
		Started: Started, Finished: Started.Add(100 * time.Second), Env: Machine,
	}
	r.Facts.CountsLag, r.Facts.Plan = true, measured.Plan
	Add(r, works...)
	return r
}

// Add adds the benchmark cases of the given work to a run.
func Add(r *measured.Run, works ...Work) {
	for k, w := range works {
		rng := rand.New(rand.NewPCG(uint64(len(r.Rows)), uint64(k)))
		names := make([]string, 0, len(w.Times))
		for _, v := range append([]string{measured.Reference}, Variants...) {
			if w.Times[v] > 0 {
				names = append(names, v)
			}
		}
		for _, v := range names {
			row := measured.Row{Workload: w.Workload, Params: w.Params, Variant: v, Threads: w.Threads, Pinned: !w.Mode.Unpinned, GC: cmp.Or(w.Mode.GC, "off"), Unit: "transaction"}
			row.Facts.Kind = Kind(w.Workload)
			n := cmp.Or(w.Slices, 20)
			for i := range n {
				ns := w.Times[v] * (1 + cmp.Or(w.Noise, 0.03)*rng.NormFloat64())
				row.Slices = append(row.Slices, slice(ns, w.Threads, i >= n-w.Disturbed, i >= n-w.Apart))
			}
			r.Rows = append(r.Rows, row)
		}
	}
}

// Kind returns the kind of a synthetic workload. One with the name of a built-in workload has the kind of that.
func Kind(workload string) measured.Kind {
	return cmp.Or(map[string]measured.Kind{
		"pgbench-mixed": measured.KindTrace, "ycsb-a": measured.KindStore, "ycsb-b": measured.KindStore, "tpc-b": measured.KindStore,
		"session-txn": measured.KindSessions, "session-guarded": measured.KindSessions, "session-horizon": measured.KindHorizon,
	}[workload], measured.KindCalls)
}

func slice(ns float64, threads int, disturbed, apart bool) measured.Slice {
	s := measured.Slice{Seconds: 0.02, Contamination: measured.Contamination{CoRun: 0.99}}
	if disturbed {
		s.Contamination.CoRun, s.Contamination.RunDelay = 0.8, 4*time.Millisecond
	}
	if apart {
		s.Contamination.CoRun, s.Contamination.RunDelay = 0.4, 12*time.Millisecond
	}
	for range threads {
		ops := max(int64(s.Seconds*1e9/ns), 1)
		s.WorkerOps = append(s.WorkerOps, ops)
		s.Ops += ops
	}
	return s
}

// times gives each of Variants a time, in order.
func times(ns ...float64) map[string]float64 {
	m := map[string]float64{}
	for i, x := range ns {
		m[Variants[i]] = x
	}
	return m
}

// Full returns a run of every workload, with all optional data present.
func Full() *measured.Run {
	r := Run()
	for threads := 1; threads <= 2; threads++ {
		n := float64(threads)
		for _, ref := range []struct {
			name string
			ns   float64
		}{{measured.EmptyLoop, 0.7}, {measured.FetchAdd, 4 * n * n}, {measured.FetchAddPadded, 4}, {measured.PingPong, 90}} {
			if threads > 1 || ref.name != measured.PingPong {
				Add(r, Work{Workload: ref.name, Threads: threads, Times: map[string]float64{measured.Reference: ref.ns}})
			}
		}
		for _, mode := range []Mode{{GC: "ballast"}, {Unpinned: true}} {
			work := func(name string, params []measured.Param, ns ...float64) {
				for i := range ns {
					if i < 2 {
						ns[i] *= n
					}
				}
				Add(r, Work{Workload: name, Params: params, Threads: threads, Mode: mode, Slices: 16, Times: times(ns...)})
			}
			if mode.Unpinned {
				work("txn", nil, 30, 22, 25, 25, 27)
				continue
			}
			work("autocommit", nil, 12, 14, 18, 18, 20)
			work("txn", nil, 30, 22, 25, 25, 27)
			for _, active := range []int{0, 256, 4096} {
				work("txn-snapshot", []measured.Param{{Key: "active", Value: strconv.Itoa(active)}}, 90+3*float64(active), 100+2*float64(active), 60, 61, 75)
			}
			for _, name := range []string{"read-mostly", "scan", "long-readers", "rollback", "retain", "mixed", "pgbench-mixed"} {
				work(name, nil, 400, 380, 150, 152, 160)
			}
		}
	}
	for i := range r.Rows {
		dress(&r.Rows[i], i)
	}
	return r
}

// dress gives a row what it may have beside slices.
func dress(row *measured.Row, i int) {
	row.AllocsPerOp, row.BytesPerOp = 0, 0
	if row.Variant == measured.Reference {
		return
	}
	at := float64(slices.Index(Variants, row.Variant))
	if at < 2 {
		row.AllocsPerOp, row.BytesPerOp = 2, 96
	}
	if row.GC == "ballast" {
		row.GCCycles, row.GCPause = 3, 40*time.Microsecond
	}
	for _, op := range []string{"begin", "commit"} {
		l := measured.Latency{Op: op, Count: 100000, Max: 2e6}
		for _, q := range []float64{0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.98, 0.99, 0.995, 0.998, 0.999, 0.9995, 0.9999} {
			l.Quantiles = append(l.Quantiles, measured.Quantile{Q: q, Nanoseconds: 20 + at + 8/(1-q)})
		}
		row.Latencies = append(row.Latencies, l)
	}
	sampled := row.Slices[0]
	row.Sampled = &sampled
	row.Metrics = []measured.Metric{{Name: "retained-B/op", Value: 0.1 * at}}
	if row.Workload == "retain" || row.Workload == "mixed" {
		row.Metrics = append(row.Metrics, measured.Metric{Name: "horizon-lag-xids", Value: 10 + 100*at})
	}
	if row.Workload == "pgbench-mixed" {
		row.Metrics = append(row.Metrics, measured.Metric{Name: "horizon-lag-median-xids", Value: 40}, measured.Metric{Name: "horizon-samples", Value: 900}, measured.Metric{Name: "answers-too-old", Value: 0})
	}
	if row.Workload == "txn" {
		for _, rate := range []float64{0, 2e5} {
			x := measured.Response{Rate: rate, Requests: 5000, Latency: row.Latencies[0], Slices: row.Slices[:2]}
			row.Responses = append(row.Responses, x)
		}
	}
	switch {
	case at >= 2:
		row.Counters = []measured.Counter{{Name: "ticks", Meaning: "of the clock: a finish that found a snapshot since the last", Value: 900 + float64(i)}, {Name: "segments-held", Meaning: "segments of the log that are kept", Value: 4, Gauge: true}}
	case at == 1:
		row.Counters = []measured.Counter{{Name: "cuts", Meaning: "snapshots that took every lock", Value: 450}}
	}
}

// Costs returns a run of xbench run -costs on these workloads.
func Costs(workloads []string) *measured.Run {
	r := Run()
	r.Command = []string{"xbench", "run", "-costs", "-o", "elsewhere"}
	r.Facts.Costs = true
	r.Started, r.Finished = Started.Add(-time.Hour), Started.Add(-time.Hour+3*time.Minute)
	Add(r,
		Work{Workload: measured.FetchAddPadded, Threads: 1, Times: map[string]float64{measured.Reference: 4}},
		Work{Workload: measured.InterfaceCall, Threads: 1, Times: map[string]float64{measured.Reference: 2}},
		Work{Workload: measured.LoadCompare, Threads: 1, Times: map[string]float64{measured.Reference: 0.5}},
		Work{Workload: measured.PingPong, Threads: 2, Times: map[string]float64{measured.Reference: 90}},
	)
	for _, workload := range workloads {
		name, param, ok := strings.Cut(workload, "/")
		var params []measured.Param
		if ok {
			key, value, _ := strings.Cut(param, "=")
			params = append(params, measured.Param{Key: key, Value: value})
		}
		for threads := 1; threads <= 2; threads++ {
			Add(r, Work{Workload: name, Params: params, Threads: threads, Times: map[string]float64{"epoch": 20 + 3*float64(threads), "epoch-ordered": 24 + 5*float64(threads)}})
		}
	}
	return r
}

// Evidence returns a file of each kind in package evidence, with no violations.
func Evidence() []*evidence.File {
	explore, mutants := &evidence.Explore{Seed: 1, Processes: 2, BudgetSeconds: 20, WallSeconds: 12}, &evidence.Mutants{Processes: 2}
	check, isolation := &evidence.Check{Seed: 1, Workloads: []string{"stress/guards"}}, &evidence.Isolation{Seed: 1}
	for i, v := range Variants {
		for k, state := range []string{evidence.Complete, evidence.Complete, evidence.Bounded, evidence.Cut} {
			explore.Searches = append(explore.Searches, evidence.Search{Program: "p" + strconv.Itoa(k), Text: "x=Begin || y=Begin; Commit(y) #" + strconv.Itoa(k), Subject: v, State: state, Strategy: "dpor", Bound: 2, Executions: 400 * (k + 1), Steps: 9000, Longest: 40 + k, Seconds: 1})
		}
		wait := evidence.Wait{Subject: v, Program: "two", Operation: "Commit", Steps: 9, Executions: 30, Complete: true}
		if i < 2 {
			wait.Blocked, wait.On = "waits", "the lock"
		}
		alone := wait
		alone.Program, alone.Steps, alone.Blocked, alone.On = "one", 12, "", ""
		explore.Waits = append(explore.Waits, wait, alone)
		check.Subjects = append(check.Subjects, evidence.Checked{Subject: v, Recordings: 8, Operations: 200000, Answers: 900000, Overlapped: 120000, Raced: 40, JudgingSeconds: 2})
		isolation.Subjects = append(isolation.Subjects, evidence.Surveyed{Subject: v, Levels: []evidence.Level{
			{Name: "read-committed", Supported: true, Runs: 10, Committed: 900, Anomalies: []evidence.Anomaly{{Name: "lost-update", Runs: 6, Because: []string{"T1 did not see T2."}}}},
			{Name: "serializable", Supported: true, Runs: 10, Committed: 700, Refused: 90},
		}})
		layers := []evidence.Layer{
			{Name: evidence.LayerExplore, Claimed: true, Ran: true, Killed: true, How: "snapshot, 7", Cost: 7},
			{Name: evidence.LayerProgress}, {Name: evidence.LayerKit, Ran: true}, {Name: evidence.LayerStress},
		}
		mutants.Mutants = append(mutants.Mutants, evidence.Mutant{Name: v + "/off-by-one", Mistake: "a bound is one too large", Layers: layers})
	}
	files := []*evidence.File{
		{Kind: evidence.KindExplore, Explore: explore},
		{Kind: evidence.KindMutants, Mutants: mutants},
		{Kind: evidence.KindCheck, Check: check},
		{Kind: evidence.KindIsolation, Isolation: isolation},
		{Kind: evidence.KindSelfTest, SelfTest: &evidence.SelfTest{Slowdown: 0.1, SameRuns: evidence.Tally{Pass: 9, Inconclusive: 1}, SlowedRuns: evidence.Tally{Fail: 5}}},
	}
	for i, f := range files {
		f.Schema, f.Xbench, f.Command, f.Env = evidence.Schema, "v0.1.0", []string{"xbench", f.Kind, "-save", "results"}, Machine
		f.Started = Started.Add(-time.Duration(i+2) * time.Hour)
		f.Finished = f.Started.Add(time.Minute)
	}
	return files
}
