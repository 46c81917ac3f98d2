package isolation

import (
	"cmp"
	"slices"
)

// A schedule is a dependency graph with a topological order, which it keeps while edges are
// added (Marchetti-Spaccamela, Nanni and Rohnert 1996).
//
// Its nodes are events. At snapshot isolation a transaction has two, its begin and its commit:
// an anti-dependency leads from a begin to a commit, and any other edge from a commit to a
// begin. A cycle of events is then a cycle of transactions without adjacent anti-dependencies.
// At the other levels one event is both.
type schedule struct {
	txns    int32
	perNode int32   // events of each node of the graph
	allowed kindSet // edges of other kinds are left out
	steps   *int    // the remaining budget

	start  []int32 // by event, its first arc in known
	known  []arc   // by target
	chosen [][]arc // by target, the arcs of choices

	order []int32 // the events
	pos   []int32 // by event, its place in order

	// Scratch of ancestors.
	stamp       []int32
	now         int32
	via         []arc // by event, the arc that leaves it towards the search's sources
	found, next []int32
}

// An arc is an edge between events.
type arc struct {
	from, to int32
	ver      int32 // as of an edge
	kind     EdgeKind
	choice   *choice // nil: the history shows the edge
}

func newSchedule(g *graph, l Level, steps *int) *schedule {
	s := &schedule{txns: int32(g.txns), perNode: 1, allowed: l.dependencies(), steps: steps}
	arcs := make([]arc, 0, len(g.edges))
	if l == SnapshotIsolation {
		s.perNode = 2
		for t := range s.txns {
			arcs = append(arcs, arc{from: s.begin(t), to: s.commit(t), kind: follows})
		}
	}
	nodes := int32(len(g.start) - 1)
	for from := range nodes {
		for _, e := range g.edges[g.start[from]:g.start[from+1]] {
			switch {
			case e.kind == follows:
				for i := range s.perNode {
					arcs = append(arcs, arc{from: s.begin(from) + i, to: s.begin(e.to) + i, ver: e.ver, kind: follows})
				}
			case s.allowed.has(e.kind):
				arcs = append(arcs, s.arc(from, e.to, e.ver, e.kind))
			}
		}
	}
	n := int(nodes * s.perNode)
	s.start, s.known = byVersion(n, arcs, func(a arc) int32 { return a.to })
	s.chosen, s.pos, s.stamp, s.via = make([][]arc, n), make([]int32, n), make([]int32, n), make([]arc, n)
	*steps -= n + len(arcs)
	return s
}

func (s *schedule) begin(node int32) int32  { return node * s.perNode }
func (s *schedule) commit(node int32) int32 { return (node+1)*s.perNode - 1 }
func (s *schedule) node(event int32) int32  { return event / s.perNode }

// arc returns the arc of an edge between nodes.
func (s *schedule) arc(from, to, ver int32, kind EdgeKind) arc {
	if kind.anti() {
		return arc{from: s.begin(from), to: s.commit(to), ver: ver, kind: kind}
	}
	return arc{from: s.commit(from), to: s.begin(to), ver: ver, kind: kind}
}

func (s *schedule) knownInto(event int32) []arc { return s.known[s.start[event]:s.start[event+1]] }

// sort orders the events: the transactions as given, each preceded by its ancestors. If the
// known arcs have a cycle, it returns one.
func (s *schedule) sort(txns []int32) []step {
	const unseen, onPath, placed = 0, 1, 2
	state := make([]uint8, len(s.pos))
	cursor := slices.Clone(s.start)
	var path []int32
	for _, t := range txns {
		if state[s.commit(t)] == unseen {
			path = append(path, s.commit(t))
		}
		for len(path) > 0 {
			e := path[len(path)-1]
			state[e] = onPath
			if cursor[e] == s.start[e+1] {
				state[e], path = placed, path[:len(path)-1]
				s.order = append(s.order, e)
				continue
			}
			from := s.known[cursor[e]].from
			cursor[e]++
			switch state[from] {
			case unseen:
				path = append(path, from)
			case onPath:
				cycle := path[slices.Index(path, from):]
				onCycle := cycle[slices.IndexFunc(cycle, func(e int32) bool { return s.node(e) < s.txns })]
				return s.ancestors(s.knownInto(onCycle)) // all positions are still equal
			}
		}
	}
	for i, e := range s.order {
		s.pos[e] = int32(i)
	}
	return nil
}

// ancestors searches backwards from arcs that have one target, through the events that are not
// before the target. It returns a short cycle that one of the arcs closes. If there is none,
// found holds the events that must move before the target.
func (s *schedule) ancestors(arcs []arc) []step {
	s.now++
	s.found, s.next = s.found[:0], s.next[:0]
	if len(arcs) == 0 {
		return nil
	}
	target := arcs[0].to
	visit := func(arcs []arc) {
		*s.steps -= 1 + len(arcs)
		for _, a := range arcs {
			if s.stamp[a.from] == s.now || s.pos[a.from] < s.pos[target] || a.choice != nil && a.choice.withdrawn {
				continue
			}
			s.stamp[a.from], s.via[a.from] = s.now, a
			if a.kind == follows { // no step between transactions
				s.found = append(s.found, a.from)
			} else {
				s.next = append(s.next, a.from)
			}
		}
	}
	visit(arcs)
	for i := 0; s.stamp[target] != s.now; i++ {
		if i == len(s.found) {
			if len(s.next) == 0 {
				return nil
			}
			s.found, s.next = append(s.found, s.next...), s.next[:0]
		}
		visit(s.knownInto(s.found[i]))
		visit(s.chosen[s.found[i]])
	}
	return s.cycle(target)
}

// A step is a link of a cycle, and the choice that it rests on, if any.
type step struct {
	link
	choice *choice
}

// cycle follows via from an event of a transaction back to it.
func (s *schedule) cycle(event int32) (steps []step) {
	var current step
	for a := s.via[event]; ; a = s.via[a.to] {
		from, to := s.node(a.from), s.node(a.to)
		if a.kind != follows {
			current = step{link{from: from, kind: a.kind}, a.choice}
		}
		if to < s.txns && to != from {
			current.to, current.ver = to, a.ver
			steps = append(steps, current)
		}
		if a.to == event {
			return steps
		}
	}
}

// add adds arcs that have one target and close no cycle. It returns the events that moved to
// an earlier place, in their order, valid until the next search.
func (s *schedule) add(arcs []arc) (moved []int32) {
	if len(arcs) == 0 {
		return nil
	}
	target := arcs[0].to
	s.ancestors(arcs)
	live := slices.DeleteFunc(s.chosen[target], func(a arc) bool { return a.choice.withdrawn })
	s.chosen[target] = append(live, arcs...)
	*s.steps -= len(live)
	moved = s.found
	if len(moved) == 0 {
		return nil
	}
	slices.SortFunc(moved, func(a, b int32) int { return cmp.Compare(s.pos[a], s.pos[b]) })
	first, last := s.pos[target], s.pos[moved[len(moved)-1]]
	free := last
	for i := last; i >= first; i-- {
		if e := s.order[i]; s.stamp[e] != s.now {
			s.order[free], s.pos[e] = e, free
			free--
		}
	}
	for i, e := range moved {
		s.order[first+int32(i)], s.pos[e] = e, first+int32(i)
	}
	*s.steps -= int(last-first)/4 + 4*len(moved)
	return moved
}
