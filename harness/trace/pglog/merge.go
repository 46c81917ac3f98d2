package pglog

import (
	"cmp"
	"container/heap"
	"time"

	"xidlab/harness/trace"
)

// merge puts the operations of all sessions into one order, by time and then by
// place in the log, without changing the order in a session. It numbers
// sessions and transactions.
func merge(sessions []*session, start time.Duration, xids *xidAudit) []trace.Op {
	var q queue
	total := 0
	for i, s := range sessions {
		total += len(s.ops)
		if len(s.ops) > 0 {
			q = append(q, run{uint32(i), s.ops})
		}
	}
	heap.Init(&q)
	ops := make([]trace.Op, 0, total)
	current := make([]uint32, len(sessions)) // the open transaction
	next := uint32(0)
	for len(q) > 0 {
		r := &q[0]
		op := r.ops[0].op
		xids.count(r.ops[0])
		op.At -= start
		op.Session = r.session
		if op.Kind.Opens() {
			current[r.session] = next
			next++
		}
		op.Tx = current[r.session]
		ops = append(ops, op)
		if r.ops = r.ops[1:]; len(r.ops) > 0 {
			heap.Fix(&q, 0)
		} else {
			heap.Pop(&q)
		}
	}
	return ops
}

func (a sessionOp) compare(b sessionOp) int {
	return cmp.Or(cmp.Compare(a.op.At, b.op.At), cmp.Compare(a.seq, b.seq))
}

type run struct {
	session uint32
	ops     []sessionOp
}

type queue []run

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].ops[0].compare(q[j].ops[0]) < 0 }
func (q queue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(x any)        { *q = append(*q, x.(run)) }
func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
