package isolation

import (
	"cmp"
	"slices"
)

// orderedGraph returns the graph of all transactions that count as committed, with the edges of
// the given order, and of the window if that is positive.
func orderedGraph(v *view, order Order, likely []int32, window int) *graph {
	n := len(v.in)
	b := &builder{v: v, has: v.in, nodes: int32(n)}
	b.versions()
	switch order {
	case SessionOrder:
		b.sessions()
	case RealTimeOrder:
		b.realTime()
	}
	if window > 0 {
		b.window(likely, window)
	}
	return b.graph(n)
}

// window orders the writers that are more than size places apart in the likely order. No
// level requires that, so a cycle through these edges shows nothing.
func (b *builder) window(likely []int32, size int) {
	writers := slices.DeleteFunc(slices.Clone(likely), func(t int32) bool {
		tx := &b.v.h.Txns[t]
		return tx.Status != Committed || !slices.ContainsFunc(tx.Ops, func(o Op) bool { return o.Kind.writes() })
	})
	rank := make([]int64, len(b.has))
	for i, t := range writers {
		rank[t] = int64(i)
	}
	b.precedence(writers, RealTime, func(t int32) (invoked, completed int64) { return rank[t] - int64(size), rank[t] })
}

// sessions adds the order of each process: by Sequence if some transaction has no times, else by
// real time.
func (b *builder) sessions() {
	txns := b.v.h.Txns
	span := func(t int32) (invoked, completed int64) { return txns[t].Sequence, txns[t].Sequence }
	if b.v.all((*Txn).timed) {
		span = func(t int32) (invoked, completed int64) { return txns[t].Invoked, txns[t].Completed }
	}
	all := b.v.byCompletion()
	slices.SortStableFunc(all, func(x, y int32) int { return cmp.Compare(txns[x].Process, txns[y].Process) })
	for len(all) > 0 {
		n := 1
		for n < len(all) && txns[all[n]].Process == txns[all[0]].Process {
			n++
		}
		b.precedence(all[:n], ProcessOrder, span)
		all = all[n:]
	}
}
