package result

import (
	"math/bits"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// migrate gives a run that has just been read the facts which its release did not record. It changes no stored value,
// and changes nothing when it is applied again.
//
// No other code may ask for the age of a run, or guess a fact from a name. The names and defaults in this file are
// those of the releases, and must not follow later changes.
func migrate(r *measured.Run) {
	migrateFacts(r)
	for _, rows := range append(r.AllLists(), &r.Rows) {
		for i := range *rows {
			row := &(*rows)[i]
			if row.Facts.Kind == "" { // up to 0.5.0
				row.Facts = derivedRowFacts(row)
			}
			migrateDesign(r, row.Variant)
			row.Facts.LagHasGaps = lagHasGaps(r, row.Variant, false)
		}
	}
	for i, e := range r.Endurance {
		migrateDesign(r, e.Variant)
		r.Endurance[i].LagHasGaps = lagHasGaps(r, e.Variant, true)
	}
	for _, c := range r.Checks {
		migrateDesign(r, c.Variant)
	}
	for _, s := range r.Skipped {
		migrateDesign(r, s.Variant)
	}
	for _, f := range r.Failures {
		migrateDesign(r, f.Variant)
	}
}

// resumable reports whether today's plan measures the cases of r as they were begun. For a run of 0.9.0, that holds only
// if its flags name the variants and the workloads.
func resumable(r *measured.Run) bool {
	return r.Facts.Plan == measured.Plan || r.Facts.CountsLag && r.Facts.OwnVariants && r.Facts.Named && !r.Scorecard
}

func migrateFacts(r *measured.Run) {
	f := &r.Facts
	if f.CountsLag { // since 0.9.0, a run has all of these facts
		return
	}
	if reflect.ValueOf(*f).IsZero() { // up to 0.5.0
		pace, paced := flag(r, "pace", false)
		costs, _ := flag(r, "costs", true)
		f.Builds, f.Paced = []string{r.Xbench}, paced && pace != "max"
		f.Costs, _ = strconv.ParseBool(costs)
	}
	given := func(name string) bool { value, _ := flag(r, name, false); return value != "" }
	f.Named, f.OwnVariants = f.Named || given("workload") || given("trace"), f.OwnVariants || given("variant")
	if f.Duration == 0 && !r.Finished.IsZero() {
		f.Duration = r.Finished.Sub(r.Started).Seconds()
		for _, e := range r.Endurance {
			f.Duration -= e.Seconds
		}
		f.Duration = max(f.Duration, 10)
	}
}

// flag returns the last value that the run's command line gives to a flag.
func flag(r *measured.Run, name string, boolean bool) (value string, ok bool) {
	for i, arg := range r.Command {
		switch key, inline, hasValue := strings.Cut(arg, "="); {
		case key != "-"+name && key != "--"+name:
		case hasValue:
			value, ok = inline, true
		case boolean:
			value, ok = "true", true
		case i+1 < len(r.Command):
			value, ok = r.Command[i+1], true
		}
	}
	return value, ok
}

var releasedMixes = map[string]string{
	"ycsb-a": "/ops=4/reads=50/skew=0.99", "ycsb-b": "/ops=4/reads=95/skew=0.99", "tpc-b": "/ops=1/reads=0/skew=0",
}

func derivedRowFacts(r *measured.Row) measured.RowFacts {
	has := func(metric string) bool { _, ok := r.Metric(metric); return ok }
	mix := releasedMixes[r.Workload]
	switch full, reduced := strings.CutSuffix(r.Workload, "-reduced"); {
	case has("horizon-samples") && reduced:
		return measured.RowFacts{Kind: measured.KindTrace, Reduces: full}
	case has("horizon-samples"):
		return measured.RowFacts{Kind: measured.KindTrace}
	case mix != "" || has("vacuumed-versions/op"):
		return measured.RowFacts{Kind: measured.KindStore, Defaults: mix + "/rows=100000/aborts=0/readers=0/flush=0"}
	case has("write-conflicts-percent"):
		return measured.RowFacts{Kind: measured.KindLevels}
	case r.Workload == "session-horizon":
		return measured.RowFacts{Kind: measured.KindHorizon}
	case strings.HasPrefix(r.Workload, "session-"):
		return measured.RowFacts{Kind: measured.KindSessions}
	}
	return measured.RowFacts{Kind: measured.KindCalls}
}

// migrateDesign derives the facts of a variant, which releases up to 0.5.0 did not record.
func migrateDesign(r *measured.Run, variant string) {
	d := r.Designs.Of(variant)
	if d.Facts.Family != "" || variant == measured.Reference {
		return
	}
	f := evidence.DesignFacts{Family: variant, Adapted: d.SessionsOnly && d.Source != ""}
	if d.Source == "" {
		if base, parameters, _ := strings.Cut(variant, "/"); strings.Contains(parameters, "=") {
			f.Family = base
		}
		switch f.Family {
		case "sharded":
			f.Defaults = "/shards=" + strconv.Itoa(1<<bits.Len(uint(max(r.Env.GOMAXPROCS, 1)-1)))
		case "epoch", "epoch-recycle":
			f.Defaults = "/block=64/padding=true"
		case "epoch-tsc", "epoch-tsc-logical":
			f.Defaults = "/padding=true"
		}
		if strings.HasPrefix(f.Family, "epoch-") {
			f.Family = "epoch"
		}
	}
	var lacks []string
	for _, feature := range format.Features {
		if d.SessionsOnly || d.Source != "" && skippedFor(r, variant, feature.Interface) {
			lacks = append(lacks, feature.Interface)
		}
	}
	f.Lacks = strings.Join(lacks, ",")
	if i := slices.IndexFunc(r.Designs, func(d evidence.Design) bool { return d.Variant == variant }); i >= 0 {
		r.Designs[i].Facts = f
	} else {
		r.Designs = append(r.Designs, evidence.Design{Variant: variant, Facts: f})
	}
}

// lagHasGaps reports whether a variant's lag may count gaps between its xids, as it did up to 0.8.0. The endurance runs
// of those releases counted transactions for a variant with only sessions. Their lags are also far longer than the
// blocks of xids that epoch reserves.
func lagHasGaps(r *measured.Run, variant string, endurance bool) bool {
	d := r.Designs.Of(variant)
	unknownXids := d.Source != "" && !d.SessionsOnly
	knownGaps := d.SessionsOnly || d.Facts.Family == "epoch"
	return !r.Facts.CountsLag && (unknownXids || knownGaps && !endurance)
}

// skippedFor reports whether a variant has skipped any work for lack of a capability.
func skippedFor(r *measured.Run, variant, capability string) bool {
	return slices.ContainsFunc(r.Skipped, func(s evidence.Skip) bool { return s.Variant == variant && s.Lacks == capability }) ||
		slices.ContainsFunc(r.Rows, func(row measured.Row) bool {
			full := measured.Row{Workload: row.Workload, Threads: row.Threads, Pinned: row.Pinned, GC: row.GC}
			return row.Variant == variant && slices.Contains(row.Lacks(&full), capability)
		})
}
