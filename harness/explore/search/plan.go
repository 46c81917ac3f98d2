//go:build sim

package search

import (
	"slices"

	"xidlab/harness/explore"
	"xidlab/internal/sched"
)

// A plan says which programs to explore on which managers.
type plan struct {
	Subjects     []searchJob // only Variant or Mutant is set
	Programs     []explore.Program
	Small, Large sched.Config // by the size of the program
	Deepen       bool         // raise the bound of large programs while there is time
	Asked        bool         // see explore.Program
	Progress     bool         // also check progress with one thread stopped
	Translate    bool         // a variant with only sessions runs the other programs in its own calls
	Processes    int
	Executions   int // if positive, it limits each search, and replaces the configs
}

// Jobs returns the small searches first, then the progress checks. The large searches get the time left over.
func (plan *plan) Jobs() (jobs []searchJob) {
	translated := map[[2]string]bool{} // by subject and text
	for _, large := range []bool{false, true} {
		if large && plan.Progress {
			jobs = append(jobs, plan.progressJobs()...)
		}
		for _, p := range plan.Programs {
			if p.Large != large {
				continue
			}
			other, whole := inSessions(p)
			for _, s := range plan.Subjects {
				translates := plan.Translate && s.SessionsOnly && other.Text != ""
				if !translates || !whole {
					jobs = append(jobs, plan.searches(s, p, plan.Deepen)...)
				}
				if key := [2]string{s.subject(), other.Text}; translates && !translated[key] {
					jobs, translated[key] = append(jobs, plan.searches(s, other, plan.Deepen && whole)...), true
				}
			}
		}
	}
	return jobs
}

// searches returns the parts of the search of p on a subject.
func (plan *plan) searches(s searchJob, p explore.Program, deepen bool) (jobs []searchJob) {
	s.Layer, s.Program, s.Config = layerExplore, p, plan.Small
	if p.Large {
		s.Config = plan.Large
	}
	s.Program.Asked = plan.Asked
	s.Deepen = p.Large && deepen
	if s.Config.MaxExecutions = plan.Executions; plan.Executions > 0 && !s.isFamily() {
		s.Config.Strategy, s.Config.Bound, s.Deepen = sched.DFS, 1, true
	}
	parts := 1
	if !s.Deepen && !s.isFamily() && len(plan.Programs)*len(plan.Subjects) < plan.Processes {
		parts = plan.Processes
	}
	for part := range parts {
		s.Config.Part, s.Config.Parts = part, parts
		jobs = append(jobs, s)
	}
	return jobs
}

func (plan *plan) progressJobs() (jobs []searchJob) {
	for _, p := range slices.Concat(explore.Crossings(), explore.Ladders()) {
		for _, s := range plan.Subjects {
			s.Layer, s.Program = layerProgress, p
			jobs = append(jobs, s)
		}
	}
	return jobs
}
