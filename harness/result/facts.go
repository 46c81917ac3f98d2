package result

import (
	"cmp"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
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

// RowFacts describe the workload of a row. Read them with [Row.About].
type RowFacts struct {
	Kind     Kind   `json:"kind"`
	Defaults string `json:"defaults,omitempty"` // of its parameters, such as "/ops=4/reads=50"
	Reduces  string `json:"reduces,omitempty"`  // the trace of which it is the reduced form
}

// DesignFacts describe a variant of a run. Read them with [Run.AboutVariant].
type DesignFacts struct {
	Family   string `json:"family"`             // the variant that stands for its design, which may be itself
	Defaults string `json:"defaults,omitempty"` // of its parameters, such as "/block=64"
	Lacks    string `json:"lacks,omitempty"`    // interfaces with features, such as "core.Pinner,core.Recoverer"
	// Adapted is set for a user's engine with only sessions. It may have features that its adapter lacks.
	Adapted bool `json:"adapted,omitempty"`
	// Timestamps is set for an engine of package core/timestamp, which needs no xids in the rows.
	Timestamps bool `json:"timestamps,omitempty"`
}

// RunFacts say what a run measures, and how far it has come. Read them with [Run.About].
type RunFacts struct {
	Builds []string `json:"builds,omitempty"` // of xbench, that have measured for it; a resume may add one
	Named  bool     `json:"named,omitempty"`  // the user has named the workloads of Rows
	Paced  bool     `json:"paced,omitempty"`  // traces are replayed at a set pace
	Costs  bool     `json:"costs,omitempty"`  // it is a run of -costs
	// OneRule is set if the rule for ties in the store holds for all workloads.
	OneRule        bool `json:"one_rule,omitempty"`
	Reduces        bool `json:"reduces,omitempty"`         // traces get a reduced form, if a variant needs that
	PinningChecked bool `json:"pinning_checked,omitempty"` // the harness has looked for variants that pinning slows
	WorkCurve      bool `json:"work_curve,omitempty"`      // the run is to measure [Stages.Work]
	// MarksLoad is set if [Slice.Busy] marks the samples that external load has touched. Otherwise
	// [Stages.Busy] casts doubt on all of them.
	MarksLoad bool `json:"marks_load,omitempty"`
	// StoreFirst is set if the store ranks the variants that can run it, even if another variant cannot.
	StoreFirst bool `json:"store_first,omitempty"`
	// CountsLag is set if every lag of a horizon counts transactions. Otherwise most are differences of xids.
	CountsLag bool `json:"counts_lag,omitempty"`
	// Duration is the planned time of all samples, in seconds.
	Duration float64 `json:"duration_s,omitempty"`
	// Swept has the parameters of which the named workloads of the store have several values, such as "ops,work".
	// Each value is ranked on its own.
	Swept string `json:"swept,omitempty"`

	Procs int `json:"procs,omitempty"` // GOMAXPROCS during the measurements; see [Run.Procs]
	// Thinned is set if the default thread counts leave out cases that releases up to 0.5.0 measured on this machine.
	Thinned bool `json:"thinned,omitempty"`
	// OwnThreads is set if the user has given the thread counts.
	OwnThreads bool `json:"own_threads,omitempty"`
	// OwnVariants is set if the user has selected the variants.
	OwnVariants bool `json:"own_variants,omitempty"`
	// Baseline is the variant that the user has named as the base of all speed-ups, or "".
	Baseline string `json:"baseline,omitempty"`
	// Excluded has the variants that another file shows to violate the contract, such as that of a saved check.
	Excluded []string `json:"excluded,omitempty"`
	// Shown, if not nil, has the variants that the plots show. The others still count in every figure.
	Shown []string `json:"-"`
}

// Procs returns GOMAXPROCS during the measurements. A CPU quota or a choice of CPUs makes it less than that of [Env],
// which is part of the machine's fingerprint.
func (r *Run) Procs() int { return cmp.Or(r.About().Procs, r.Env.GOMAXPROCS) }

// baseline returns the variant that the user has named as the baseline, if r has it, or else [Baseline].
func (r *Run) baseline() string {
	if r.Facts == nil || !slices.ContainsFunc(r.Rows, func(row Row) bool { return row.Variant == r.Facts.Baseline }) {
		return Baseline
	}
	return r.Facts.Baseline
}

// Releases up to 0.5.0 recorded no facts, and a run that is built in Go may have none. The three methods below
// derive them. No other code may guess a fact from a name or a message. The names and defaults here are those of
// these releases, and must not follow later changes.

var releasedMixes = map[string]string{
	"ycsb-a": "/ops=4/reads=50/skew=0.99", "ycsb-b": "/ops=4/reads=95/skew=0.99", "tpc-b": "/ops=1/reads=0/skew=0",
}

// About returns the recorded facts of the row, or else derives them.
func (r *Row) About() RowFacts {
	if r.Facts.Kind != "" {
		return r.Facts
	}
	has := func(metric string) bool { _, ok := r.Metric(metric); return ok }
	mix := releasedMixes[r.Workload]
	switch full, reduced := strings.CutSuffix(r.Workload, "-reduced"); {
	case has("horizon-samples") && reduced:
		return RowFacts{Kind: KindTrace, Reduces: full}
	case has("horizon-samples"):
		return RowFacts{Kind: KindTrace}
	case mix != "" || has("vacuumed-versions/op"):
		return RowFacts{Kind: KindStore, Defaults: mix + "/rows=100000/aborts=0/readers=0/flush=0"}
	case has("write-conflicts-percent"):
		return RowFacts{Kind: KindLevels}
	case r.Workload == "session-horizon":
		return RowFacts{Kind: KindHorizon}
	case strings.HasPrefix(r.Workload, "session-"):
		return RowFacts{Kind: KindSessions}
	}
	return RowFacts{Kind: KindCalls}
}

// AboutVariant returns the recorded facts of a variant, or else derives them.
func (r *Run) AboutVariant(variant string) DesignFacts {
	d := r.Designs.Of(variant)
	if d.Facts.Family != "" {
		return d.Facts
	}
	f, lacks := DesignFacts{Family: variant, Adapted: d.SessionsOnly && d.Source != ""}, []string(nil)
	if d.Source == "" {
		if base, parameters, _ := strings.Cut(variant, "/"); strings.Contains(parameters, "=") {
			f.Family = base
		}
		if strings.HasPrefix(f.Family, "epoch-") {
			f.Family = "epoch"
		}
		f.Defaults = "/block=64/padding=true/shards=" + strconv.Itoa(1<<bits.Len(uint(max(r.Env.GOMAXPROCS, 1)-1)))
	}
	for _, feature := range format.Features {
		if d.SessionsOnly || d.Source != "" && r.skippedFor(variant, feature.Interface) {
			lacks = append(lacks, feature.Interface)
		}
	}
	f.Lacks = strings.Join(lacks, ",")
	return f
}

// About returns the recorded facts of the run, or else derives them.
func (r *Run) About() RunFacts {
	selected := slices.ContainsFunc(r.Command, func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return name == "-variant" || name == "--variant"
	})
	if r.Facts != nil {
		f := *r.Facts
		f.OwnVariants = f.OwnVariants || selected // 0.6.0 did not record it
		return f
	}
	f := RunFacts{Builds: []string{r.Xbench}, Reduces: len(r.Rows) == 0, OwnVariants: selected}
	for i, arg := range r.Command {
		switch name, value, inline := strings.Cut(arg, "="); name {
		case "-pace", "--pace":
			if !inline && i+1 < len(r.Command) {
				value = r.Command[i+1]
			}
			f.Paced = value != "max"
		case "-threads", "--threads":
			f.OwnThreads = true
		case "-costs", "--costs":
			on, _ := strconv.ParseBool(value)
			f.Costs = on || !inline
		}
	}
	for _, caveat := range r.Caveats {
		f.PinningChecked = f.PinningChecked || strings.HasPrefix(caveat, "Pinning slows ")
		f.Reduces = f.Reduces || strings.HasSuffix(caveat, " or SSI for any variant.")
	}
	return f
}
