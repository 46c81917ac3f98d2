package measured

import (
	"cmp"
	"slices"
)

// A Kind says how a workload uses a manager.
type Kind string

// The kinds of workloads.
const (
	KindCalls    Kind = "calls"    // a microbenchmark with plain calls
	KindSessions Kind = "sessions" // a microbenchmark through sessions
	KindHorizon  Kind = "horizon"  // likewise, but it asks for the horizon although there is no guard
	KindTrace    Kind = "trace"    // the replay of a trace
	KindStore    Kind = "store"    // transactions on the store, beside a vacuum
	KindLevels   Kind = "levels"   // transactions on the store at an isolation level, with plain calls and no pauses
)

// OnStore reports whether the workloads of this kind run on the store.
func (k Kind) OnStore() bool { return k == KindStore || k == KindLevels }

// RowFacts describe the workload of a row.
type RowFacts struct {
	Kind     Kind   `json:"kind"`
	Defaults string `json:"defaults,omitempty"` // of its parameters, such as "/ops=4/reads=50"
	Reduces  string `json:"reduces,omitempty"`  // the trace of which it is the reduced form
	Pattern  bool   `json:"pattern,omitempty"`  // it is a usage pattern
	// LagHasGaps is set if the row's horizon lag may include unused xids, and so is no number of transactions.
	LagHasGaps bool `json:"-"`
}

// Plan is the revision of the rules that make stages of the flags.
const Plan = 1

// RunFacts say what a run measures, and how far it has come.
type RunFacts struct {
	Builds         []string `json:"builds,omitempty"`          // of xbench, that have measured for it; a resume may add one
	Named          bool     `json:"named,omitempty"`           // the user has named the workloads of Rows
	Brief          bool     `json:"brief,omitempty"`           // Rows has only the microbenchmarks of the slides
	Paced          bool     `json:"paced,omitempty"`           // traces are replayed at a set pace
	Costs          bool     `json:"costs,omitempty"`           // it is a run of -costs
	PinningChecked bool     `json:"pinning_checked,omitempty"` // the harness has looked for variants that pinning slows
	// MarksLoad is set if [Slice.Busy] marks the samples that external load has touched. Otherwise
	// [Stages.Busy] casts doubt on all of them.
	MarksLoad bool `json:"marks_load,omitempty"`
	// CountsLag is set if every lag of a horizon counts transactions. Only [Load] and [Resume] read it.
	CountsLag bool `json:"counts_lag,omitempty"`
	// Duration is the -duration that would repeat the run, in seconds.
	Duration float64 `json:"duration_s,omitempty"`
	// Swept has the parameters of which the named workloads of the store have several values, such as "ops,work".
	// Each value is ranked on its own.
	Swept string `json:"swept,omitempty"`

	Procs int `json:"procs,omitempty"` // GOMAXPROCS during the measurements; see [Run.Procs]
	// OwnVariants is set if the user has selected the variants.
	OwnVariants bool `json:"own_variants,omitempty"`
	// Omitted counts the built-in variants that the default selection has left out.
	Omitted int `json:"omitted,omitempty"`
	// Plan is the [Plan] of the release that began the run. Only [Resume] reads it.
	Plan int `json:"plan,omitempty"`
	// Baseline is the variant that the user has named as the base of all speed-ups, or "".
	Baseline string `json:"baseline,omitempty"`
	// Excluded has the variants that another file shows to violate the contract, such as that of a saved check.
	Excluded []string `json:"excluded,omitempty"`
	// Shown, if not nil, has the variants that the plots show. The others still count in every figure.
	Shown []string `json:"-"`
}

// Procs returns GOMAXPROCS during the measurements. A CPU quota or a choice of CPUs makes it less than that of
// [evidence.Env], which is part of the machine's fingerprint.
func (r *Run) Procs() int { return cmp.Or(r.Facts.Procs, r.Env.GOMAXPROCS) }

// BaselineName returns the variant that the user has named as the baseline, if r has it, or else [Baseline].
func (r *Run) BaselineName() string {
	if !slices.ContainsFunc(r.Rows, func(row Row) bool { return row.Variant == r.Facts.Baseline }) {
		return Baseline
	}
	return r.Facts.Baseline
}
