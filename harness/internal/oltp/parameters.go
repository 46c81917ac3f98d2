package oltp

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/internal/parameter"
)

// The size of a workload's main table.
const (
	DefaultRows = 100_000
	MinRows     = 1_000
	MaxRows     = 10_000_000
)

// WorkKey names the parameter that adds CPU time to each transaction.
const WorkKey = "work"

// A preset has what distinguishes a family of workloads.
type preset struct {
	family           string
	ops, reads, skew float64 // the defaults
	deposits         bool    // an operation touches a row of every table
}

var families = []preset{
	{family: "ycsb-a", ops: 4, reads: 50, skew: 0.99},
	{family: "ycsb-b", ops: 4, reads: 95, skew: 0.99},
	{family: "tpc-b", ops: 1, deposits: true},
}

// readOnly runs only when a user names it, and so does not decide the ranking of a default run.
var readOnly = preset{family: "ycsb-c", ops: 4, reads: 100, skew: 0.99}

var presets = slices.Insert(slices.Clone(families), 2, readOnly)

// absent says why the store lacks the other workloads of YCSB, and what is nearest.
var absent = map[string]string{
	"ycsb-d": "reads the latest inserts, but the store's workloads insert no rows: the nearest mix is ycsb-b",
	"ycsb-e": "scans short ranges, but the store's workloads read single rows: the nearest mix is ycsb-b/ops=50",
	"ycsb-f": "has half read-modify-writes, and every update in the store is one: use ycsb-a",
}

// Parameters returns those that the workload takes. A default of 0 workers leaves their number to the harness.
func (f preset) Parameters() []parameter.Spec {
	return []parameter.Spec{
		{Key: "rows", Min: MinRows, Max: MaxRows, Default: DefaultRows, About: "rows in the table"},
		{Key: "ops", Min: 1, Max: 1024, Default: f.ops, About: "operations per transaction"},
		{Key: "reads", Kind: parameter.Real, Max: 100, Default: f.reads, Percent: true,
			About: "% reads among the operations"},
		{Key: "aborts", Kind: parameter.Real, Max: 99, About: "% rolled back by the client", Percent: true},
		{Key: "skew", Kind: parameter.Real, Max: 2, Default: f.skew, About: "Zipf exponent", Note: "; 0 is uniform"},
		{Key: "workers", Min: 1, Max: 4096, About: "workers", Note: "; each has a connection"},
		{Key: "readers", Max: 256, About: "long readers"},
		{Key: "flush", Kind: parameter.Duration, Max: float64(10 * time.Millisecond),
			About: "wait before a writer commits"},
		{Key: WorkKey, Kind: parameter.Duration, Max: float64(cpuwork.Most),
			About: "CPU time added to a transaction", Note: "; it stands for your engine"},
		{Key: "hold", Kind: parameter.Duration, Max: float64(time.Hour),
			About: "time for which one reader stays open", Note: "; also the length of a sample"},
		{Key: "scan", Kind: parameter.Bool, Max: 1, About: "the reader of hold scans the tables"},
		{Key: "hints", Kind: parameter.Bool, Max: 1, Default: 1, About: "a commit notes its CSN in its rows"},
	}
}

// All returns the workloads of a default run for a table size between MinRows and MaxRows.
func All(rows int) (loads []*Load) {
	for _, f := range families {
		loads = append(loads, f.with(parameter.Values{"rows": float64(rows)}))
	}
	return loads
}

// Presets returns each workload that [Find] knows, with its defaults.
func Presets() (loads []*Load) {
	for _, f := range presets {
		loads = append(loads, f.with(parameter.Values{}))
	}
	return loads
}

// Each sample of the gate fills a new store, so its default table is small. The scorecard also ranks at GateWorkers.
const GateRows, GateWorkers = 10_000, 256

// Gated returns the workloads that the gate has as benchmarks.
func Gated() (loads []*Load) {
	for _, f := range presets {
		for _, rows := range []float64{GateRows, DefaultRows} {
			loads = append(loads, f.with(parameter.Values{"rows": rows}),
				f.with(parameter.Values{"rows": rows, "workers": GateWorkers}))
		}
	}
	return loads
}

// Families returns the names of the workloads of [All] without their parameters.
func Families() (names []string) {
	for _, f := range families {
		names = append(names, f.family)
	}
	return names
}

// Find returns the workload with a name such as "tpc-b" or "ycsb-a/reads=80/ops=10". It returns
// nil and no error if the name belongs to none of the families.
func Find(name string) (*Load, error) {
	if why := absent[strings.ToLower(parameter.Base(name))]; why != "" {
		return nil, fmt.Errorf("workload %q %s", name, why)
	}
	i := slices.IndexFunc(presets, func(f preset) bool { return f.family == parameter.Base(name) })
	if i < 0 {
		return nil, nil
	}
	given, err := parameter.Parse(name, presets[i].Parameters())
	if err != nil {
		return nil, fmt.Errorf("workload %w", err)
	}
	if given["scan"] != 0 && given["hold"] == 0 {
		return nil, fmt.Errorf("workload %q: scan needs a reader that stays open; add a time such as /hold=3s", name)
	}
	return presets[i].with(given), nil
}
