//go:build sim

package search

import (
	"slices"
	"time"
)

const (
	generous = 8 // how many times its share a job may take, since most need next to nothing
	// A progress job has a limit of executions, and one that is cut short can miss a wait.
	progressGenerous = 32

	familyShare = 4 // the part of the budget, as a divisor, that the generated families may take
	reserve     = 4 // the part of its first share, as a divisor, that is kept for a small job

	// With less, a search may end before its first execution. So a very short budget leaves out the last jobs instead.
	shortest = 10 * time.Millisecond

	// One bug fails dozens of programs, so a manager's other searches are short once one has failed.
	afterFailure = 200 * time.Millisecond

	minimiseLimit = 20 * time.Second // beyond the job's own: a long program is unreadable as it is
	minimiseShare = 4                // the part of the budget, as a divisor, that this may take
	overrun       = 10               // the part of the budget, as a divisor, by which this may exceed it
)

// A timetable shares the budget of a workerPool among its jobs, which start in their order.
// Those of a user's variants go first, so that a short budget does not leave them out.
type timetable struct {
	workerPool
	jobs    []searchJob
	queue   []int     // the jobs that have not started
	weights []float64 // of each job
	waiting float64   // the sum for the jobs that have not started
	large   float64   // the part of that sum for large programs, whose whole share is kept
	unit    float64   // the time for each weight that the whole budget has

	failed, hung map[string]bool // by subject; each further job of one that hangs could take the whole grace again
	minimal      map[string]bool // by subject: it has a failure that more time would not shorten
}

func newTimetable(p workerPool, jobs []searchJob) *timetable {
	t := &timetable{workerPool: p, jobs: jobs, weights: make([]float64, len(jobs)), failed: map[string]bool{}, hung: map[string]bool{}}
	t.minimal = map[string]bool{}
	var families, late, last, builtIn []int
	for i := range jobs {
		switch {
		case jobs[i].isFamily():
			families = append(families, i)
		case jobs[i].Deepen: // it can use any amount
			t.weights[i], t.large = generous, t.large+generous
		default:
			t.weights[i] = 1
		}
		switch t.waiting += t.weights[i]; {
		case !jobs[i].isUsers():
			builtIn = append(builtIn, i)
		case jobs[i].SessionsOnly && jobs[i].isFamily(): // it gets the time of the programs that the variant skips
			last = append(last, i)
		case jobs[i].SessionsOnly && jobs[i].Layer == layerExplore: // it gets that of the progress checks
			late = append(late, i)
		default:
			t.queue = append(t.queue, i)
		}
	}
	t.queue = slices.Concat(t.queue, late, last, builtIn)
	weight := max(t.waiting/(familyShare-1)/float64(len(families)), generous)
	for _, i := range families {
		t.weights[i], t.waiting = weight, t.waiting+weight
	}
	t.unit = float64(p.Budget) / t.waiting
	return t
}

// take gives the next job its limits, when so much of the budget is left. It returns its index, or -1 if no more may start.
func (t *timetable) take(left time.Duration) int {
	for len(t.queue) > 0 && (left > 0 || t.Least > 0) {
		i := t.queue[0]
		j, weight := &t.jobs[i], t.weights[i]
		t.queue = t.queue[1:]
		share := float64(left) * float64(t.Processes) * weight / t.waiting
		if t.waiting -= weight; j.Deepen {
			t.large -= weight
		}
		failed := t.failed[j.subject()] && !j.Any
		if t.hung[j.subject()] || failed && j.Layer == layerProgress {
			continue
		}
		limit := share
		if weight == 1 {
			times := float64(generous)
			if j.Layer == layerProgress && !j.Any {
				times = progressGenerous
			}
			free := float64(left) - (t.large+(t.waiting-t.large)/reserve)*t.unit
			limit = max(min(times*share, free), min(share, t.unit*float64(t.Processes)/reserve))
		}
		j.Limit = max(time.Duration(min(max(limit, float64(shortest)), float64(left))), t.Least)
		spare := []time.Duration{minimiseLimit, t.Budget / minimiseShare, left + t.Budget/overrun - j.Limit}
		if failed && j.Config.MaxExecutions > 0 { // a busy machine should rarely change which failure a test keeps
			j.Limit = min(j.Limit, 5*afterFailure)
		} else if failed {
			j.Limit = min(j.Limit, afterFailure)
		}
		if failed && t.minimal[j.subject()] {
			spare = append(spare, afterFailure)
		}
		j.Spare = max(slices.Min(spare), 0)
		return i
	}
	return -1
}

// ended takes note of an outcome.
func (t *timetable) ended(j *searchJob, o *outcome) {
	t.failed[j.subject()] = t.failed[j.subject()] || o.failed()
	t.minimal[j.subject()] = t.minimal[j.subject()] || o.Error != "" || o.Violation != nil && !o.Violation.Cut
	t.hung[j.subject()] = t.hung[j.subject()] || o.NoVerdict == hangs
}
