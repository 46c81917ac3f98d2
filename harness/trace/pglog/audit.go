package pglog

import (
	"fmt"
	"time"

	"xidlab/harness/trace"
)

// An audit collects the signs that a log as a whole omits statements.
type audit struct {
	statements  int
	writes      int // statements that log_statement = mod logs too
	withoutIDs  int
	firstNoID   position
	consecutive bool // some transaction is known to have followed the one before it

	timed   int // statements that were logged by their duration
	fastest time.Duration
}

func (a *audit) count(l *line, st *stmt) {
	a.statements++
	if len(st.writes) > 0 || st.note == maintenance || l.failure != nil {
		a.writes++
	}
	if !l.showsVxid || !l.showsXid {
		if a.withoutIDs++; a.withoutIDs == 1 {
			a.firstNoID = l.pos
		}
	}
}

// duration counts a statement that was logged by its duration.
func (a *audit) duration(took time.Duration) {
	if a.timed++; a.timed == 1 || took < a.fastest {
		a.fastest = took
	}
}

func (a *audit) warn(ns notes) {
	ns.add(noXids, a.withoutIDs, a.firstNoID)
	// With virtual ids, a short log of writes is no sign of anything.
	const many = 10
	if a.writes == a.statements && a.timed == 0 && !a.consecutive && (a.withoutIDs > 0 || a.statements >= many) {
		ns.explain(OnlyWrites, a.statements, "whole log")
	}
	if a.fastest >= time.Millisecond { // BEGIN takes some microseconds
		ns.explain(onlySlow, a.timed, fmt.Sprintf("the fastest took %v", a.fastest))
	}
}

// An xidAudit compares the xids of a trace with the range of those in its log.
type xidAudit struct {
	draws       int
	first, last int // the draws, counted from 1, whose xids the log shows; 0: none
	base        uint32
	low, high   int32 // relative to base, since xids wrap around
}

// count takes the operations of the trace in order.
func (a *xidAudit) count(op sessionOp) {
	if op.op.Kind != trace.Draw && op.op.Kind != trace.AllocateCommitted {
		return
	}
	if a.draws++; op.xid == 0 {
		return
	}
	if a.first == 0 {
		a.first, a.base = a.draws, op.xid
	}
	d := int32(op.xid - a.base)
	a.last, a.low, a.high = a.draws, min(a.low, d), max(a.high, d)
}

// warn reports a difference that concurrency does not explain: at either end of the
// range, a statement of each other session may be logged inside it and draw outside it,
// or the reverse.
func (a *xidAudit) warn(ns notes, concurrent int) {
	if a.first == a.last {
		return
	}
	span, drawn, slack := int(a.high)-int(a.low)+1, a.last-a.first+1, 2*(concurrent-1)
	detail := fmt.Sprintf("the log's xids span %d, and the trace allocates %d in that span", span, drawn)
	switch {
	case span > min(a.draws, drawn+slack):
		ns.explain(UnseenXids, span-drawn, detail)
	case drawn > span+slack:
		ns.explain(SurplusXids, drawn-span, detail)
	}
}

// mostConcurrent returns the largest number of sessions whose operations overlap.
func mostConcurrent(ops []trace.Op, sessions int) (most int) {
	first, last := make([]int, sessions), make([]int, sessions)
	for i, op := range ops {
		if last[op.Session] = i + 1; first[op.Session] == 0 {
			first[op.Session] = i + 1
		}
	}
	active := 0
	for i, op := range ops {
		if first[op.Session] == i+1 {
			active++
		}
		most = max(most, active)
		if last[op.Session] == i+1 {
			active--
		}
	}
	return most
}
