//go:build sim

package search

import (
	"strings"
	"time"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
)

// summarise summarises the searches. command runs xbench explore on these variants.
func summarise(jobs []searchJob, outcomes []*outcome, command string) *evidence.Explore {
	e := &evidence.Explore{}
	t := gather(jobs, outcomes)
	for _, p := range t.programs {
		for _, s := range t.subjects {
			if c := t.cells[[2]string{p, s}]; c != nil {
				e.Searches = append(e.Searches, c.evidence(command))
			}
		}
	}
	for i := range jobs {
		if jobs[i].Layer != layerProgress || outcomes[i] == nil {
			continue
		}
		for _, p := range outcomes[i].Progress {
			e.Waits = append(e.Waits, evidence.Wait{
				Subject: jobs[i].subject(), Program: p.Program, Operation: p.Op, Steps: p.Steps, Blocked: p.Blocked, On: p.On,
				Measured: p.Measured, Rounds: p.Rounds, Executions: p.Executions, Complete: p.Complete,
			})
		}
	}
	return e
}

// state is that of the search as evidence has it.
func (c *cell) state() string {
	switch {
	case c.wrong:
		return evidence.Wrong
	case c.ended == 0 || c.noVerdict != "" || c.Executions == 0 && !c.lacks && !c.Exhausted:
		return evidence.NotSearched
	case c.lacks:
		return evidence.Lacks
	case c.complete():
		return evidence.Complete
	case c.bounded() && c.cfg.Strategy == sched.DFS:
		return evidence.Bounded
	}
	return evidence.Cut
}

func (c *cell) evidence(command string) evidence.Search {
	s := evidence.Search{
		Program: c.job.Program.Name, Text: c.job.Program.Text, About: c.job.Program.About, Subject: c.job.subject(),
		Asked: c.job.Program.Asked, State: c.state(), Strategy: c.cfg.Strategy.String(), Bound: c.cfg.Bound,
		Executions: c.Executions, Redundant: c.Redundant, CutOff: c.Cut, Steps: c.Steps, Longest: c.Longest, Seconds: c.took.Seconds(),
		NoVerdict: c.noVerdict,
	}
	if c.worst == nil {
		return s
	}
	s.Lacks, s.Error = c.worst.Lacks, c.worst.Error
	if c.worst.Violation != nil {
		s.Violation = interleaving(c.job, c.worst, command)
	}
	return s
}

// interleaving is a violation that a job has found, for people who do not read
// schedules.
func interleaving(j *searchJob, o *outcome, command string) *evidence.Interleaving {
	v := o.Violation
	x := &evidence.Interleaving{
		Subject: j.subject(), Program: j.Program.Name, About: j.Program.About, Text: v.Program.Text,
		Kind: v.Kind, Failure: v.Report.Failure, Why: v.Report.Witness, Schedule: v.Schedule.String(),
		Found: describeFinding(&o.Config, v), Executions: v.Executions,
		Before: calls(v.Report.Before), Calls: calls(v.Report.Ops), After: calls(v.Report.After),
		Replay: command + " " + j.flag() + " -program '" + v.Program.Text + "' -progress=false",
	}
	if v.Program.Asked {
		x.Replay += " -asked"
	}
	for _, m := range mutant.All {
		if m.Name == j.Mutant {
			x.Mistake = m.Mistake
		}
	}
	x.Moves = v.Report.Moves()
	return x
}

// flag is the one that chooses what the job is about.
func (j *searchJob) flag() string {
	if j.Mutant != "" {
		return "-mutant " + j.Mutant
	}
	return "-variant " + j.Variant
}

func calls(ops []explore.ReportOp) (list []evidence.Call) {
	for _, o := range ops {
		list = append(list, evidence.Call{Thread: o.Thread, Text: o.Text, Answer: o.Answer, Called: o.Called,
			Returned: o.Returned, Stopped: o.Stopped, Failing: o.Failing})
	}
	return list
}

// evidence is who killed whom.
func (r *MutantRun) evidence(deaths map[string]map[string]*outcome, took time.Duration) *evidence.Mutants {
	e := &evidence.Mutants{Full: r.Full, BudgetSeconds: r.Budget.Seconds(), WallSeconds: took.Seconds(), Processes: r.Processes}
	for _, m := range r.Mutants {
		to := evidence.Mutant{Name: m.Name, Mistake: m.Mistake}
		for _, layer := range evidence.Layers {
			l := evidence.Layer{Name: layer, Claimed: claims(&m, layer)}
			if o := deaths[m.Name][layer]; o != nil {
				l.Ran, l.Killed, l.How, l.Seconds = true, o.killed(), o.death(), o.Took.Seconds()
				l.Where, l.Cost = o.where()
			}
			to.Layers = append(to.Layers, l)
		}
		e.Mutants = append(e.Mutants, to)
	}
	return e
}

// where returns what has killed, if it has a name, and after how many executions or
// operations.
func (o *outcome) where() (name string, cost int) {
	switch {
	case o.Kit != nil:
		return o.Kit.Check, o.Kit.Ops
	case o.Stress != nil:
		return o.Stress.Load, o.Stress.Ops
	case o.Violation != nil:
		return o.Violation.Program.Name, o.Stats.Executions
	case o.Blocked != "":
		_, program, _ := strings.Cut(o.Blocked, ": ")
		return program, o.Stats.Executions
	}
	return "", o.Stats.Executions
}
