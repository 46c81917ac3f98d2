package isolation

import "slices"

// A link is an edge of a cycle of transactions: from one to the next, perhaps by
// nodes between them.
type link struct {
	from, to int32
	ver      int32 // what to wrote, or, of WriteRead, read; -1 for RealTime
	kind     EdgeKind
}

// A searcher finds short cycles in a graph.
type searcher struct {
	g      *graph
	budget int  // edges that may yet be looked at by searches that only shorten
	cut    bool // the budget ended one

	// Scratch of shortest, by state; a stamp says that the rest is of this search.
	stamp  []int32
	now    int32
	parent []int32 // the state before
	by     []int32 // the edge that led here
	level  []int32 // scratch: states of the current depth
	next   []int32
}

// searchBudget bounds what is spent to find shorter cycles than the first, and other
// kinds of them, in edges for one kind. A history with hardly any cycles
// needs a small part of it.
const searchBudget = 30_000_000

// A wanted is a kind of cycles that is looked for: closed walks from a transaction
// back to itself whose first edge is one of first. A walk starts with mark 0.
type wanted struct {
	marks int32
	first kindSet
	step  func(mark int32, k EdgeKind) (int32, bool)
	ends  func(mark int32) bool // whether a walk may return to its start so
}

// shortest finds the shortest closed walk from root among the nodes of which within
// is true; nil, if there is none shorter than limit edges between transactions. It
// is a breadth-first search in which edges of kind follows are no steps.
func (s *searcher) shortest(w *wanted, root int32, within func(node int32) bool, limit int) []link {
	g := s.g
	if n := (len(g.start) - 1) * int(w.marks); len(s.stamp) < n {
		s.stamp, s.parent, s.by = make([]int32, n), make([]int32, n), make([]int32, n)
		s.now = 0
	}
	s.now++
	s.level, s.next = append(s.level[:0], root*w.marks), s.next[:0]
	s.stamp[s.level[0]] = s.now
	s.by[s.level[0]] = -1
	for depth := 0; len(s.level) > 0 && depth < limit; depth++ {
		// States behind edges of kind follows are added to this level as it is gone through.
		for i := 0; i < len(s.level); i++ {
			st := s.level[i]
			node, mark := st/w.marks, st%w.marks
			begin, end := g.start[node], g.start[node+1]
			s.budget -= int(end - begin)
			for c := begin; c < end; c++ {
				e := &g.edges[c]
				m := mark
				if e.kind != follows {
					if s.by[st] < 0 && !w.first.has(e.kind) {
						continue
					}
					var ok bool
					if m, ok = w.step(mark, e.kind); !ok {
						continue
					}
				}
				if e.to == root && s.by[st] >= 0 {
					if w.ends(m) {
						return s.path(w, st, c)
					}
					continue
				}
				to := e.to*w.marks + m
				if s.stamp[to] == s.now || !within(e.to) {
					continue
				}
				s.stamp[to], s.parent[to], s.by[to] = s.now, st, c
				// A node between transactions is reached within the step that leaves
				// it; the step counts where it ends at a transaction.
				if int(e.to) >= g.txns {
					s.level = append(s.level, to)
				} else {
					s.next = append(s.next, to)
				}
			}
		}
		s.level, s.next = s.next, s.level[:0]
	}
	return nil
}

// path returns the walk that ends with edge last out of state st, in transactions.
func (s *searcher) path(w *wanted, st, last int32) []link {
	edges := []int32{last}
	for ; s.by[st] >= 0; st = s.parent[st] {
		edges = append(edges, s.by[st])
	}
	slices.Reverse(edges)
	var links []link
	at := st / w.marks
	l := link{from: at, kind: follows}
	for _, c := range edges {
		e := &s.g.edges[c]
		if e.kind != follows {
			l.kind = e.kind
		}
		if int(e.to) >= s.g.txns {
			continue
		}
		l.to, l.ver = e.to, e.ver
		links = append(links, l)
		l = link{from: e.to, kind: follows}
	}
	return links
}

// simple splits a closed walk into cycles that pass no transaction twice.
func simple(walk []link) (cycles [][]link) {
	at := map[int32]int{} // by transaction, how many links of open lead to it
	open := []link{}
	for _, l := range walk {
		at[l.from] = len(open)
		open = append(open, l)
		if from, ok := at[l.to]; ok && from < len(open) {
			cycles = append(cycles, slices.Clone(open[from:]))
			for _, gone := range open[from:] {
				delete(at, gone.from)
			}
			open = open[:from]
		}
	}
	return cycles
}

// classify says what phenomenon a cycle is.
func classify(cycle []link) (p Phenomenon, predicate, realTime bool) {
	anti, adjacent, wr := 0, false, false
	for i, l := range cycle {
		switch l.kind {
		case PredicateRead:
			predicate = true
		case RealTime:
			realTime = true
		case WriteRead:
			wr = true
		}
		if l.kind.anti() {
			anti++
			adjacent = adjacent || len(cycle) > 1 && cycle[(i+1)%len(cycle)].kind.anti()
		}
	}
	switch {
	case anti > 1 && adjacent:
		p = G2
	case anti > 1:
		p = LongFork
	case anti == 1:
		p = GSingle
	case wr:
		p = G1c
	default:
		p = G0
	}
	return p, predicate, realTime
}
