package main

import (
	"maps"
	"slices"
	"strings"

	"xidlab/internal/evidence"
)

// evidenceVerbs are about what the correctness commands found out.
var evidenceVerbs = map[string]verb{
	"explore":   evidenceVerb(explored, "explore wrong"),
	"mutants":   evidenceVerb(mutants, "mutants all|faults|small|survived"),
	"check":     evidenceVerb(checked, "check violations"),
	"isolation": evidenceVerb(isolated, "isolation transactions|forbidden"),
	"selftest":  evidenceVerb(selfTested, "selftest slowed-runs|slowed-runs-found|slowed|slowed-lost|slowdown|alpha"),
}

// evidenceVerb is a verb that takes one figure from the evidence of the same name.
func evidenceVerb(figures func(*evidence.File, style) map[string]value, usage string) verb {
	return verb{usage, func(e *engine, c *call, s style) (value, error) {
		if err := c.want("what to count"); err != nil {
			return value{}, err
		}
		f, err := e.store.evidenceOf(c.verb)
		if err != nil {
			return value{}, err
		}
		all := figures(f.evidence, s)
		v, ok := all[c.args[0]]
		if !ok {
			return value{}, unknown("figure of "+c.verb, c.args[0], slices.Collect(maps.Keys(all)))
		}
		v.from = []string{f.path}
		return v, nil
	}}
}

func explored(f *evidence.File, _ style) map[string]value {
	return map[string]value{"wrong": countValue(f.Explore.Totals("").States[evidence.Wrong])}
}

// mutants counts as faults those that are derived from a variant, whose name precedes their own.
func mutants(f *evidence.File, _ style) map[string]value {
	all, faults := f.Mutants.Totals(""), 0
	for _, m := range f.Mutants.Mutants {
		if strings.Contains(m.Name, "/") {
			faults++
		}
	}
	return map[string]value{
		"all": countValue(all.Mutants), "faults": countValue(faults), "small": countValue(all.Mutants - faults),
		"survived": countValue(len(all.Survivors)),
	}
}

func checked(f *evidence.File, _ style) map[string]value {
	violations := 0
	for _, x := range f.Check.Subjects {
		if x.Violation != "" {
			violations++
		}
	}
	return map[string]value{"violations": countValue(violations)}
}

func isolated(f *evidence.File, s style) map[string]value {
	committed, forbidden := 0, 0
	for _, x := range f.Isolation.Subjects {
		for _, l := range x.Levels {
			committed += l.Committed
			for _, a := range l.Anomalies {
				if a.Forbidden {
					forbidden += a.Runs
				}
			}
		}
	}
	transactions := countValue(committed)
	if committed >= 1_000_000 {
		transactions.text = s.many(float64(committed))
	}
	return map[string]value{"transactions": transactions, "forbidden": countValue(forbidden)}
}

func selfTested(f *evidence.File, s style) map[string]value {
	x := f.SelfTest
	return map[string]value{
		"slowdown": numValue(x.Slowdown, s.percent(x.Slowdown)), "alpha": numValue(x.Alpha, s.percent(x.Alpha)),
		"slowed-runs": countValue(x.SlowedRuns.All()), "slowed-runs-found": countValue(x.SlowedRuns.Fail),
		"slowed": countValue(x.SlowedBench.All()), "slowed-lost": countValue(x.SlowedBench.Pass),
	}
}

// violation finds the execution that shows what a mutant does wrong.
func (e *engine) violation(mutant string) (*evidence.Interleaving, *file, error) {
	var there []string
	for _, f := range e.store.files {
		if f.evidence == nil || f.evidence.Explore == nil {
			continue
		}
		for i := range f.evidence.Explore.Searches {
			x := &f.evidence.Explore.Searches[i]
			if x.Violation == nil {
				continue
			}
			if there = append(there, x.Subject); x.Subject == mutant {
				return x.Violation, f, nil
			}
		}
	}
	return nil, nil, unknown("interleaving of the mutant", mutant, there)
}
