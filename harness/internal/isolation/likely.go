package isolation

import (
	"cmp"
	"slices"
)

// likelyOrder returns the order in which the transactions probably took effect. The solver
// starts from it; any order gives the same verdict, but a poor one takes more steps.
//
// That is the completion order, unless many reads come long before their writes there, as in
// a file that lists one process after the other. A transaction is then placed halfway between
// the earliest and the latest place that its known dependencies and its process allow.
func (v *view) likelyOrder() []int32 {
	txns := v.byCompletion()
	if !v.readsPrecedeWrites(txns) {
		return txns
	}
	order := AnyOrder
	if v.all((*Txn).timed) || v.all((*Txn).sequenced) {
		order = SessionOrder
	}
	g := orderedGraph(v, order, nil, 0)
	before, after := g.longestPaths()
	slices.SortStableFunc(txns, func(a, b int32) int { return cmp.Compare(before[a]-after[a], before[b]-after[b]) })
	return txns
}

// readsPrecedeWrites reports whether reads precede the writes that they saw by more than
// concurrency explains.
func (v *view) readsPrecedeWrites(txns []int32) bool {
	const meanPlaces = 16
	place, sum := make([]int, len(v.in)), 0
	for i, t := range txns {
		place[t] = i
	}
	for _, r := range v.reads {
		if w := v.writer(r.ver); w >= 0 && v.h.Txns[w].Status == Committed {
			sum += max(place[w]-place[r.txn], 0)
		}
	}
	return sum > meanPlaces*len(v.reads)
}

// longestPaths returns, by node, the most transactions on a path to it and on a path from it.
// It ignores the edges that close a cycle in a depth-first search.
func (g *graph) longestPaths() (to, from []int32) {
	n := int32(len(g.start) - 1)
	to, from = make([]int32, n), make([]int32, n)
	finished := make([]int32, n) // by node, its place in postorder from 1; -1 while on the path
	cursor := slices.Clone(g.start)
	var postorder, path []int32
	visit := func(node int32) {
		if finished[node] == 0 {
			finished[node], path = -1, append(path, node)
		}
	}
	for root := range n {
		for visit(root); len(path) > 0; {
			node := path[len(path)-1]
			if cursor[node]++; cursor[node] <= g.start[node+1] {
				visit(g.edges[cursor[node]-1].to)
				continue
			}
			postorder, path = append(postorder, node), path[:len(path)-1]
			finished[node] = int32(len(postorder))
		}
	}
	eachEdge := func(node int32, use func(next, length int32)) {
		for _, e := range g.edges[g.start[node]:g.start[node+1]] {
			switch {
			case finished[e.to] >= finished[node]:
			case int(e.to) < g.txns:
				use(e.to, 1)
			default:
				use(e.to, 0)
			}
		}
	}
	for _, node := range postorder {
		eachEdge(node, func(next, length int32) { from[node] = max(from[node], from[next]+length) })
	}
	for _, node := range slices.Backward(postorder) {
		eachEdge(node, func(next, length int32) { to[next] = max(to[next], to[node]+length) })
	}
	return to, from
}
