package isolation

// A walk says which walks through a graph are looked at. Whoever walks carries a
// mark, one of marks; step returns the mark after an edge of a kind, and whether it
// may be taken. Edges of kind follows may always be taken, and keep the mark.
type walk struct {
	marks int32
	step  func(mark int32, k EdgeKind) (int32, bool)
}

// through is the walk through edges of the given kinds.
func through(kinds kindSet) walk {
	return walk{1, func(mark int32, k EdgeKind) (int32, bool) { return 0, kinds.has(k) }}
}

// nonAdjacent is the walk through edges of the given kinds that never takes two
// anti-dependencies in a row. The mark is whether the last edge was one. A history is
// one of snapshot isolation if none of these walks returns to where it was (Cerone,
// Gotsman, PODC 2016). The shortest that does passes no transaction twice: where
// it passes one with either mark, the part that leaves it without an
// anti-dependency and comes back without one is shorter.
func nonAdjacent(kinds kindSet) walk {
	return walk{2, func(mark int32, k EdgeKind) (int32, bool) {
		if !k.anti() {
			return 0, kinds.has(k)
		}
		return 1, mark == 0 && kinds.has(k)
	}}
}

// A kindSet is a set of kinds of edges.
type kindSet uint8

func kinds(ks ...EdgeKind) (set kindSet) {
	for _, k := range ks {
		set |= 1 << k
	}
	return set
}

func (s kindSet) has(k EdgeKind) bool { return s&(1<<k) != 0 }

// components finds the strongly connected components of the walks w, in linear time
// (Tarjan 1972, without recursion): for each node and mark the number of its
// component, from 1, or 0 if it is alone in it, and how many there are. Only nodes
// of which within is true are looked at; nil is all of them.
func (g *graph) components(w walk, within []bool) (comp []int32, n int) {
	nodes := int32(len(g.start) - 1)
	states := nodes * w.marks
	comp = make([]int32, states)
	number := make([]int32, states) // in order of discovery, from 1
	low := make([]int32, states)
	cursor := make([]int32, states) // the next edge
	var stack, path []int32
	const done = 1<<31 - 1 // low of those whose component is known: it lowers nothing
	next := int32(1)
	for root := range states {
		if number[root] != 0 || within != nil && !within[root/w.marks] {
			continue
		}
		path = append(path, root)
		for len(path) > 0 {
			s := path[len(path)-1]
			node, mark := s/w.marks, s%w.marks
			if number[s] == 0 {
				number[s], low[s] = next, next
				next++
				cursor[s] = g.start[node]
				stack = append(stack, s)
			}
			descended := false
			for c := cursor[s]; c < g.start[node+1]; c++ {
				e := &g.edges[c]
				if within != nil && !within[e.to] {
					continue
				}
				m := mark
				if e.kind != follows {
					var ok bool
					if m, ok = w.step(mark, e.kind); !ok {
						continue
					}
				}
				to := e.to*w.marks + m
				if number[to] == 0 {
					cursor[s] = c // to be looked at again, for its low
					path = append(path, to)
					descended = true
					break
				}
				low[s] = min(low[s], low[to])
			}
			if descended {
				continue
			}
			path = path[:len(path)-1]
			if low[s] != number[s] {
				continue
			}
			// s is the root of a component.
			if stack[len(stack)-1] == s {
				low[s] = done
				stack = stack[:len(stack)-1]
				continue
			}
			n++
			for {
				top := stack[len(stack)-1]
				stack = stack[:len(stack)-1]
				low[top], comp[top] = done, int32(n)
				if top == s {
					break
				}
			}
		}
	}
	return comp, n
}
