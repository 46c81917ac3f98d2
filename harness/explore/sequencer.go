package explore

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// A manager chooses its own CSNs, so the specification cannot predict the results of a [core.Sequencer]. They are
// instead compared with the guards that are live in the end. The usual check covers what those guards include.

func (c *client) commitCSN(s core.Session, st *step) core.Xid {
	return core.Xid(core.SequencerOf(c.Manager).CommitCSN(s, st.with(c.xids).Xid()))
}

// listGuards puts the list into a.set, and the CSN from which all are possible into a.x.
func (c *client) listGuards(a *follow.Answer) {
	csns, from := core.GuardListerOf(c.Manager).GuardCSNs()
	listed := make([]core.Xid, len(csns))
	for i, csn := range csns {
		listed[i] = core.Xid(csn)
	}
	slices.Sort(listed)
	a.X, a.Set = core.Xid(from), slices.Compact(listed)
}

// checkCSNs panics if a result of CommitCSN, OldestCSN or GuardCSNs contradicts a guard.
func (c *client) checkCSNs() {
	if c.needs&knowsCSNs == 0 {
		return
	}
	c.eachAnswer(func(retain *step, a *follow.Answer) {
		if operations[retain.Op].gives == guard && a.OK() && (c.alwaysGuarded(retain) || c.handedOver(retain)) || c.stillOwned(retain) {
			c.eachAnswer(func(st *step, a *follow.Answer) { c.checkCSN(retain, st, a) })
		}
	})
}

// stillOwned reports whether st is a Snapshot whose owner has protected it to the end.
func (c *client) stillOwned(st *step) bool {
	if st.Op != follow.Snapshot || c.have&retains == 0 {
		return false
	}
	_, owner, _, _, _ := c.Snaps[st.Dst].Parts()
	return core.IsActive(c.Manager, owner)
}

// handedOver reports whether retain has taken a snapshot over from its active owner, and keeps it to the end. It accepts
// only programs in which nothing but a later step of the same thread could finish that owner.
func (c *client) handedOver(retain *step) bool {
	_, owner, _, _, _ := c.Snaps[retain.Dst].Parts()
	for _, steps := range slices.Concat([][]step{c.script.setup, c.script.end}, c.script.threads) {
		copied := false
		for i, st := range steps {
			copied = copied || &steps[i] == retain
			if st.Op == follow.Release || !copied && st.Op != follow.Snapshot && len(st.xidArgs) > 0 {
				return false
			}
		}
	}
	return retain.Op == follow.RetainSnapshot && owner != core.None
}

func (c *client) checkCSN(retain, st *step, a *follow.Answer) {
	csn, snap := uint64(a.X), c.Snaps[retain.Dst].WithOwner(core.None)
	_, _, _, _, at := snap.Parts()
	switch {
	case st.Op == follow.OldestCSN && csn > at:
		panic(sched.Breach(fmt.Sprintf("OldestCSN returned %d, but the live guard of %s has the CSN %d",
			csn, c.text(retain), at)))
	case st.Op == follow.GuardCSNs && csn > at && !slices.Contains(a.Set, core.Xid(at)):
		panic(sched.Breach(fmt.Sprintf("GuardCSNs returned %s, but the live guard of %s has the CSN %d",
			a.Text(st.Op), c.text(retain), at)))
	case st.Op == follow.CommitCSN && csn != 0 && snap.Includes(st.with(c.xids).Xid()) != (csn <= at):
		panic(sched.Breach(fmt.Sprintf("%s returned %d, and the guard of %s has the CSN %d, but Includes is %v",
			c.call(st), csn, c.text(retain), at, csn > at)))
	}
}

// alwaysGuarded reports whether the snapshot of a Retain or RetainSnapshot has a guard from its instant to the
// end. For RetainSnapshot, it accepts only a guard of Retain that nothing but a later step of the same thread releases.
func (s *script) alwaysGuarded(retain *step) bool {
	original, fromRetain := retain.Dst, false
	if retain.Op == follow.RetainSnapshot {
		original = retain.args[0].v
	}
	for _, steps := range slices.Concat([][]step{s.setup, s.end}, s.threads) {
		copied := false
		for i, st := range steps {
			copied = copied || &steps[i] == retain
			fromRetain = fromRetain || st.Op == follow.Retain && st.Dst == original
			if st.Op == follow.Release && (st.args[0].v == retain.Dst || st.args[0].v == original && !copied) {
				return false
			}
		}
	}
	return fromRetain
}

var csnPrograms = []Program{
	{Name: "csn-commit", Text: "x=c.Begin; c.Commit(x) c.CommitCSN(x) || g=d.Retain Includes(g, x); h=e.Retain",
		About: "a commit's CSN contradicts the answer of a concurrent guard"},
	{Name: "csn-overtaken", Text: "x=c.Begin y=d.Begin; c.Commit(x) c.CommitCSN(x) || g=d.Retain(y) d.Commit(y)",
		About: "a commit gets the CSN of a later one"},
	{Name: "csn-unfinished", Text: "x=Begin g=Retain Includes(g, x); CommitCSN(x) || Rollback(x); h=Retain",
		About: "an active or aborted transaction has a CSN"},
	{Name: "csn-moved", Text: "x=Begin AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted; Commit(x) || g=Retain CommitCSN(x); CommitCSN(x) Includes(g, x)",
		About: "a long transaction has a CSN before it commits, or the wrong one afterwards"},
	{Name: "csn-reused",
		Text:  "x=AllocateCommitted g=Retain; CommitCSN(x) ||" + strings.Repeat(" AllocateCommitted", 14),
		About: "CommitCSN reads a record that another transaction has taken over"},
	{Name: "csn-guard", Text: "x=c.Begin; g=d.Retain || c.Commit(x) OldestCSN",
		About: "OldestCSN passes a guard that is captured but not yet published"},
	{Name: "csn-reopen", Text: "w=c.Retain c.Release(w); g=c.Retain || x=d.Begin d.Commit(x) OldestCSN",
		About: "a session reuses its last slot or snapshot after OldestCSN has passed it"},
	{Name: "csn-scan", Text: "x=c.Begin; OldestCSN || g=d.Retain c.Commit(x)",
		About: "OldestCSN reads the clock after it has scanned the guards"},
	{Name: "csn-late", Text: "g=Retain AllocateCommitted Retain h=RetainSnapshot(g) Release(g); OldestCSN || Retain",
		About: "OldestCSN takes the guard that was registered first for the oldest"},
	{Name: "csn-handover", Text: "g=Retain AllocateCommitted; h=RetainSnapshot(g) Release(g) || OldestCSN",
		About: "OldestCSN misses a snapshot that moves from one guard to another"},
	{Name: "csn-owner", Text: "x=Begin y=Begin; s=Snapshot(y) || Commit(x) OldestCSN",
		About: "OldestCSN passes the snapshot of an active transaction"},
	{Name: "csn-owner-handover", Text: "y=Begin s=Snapshot(y) AllocateCommitted; h=RetainSnapshot(s) Commit(y) || OldestCSN",
		About: "OldestCSN misses a snapshot that moves from its owner to a guard"},

	{Name: "list-owner", Text: "x=Begin y=Begin z=Begin s=Snapshot(z) Commit(x); t=Snapshot(z) || Commit(y) GuardCSNs",
		About: "the list covers only the first snapshot of an active transaction"},
	{Name: "list-guard", Text: "x=c.Begin; g=d.Retain || c.Commit(x) GuardCSNs",
		About: "the list lacks a guard that is captured but not yet published"},
	{Name: "list-reopen", Text: "w=c.Retain c.Release(w); g=c.Retain || x=d.Begin d.Commit(x) GuardCSNs",
		About: "a session reuses its last slot or snapshot after a list has left it out"},
	{Name: "list-scan", Text: "x=c.Begin; GuardCSNs || g=d.Retain c.Commit(x)",
		About: "GuardCSNs reads the clock after it has scanned the guards"},
	{Name: "list-between", Text: "x=c.Begin; g=d.Retain || c.Commit(x) y=c.Begin c.Commit(y) GuardCSNs",
		About: "the list has a lower bound in place of the CSN of a new guard"},
	{Name: "list-beside-old", Text: "o=e.Retain x=c.Begin c.Commit(x) y=c.Begin; g=d.Retain || c.Commit(y) GuardCSNs",
		About: "beside an old guard, the list lacks one that registers during the call"},
	{Name: "list-overtaken", Text: "x=c.Begin y=d.Begin; c.Commit(x) || g=e.Retain d.Commit(y); GuardCSNs",
		About: "a stalled commit replaces a cached list by an older one, which lacks a guard"},
	{Name: "list-plain", Text: "x=Begin; g=Retain || Commit(x) GuardCSNs",
		About: "the list lacks a guard of a plain Retain that registers during the call"},
	{Name: "list-handover", Text: "f=Retain g=Retain Release(f) AllocateCommitted; h=RetainSnapshot(g) Release(g) || GuardCSNs",
		About: "the list lacks a snapshot that moves from one guard to another"},
}
