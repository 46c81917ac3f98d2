package runcmd

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/core"
	"xidlab/harness/workload"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// runFacts returns the facts of a new run, or adds this build to those of a run that has begun.
func runFacts(f *runFlags, p *runPlan, begun *measured.Run) measured.RunFacts {
	facts := begun.Facts
	if len(begun.Rows) == 0 {
		facts = measured.RunFacts{
			Named: f.workload != "" || f.trace != "", Paced: p.workloads.Paced, Costs: f.costs, MarksLoad: true,
			CountsLag: true, Duration: p.sampling().Seconds(), Swept: sweptKeys(p.workloads.Loads),
			Procs: p.machine.procs, OwnVariants: f.variant != "",
		}
	}
	if !slices.Contains(facts.Builds, build.ID()) {
		facts.Builds = append(slices.Clip(facts.Builds), build.ID())
	}
	return facts
}

// designsOf describes all known variants, and asks the managers of the chosen ones what they offer.
func designsOf(inv *base.Invocation, chosen []variants.Variant) evidence.Designs {
	designs := base.DesignsOf(inv.Known())
	for _, v := range chosen {
		d := &designs[slices.IndexFunc(designs, func(d evidence.Design) bool { return d.Variant == v.Name })]
		d.SessionsOnly = base.SessionsOnly(v)
		family := cmp.Or(v.Family, parameter.Base(v.Name))
		d.Facts = evidence.DesignFacts{Family: family, Lacks: lifecycle.Ask(v.New, missingFeatures)}
		d.Facts.Timestamps = base.HasTimestamps(v)
		if base.BuiltIn(v) || v.Fallback != "" {
			d.Facts.Defaults = parameter.Defaults(parameter.OfVariant(parameter.Base(v.Name), runtime.GOMAXPROCS(0)))
		} else {
			d.Facts.Adapted = d.SessionsOnly
		}
	}
	return designs
}

func missingFeatures(m core.Manager) string {
	offered := map[string]bool{
		format.PlainCalls:     workload.NeedPlainCalls(m) == nil,
		"core.GroupCommitter": is[core.GroupCommitter](m),
		"core.KeyReserver":    is[core.KeyReserver](m),
		"core.Retainer":       is[core.Retainer](m),
		"core.Pinner":         is[core.Pinner](m),
		"core.Recoverer":      is[core.Recoverer](m),
		"core.Serializer":     is[core.Serializer](m),
	}
	var lacks []string
	for _, f := range format.Features {
		if !offered[f.Interface] {
			lacks = append(lacks, f.Interface)
		}
	}
	return strings.Join(lacks, ",")
}

func is[Interface comparable](m core.Manager) bool { _, ok := m.(Interface); return ok }
