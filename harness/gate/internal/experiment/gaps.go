package experiment

import (
	"maps"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/build"
)

// A Gap is a part of the change that both sides share, so that no benchmark can show its effect. It makes a run
// INCONCLUSIVE, unless [Options.Accept] has its name.
type Gap struct {
	// Name is the value of -accept for this gap.
	Name string `json:"name"`
	// Reason has the cause and the remedy.
	Reason string `json:"reason"`
	// Accepted reports that the gap does not count.
	Accepted bool `json:"accepted,omitempty"`
}

// gaps returns one Gap for each name that applies.
func (e *Experiment) gaps() (gaps []Gap) {
	causes := map[build.GapName][]string{}
	for name, known := range e.sides.Gaps {
		causes[name] = slices.Clone(known)
	}
	if variables := e.usableVariables(); len(variables) > 0 {
		causes[build.IgnoredGap] = append(causes[build.IgnoredGap], strings.Join(variables, ", ")+
			" leads both sides to git-ignored files of the working tree, which may be made from the change; -setup can give the base its own")
	}
	for _, name := range slices.Sorted(maps.Keys(causes)) {
		gaps = append(gaps, Gap{
			Name:     string(name),
			Reason:   strings.Join(causes[name], "; ") + "; -accept " + string(name) + " accepts this gap",
			Accepted: slices.Contains(e.Accept, string(name)),
		})
	}
	return gaps
}

// usableVariables returns those of [build.Sides.SharedVariables] through which a benchmark can read a file or run a tool.
func (e *Experiment) usableVariables() []string {
	opens, starts := false, false
	for _, b := range e.Benchmarks {
		if e.candidate(b).opensFiles {
			opens = true
			starts = starts || e.sides.Pair(b.Package).Starts
		}
	}
	return slices.DeleteFunc(slices.Clone(e.sides.SharedVariables), func(name string) bool {
		return !opens || !starts && strings.EqualFold(name, "PATH")
	})
}

// outcome returns the gap's entry in a report.
func (g Gap) outcome() outcome {
	o := outcome{Report: Report{Verdict: Inconclusive, Reason: g.Reason}, gap: g.Name, label: g.Name}
	if g.Accepted {
		o.Verdict = outcomeAccepted
	}
	return o
}
