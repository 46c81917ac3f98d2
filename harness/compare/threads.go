package compare

import (
	"fmt"
	"slices"

	"xidlab/harness/result"
)

// A point is a workload at one thread count in one mode.
type point struct {
	workload, mode string
	threads        int
}

func pointOf(row *result.Row) point { return point{row.FullName(), row.Mode(), row.Threads} }

// changedDefaults returns the points that only one run has because the other is from a release with other default
// thread counts. They must not make the comparison incomplete. A workload or mode that one run lacks still does.
func changedDefaults(a, b *result.Run) map[point]bool {
	changed := map[point]bool{}
	olderDefault := func(f result.RunFacts) bool { return f.Procs == 0 && !f.OwnThreads }
	if x, y := a.About(), b.About(); !(x.Thinned && olderDefault(y) || y.Thinned && olderDefault(x)) {
		return changed
	}
	for r, other := range map[*result.Run]*result.Run{a: b, b: a} {
		if other.Partial {
			continue // it may lack a count because it was interrupted, or because a case failed
		}
		counts := map[point][]int{}
		for _, row := range other.Measured() {
			at := point{workload: row.FullName(), mode: row.Mode()}
			counts[at] = append(counts[at], row.Threads)
		}
		for _, row := range r.Measured() {
			has := counts[point{workload: row.FullName(), mode: row.Mode()}]
			if len(has) > 0 && !slices.Contains(has, row.Threads) {
				changed[pointOf(row)] = true
			}
		}
	}
	return changed
}

// warnOfCPUs says in which ways two runs used one machine differently.
func (c *Comparison) warnOfCPUs(a, b *result.Run, changed map[point]bool) {
	if len(changed) > 0 {
		c.Warnings = append(c.Warnings, "Not compared: the thread counts that only one release measures by default.")
	}
	if !c.Relative && a.Procs() != b.Procs() {
		c.Warnings = append(c.Warnings, fmt.Sprintf("GOMAXPROCS was %d in A and %d in B, which affects the Go GC "+
			"and the managers' sizes.", a.Procs(), b.Procs()))
	}
}

// requireEqualCPUs withdraws the verdict of a case that lacked CPUs in one run, and had more in the other.
func (l *Line) requireEqualCPUs(row *result.Row, a, b int) {
	busy := row.Threads
	if row.About().Kind == result.KindStore {
		busy++ // the vacuum
	}
	if a != b && busy > min(a, b) {
		l.Verdict, l.Why = Undecided, fmt.Sprintf("the runs had %d and %d CPUs: measure both anew alike", a, b)
	}
}
