package main

import (
	"maps"
	"slices"
	"strings"

	"xidlab/harness/evidence"
)

// evidenceVerbs are about what the correctness commands found out.
var evidenceVerbs = map[string]verb{
	"explore":   evidenceVerb(explored, "explore searches|programs|complete|bounded|cut|lacks|wrong|not-searched|executions|redundant|steps|longest [variant=NAME] [program=NAME]"),
	"mutants":   evidenceVerb(mutants, "mutants all|faults|small|killed|survived|claimed|only [layer=explore|progress|kit|stress] [variant=NAME]"),
	"check":     evidenceVerb(checked, "check recordings|operations|answers|overlapped|raced|violations [variant=NAME]"),
	"isolation": evidenceVerb(isolated, "isolation transactions|forbidden [level=NAME]"),
	"selftest":  evidenceVerb(selfTested, "selftest same-runs|same-fail|same-pass|same-inconclusive|slowed-runs|slowed-runs-found|slowed|slowed-found|slowed-lost|slowed-inconclusive|other|other-fail|threshold|slowdown|alpha|dropped|blocks"),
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
	variant, program := c.opt("variant"), c.opt("program")
	t := tally{
		"searches": 0, "programs": 0, "complete": 0, "bounded": 0, "cut": 0, "lacks": 0, "wrong": 0, "not-searched": 0,
		"executions": 0, "redundant": 0, "steps": 0, "longest": 0,
	}
	var subjects, programs []string
	seen := map[string]bool{}
	for _, x := range f.evidence.Explore.Searches {
		if !chosen(variant, x.Subject, &subjects) || !chosen(program, x.Program, &programs) {
			continue
		}
		t[strings.ReplaceAll(x.State, " ", "-")]++
		if x.State == evidence.Lacks || x.State == evidence.NotSearched {
			continue
		}
		t["searches"]++
		seen[x.Program] = true
		t["executions"] += x.Executions
		t["redundant"] += x.Redundant
		t["steps"] += x.Steps
		t["longest"] = max(t["longest"], x.Longest)
	}
	t["programs"] = len(seen)
	switch {
	case variant != "" && !slices.Contains(subjects, variant):
		return value{}, unknown("variant in "+f.path, variant, subjects)
	case program != "" && !slices.Contains(programs, program):
		return value{}, unknown("program in "+f.path, program, programs)
	}
	return t.value(c.args[0], "searches", s, f.path)
}

func mutants(f *file, c *call, s style) (value, error) {
	layer, variant := c.opt("layer"), c.opt("variant")
	if layer != "" && !slices.Contains(evidence.Layers, layer) {
		return value{}, unknown("layer", layer, evidence.Layers)
	}
	t := tally{"all": 0, "faults": 0, "small": 0, "killed": 0, "survived": 0, "claimed": 0, "only": 0}
	var variants []string
	for i := range f.evidence.Mutants.Mutants {
		m := &f.evidence.Mutants.Mutants[i]
		of, _, fault := strings.Cut(m.Name, "/")
		if !fault {
			of = "small"
		}
		if !chosen(variant, of, &variants) {
			continue
		}
		t["all"]++
		if fault {
			t["faults"]++
		} else {
			t["small"]++
		}
		if m.Survived() {
			t["survived"]++
		}
		var killers []string
		claimed := false
		for _, l := range m.Layers {
			if l.Killed {
				killers = append(killers, l.Name)
			}
			claimed = claimed || l.Claimed && (layer == "" || l.Name == layer)
		}
		if claimed {
			t["claimed"]++
		}
		if layer == "" && len(killers) > 0 || slices.Contains(killers, layer) {
			t["killed"]++
		}
		if len(killers) == 1 && (layer == "" || killers[0] == layer) {
			t["only"]++
		}
	}
	if variant != "" && !slices.Contains(variants, variant) {
		return value{}, unknown("variant in "+f.path, variant, variants)
	}
	return t.value(c.args[0], "mutants", s, f.path)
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
			if !chosen(level, l.Name, &levels) || l.Unsupported() {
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
