package follow

import (
	"slices"

	"xidlab/core"
)

// beginSerializable registers the transaction in its first phase, and takes the snapshot in its last.
func (f *Follower) beginSerializable(c *Call, a *Answer, p Phase) bool {
	x, captures := c.Xid(), p != First && a.OK()
	switch {
	case captures && !f.Asked && !f.shownBound(a.X), p != Last && !f.finish(x, a, f.Spec.Register):
		return false
	case !captures:
		return true
	case !f.Spec.IsRegistered(x):
		return f.no("an xid that is still registered")
	}
	f.keep(c, f.Spec.Capture(x))
	return f.sameSnapshot(c, a)
}

// wouldBeDangerous accepts true for any commit that the manager may refuse.
func (f *Follower) wouldBeDangerous(c *Call, a *Answer) bool {
	must := f.Spec.WouldBeDangerous(c.Xid(), c.Keys)
	return a.Yes == must || !must && f.Spec.MayRefuseCommit(c.Xid(), c.Keys) || f.no("%v", must)
}

// commitSerializable accepts any of several reasons to refuse. It also accepts a false positive that names a real
// dangerous structure.
func (f *Follower) commitSerializable(c *Call, a *Answer) bool {
	x := c.Xid()
	if !a.OK() {
		f.shown(a.Refused.Xid, a.Refused.Status)
	}
	if a.Refused.Kind == Serialization {
		return a.Why.Xid == x && f.Spec.Explains(a.Why, c.Keys) ||
			f.no("ok, or an error that reports a real dangerous structure")
	}
	allowed := f.refusals(c.Xids, 1)
	if !f.Spec.IsRegistered(x) {
		allowed = append(allowed, Refusal{NotRegistered, x, f.Spec.Status(x)})
	}
	if slices.ContainsFunc(c.Keys.Vault, func(k core.VaultKey) bool { return k.Whole }) {
		allowed = append(allowed, Refusal{WholeScope, x, f.Spec.Status(x)})
	}
	if !a.OK() && slices.ContainsFunc(allowed, a.matches) {
		return true
	}
	if err := f.Spec.CommitSerializable(x, c.Keys, c.Xids[1:]...); err != nil {
		return f.no("refused: %v", err)
	}
	return a.OK() || f.no("ok")
}
