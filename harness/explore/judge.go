package explore

import (
	"encoding/binary"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
)

// A judge decides about histories that have the same answers. It knows the
// specification as an automaton that is unfolded on demand: a node is a set of
// operations that have taken effect, and a state of the specification in which
// that is possible with these answers. Which real-time orders allow which paths
// is for the caller; so the specification is run once for many orders.
type judge struct {
	*script
	traits
	setupWrong      string // why the setup is wrong, or ""
	anomaly         []string
	setup, ops, end []follow.Answer
	setupNext       []core.Xid
	endNext         []core.Xid
	xids, known     []core.Xid
	final           []uint64
	taken           core.XidSet // see takenXids

	steps  []*step // of the threads, by operation number
	thread []int   // of each operation
	nodes  []*node
	index  map[string]*node
	key    []byte
}

// A node is a state of the automaton. Its path from the first one is that of the
// first way to get there that was found.
type node struct {
	id     int
	done   uint64 // operations that have taken effect
	begun  uint64 // AllocateCommitted that have begun, of these and others
	parent *node
	move

	next   map[move]*node // nil: not possible
	accept int8           // whether the end is right: 0 not known, 1 yes, -1 no
}

// A move is an operation taking effect, or the next phase of one.
type move struct {
	op    int
	alone bool     // nothing else runs; it matters to horizons and to Err
	lost  core.Xid // instead: op, an AllocateCommitted, begins this one, to lose it
}

// newJudge returns the judge of the answers that c has now.
func newJudge(c *client) *judge {
	j := &judge{
		script: c.script, traits: c.traits,
		setup: cloneAnswers(c.setup), ops: cloneAnswers(c.threads), end: cloneAnswers(c.end),
		setupNext: slices.Clone(c.setupNext), endNext: slices.Clone(c.endNext),
		xids: slices.Clone(c.xids), known: slices.Clone(c.known), final: slices.Clone(c.final),
		steps: c.stepsOfThreads(), thread: c.threadsOfSteps(),
		index: map[string]*node{},
	}
	if c.needs&serializes != 0 {
		j.anomaly = c.anomaly()
	}
	j.taken = j.takenXids()
	if f, ok := j.begin(true); ok {
		j.enter(f, &node{move: move{op: -1}})
	} else {
		j.setupWrong = f.Reason
	}
	return j
}

// takenXids returns the xids that threads have finished, or registered, and nobody
// was given: somebody has guessed what an AllocateCommitted was about to commit, which
// has then taken another.
func (j *judge) takenXids() (taken core.XidSet) {
	for p, st := range j.steps {
		if !j.ops[p].OK() {
			continue
		}
		switch st.Op {
		case follow.Commit, follow.Rollback, follow.CommitGroup, follow.BeginSerializable, follow.CommitSerializable:
			for _, a := range st.args {
				if x := a.xid(j.xids); a.key == nil && x != core.None && !slices.Contains(j.known, x) && !taken.Has(x) {
					taken = core.NewXidSet(append(taken, x)...)
				}
			}
		}
	}
	return taken
}

// phasesOf returns the phases of an operation of a thread. Between its registration
// and its snapshot a transaction can be seen by those who use it, too, or guess it.
func (j *judge) phasesOf(p int) []follow.Phase {
	st := j.steps[p]
	if st.Op != follow.BeginSerializable || !j.ops[p].OK() {
		return j.Phases(st.Op)
	}
	x := st.args[0].xid(j.xids)
	for q, other := range j.steps {
		for i, a := range other.args {
			if j.thread[q] != j.thread[p] && operations[other.Op].takes(i) != key && a.xid(j.xids) == x {
				return []follow.Phase{follow.First, follow.Last}
			}
		}
	}
	if j.taken.Has(x) {
		return []follow.Phase{follow.First, follow.Last}
	}
	return []follow.Phase{follow.Whole}
}

// moves calls f with each move that an operation can make after n.
func (j *judge) moves(n *node, op int, alone bool, f func(*node)) {
	try := func(mv move) {
		if to := j.move(n, mv); to != nil {
			f(to)
		}
	}
	try(move{op: op, alone: alone})
	if j.steps[op].Op == follow.AllocateCommitted && n.begun>>op&1 == 0 {
		for _, x := range j.taken {
			try(move{op: op, lost: x})
		}
	}
}

// lostBy returns the xid that op has begun last, to lose it, or None.
func (n *node) lostBy(op int) core.Xid {
	for ; n != nil; n = n.parent {
		if n.op == op && n.lost != core.None {
			return n.lost
		}
	}
	return core.None
}

func cloneAnswers(as []follow.Answer) []follow.Answer {
	as = slices.Clone(as)
	for i := range as {
		as[i].Set = slices.Clone(as[i].Set)
	}
	return as
}

// begin returns a follower that has done the setup.
func (j *judge) begin(explain bool) (*follow.Follower, bool) {
	f := follow.New(j.Traits, len(j.vars), len(j.keys))
	f.Explain, f.Known, f.Taken = explain, j.known, j.taken
	ok := j.followAlone(f, j.script.setup, j.setup, j.setupNext)
	return f, ok
}

// followAlone follows operations that ran alone, and the bounds after them.
func (j *judge) followAlone(f *follow.Follower, steps []step, answers []follow.Answer, nexts []core.Xid) bool {
	f.Allocating = false
	for i := range steps {
		if st, a := &steps[i], &answers[i]; !f.Alone(st.with(j.xids), a) {
			if f.Explain {
				f.Reason = fmt.Sprintf("%s = %s, want %s", j.text(st), a.Text(st.Op), f.Reason)
			}
			return false
		}
		if !f.Asked && !f.Bound(nexts[i]) {
			return false
		}
	}
	return true
}

// replay returns a follower in the state of n.
func (j *judge) replay(n *node, explain bool) *follow.Follower {
	var path []*node
	for ; n.parent != nil; n = n.parent {
		path = append(path, n)
	}
	f, _ := j.begin(false)
	for _, n := range slices.Backward(path) {
		j.apply(f, n.parent, n.move)
	}
	f.Explain = explain
	return f
}

// apply lets f, in the state of n, make a move.
func (j *judge) apply(f *follow.Follower, n *node, mv move) bool {
	if len(j.taken) > 0 && n.begun>>mv.op&1 == 0 {
		if x := n.lostBy(mv.op); x != core.None && f.Spec.Status(x) == core.Active && !f.Spec.IsRegistered(x) {
			f.Reason = follow.Name(x) + ", the xid that this call has already begun"
			return false
		}
	}
	f.Allocating = j.mayAllocate(n, mv.op)
	if mv.lost != core.None {
		return f.Begin(mv.lost)
	}
	p := follow.Whole
	if ps := j.phasesOf(mv.op); len(ps) > 1 {
		p = ps[n.begun>>mv.op&1]
	}
	return f.Step(j.steps[mv.op].with(j.xids), &j.ops[mv.op], p, mv.alone)
}

// mayAllocate reports whether another thread than that of op may be inside a Begin or
// AllocateCommitted after n. A thread is in its last operation that has taken effect, or in
// the next.
func (j *judge) mayAllocate(n *node, op int) bool {
	for p, st := range j.steps {
		if !st.Op.Allocates() || j.thread[p] == j.thread[op] {
			continue
		}
		waits := p > 0 && j.thread[p-1] == j.thread[p] && n.done>>(p-1)&1 == 0
		returned := p+1 < len(j.steps) && j.thread[p+1] == j.thread[p] && n.begun>>(p+1)&1 != 0
		if !waits && !returned {
			return true
		}
	}
	return false
}

// move returns where a move leads from n, nil if the answer would have been
// another.
func (j *judge) move(n *node, mv move) *node {
	mv.alone = mv.alone && (j.steps[mv.op].Op.IsHorizon() || j.steps[mv.op].Op == follow.Err)
	if to, ok := n.next[mv]; ok {
		return to
	}
	f := j.replay(n, false)
	var to *node
	if j.apply(f, n, mv) {
		to = &node{done: n.done, begun: n.begun, parent: n, move: mv}
		if bit := uint64(1) << mv.op; mv.lost == core.None {
			if to.begun |= bit; n.begun&bit != 0 || len(j.phasesOf(mv.op)) == 1 {
				to.done |= bit
			}
		}
		to = j.enter(f, to)
	}
	if n.next == nil {
		n.next = map[move]*node{}
	}
	n.next[mv] = to
	return to
}

// enter returns the node with the state of f and the sets of n: n, unless there
// is one already.
func (j *judge) enter(f *follow.Follower, n *node) *node {
	j.key = binary.AppendUvarint(j.key[:0], n.done)
	j.key = binary.AppendUvarint(j.key, n.begun)
	if len(j.taken) > 0 {
		for op := range j.steps {
			j.key = binary.AppendUvarint(j.key, uint64(n.lostBy(op)))
		}
	}
	j.key = f.State(j.key)
	if old, ok := j.index[string(j.key)]; ok {
		return old
	}
	n.id = len(j.nodes)
	j.nodes = append(j.nodes, n)
	j.index[string(j.key)] = n
	return n
}

// accepts reports whether the end, and the final answers, are right when all
// ended in n.
func (j *judge) accepts(n *node) bool {
	if n.accept == 0 {
		n.accept = -1
		if j.ending(j.replay(n, false)) {
			n.accept = 1
		}
	}
	return n.accept > 0
}

func (j *judge) ending(f *follow.Follower) bool {
	return j.followAlone(f, j.script.end, j.end, j.endNext) && j.finalAnswers(f)
}
