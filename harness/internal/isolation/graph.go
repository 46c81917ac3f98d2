package isolation

import (
	"cmp"
	"slices"
)

// A graph is the direct serialization graph (Adya) of the transactions that count
// as committed. Its first nodes are the transactions; the others stand between
// them, where each of many comes before each of many others, so that the graph
// has no more edges than the history has operations, but for a factor.
//
// The edge into a node that stands between says what kind of dependency it is; the
// edges out of it are of kind follows.
type graph struct {
	txns  int
	start []int32 // by node, its first edge
	edges []edge
	lost  []lost // lost updates, no more than one for each version
}

// A lost update: two transactions wrote the key of a version, and later, which
// read that version, did not know what first had written. If ordered is false,
// both had read it, and it is not known whose version is the first.
type lost struct {
	first, later int32
	ver, next    int32 // the version, and the first one's
	ordered      bool
}

// An edge is a dependency, of the transaction to on the one where it starts.
type edge struct {
	to   int32
	ver  int32 // what to wrote; of WriteRead, what it read; -1: an edge between
	kind EdgeKind
}

// A builder collects the edges of a graph.
type builder struct {
	v     *view
	has   []bool // by transaction: it is in the graph
	nodes int32
	from  []int32
	edges []edge
	lost  []lost
}

func (b *builder) add(from, to, ver int32, kind EdgeKind) {
	b.from = append(b.from, from)
	b.edges = append(b.edges, edge{to, ver, kind})
}

// node returns a new node that stands between transactions.
func (b *builder) node() int32 { b.nodes++; return b.nodes - 1 }

// newGraph returns the graph of the transactions that count as committed and asked
// for at least the given level.
func newGraph(v *view, least Level) *graph {
	n := len(v.h.Txns)
	b := &builder{v: v, has: make([]bool, n), nodes: int32(n)}
	for t := range b.has {
		b.has[t] = v.in[t] && v.h.Txns[t].Level >= least
	}
	b.versions()
	b.realTime()
	return b.graph(n)
}

func (b *builder) graph(txns int) *graph {
	g := &graph{txns: txns, start: make([]int32, b.nodes+1), edges: make([]edge, len(b.edges)), lost: b.lost}
	for _, f := range b.from {
		g.start[f+1]++
	}
	for i := range b.nodes {
		g.start[i+1] += g.start[i]
	}
	fill := slices.Clone(g.start)
	for i, f := range b.from {
		g.edges[fill[f]] = b.edges[i]
		fill[f]++
	}
	return g
}

// byVersion sorts what belongs to versions: group v is out[start[v]:start[v+1]], in
// the given order.
func byVersion[T any](versions int, all []T, of func(T) int32) (start []int32, out []T) {
	start = make([]int32, versions+1)
	for _, e := range all {
		start[of(e)+1]++
	}
	for i := range versions {
		start[i+1] += start[i]
	}
	fill, out := slices.Clone(start), make([]T, len(all))
	for _, e := range all {
		out[fill[of(e)]] = e
		fill[of(e)]++
	}
	return start, out
}

// versions adds the dependencies of versions: of their readers on their writers, and
// of the writers of the versions after them on both.
func (b *builder) versions() {
	v := b.v
	n := len(v.vers) + len(v.h.Keys)
	readsAt, reads := byVersion(n, v.reads, func(o observation) int32 { return o.ver })
	nextAt, next := byVersion(n, v.pairs, func(p pair) int32 { return p.before })
	var before []source
	var after []target
	for ver := range int32(n) {
		before, after = before[:0], after[:0]
		updaters := [2]int32{-1, -1} // of those who read it and wrote the key, two
		w := v.writer(ver)
		if w >= 0 && b.has[w] {
			before = append(before, source{w, WriteWrite})
		} else {
			w = -1
		}
		for _, r := range reads[readsAt[ver]:readsAt[ver+1]] {
			s := source{r.txn, ReadWrite}
			if r.predicate {
				s.kind = PredicateRead
			}
			if !b.has[r.txn] || len(before) > 0 && before[len(before)-1] == s {
				continue
			}
			if w >= 0 {
				b.add(w, r.txn, ver, WriteRead)
			}
			if r.middle {
				continue // it is no version of the order, which has the last of each transaction
			}
			before = append(before, s)
			switch {
			case !r.wrote || r.predicate || r.txn == updaters[0]:
			case updaters[0] < 0:
				updaters[0] = r.txn
			case updaters[1] < 0:
				updaters[1] = r.txn
			}
		}
		for _, p := range next[nextAt[ver]:nextAt[ver+1]] {
			if t := v.writer(p.after); b.has[t] {
				after = append(after, target{t, p.after})
			}
		}
		b.update(ver, updaters, after)
		b.connect(before, after)
	}
}

// update notes that an update was lost, if one was, of those who read a version and
// wrote its key, two of whom are given, and the versions known to follow it.
func (b *builder) update(ver int32, updaters [2]int32, after []target) {
	x, y := updaters[0], updaters[1]
	switch {
	case x < 0 || len(after) == 0:
	case len(after) == 1 && after[0].txn != x: // so that x wrote later
		b.lost = append(b.lost, lost{after[0].txn, x, ver, after[0].ver, true})
	case len(after) == 1 && y >= 0:
		b.lost = append(b.lost, lost{x, y, ver, after[0].ver, true})
	case y >= 0:
		if i := slices.IndexFunc(after, func(t target) bool { return t.txn == x }); i >= 0 {
			b.lost = append(b.lost, lost{x, y, ver, after[i].ver, false})
		}
	}
}

// A source is a transaction that comes before others, and why.
type source struct {
	txn  int32
	kind EdgeKind
}

// A target is a transaction that comes after others, by a version that it wrote.
type target struct{ txn, ver int32 }

// connect adds edges from each source to each target, but not to itself.
func (b *builder) connect(before []source, after []target) {
	if n, m := len(before), len(after); n*m <= 8*(n+m) {
		for _, s := range before {
			for _, t := range after {
				if s.txn != t.txn {
					b.add(s.txn, t.txn, t.ver, s.kind)
				}
			}
		}
		return
	}
	// Two chains of nodes lead to the targets up to a place, and from a place on.
	// A source that is a target, too, goes to both sides of its own places. As
	// these chains are edges of their own, no path leads through them from a
	// transaction to itself that is not a path through another one.
	slices.SortStableFunc(after, func(x, y target) int { return cmp.Compare(x.txn, y.txn) })
	up, down := make([]int32, len(after)), make([]int32, len(after))
	for i, t := range after {
		up[i], down[i] = b.node(), b.node()
		b.add(up[i], t.txn, t.ver, follows)
		b.add(down[i], t.txn, t.ver, follows)
		if i > 0 {
			b.add(up[i], up[i-1], -1, follows)
			b.add(down[i-1], down[i], -1, follows)
		}
	}
	for _, s := range before {
		lo, _ := slices.BinarySearchFunc(after, s.txn, func(t target, txn int32) int { return cmp.Compare(t.txn, txn) })
		hi := lo
		for hi < len(after) && after[hi].txn == s.txn {
			hi++
		}
		if lo > 0 {
			b.add(s.txn, up[lo-1], -1, s.kind)
		}
		if hi < len(after) {
			b.add(s.txn, down[hi], -1, s.kind)
		}
	}
}

// realTime orders the transactions that have times.
func (b *builder) realTime() {
	var timed []int32
	txns := b.v.h.Txns
	for t := range txns {
		if b.has[t] && txns[t].timed() {
			timed = append(timed, int32(t))
		}
	}
	b.precedence(timed, RealTime, func(t int32) (invoked, completed int64) { return txns[t].Invoked, txns[t].Completed })
}

// precedence adds a chain of nodes, one for each completion: a transaction leads to
// that of its own, and the last one before an invocation leads to what was invoked.
func (b *builder) precedence(txns []int32, kind EdgeKind, span func(int32) (invoked, completed int64)) {
	type completion struct {
		at  int64
		txn int32
	}
	var order []completion
	for _, t := range txns {
		if _, at := span(t); b.v.h.Txns[t].Status == Committed && at != Never {
			order = append(order, completion{at, t})
		}
	}
	slices.SortFunc(order, func(x, y completion) int { return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.txn, y.txn)) })
	first := b.nodes
	for i, c := range order {
		n := b.node()
		b.add(c.txn, n, -1, kind)
		if i > 0 {
			b.add(n-1, n, -1, follows)
		}
	}
	for _, t := range txns {
		invoked, _ := span(t)
		i, _ := slices.BinarySearchFunc(order, invoked, func(c completion, at int64) int { return cmp.Compare(c.at, at) })
		if i > 0 { // the first i completed before
			b.add(first+int32(i)-1, t, -1, follows)
		}
	}
}
