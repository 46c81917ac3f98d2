package isolation

import (
	"cmp"
	"slices"
	"sync"
)

// A Verdict is the result of checking a history.
type Verdict struct {
	History *History

	// Anomalies holds the smallest example found of each [Anomaly.Name], ordered by
	// phenomenon. If the transactions request several levels, there is one example
	// per level.
	Anomalies []Anomaly

	Committed, Aborted, Unknown int // numbers of transactions; Unknown counts those that may have committed, without proof
	Ops                         int
	Dependencies                int // edges in the dependency graph

	// Partial is set if the search for cycles hit its limit. A reported cycle may
	// then not be the shortest. A kind of cycle may also go unreported. That happens
	// only if every level that forbids that kind also forbids a reported anomaly.
	Partial bool

	view      *view
	open      bool                       // the known edges do not decide the levels
	steps     int                        // the budget of the search for one model
	exhausted map[Model]bool             // plain and strict models whose search reached the budget
	sessions  [numLevels]func() Judgment // each decides a strong-session model, once
}

// Check finds the anomalies in a history. It returns an error if h is malformed: an index is out of range, a version
// of a key is written twice, or a key is used as both a list and a register.
//
// If the history gives the order of all versions, Check takes linear time (O(n log n)
// with real-time order) and finds one cycle of every kind that some level forbids.
// Otherwise it also searches for a version order, within a step budget. Every reported
// anomaly is real, but finding none proves nothing: [Verdict.Judge] distinguishes a
// satisfied level from an undecided one.
//
// If a history mixes levels, each level is checked among the transactions that request
// it or a higher one.
func Check(h *History) (*Verdict, error) {
	x, wrong := newIndex(h)
	if wrong != nil {
		return nil, wrong.in(h)
	}
	v := observe(x)
	out := &Verdict{History: h, Ops: x.ops, view: v, steps: baseSteps + stepsPerOp*x.ops}
	for t := range h.Txns {
		switch {
		case v.in[t]:
			out.Committed++
		case h.Txns[t].Status == Aborted:
			out.Aborted++
		default:
			out.Unknown++
		}
	}
	for _, a := range v.findings {
		if a.Count > 0 {
			out.Anomalies = append(out.Anomalies, a)
		}
	}
	for i, l := range v.levels() {
		g := newGraph(v, l)
		if i == 0 {
			out.Dependencies = len(g.edges)
		}
		f := &finder{v: v, s: &searcher{g: g}}
		f.lostUpdates()
		f.cycles()
		for _, a := range f.found {
			if !slices.ContainsFunc(f.found, a.weakerThan) && !slices.ContainsFunc(out.Anomalies, func(b Anomaly) bool { return b.Name() == a.Name() && b.Level == a.Level }) {
				out.Anomalies = append(out.Anomalies, a)
			}
		}
		out.Partial = out.Partial || f.s.cut
	}
	for _, a := range v.fuzzy {
		if !slices.ContainsFunc(out.Anomalies, func(b Anomaly) bool { return b.Name() == a.Name() && b.Level == a.Level }) {
			out.Anomalies = append(out.Anomalies, a)
		}
	}
	for _, l := range Levels {
		out.sessions[l] = sync.OnceValue(func() Judgment { return out.judgeSessions(l) })
	}
	if out.open = slices.Contains(v.openKeys(), true) || len(v.absences()) > 0; out.open || out.Partial {
		out.search()
	}
	slices.SortStableFunc(out.Anomalies, func(a, b Anomaly) int {
		return cmp.Or(cmp.Compare(a.Phenomenon, b.Phenomenon), cmp.Compare(a.Level, b.Level))
	})
	return out, nil
}

// weakerThan reports whether b is the same phenomenon at the same level, with less
// kinds of edges, so that whatever forbids a forbids b.
func (a *Anomaly) weakerThan(b Anomaly) bool {
	return a.Phenomenon == b.Phenomenon && a.Level == b.Level && (a.Predicate || !b.Predicate) && (a.RealTime || !b.RealTime) &&
		(a.Predicate != b.Predicate || a.RealTime != b.RealTime)
}

// levels are those that transactions ask for, the lowest first.
func (v *view) levels() (out []Level) {
	var has [numLevels]bool
	for t := range v.h.Txns {
		has[v.h.Txns[t].Level] = true
	}
	for l, ok := range has {
		if ok {
			out = append(out, Level(l))
		}
	}
	return out
}

// Forbidden returns the anomalies that are forbidden by the levels that their
// transactions requested, or by the strict forms of those levels.
func (v *Verdict) Forbidden(strict bool) (out []Anomaly) {
	for _, a := range v.Anomalies {
		if a.Level.Forbids(&a, strict) {
			out = append(out, a)
		}
	}
	return out
}

// holds reports whether the transactions that were read are proven to satisfy level l, or its strict form,
// regardless of the requested levels. A transaction without timestamps is assumed to
// overlap all others, whereas [Verdict.Judge] would leave the strict form undecided.
func (v *Verdict) holds(l Level, strict bool) bool {
	m := Model{Level: l}
	if strict {
		m.Order = RealTimeOrder
	}
	return !v.exhausted[m] && !slices.ContainsFunc(v.Anomalies, func(a Anomaly) bool { return l.Forbids(&a, strict) })
}

// A finder looks for the cycles of one graph.
type finder struct {
	v     *view
	s     *searcher
	found []Anomaly
}

// searched is what has been found of one phenomenon, with less edges than others.
type searched [4]bool

// The edges that walks may take: those that single keys give rise to; and with
// predicates, with real time, with both.
var ranges = [...]kindSet{
	kinds(WriteWrite, WriteRead, ReadWrite),
	kinds(WriteWrite, WriteRead, ReadWrite, PredicateRead),
	kinds(WriteWrite, WriteRead, ReadWrite, RealTime),
	kinds(WriteWrite, WriteRead, ReadWrite, PredicateRead, RealTime),
}

// covers reports whether a cycle was found with range i or a part of it.
func (s *searched) covers(i int) bool {
	for j, found := range s {
		if found && ranges[j]&^ranges[i] == 0 {
			return true
		}
	}
	return false
}

// cycles looks for cycles of each kind, those first whose levels are the weakest,
// and through few kinds of edges before many.
func (f *finder) cycles() {
	everything := ranges[len(ranges)-1]
	within, any := f.within(f.s.g.components(through(everything), nil))
	if !any {
		return
	}
	if _, n := f.s.g.components(through(everything&^antis), within); n > 0 {
		f.dependencyCycles(within)
	}
	if _, n := f.s.g.components(nonAdjacent(everything), within); n > 0 {
		f.nonAdjacentCycles(within)
	}
	f.adjacentCycles(within)
}

// within returns which nodes are in a component.
func (f *finder) within(comp []int32, n int) (within []bool, any bool) {
	within = make([]bool, len(comp))
	for i, c := range comp {
		within[i] = c != 0
	}
	return within, n > 0
}

// dependencyCycles looks for G0 and G1c.
func (f *finder) dependencyCycles(within []bool) {
	for _, p := range []struct {
		phenomenon Phenomenon
		first, all kindSet
	}{{G0, kinds(WriteWrite), kinds(WriteWrite)}, {G1c, kinds(WriteRead), kinds(WriteWrite, WriteRead)}} {
		for _, more := range []kindSet{0, kinds(RealTime)} {
			comp, n := f.s.g.components(through(p.all|more), within)
			if n > 0 && f.shortest(p.phenomenon, dependent(p.first, p.all|more), comp, n) {
				break
			}
		}
	}
}

// nonAdjacentCycles looks for G-single and the long fork.
func (f *finder) nonAdjacentCycles(within []bool) {
	var one, many searched
	for i, all := range ranges {
		if one.covers(i) && many.covers(i) {
			continue
		}
		comp, n := f.s.g.components(nonAdjacent(all), within)
		if n == 0 {
			continue
		}
		one[i] = !one.covers(i) && f.shortest(GSingle, single(all), comp, n)
		many[i] = !many.covers(i) && f.shortest(LongFork, forked(all, false), comp, n)
		if !one.covers(i) && !many.covers(i) && f.s.cut {
			f.shortest(LongFork, forked(all, true), comp, n)
		}
	}
}

// adjacentCycles looks for G2.
func (f *finder) adjacentCycles(within []bool) {
	var found searched
	for i, all := range ranges {
		if found.covers(i) {
			continue
		}
		comp, n := f.s.g.components(through(all), within)
		if n == 0 {
			continue
		}
		if found[i] = f.shortest(G2, adjacent(all), comp, n); !found[i] && f.s.cut {
			f.shortest(G2, dependent(antis, all), comp, n)
		}
	}
}

// shortest looks for the shortest cycle of a phenomenon among the walks of w, in the
// n components comp, which have one state or two for each node, and keeps it. It
// reports whether there is one. The other cycles that walks consist of are
// kept, too.
func (f *finder) shortest(p Phenomenon, w *wanted, comp []int32, n int) bool {
	g := f.s.g
	per := int32(len(comp) / (len(g.start) - 1))
	member := func(node, c int32) bool {
		return comp[node*per] == c || per > 1 && comp[node*per+1] == c
	}
	f.s.budget = searchBudget
	seen := make([]bool, n+1)
	count, best := 0, []link(nil)
	for root := range int32(g.txns) {
		c := comp[root*per]
		if c == 0 && per > 1 {
			c = comp[root*per+1]
		}
		limit := len(g.start)
		if c == 0 {
			continue
		}
		if seen[c] {
			limit = len(best) - 1
		}
		if limit < 2 || !f.leaves(root, w.first, func(to int32) bool { return member(to, c) }) {
			continue
		}
		if f.s.budget < 0 {
			f.s.cut = true
			break
		}
		for _, cycle := range simple(f.s.shortest(w, root, func(node int32) bool { return member(node, c) }, limit)) {
			got, _, _ := classify(cycle)
			if got >= GSingle && len(g.lost) > 0 && f.updates(cycle) {
				got = LostUpdate // which is told of
			}
			if got != p {
				if got != LostUpdate {
					f.keep(got, cycle, 1)
				}
				continue
			}
			if !seen[c] {
				seen[c] = true
				count++
			}
			if best == nil || len(cycle) < len(best) {
				best = cycle
			}
		}
	}
	if best == nil {
		return false
	}
	f.keep(p, best, count)
	return true
}

// leaves reports whether an edge of one of the kinds leads from a transaction to a
// node that is a member.
func (f *finder) leaves(txn int32, kinds kindSet, member func(int32) bool) bool {
	g := f.s.g
	for _, e := range g.edges[g.start[txn]:g.start[txn+1]] {
		if kinds.has(e.kind) && member(e.to) {
			return true
		}
	}
	return false
}

// updates reports whether a cycle with anti-dependencies consists of writes of the one
// key that was read, so that it is a lost update.
func (f *finder) updates(cycle []link) bool {
	for _, l := range cycle {
		if l.ver < 0 || l.kind == WriteRead || l.kind == PredicateRead || f.v.key(l.ver) != f.v.key(cycle[0].ver) {
			return false
		}
	}
	return true
}

// keep keeps a cycle, unless a shorter one of its name is known.
func (f *finder) keep(p Phenomenon, cycle []link, count int) {
	a := Anomaly{Phenomenon: p, Count: count}
	_, a.Predicate, a.RealTime = classify(cycle)
	for i := range f.found {
		if b := &f.found[i]; b.Name() == a.Name() {
			if len(b.Txns) > len(cycle) {
				f.describe(b, cycle)
			}
			b.Count = max(b.Count, count)
			return
		}
	}
	f.describe(&a, cycle)
	f.found = append(f.found, a)
}
