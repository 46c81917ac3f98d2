package report

import (
	"slices"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// shortPasses returns the verdicts of the checks that r passed with the code in designs.
func shortPasses(r *measured.Run, designs evidence.Designs) map[string]tableCell {
	if r == nil {
		return nil
	}
	passes := map[string]tableCell{}
	for _, c := range r.Checks {
		if c.Passed() && !r.Designs.Changed(designs, c.Variant) {
			passes[c.Variant] = tableCell{"no violation in " + whole(c.Operations) + " operations (short check)", good}
		}
	}
	return passes
}

// openViolations returns the violations of a run's check and endurance runs that no newer file
// has resolved. A short run can miss a race, so it resolves one only if the code has changed.
func openViolations(f File, newer []File) []verdict.Violation {
	if f.Run == nil {
		return nil
	}
	return slices.DeleteFunc(verdict.Violations(&measured.Run{Stages: f.Run.Stages}), func(v verdict.Violation) bool {
		return slices.ContainsFunc(newer, func(n File) bool {
			if n.Run == nil {
				return n.Evidence.Check != nil && verdicts(n.Evidence)[v.Variant].Mark == good
			}
			changed := n.Run.Xbench != f.Run.Xbench || f.Run.Designs.Changed(n.Run.Designs, v.Variant)
			return changed && shortPasses(n.Run, n.Run.Designs)[v.Variant].Mark == good
		})
	})
}

// openExclusions returns the variants that a run has excluded for another file, and that no newer file has passed.
func openExclusions(f File, newer []File) []string {
	if f.Run == nil {
		return nil
	}
	own := verdict.Variants(f.Run)
	return verdict.Only(f.Run.Facts.Excluded, func(variant string) bool {
		passes := func(n File) bool {
			return verdicts(n.Evidence)[variant].Mark == good || narrow(n.Evidence) && passedSome(n.Evidence, variant)
		}
		return slices.Contains(own, variant) && !slices.ContainsFunc(newer, passes)
	})
}

// coversStages reports whether newer has the stages of old, with endurance runs at least as demanding.
func coversStages(newer, old *measured.Run) bool {
	for _, e := range old.Endurance {
		if !slices.ContainsFunc(newer.Endurance, func(n measured.Endurance) bool {
			return n.Variant == e.Variant && n.Planned >= e.Planned && n.Goroutines >= e.Goroutines
		}) {
			return false
		}
	}
	return len(newer.Store) >= len(old.Store) && len(newer.Curve) >= len(old.Curve) && (len(newer.Work) > 0 || len(old.Work) == 0) &&
		len(newer.Checks) >= len(old.Checks)
}

// otherObjections names growth and stalls that only other runs of the same code have shown.
func (m *model) otherObjections() (sentences []string) {
	named := map[string]bool{}
	for i, r := range m.runs {
		for k, e := range r.Endurance {
			objection := scorecard.Objection(&verdict.Line{Endurance: &r.Endurance[k]})
			if objection == "" || named[e.Variant] || r.Designs.Changed(m.designs(), e.Variant) {
				continue
			}
			if named[e.Variant] = true; i > 0 {
				sentences = append(sentences, "In the run of "+moment(r.Started)+", "+e.Variant+" "+objection+".")
			}
		}
	}
	return sentences
}
