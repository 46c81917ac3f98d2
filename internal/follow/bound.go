package follow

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

// Step follows one phase of a call, and reports whether the contract allows the answer. If alone is set, no other
// call ran meanwhile.
func (f *Follower) Step(c *Call, a *Answer, p Phase, alone bool) bool {
	if f.Allocating || c.Op.Allocates() {
		f.certainty = boundUnknown
	}
	before, was := f.Spec.PeekNext(), f.certainty
	if !f.apply(c, a, p, alone) {
		return false
	}
	f.watch.observed = c.Op == ObserveCommitted
	f.vagueGap = f.vagueGap || c.Op == ObserveCommitted && was == boundUnknown
	switch {
	case f.Spec.PeekNext() == before || was == boundUnknown:
	case c.Op == ObserveCommitted && a.OK():
		f.certainty = boundReplayed
	case was == boundReplayed:
		return f.notBeyond(before)
	default: // such as xids that the manager's constructor has reserved
		f.certainty = boundUnknown
	}
	captures := c.Op == Snapshot || c.Op == Retain || c.Op == BeginSerializable
	if captures && f.certainty == boundReplayed {
		f.replayed = append(f.replayed, instant(f.Snaps[c.Dst]))
	}
	return true
}

// Bound follows a result of PeekNext. It is above every xid that was handed out, and may be above reserved ones.
func (f *Follower) Bound(next core.Xid) bool {
	switch least := f.Spec.PeekNext(); {
	case next < least:
		return f.no("a bound of at least %s", Name(least))
	case next > core.MaxXid+1:
		return f.no("a bound of at most MaxXid+1")
	case f.certainty == boundReplayed && next > least:
		return f.notBeyond(least)
	case f.certainty == boundUnknown && !f.Allocating:
		f.certainty = boundKnown
	}
	f.Spec.Reserve(next)
	return true
}

// Exhausted follows an allocation that has panicked with ErrExhausted, after which PeekNext has returned next.
// The call may have reserved the last xids.
func (f *Follower) Exhausted(next core.Xid) bool {
	f.certainty = boundUnknown
	return next > core.MaxXid || f.no("a bound above MaxXid")
}

func (f *Follower) notBeyond(bound core.Xid) bool {
	return f.no("no xid allocated at or above %s, the bound that ObserveCommitted set", Name(bound))
}
