package explore

import (
	"slices"

	"xidlab/core"
)

// wouldBeDangerous: a manager may call dangerous what it may refuse.
func (f *follower) wouldBeDangerous(st *step, a *answer) bool {
	x, w := f.xid(st, f.xids, 0), st.writes()
	if must := f.m.WouldBeDangerous(x, w); a.yes != must && (must || !f.m.MayRefuseCommit(x, w)) {
		return f.no("%v", must)
	}
	return true
}

// commitSerializable: of several reasons to refuse, a manager may give any. What
// it need not refuse it may, for a reason that it can name.
func (f *follower) commitSerializable(st *step, a *answer) bool {
	x, w, subs := f.xid(st, f.xids, 0), st.writes(), f.subs(st, f.xids)
	if a.refused.kind != noError {
		f.shown(a.refused.xid, a.refused.status)
	}
	if a.refused.kind == serialization {
		if a.why.Xid != x || !f.m.Explains(a.why, w) {
			return f.no("ok, or an error that reports a real dangerous structure")
		}
		return true
	}
	var allowed []refusal
	if !f.m.IsRegistered(x) {
		allowed = append(allowed, refusal{notRegistered, x, f.m.Status(x)})
	}
	if slices.ContainsFunc(w.Vault, func(k core.VaultKey) bool { return k.Whole }) {
		allowed = append(allowed, refusal{wholeScope, x, f.m.Status(x)})
	}
	allowed = append(allowed, f.refusals(append([]core.Xid{x}, subs...), 1)...)
	if a.refused.kind != noError && slices.Contains(allowed, a.refused) {
		return true
	}
	if err := f.m.CommitSerializable(x, w, subs...); err != nil {
		return f.no("refused: %v", err)
	}
	if a.refused.kind != noError {
		return f.no("ok")
	}
	return true
}
