package explore

import "xidlab/core"

// A certainty is what a follower knows of the manager's allocator bound.
//
// A Begin or AllocateCommitted may reserve xids at any instant of its call, unseen, so the
// follower raises the specification's bound whenever an answer requires it. That must not
// excuse an ObserveCommitted(x) that moves the bound beyond x+1.
type certainty byte

const (
	boundKnown    certainty = iota // the manager is new or has shown its bound, and nothing has allocated since
	boundUnknown                   // an allocation may have raised it
	boundReplayed                  // ObserveCommitted has moved a known bound, and nothing has allocated since
)

func (o opcode) allocates() bool { return o == opBegin || o == opAllocateCommitted }

// step is follow, and also holds the bound to where ObserveCommitted has put it.
func (f *follower) step(st *step, a *answer, p phase, alone bool) bool {
	if f.allocating || st.op.allocates() {
		f.certainty = boundUnknown
	}
	before, was := f.m.PeekNext(), f.certainty
	if !f.follow(st, a, p, alone) {
		return false
	}
	f.vagueGap = f.vagueGap || st.op == opObserveCommitted && was == boundUnknown
	switch {
	case f.m.PeekNext() == before || was == boundUnknown:
	case st.op == opObserveCommitted && a.refused.kind == noError:
		f.certainty = boundReplayed
	case was == boundReplayed:
		return f.notBeyond(before)
	default: // such as xids that the manager's constructor has reserved
		f.certainty = boundUnknown
	}
	if captures := st.op == opSnapshot || st.op == opRetain || st.op == opBeginSerializable; captures && f.certainty == boundReplayed {
		f.replayed = append(f.replayed, at(f.snaps[st.dst]))
	}
	return true
}

func (f *follower) notBeyond(bound core.Xid) bool {
	return f.no("no xid allocated at or above %s, the bound that ObserveCommitted set", nameXid(bound))
}

// mayAllocate reports whether another thread than that of op may be inside a Begin or
// AllocateCommitted after n. A thread is in its last operation that has taken effect, or in
// the next.
func (j *judge) mayAllocate(n *node, op int) bool {
	for p, st := range j.steps {
		if !st.op.allocates() || j.thread[p] == j.thread[op] {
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
