package linear

import (
	"xidlab/core"
	"xidlab/harness/check/internal/history"
)

// A Verdict is the result of a check.
type Verdict struct {
	Ops     int // the number of operations checked
	Windows int // the number of windows checked; always 1 except for a Stream

	// Violation is nil if the history satisfies the contract, within the limits
	// given in the package comment.
	Violation *Violation

	// Undecided counts results that the checker's chosen order does not explain,
	// although another order might. They are not reported as violations. It is 0
	// for an ordered manager unless a call saw an xid of AllocateCommitted as
	// active.
	Undecided int
}

// Check checks a history, which must be valid (see history.Validate), and does
// not modify it. It costs O(n log n) plus the sizes of the recorded sets.
// Several histories may be checked concurrently.
func Check(h *history.History) *Verdict {
	c := newChecker(h, newPast())
	v := &Verdict{Ops: len(h.Ops), Windows: 1}
	v.Violation = c.run()
	v.Undecided = c.undecided
	return v
}

func newChecker(h *history.History, p *past) *checker {
	return &checker{h: h, ops: h.Ops, graph: graph{stands: map[int32]int32{}}, past: p, pastNode: none}
}

// An alternative is an observation that a transaction was not active, where it
// may be that it had not begun, or that it had finished.
type alternative struct{ q, txn int32 }

// A checker judges one history.
//
// Its goal is an order of all operations that explains every result, or else a short proof that no such order exists.
// It never tries an order. It turns each result into edges between instants, and then sorts that graph. For example:
//
//	worker  call  return  operation
//	0       10    20      Begin() = 1
//	0       30    80      Commit(1)
//	1       40    50      Snapshot(0) = s1, which includes 1
//	2       60    70      Snapshot(0) = s2, which hides 1
//
// The commit overlaps both snapshots, so each of them is right by itself. But s1 gives the edge Commit → s1, and s2
// gives s2 → Commit. s1 returned before s2 was called, which gives s1 → s2. These three constraints form a cycle, so
// the [Violation] shows the two snapshots. If s1 hid xid 1 and s2 included it, the order would be Begin, s1, Commit,
// s2.
//
// [checker.run] makes a node for each operation, finds the begin and the finish of each transaction, and adds the edges
// of the results in facts.go. A [schedule] then places the nodes. These invariants hold:
//
//   - I1: every edge holds in every linearization, so a cycle is never a false alarm. If a result allows several
//     orders, the checker adds only what they all share.
//   - I2: the edges of a result imply that result, for the operations that the package comment calls exact. Three
//     results are disjunctions instead, which the schedule resolves as it places the nodes. So an order of all nodes is
//     a linearization.
//   - I3: real time has no edges. A node waits until all operations that returned before its call are placed. A call
//     that never returned holds no node back.
//   - I4: the edges grow with the operations and the recorded sets, and not with pairs of operations. A snapshot orders
//     all commits against itself, so nested snapshots form a chain, and each commit gets an edge to two neighbours.
type checker struct {
	h   *history.History
	ops []history.Op
	graph

	txns        []txn   // by xid
	xids        ranking // of txns
	claims      map[core.Xid]*claim
	pendingBorn bool              // some AllocateCommitted never returned
	bornFrom    int64             // the first call of these
	guessed     map[core.Xid]bool // somebody tried to commit what only a pending Begin can have handed out
	observes    []observed        // granted, or without a return; the largest Xids first
	splits      []split           // by call
	replay      replay            // at the end, for the next window
	gates       gates
	unless      []alternative
	oldest      []int32 // answers of OldestActive

	finishedCuts, committedCuts []cut

	snaps      map[uint64]int32
	guardOf    map[uint64]*guard
	guardsOf   map[int32][]*guard // by the operation that captured the snapshot
	ownedUntil map[int32][]*guard // the snapshots of transactions, by the operation that finished their owner
	guarded    []*guard
	firstPrune int64
	nextAny    []int32 // see nextCommitted
	later      []later // commits, by call
	nextBegun  []int32
	commits    [][2]int64 // see mayHaveFinished
	gapless    int32      // see findGapless; none if there is no such call

	heldBy map[int32][]int32 // what holds back what is forgotten at a node: a guard, Pins

	byWorker [][]int32 // see overlapping

	pinEvents, unpinEvents []int32
	effective              map[int32]bool // Unpins that surely dropped a reference
	pinsOf                 map[core.Xid][]int32
	pinned                 []span
	pinsBelow              *spans

	past     *past
	more     bool  // other operations follow
	pastNode int32 // before everything, if the past matters
	places   []int // of the operations in the whole history; nil if they are their indices

	undecided int
}

// stop ends a check: a violation was found.
type stop struct{ v *Violation }

func (c *checker) run() (v *Violation) {
	defer func() {
		switch s := recover().(type) {
		case nil:
		case stop:
			v = s.v
		default:
			panic(s)
		}
	}()
	c.nodes()
	c.snapshots()
	c.index()
	c.owners()
	c.findGapless()
	c.facts()
	newSchedule(c).run()
	return nil
}

// nodes makes the nodes of the operations.
func (c *checker) nodes() {
	n := len(c.ops)
	c.call, c.ret, c.roles = make([]int64, n, 2*n), make([]int64, n, 2*n), make([]role, n, 2*n)
	c.edges = make([]edge, 0, 4*n)
	for i := range c.ops {
		o := &c.ops[i]
		c.call[i], c.ret[i] = o.Call, o.Return
		switch o.Kind {
		case history.Begin:
			c.roles[i] = roleBegin
		case history.Commit, history.Rollback, history.CommitGroup, history.AllocateCommitted, history.ObserveCommitted:
			if o.Result == history.OK {
				c.roles[i] = roleFinish
			}
		case history.PruneAborted, history.Release:
			c.roles[i] = roleFinish
		}
		if o.IsPending() && o.Kind == history.Begin {
			c.roles[i] = roleObserve // it stands for nothing; see unknown
		}
	}
}

// opOf returns the operation that a node belongs to, or none.
func (c *checker) opOf(node int32) int32 {
	if node == none || int(node) < len(c.ops) {
		return node
	}
	if o, ok := c.stands[node]; ok {
		return o
	}
	return none
}

// bad ends the check with a violation that needs no order to be one.
func (c *checker) bad(text string, ops ...int) {
	panic(stop{c.violation(text, nil, ops)})
}
