package checkcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/render"
	"xidlab/harness/evidence"
	"xidlab/harness/isolation"
	"xidlab/harness/levels"
	"xidlab/harness/record"
	"xidlab/harness/stress"
	"xidlab/harness/survey"
	"xidlab/variants"
)

// checkEvidence is what was recorded and judged.
func checkEvidence(f *checkFlags, cfg *stress.Config, subjects []variants.Variant, reports []*stress.Report, lacks map[string][]string, took time.Duration) *evidence.Check {
	e := &evidence.Check{
		Seed: f.Seed, BudgetSeconds: f.Duration.Seconds(), WallSeconds: took.Seconds(),
		BytesPerOp: record.BytesPerOp, BytesPerXid: record.BytesPerXid,
	}
	for _, l := range cfg.Loads {
		e.Workloads = append(e.Workloads, l.Name())
	}
	for _, m := range cfg.Modes {
		e.Modes = append(e.Modes, m.String())
	}
	for _, c := range cfg.Clocks {
		e.Clocks = append(e.Clocks, evidence.Clock{Name: c.Name(), WideningNanoseconds: c.Widening()})
	}
	for i, r := range reports {
		s := evidence.Checked{
			Subject: subjects[i].Name, Recordings: r.Cells, Operations: r.Ops, Answers: r.Answers, Overlapped: r.Overlapped,
			Snapshots: r.MetFinish, Horizons: r.MetGuard, Raced: r.Raced, Refused: r.Refused, TooOld: r.TooOld, Outlasted: r.Outlasted,
			Undecided: r.Undecided, RecordingSeconds: r.Recording.Seconds(), JudgingSeconds: r.Judging.Seconds(),
			MemoryBytes: r.Memory, Left: r.Left, Idle: r.Idle(), Notes: r.Notes, Lacks: lacks[subjects[i].Name],
		}
		if v := r.Violation; v != nil {
			s.Violation, s.In = v.Proof.Text, v.Cell.String()
		}
		e.Subjects = append(e.Subjects, s)
	}
	return e
}

// isolationEvidence is what the levels showed.
func isolationEvidence(f *checkFlags, loads []levels.Workload, reports []*survey.Report, took time.Duration) *evidence.Isolation {
	e := &evidence.Isolation{Seed: f.Seed, BudgetSeconds: f.Duration.Seconds(), WallSeconds: took.Seconds()}
	for _, l := range loads {
		e.Workloads = append(e.Workloads, l.Name)
	}
	for _, r := range reports {
		s := evidence.Surveyed{Subject: r.Name, Left: r.Left}
		blind := r.Blind()
		for i := range r.Tallies {
			t := &r.Tallies[i]
			l := evidence.Level{
				Name: survey.Judged(t.Level).String(), Expected: render.Expected(t.Level), Supported: !t.Unsupported, Blind: slices.Contains(blind, t.Level),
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
			s.Violation = fmt.Sprintf("%v, workload %s, seed %d: %s", survey.Judged(v.Level), v.Workload, v.Seed, what)
		}
		e.Subjects = append(e.Subjects, s)
	}
	return e
}
