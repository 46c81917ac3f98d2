package pglog

import (
	"container/heap"
	"time"

	"xidlab/harness/trace"
)

// merge puts the operations of all sessions into one order, by time and then by
// place in the log, without changing the order in a session. It numbers
// sessions and transactions, and consumes the lists. start is the time of the first
// operation, or end if there is none.
func merge(lists []*opList, sessions int, end time.Duration, xids *xidAudit) (ops []trace.Op, start time.Duration) {
	q, total := queue(lists[:0]), 0
	start = end
	for _, l := range lists {
		if total += l.n; l.n > 0 {
			l.rewind()
			q, start = append(q, l), min(start, l.next().op.At)
		}
	}
	heap.Init(&q)
	ops = make([]trace.Op, 0, total)
	current := make([]uint32, sessions) // the open transaction
	next := uint32(0)
	for len(q) > 0 {
		l := q[0]
		op := l.last.op
		xids.count(l.last)
		op.At -= start
		op.Session = l.session
		if op.Kind.Opens() {
			current[l.session] = next
			next++
		}
		op.Tx = current[l.session]
		ops = append(ops, op)
		if l.n > 0 {
			l.next()
			heap.Fix(&q, 0)
		} else {
			l.data, l.stored = nil, nil
			heap.Pop(&q)
		}
	}
	return ops, start
}

// A queue orders lists by the operation that was read last.
type queue []*opList

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].last.compare(q[j].last) < 0 }
func (q queue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(x any)        { *q = append(*q, x.(*opList)) }
func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
