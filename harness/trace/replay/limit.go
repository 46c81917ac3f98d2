package replay

import (
	"math"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
)

// checkRoom returns an error if the workers could exceed m's limit of open transactions.
func (l *Load) checkRoom(m core.Manager, workers int, seed uint64) error {
	if workload.NeedOpen(m, math.MaxInt) == nil {
		return nil
	}
	need := 0
	if only, _ := designOf(m); only != nil { // each connection may take one of its slots
		for _, tp := range l.tapes(workers, seed) {
			need += tp.connections
		}
		return workload.NeedOpen(m, need)
	}
	for _, sessions := range l.spread(workers, seed) {
		need += l.mostOpen(sessions)
	}
	return workload.NeedOpen(m, need)
}

// mostOpen bounds the xids that a worker has open at once.
func (l *Load) mostOpen(sessions []uint32) (most int) {
	copies, open, total := make([]int, len(l.weight)), make([]int, len(l.weight)), 0
	for _, s := range sessions {
		copies[s]++
	}
	for _, op := range l.trace.Ops {
		switch s := op.Session; {
		case op.Kind == trace.Begin, op.Kind == trace.Draw && op.Level > 0:
			open[s], total = open[s]+copies[s], total+copies[s]
		case op.Kind == trace.Commit, op.Kind == trace.Rollback:
			open[s], total = 0, total-open[s]
		}
		most = max(most, total)
	}
	return most + 1 // for autocommit
}
