package isolation

import (
	"cmp"
	"math"
	"slices"
)

// A solver searches for a version order without a cycle that one model forbids. The problem is
// NP-complete (Papadimitriou 1979).
//
// The solver starts with the transactions in their likely order and orders the runs of each key
// as their writers stand. If every edge of that version order points forward, the schedule
// proves the model. Otherwise two neighbouring runs conflict with the schedule. If one order of
// the two closes a cycle, the other is inferred; if neither does, one is assumed. When a choice
// closes a cycle, the latest assumption behind that cycle is reversed (dynamic backtracking,
// Ginsberg 1993). A cycle that rests on no assumption refutes the model.
type solver struct {
	*schedule
	v *view

	runs   []run
	sorted []int32 // the runs, by key and then by the position of their first writer
	place  []int32 // by run, its index in sorted

	writesAt, writes []int32 // by transaction, the runs that it starts
	readsAt          []int32
	reads            []observation // by version

	pending []int32 // runs to compare with their predecessors, as a stack
	queued  []bool  // by run
	trail   []*choice
	choices int
	arcs    []arc // scratch

	extend func() // asks for more steps
	due    int    // the runs that were pending at the last extension, and those of later passes
}

// A choice puts one run of a key before another.
type choice struct {
	before, after int32
	serial        int

	// assumptions are the assumed choices that it rests on, the oldest first. An assumed
	// choice rests on itself.
	assumptions []*choice
	// otherwise is the cycle that the opposite order closes. It is nil if the choice is
	// assumed, or if before is the initial run.
	otherwise []step
	withdrawn bool
}

// stepsPerChoice is the charge for a choice, so that the budget also bounds memory.
const stepsPerChoice = 100

// solve decides m, without the keys that scans did not find (see decide). If the outcome is
// Kept, the solver's schedule is the proof.
//
// Without real time, a wrong assumption can move writers far back before it closes a cycle. Stores
// rarely order writers far from their completion, so if a short search fails, solve looks for a
// schedule within growing windows before it spends the remaining steps. An attempt that still
// advances gets more steps, up to two thirds of those left, since the next would repeat its work.
func (v *view) solve(m Model, steps *int) (*solver, Outcome, Anomaly) {
	runs, impossible := v.runs()
	if impossible != nil {
		return nil, Violated, *impossible
	}
	type attempt struct{ window, steps int }
	attempts := []attempt{{0, *steps / 16}}
	for window := 8; window < len(v.in) && m.Order != RealTimeOrder; window *= 2 {
		attempts = append(attempts, attempt{window, *steps / 8})
	}
	likely := v.likelyOrder()
	for _, try := range append(attempts, attempt{0, *steps}) {
		if *steps <= 0 {
			break
		}
		granted := min(try.steps, *steps)
		left := granted
		s := &solver{schedule: newSchedule(orderedGraph(v, m.Order, likely, try.window), m.Level, &left), v: v, runs: runs}
		s.extend = func() {
			if more := min(try.steps, *steps*2/3-granted); more > 0 {
				granted, left = granted+more, left+more
			}
		}
		cycle := s.search(m.Level, likely)
		*steps -= granted - left
		s.steps = steps
		switch {
		case cycle == nil && len(s.pending) == 0:
			return s, Kept, Anomaly{}
		case cycle != nil && try.window == 0:
			return nil, Violated, s.explain(cycle)
		}
	}
	return nil, Undecided, Anomaly{}
}

// search returns the cycle that refutes the level, if it finds one. If the budget ends, runs
// remain pending.
func (s *solver) search(l Level, likely []int32) []step {
	if walk := s.sort(likely); walk != nil {
		return forbiddenCycle(walk, l)
	}
	s.index()
	// Inference goes first: it gives shorter proofs and better assumptions.
	for _, assume := range []bool{false, true} {
		for before := -1; before != s.choices; {
			before = s.choices
			if cycle := s.pass(assume); cycle != nil || len(s.pending) > 0 {
				return cycle
			}
		}
	}
	return nil
}

// byCompletion returns the transactions in the order of their completion, or as they stand if
// some have no times.
func (v *view) byCompletion() (txns []int32) {
	for t, in := range v.in {
		if in {
			txns = append(txns, int32(t))
		}
	}
	if v.all((*Txn).timed) {
		slices.SortStableFunc(txns, func(a, b int32) int { return cmp.Compare(v.h.Txns[a].Completed, v.h.Txns[b].Completed) })
	}
	return txns
}

func (s *solver) index() {
	v := s.v
	var written []int32
	for r := range int32(len(s.runs)) {
		s.sorted = append(s.sorted, r)
		if s.writer(r) >= 0 {
			written = append(written, r)
		}
	}
	slices.SortFunc(s.sorted, func(a, b int32) int {
		return cmp.Or(cmp.Compare(s.runs[a].key, s.runs[b].key), cmp.Compare(s.position(a), s.position(b)))
	})
	s.place, s.queued = make([]int32, len(s.runs)), make([]bool, len(s.runs))
	for i, r := range s.sorted {
		s.place[r] = int32(i)
	}
	s.writesAt, s.writes = byVersion(len(v.in), written, s.writer)
	s.readsAt, s.reads = byVersion(len(v.vers)+len(v.h.Keys), v.reads, func(o observation) int32 { return o.ver })
}

// writer returns the transaction that starts a run, or -1 for an initial run.
func (s *solver) writer(r int32) int32 { return s.v.writer(s.runs[r].first) }

func (s *solver) position(r int32) int32 {
	if t := s.writer(r); t >= 0 {
		return s.pos[s.commit(t)]
	}
	return -1
}

// startedBy returns the runs that the transaction of an event starts.
func (s *solver) startedBy(event int32) []int32 {
	if t := s.node(event); t < s.txns {
		return s.writes[s.writesAt[t]:s.writesAt[t+1]]
	}
	return nil
}

// queue has the run at an index of sorted compared with its predecessor, if it has one.
func (s *solver) queue(i int32) {
	if int(i) == len(s.sorted) {
		return
	}
	if r := s.sorted[i]; !s.queued[r] && s.writer(r) >= 0 {
		s.queued[r], s.pending = true, append(s.pending, r)
	}
}

// pass compares every run with its predecessor, from the start of the schedule on. It returns
// as search does.
func (s *solver) pass(assume bool) []step {
	for _, e := range slices.Backward(s.order) {
		for _, r := range s.startedBy(e) {
			s.queue(s.place[r])
		}
	}
	*s.steps -= len(s.order)
	s.due += len(s.pending)
	for len(s.pending) > 0 && s.hasSteps() {
		after := s.pending[len(s.pending)-1]
		s.pending, s.queued[after] = s.pending[:len(s.pending)-1], false
		before := s.sorted[s.place[after]-1]
		if s.agrees(before, after) {
			continue
		}
		c := s.choose(before, after)
		if !assume && len(c.assumptions) > 0 {
			continue
		}
		s.queue(s.place[after])
		if cycle := s.enforce(c); cycle != nil {
			return cycle
		}
	}
	return nil
}

// hasSteps reports whether the search may go on. It asks for more steps if the last grant
// sufficed for a quarter of a pass.
func (s *solver) hasSteps() bool {
	if *s.steps <= 0 && s.due-len(s.pending) > len(s.runs)/4 {
		s.due = len(s.pending)
		s.extend()
	}
	return *s.steps > 0
}

// edges returns the arcs of a choice: the write dependency and the anti-dependencies. They are
// valid until the next call.
func (s *solver) edges(before, after int32, c *choice) [2][]arc {
	last, first, to := s.runs[before].last, s.runs[after].first, s.writer(after)
	s.arcs = s.arcs[:0]
	if from := s.v.writer(last); from >= 0 {
		s.arcs = append(s.arcs, s.arc(from, to, first, WriteWrite))
	}
	writes := len(s.arcs)
	reads := s.reads[s.readsAt[last]:s.readsAt[last+1]]
	for _, r := range reads {
		kind := ReadWrite
		if r.predicate {
			kind = PredicateRead
		}
		if r.txn != to && s.allowed.has(kind) {
			s.arcs = append(s.arcs, s.arc(r.txn, to, first, kind))
		}
	}
	for i := range s.arcs {
		s.arcs[i].choice = c
	}
	*s.steps -= 1 + len(reads)
	return [2][]arc{s.arcs[:writes], s.arcs[writes:]}
}

// agrees reports whether all arcs that put one run before another point forward.
func (s *solver) agrees(before, after int32) bool {
	for _, arcs := range s.edges(before, after, nil) {
		if slices.ContainsFunc(arcs, func(a arc) bool { return s.pos[a.from] > s.pos[a.to] }) {
			return false
		}
	}
	return true
}

// closes returns a cycle that the choice would close, or nil. All its arcs lead to one
// transaction, so a cycle through two of them contains a cycle through one.
func (s *solver) closes(c *choice) []step {
	for _, arcs := range s.edges(c.before, c.after, c) {
		if cycle := s.ancestors(arcs); cycle != nil {
			return cycle
		}
	}
	return nil
}

// choose orders two runs. If one order closes a cycle, it infers the other. Otherwise it assumes
// the order whose search was shorter, which changes the schedule less.
func (s *solver) choose(before, after int32) *choice {
	if s.writer(before) < 0 {
		return &choice{before: before, after: after}
	}
	var best *choice
	least := math.MaxInt
	for _, c := range []*choice{s.assumed(after, before), s.assumed(before, after)} {
		budget := *s.steps
		if cycle := s.closes(c); cycle != nil {
			return opposite(cycle, s.assumptionsOf(cycle))
		}
		if cost := budget - *s.steps; cost <= least {
			best, least = c, cost
		}
	}
	return best
}

func (s *solver) assumed(before, after int32) *choice {
	*s.steps -= stepsPerChoice
	c := &choice{before: before, after: after, serial: s.choices + 1}
	c.assumptions = []*choice{c}
	return c
}

// opposite reverses the latest of the assumptions that a cycle rests on.
func opposite(cycle []step, assumptions []*choice) *choice {
	n := len(assumptions) - 1
	return &choice{before: assumptions[n].after, after: assumptions[n].before, assumptions: assumptions[:n], otherwise: cycle}
}

// assumptionsOf returns the assumptions that a cycle rests on, the oldest first.
func (s *solver) assumptionsOf(cycle []step) (all []*choice) {
	for _, st := range cycle {
		if st.choice != nil {
			all = append(all, st.choice.assumptions...)
		}
	}
	*s.steps -= 4 * (len(cycle) + len(all))
	slices.SortFunc(all, func(a, b *choice) int { return cmp.Compare(a.serial, b.serial) })
	return slices.Clone(slices.Compact(all))
}

// enforce adds the arcs of a choice, or reverses an assumption that contradicts it. It returns
// a cycle that rests on no assumption, if it finds one.
func (s *solver) enforce(c *choice) []step {
	for cycle := s.closes(c); cycle != nil; cycle = s.closes(c) {
		assumptions := s.assumptionsOf(cycle)
		if len(assumptions) == 0 {
			return cycle
		}
		s.withdraw(assumptions[len(assumptions)-1])
		c = opposite(cycle, assumptions)
	}
	s.choices++
	c.serial = s.choices
	if len(c.assumptions) > 0 {
		s.trail = append(s.trail, c)
	}
	for _, arcs := range s.edges(c.before, c.after, c) {
		for _, e := range s.add(arcs) {
			for _, r := range s.startedBy(e) {
				s.resort(r)
			}
		}
	}
	return nil
}

// withdraw removes the choices that rest on an assumption. The schedule stays valid.
func (s *solver) withdraw(assumption *choice) {
	from, _ := slices.BinarySearchFunc(s.trail, assumption.serial, func(c *choice, serial int) int { return cmp.Compare(c.serial, serial) })
	*s.steps -= stepsPerChoice
	rest := slices.DeleteFunc(s.trail[from:], func(c *choice) bool {
		c.withdrawn = slices.Contains(c.assumptions, assumption)
		*s.steps -= len(c.assumptions)
		return c.withdrawn
	})
	s.trail = s.trail[:from+len(rest)]
}

// resort moves a run whose writer has moved to an earlier place, and queues the runs that have
// a new predecessor.
func (s *solver) resort(r int32) {
	from := s.place[r]
	to := from
	for ; s.position(s.sorted[to-1]) > s.position(r); to-- {
		s.sorted[to] = s.sorted[to-1]
		s.place[s.sorted[to]] = to
	}
	s.sorted[to], s.place[r] = r, to
	*s.steps -= 1 + int(from-to)
	s.queue(from + 1)
	s.queue(to + 1)
	s.queue(to)
}
