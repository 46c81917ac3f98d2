package survey

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/internal/evidence"
)

// evidence returns what the levels showed.
func (c *Config) evidence(loads []levels.Workload, reports []*findings, took time.Duration) *evidence.Isolation {
	e := &evidence.Isolation{Seed: c.Seed, BudgetSeconds: c.Budget.Seconds(), WallSeconds: took.Seconds()}
	for _, l := range loads {
		e.Workloads = append(e.Workloads, l.Name)
	}
	for _, r := range reports {
		s := evidence.Surveyed{Subject: r.Name, Left: r.Left}
		blind := r.Blind()
		for i := range r.Tallies {
			t := &r.Tallies[i]
			l := evidence.Level{
				Name: judged(t.Level).String(), Expected: expected(t.Level), Supported: !t.Unsupported, Blind: slices.Contains(blind, t.Level),
				Runs: t.Runs, Committed: t.Committed, Conflicts: t.Conflicts, Refused: t.Refused, Operations: t.Ops, Skipped: t.Skipped,
			}
			for _, a := range t.Shown {
				l.Anomalies = append(l.Anomalies, evidence.Anomaly{
					Name: a.Name(), Runs: a.Count, Because: a.Because,
					Forbidden: r.Violation != nil && r.Violation.Level == t.Level && slices.ContainsFunc(r.Violation.Forbidden, func(b isolation.Anomaly) bool { return b.Name() == a.Name() }),
				})
			}
			s.Levels = append(s.Levels, l)
		}
		if v := r.Violation; v != nil {
			var names []string
			for _, a := range v.Forbidden {
				names = append(names, a.Name())
			}
			what := strings.Join(names, ", ")
			if v.Err != nil {
				what = v.Err.Error()
			}
			s.Violation = fmt.Sprintf("%v, workload %s, seed %d: %s", judged(v.Level), v.Workload, v.Seed, what)
		}
		e.Subjects = append(e.Subjects, s)
	}
	return e
}
