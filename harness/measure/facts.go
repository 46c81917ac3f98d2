package measure

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// runFacts returns the facts of a new run, or adds this build to those of a run that has begun.
func runFacts(c *Config, p *plan, begun *measured.Run) measured.RunFacts {
	facts := begun.Facts
	if len(begun.Rows) == 0 {
		facts = measured.RunFacts{
			Named: c.named(), Brief: c.brief(), Paced: p.workloads.Paced, Costs: c.Costs, MarksLoad: true,
			CountsLag: true, Plan: measured.Plan, Duration: p.sampling().Seconds(), Swept: sweptKeys(p.workloads.Loads),
			Procs: p.machine.procs, OwnVariants: c.OwnVariants, Omitted: c.Omitted,
		}
	}
	if !slices.Contains(facts.Builds, build.ID()) {
		facts.Builds = append(slices.Clip(facts.Builds), build.ID())
	}
	return facts
}

// designsOf adds what the managers of the chosen variants offer to the known designs.
func designsOf(known evidence.Designs, chosen []variants.Variant) evidence.Designs {
	designs := slices.Clone(known)
	for _, v := range chosen {
		i := slices.IndexFunc(designs, func(d evidence.Design) bool { return d.Variant == v.Name })
		if i < 0 {
			i, designs = len(designs), append(designs, evidence.Design{Variant: v.Name, Summary: v.Summary})
		}
		d := &designs[i]
		d.SessionsOnly = inspect.SessionsOnly(v)
		family := cmp.Or(v.Family, parameter.Base(v.Name))
		d.Facts = evidence.DesignFacts{Family: family, Lacks: lifecycle.Ask(v.New, missingFeatures)}
		d.Facts.Timestamps = inspect.HasTimestamps(v)
		if inspect.BuiltIn(v) || v.Fallback != "" {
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
