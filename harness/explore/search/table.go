//go:build sim

package search

import (
	"cmp"
	"slices"
	"time"

	"xidlab/harness/explore"
	"xidlab/internal/sched"
)

// A cell is what is known of one program on one manager, its parts together.
type cell struct {
	sched.Stats
	parts, ended int
	cfg          sched.Config
	took         time.Duration
	lacks        bool
	wrong        bool
	noVerdict    string     // the first reason
	job          *searchJob // one of them
	worst        *outcome   // the first that lacks something or is wrong
}

func (c *cell) add(o *outcome) {
	if c.ended == 0 {
		c.Exhausted, c.cfg = true, o.Config
	}
	c.ended++
	addStats(&c.Stats, o.Stats)
	c.Complete = o.Stats.Complete // of parts none is
	c.took += o.Took
	c.noVerdict = cmp.Or(c.noVerdict, o.NoVerdict)
	c.lacks = c.lacks || len(o.Lacks) > 0
	c.wrong = c.wrong || o.Violation != nil || o.Error != ""
	if c.worst == nil && (c.lacks || c.wrong) {
		c.worst = o
	}
}

// addStats adds all of s but Complete.
func addStats(sum *sched.Stats, s sched.Stats) {
	sum.Executions += s.Executions
	sum.Redundant += s.Redundant
	sum.Steps += s.Steps
	sum.Cut += s.Cut
	sum.Longest = max(sum.Longest, s.Longest)
	sum.Exhausted = sum.Exhausted && s.Exhausted
}

// complete reports whether every order of accesses has been seen.
func (c *cell) complete() bool {
	return c.Exhausted && c.ended == c.parts && c.Cut == 0 && !c.wrong &&
		(c.Complete || c.cfg.Strategy == sched.DPOR || c.cfg.Strategy == sched.DFS && c.cfg.Bound < 0)
}

func (c *cell) bounded() bool {
	return c.Exhausted && c.ended == c.parts && !c.wrong && !c.complete()
}

// A searchTable has a cell for each program and subject.
type searchTable struct {
	programs, subjects []string // in the order of the jobs
	cells              map[[2]string]*cell
}

// gather puts together what belongs together.
func gather(jobs []searchJob, outcomes []*outcome) *searchTable {
	t := &searchTable{cells: map[[2]string]*cell{}}
	for i := range jobs {
		j := &jobs[i]
		if j.Layer != layerExplore {
			continue
		}
		key := [2]string{cmp.Or(j.Program.Name, "(a text)"), j.subject()}
		if !slices.Contains(t.programs, key[0]) {
			t.programs = append(t.programs, key[0])
		}
		if !slices.Contains(t.subjects, key[1]) {
			t.subjects = append(t.subjects, key[1])
		}
		c := t.cells[key]
		if c == nil {
			c = &cell{job: j}
			t.cells[key] = c
		}
		c.parts++
		if outcomes[i] != nil {
			c.add(outcomes[i])
		}
	}
	return t
}

// waits holds the results of the progress jobs.
type waits struct {
	Subjects []string                        // in job order
	Ops      map[string][]explore.OpProgress // by subject
	Late     []string                        // the subjects with a job that ran out of time or did not start
}

// gatherWaits collects the progress jobs that have ended.
func gatherWaits(jobs []searchJob, outcomes []*outcome) waits {
	w := waits{Ops: map[string][]explore.OpProgress{}}
	for i, o := range outcomes {
		s := jobs[i].subject()
		if jobs[i].Layer == layerProgress && (o == nil || o.Late) && !slices.Contains(w.Late, s) {
			w.Late = append(w.Late, s)
		}
		if jobs[i].Layer != layerProgress || o == nil {
			continue
		}
		if !slices.Contains(w.Subjects, s) {
			w.Subjects = append(w.Subjects, s)
		}
		w.Ops[s] = append(w.Ops[s], o.Progress...)
	}
	return w
}
