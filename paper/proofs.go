package main

import (
	"maps"
	"slices"

	"xidlab/harness/evidence"
)

// evidenceVerbs are about what the correctness commands found out.
var evidenceVerbs = map[string]verb{
	"explore":   evidenceVerb(explored, "explore searches|programs|complete|bounded|cut|lacks|wrong|not-searched|executions|redundant|steps|longest [variant=NAME] [program=NAME]"),
	"mutants":   evidenceVerb(mutants, "mutants all|faults|small|killed|survived|claimed|only [layer=explore|progress|kit|stress] [variant=NAME]"),
	"check":     evidenceVerb(checked, "check recordings|operations|answers|overlapped|raced|violations [variant=NAME]"),
	"isolation": evidenceVerb(isolated, "isolation transactions|forbidden [level=NAME]"),
	"selftest":  evidenceVerb(selfTested, "selftest same-runs|same-fail|same-pass|same-inconclusive|slowed-runs|slowed-runs-found|slowed|slowed-found|slowed-lost|slowed-inconclusive|other|other-fail|periodic|periodic-found|periodic-lost|one-time|one-time-pass|one-time-fail|threshold|slowdown|alpha|dropped|blocks"),
}

// evidenceVerb is a verb that takes one figure from the evidence of the same name.
func evidenceVerb(figure func(*file, *call, style) (value, error), usage string) verb {
	return verb{usage, func(e *engine, c *call, s style) (value, error) {
		if err := c.want("what to count"); err != nil {
			return value{}, err
		}
		f, err := e.store.evidenceOf(c.verb)
		if err != nil {
			return value{}, err
		}
		return figure(f, c, s)
	}}
}

// tally adds up what one counts for each of the things that pass.
type tally map[string]int

func (t tally) value(what, kind string, s style, from string) (value, error) {
	n, ok := t[what]
	if !ok {
		return value{}, unknown("count of "+kind, what, slices.Collect(maps.Keys(t)))
	}
	if n >= 1_000_000 && !s.bare {
		return numValue(float64(n), s.many(float64(n)), from), nil
	}
	return countValue(n, from), nil
}

// chosen reports whether something of that name is asked for, and notes the name.
func chosen(asked, name string, there *[]string) bool {
	*there = append(*there, name)
	return asked == "" || asked == name
}

func explored(f *file, c *call, s style) (value, error) {
	e, variant, program := f.evidence.Explore, c.opt("variant"), c.opt("program")
	if subjects := e.Subjects(); variant != "" && !slices.Contains(subjects, variant) {
		return value{}, unknown("variant in "+f.path, variant, subjects)
	}
	x := e.Totals(program, variant)
	if program != "" && len(x.States) == 0 {
		return value{}, unknown("program in "+f.path, program, distinct(e.Searches, func(s evidence.Search) string { return s.Program }))
	}
	return tally{
		"searches": x.Searched(), "programs": x.Programs, "executions": x.Executions, "redundant": x.Redundant, "steps": x.Steps, "longest": x.Longest,
		"complete": x.States[evidence.Complete], "bounded": x.States[evidence.Bounded], "cut": x.States[evidence.Cut],
		"lacks": x.States[evidence.Lacks], "wrong": x.States[evidence.Wrong], "not-searched": x.States[evidence.NotSearched],
	}.value(c.args[0], "searches", s, f.path)
}

func mutants(f *file, c *call, s style) (value, error) {
	matrix, layer, variant := f.evidence.Mutants, c.opt("layer"), c.opt("variant")
	if layer != "" && !slices.Contains(evidence.Layers, layer) {
		return value{}, unknown("layer", layer, evidence.Layers)
	}
	x := matrix.Totals(layer, variant)
	if x.Mutants == 0 {
		return value{}, unknown("variant in "+f.path, variant, distinct(matrix.Mutants, func(m evidence.Mutant) string { return m.Variant() }))
	}
	small := 0
	if variant == "" || variant == evidence.SmallMutants {
		small = matrix.Totals("", evidence.SmallMutants).Mutants
	}
	return tally{
		"all": x.Mutants, "faults": x.Mutants - small, "small": small,
		"killed": x.Killed, "survived": len(x.Survivors), "claimed": x.Claimed, "only": x.Only,
	}.value(c.args[0], "mutants", s, f.path)
}

func checked(f *file, c *call, s style) (value, error) {
	variant := c.opt("variant")
	t := tally{"violations": 0}
	var subjects []string
	for i := range f.evidence.Check.Subjects {
		x := &f.evidence.Check.Subjects[i]
		if !chosen(variant, x.Subject, &subjects) {
			continue
		}
		t["recordings"] += x.Recordings
		t["operations"] += x.Operations
		t["answers"] += x.Answers
		t["overlapped"] += x.Overlapped
		t["raced"] += x.Raced
		if x.Violation != "" {
			t["violations"]++
		}
	}
	if variant != "" && !slices.Contains(subjects, variant) {
		return value{}, unknown("variant in "+f.path, variant, subjects)
	}
	return t.value(c.args[0], "check", s, f.path)
}

func isolated(f *file, c *call, s style) (value, error) {
	level := c.opt("level")
	t := tally{"transactions": 0, "forbidden": 0}
	var levels []string
	for _, x := range f.evidence.Isolation.Subjects {
		for _, l := range x.Levels {
			if !chosen(level, l.Name, &levels) || !l.Supported {
				continue
			}
			t["transactions"] += l.Committed
			for _, a := range l.Anomalies {
				if a.Forbidden {
					t["forbidden"] += a.Runs
				}
			}
		}
	}
	if level != "" && !slices.Contains(levels, level) {
		return value{}, unknown("level in "+f.path, level, levels)
	}
	return t.value(c.args[0], "isolation", s, f.path)
}

func selfTested(f *file, c *call, s style) (value, error) {
	x := f.evidence.SelfTest
	for name, share := range map[string]float64{
		"threshold": x.Threshold, "slowdown": x.Slowdown, "alpha": x.Alpha, "dropped": x.DroppedShare,
	} {
		if c.args[0] == name {
			return numValue(share, s.percent(share), f.path), nil
		}
	}
	if c.args[0] == "blocks" {
		return numValue(x.BlocksPerRun, s.number(x.BlocksPerRun), f.path), nil
	}
	t := tally{
		"same-runs": x.SameRuns.All(), "same-fail": x.SameRuns.Fail, "same-pass": x.SameRuns.Pass, "same-inconclusive": x.SameRuns.Inconclusive,
		"slowed-runs": x.SlowedRuns.All(), "slowed-runs-found": x.SlowedRuns.Fail, "slowed": x.SlowedBench.All(), "slowed-found": x.SlowedBench.Fail,
		"slowed-lost": x.SlowedBench.Pass, "slowed-inconclusive": x.SlowedBench.Inconclusive,
		"other": x.OtherBench.All(), "other-fail": x.OtherBench.Fail,
		"periodic": x.Periodic.All(), "periodic-found": x.Periodic.Fail, "periodic-lost": x.Periodic.Pass,
		"one-time": x.OneTime.All(), "one-time-pass": x.OneTime.Pass, "one-time-fail": x.OneTime.Fail,
	}
	return t.value(c.args[0], "self-test", s, f.path)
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
