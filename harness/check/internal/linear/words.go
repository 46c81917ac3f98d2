package linear

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	wrong "xidlab/internal/horizon"
)

// say is an operation in words: "OldestActive() = 3 true on worker 2". Long sets
// are cut short.
func (c *checker) say(i int32) string {
	o := &c.ops[i]
	s := brief(o)
	if o.IsPending() {
		s += ", which never returned,"
	}
	return fmt.Sprintf("%s on worker %d", s, o.Worker)
}

func brief(o *history.Op) string {
	const most = 8
	if len(o.Set) <= most && len(o.Probes) == 0 {
		return o.String()
	}
	short := *o
	short.Set = short.Set[:min(len(o.Set), most)]
	short.Probes = nil
	s := short.String()
	if len(o.Set) > most {
		last := fmt.Sprintf("%d}", short.Set[most-1])
		s = strings.Replace(s, last, strings.TrimSuffix(last, "}")+" …}", 1)
	}
	return s
}

// name is an operation in few words: "snapshot s1 on worker 3".
func (c *checker) name(i int32) string {
	o := &c.ops[i]
	var s string
	switch o.Kind {
	case history.Snapshot:
		s = fmt.Sprintf("snapshot s%d", o.Snap)
	case history.Retain:
		s = fmt.Sprintf("guard s%d", o.Snap)
	case history.Commit, history.Rollback:
		s = fmt.Sprintf("%v(%d)", o.Kind, o.Xid)
	case history.CheckpointExcluded, history.CheckpointProjection:
		s = fmt.Sprintf("%v() = %d …", o.Kind, o.Next)
	default:
		s = brief(o)
	}
	return fmt.Sprintf("%s on worker %d", s, o.Worker)
}

// forgets reports whether a node is when a prune forgot something.
func (c *checker) forgets(n int32) bool {
	o := c.opOf(n)
	return o != n && o != none && c.ops[o].Kind == history.PruneAborted
}

// nameNode is name, for any node.
func (c *checker) nameNode(n int32) string {
	o := c.opOf(n)
	switch {
	case n == c.pastNode && n != none:
		return fmt.Sprintf("one of the %d operations before", c.past.ops)
	case o == none:
		return "some moment"
	}
	if c.forgets(n) {
		return "the prune after " + c.name(o)
	}
	return c.name(o)
}

// witness puts a circle into words: what the answers say, and last what real
// time says against it. Support is what else it needs, and nodes what that is about.
func (c *checker) witness(circle []step, support []string, nodes []int32) *Violation {
	for i := range circle {
		if circle[i].why == becauseRealTime {
			circle = append(append([]step{}, circle[i+1:]...), circle[:i+1]...)
			break
		}
	}
	var because []string
	var ops []int
	add := func(n int32) {
		if o := c.opOf(n); o != none && !slices.Contains(ops, int(o)) {
			ops = append(ops, int(o))
		}
	}
	var facts []string
	for _, st := range circle {
		clause := c.clause(st)
		because = append(because, clause)
		fact, _, _ := strings.Cut(clause, thus)
		facts = append(facts, fact)
		add(st.from)
		add(st.to)
		add(c.lookupBehind(st))
		g := c.guardBehind(st)
		if g != nil {
			nodes = append(nodes, g.base, g.op, c.txns[g.hides].commit)
			support = append(support, fmt.Sprintf("%s is invisible to %s", c.nameNode(c.txns[g.hides].commit), c.name(g.op)))
		}
		if (len(circle) == 2 || g.isOwned()) && (st.why == becauseGuard || st.why == becausePrefix) && c.ifHorizon(c.opOf(st.to)) != "" {
			support = append(support, "The horizon is "+tooHighFor(g))
		}
		for _, h := range c.heldBy[st.to] {
			add(h)
		}
	}
	n := len(facts) - 1
	last := "; and " + facts[n] + ": no order of these operations explains all results"
	if circle[n].why == becauseRealTime {
		last = "; but " + facts[n]
	}
	for _, n := range nodes {
		add(n)
	}
	text := strings.Join(append([]string{strings.Join(facts[:n], "; ") + last}, support...), ". ")
	return c.violation(text, append(because, support...), ops)
}

const tooHigh = wrong.TooHigh

// ifHorizon returns the end of a message about a result of q that is too high.
func (c *checker) ifHorizon(q int32) string {
	if q != none && (c.ops[q].Kind == history.OldestRequired || c.ops[q].Kind == history.CheckpointProjection) {
		return "; " + tooHigh
	}
	return ""
}

// guardBehind returns the guard whose release must precede a horizon according to st, or nil.
func (c *checker) guardBehind(st step) *guard {
	for _, g := range c.guarded {
		if st.why == becauseGuard && g.release == st.from && g.hides != none && (!g.owned || g.hides == st.txn) {
			return g
		}
	}
	return nil
}

// lookupBehind returns the Lookup that gave the answer on which st rests, or none if the
// snapshot recorded that answer itself. The edge starts or ends at the snapshot either way.
func (c *checker) lookupBehind(st step) int32 {
	yes, s := st.why == becauseHas, st.from
	if yes {
		s = st.to
	}
	if !yes && st.why != becauseLacks || c.opOf(s) != s || !c.isSnapshot(s) {
		return none
	}
	x := c.txns[st.txn].x
	if slices.Contains(c.ops[s].Probes, history.Probe{Xid: x, Yes: yes}) {
		return none
	}
	for i := range c.ops {
		if o := &c.ops[i]; o.Kind == history.Lookup && o.Granted() && o.Xid == x && o.Yes == yes && c.base(o.Of) == s {
			return int32(i)
		}
	}
	return none
}

// thus stands in a clause before what follows from the fact.
const thus = ", so it came "

// clause says why one step's from came before its to.
func (c *checker) clause(st step) string {
	a, b := c.nameNode(st.from), c.nameNode(st.to)
	var x core.Xid
	if st.txn != none {
		x = c.txns[st.txn].x
	}
	switch st.why {
	case becauseRealTime:
		if c.forgets(st.to) {
			if held := c.heldBy[st.to]; held != nil {
				var names []string
				for _, h := range held {
					names = append(names, c.name(h))
				}
				return fmt.Sprintf("the xid cannot have been pruned before %s returned: %s deferred the prune", a, strings.Join(names, " and "))
			}
			return fmt.Sprintf("the xid cannot have been pruned before %s returned: %s was called later", a, c.name(c.opOf(st.to)))
		}
		gap := c.call[st.to] - c.ret[st.from]
		if st.from == c.pastNode {
			return fmt.Sprintf("%s was called after all of them had returned", b)
		}
		if c.h.Clock == history.Nanoseconds {
			return fmt.Sprintf("%s was called %v after %s returned", b, time.Duration(gap), a)
		}
		return fmt.Sprintf("%s was called after %s had returned", b, a)
	case becauseBegun:
		return fmt.Sprintf("xid %d began in %s before it finished in %s", x, a, b)
	case becauseHas:
		if o := c.opOf(st.to); o != none && !c.isSnapshot(o) {
			return fmt.Sprintf("%s counts %d as committed, so it came after %s", b, x, a)
		}
		return fmt.Sprintf("%s includes %d, so it came after %s", b, x, a)
	case becauseLacks:
		if o := c.opOf(st.from); o != none && !c.isSnapshot(o) {
			return fmt.Sprintf("%s does not count %d as committed, so it came before %s", a, x, b)
		}
		return fmt.Sprintf("%s does not include %d, so it came before %s", a, x, b)
	case becauseActive:
		return fmt.Sprintf("%s saw %d active, so it came after %s", b, x, a)
	case becauseStill:
		return fmt.Sprintf("%s saw %d active, so it came before %s", a, x, b)
	case becauseGone:
		return fmt.Sprintf("%s found %d not active, so it came after %s", b, x, a)
	case becauseNotYet:
		return fmt.Sprintf("%s found %d not handed out, so it came before %s", a, x, b)
	case becauseBound:
		return c.boundClause(st, a, b)
	case becauseAborted:
		return fmt.Sprintf("%s found %d rolled back, so it came after %s", b, x, a)
	case becauseNotGone:
		return fmt.Sprintf("%s did not find %d rolled back, so it came before %s", a, x, b)
	case becauseFinishedC, becauseCommitted:
		return c.cutClause(st, a, b, x)
	case becausePrefix:
		return fmt.Sprintf("%s is above %d, so it came after %s", b, x, a)
	case becauseGuard:
		return fmt.Sprintf("%s is above %d, which is invisible to %s, so it came after %s", b, x, c.guardBehind(st).noun("a guard"), a)
	case becauseMonotone:
		return fmt.Sprintf("%s returned a lower horizon than %s, so it came first, because horizons do not move backwards", a, b)
	case becauseWorker:
		return fmt.Sprintf("worker %d called %s before %s", c.ops[c.opOf(st.to)].Worker, a, b)
	case becauseMade:
		return fmt.Sprintf("%s uses the result of %s", b, a)
	case becauseRelease:
		return fmt.Sprintf("%s found the guard already released, so it came after %s", b, a)
	case becauseFinish:
		return fmt.Sprintf("%d was finished by %s or another call", x, a)
	case becauseForgotten:
		return fmt.Sprintf("%d was rolled back by %s before it was pruned", x, a)
	case becauseObserved:
		return fmt.Sprintf("%s found %d committed, so it came after %s", b, x, a)
	case becauseEither:
		return fmt.Sprintf("%s found the key free, so its creator had aborted or its deleter had committed; the call therefore came after %s or another such call", b, a)
	case becauseOldest:
		return fmt.Sprintf("%s saw no older active xid although %d had begun, so it came after %s", b, x, a)
	}
	return a + " came before " + b
}

// cutClause is about snapshots and checkpoints with their whole sets.
func (c *checker) cutClause(st step, a, b string, x core.Xid) string {
	state := "finished"
	if st.why == becauseCommitted {
		state = "committed"
	}
	switch fromCut, toCut := c.isCut(c.opOf(st.from)), c.isCut(c.opOf(st.to)); {
	case fromCut && toCut && st.txn != none:
		return fmt.Sprintf("%s sees %d as %s and %s does not, so it came after %[4]s", b, x, state, a)
	case fromCut && toCut:
		return fmt.Sprintf("%s counts more xids as %s than %s does, so it came after %[3]s", b, state, a)
	case toCut && c.includes(c.opOf(st.to), st.txn):
		return fmt.Sprintf("%s includes %d, so it came after %s", b, x, a)
	case toCut:
		return fmt.Sprintf("%s sees %d as %s, so it came after %s", b, x, state, a)
	case c.isSnapshot(c.opOf(st.from)):
		return fmt.Sprintf("%s does not include %d, so it came before %s", a, x, b)
	default:
		return fmt.Sprintf("%s does not see %d as %s, so it came before %s", a, x, state, b)
	}
}

// includes reports whether the cut, a snapshot, includes a transaction that it
// has as finished.
func (c *checker) includes(cut, txn int32) bool {
	return c.isSnapshot(cut) && txn != none && c.committed(txn)
}

func (c *checker) isSnapshot(i int32) bool {
	return c.ops[i].Kind == history.Snapshot || c.ops[i].Kind == history.Retain
}

// boundClause is about the allocator's bound, which only grows.
func (c *checker) boundClause(st step, a, b string) string {
	x, handedFrom := c.handsOut(st.from)
	y, handedTo := c.handsOut(st.to)
	switch {
	case handedFrom && handedTo:
		return fmt.Sprintf("xids are handed out in order and %d is below %d, so it came first: %s before %s", x, y, a, b)
	case handedTo:
		return fmt.Sprintf("%s found %d not allocated yet, so it came before %s", a, y, b)
	case handedFrom:
		return fmt.Sprintf("%s found %d already allocated, so it came after %s", b, x, a)
	}
	return fmt.Sprintf("%s saw a smaller next xid than %s, so it came first", a, b)
}

// handsOut returns the Xid that is handed out at a node, if one is.
func (c *checker) handsOut(n int32) (core.Xid, bool) {
	for k := range c.txns {
		if t := &c.txns[k]; n != none && (t.begin == n || t.begin == none && t.commit == n) {
			return t.x, true
		}
	}
	return 0, false
}
