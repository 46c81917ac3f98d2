//go:build sim

package explore_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
	"xidlab/variants/epoch"
)

// TestVariants runs a little of every program on every variant. The whole search
// is xbench explore's.
func TestVariants(t *testing.T) {
	most := testsize.Pick(100, 1000)
	for _, v := range variants.All {
		t.Run(v.Name, func(t *testing.T) {
			executions := 0
			for _, p := range explore.Programs {
				r, err := explore.Run(context.Background(), v.Small, p, sched.Config{MaxExecutions: most})
				if err != nil {
					t.Fatal(err)
				}
				executions += r.Stats.Executions
				if r.Violation != nil {
					t.Errorf("%s: %s\n%s, schedule %s\n%q", p.Name, r.Violation.Kind, r.Violation.Program.Text, r.Violation.Schedule, r.Violation.Report.Witness)
				}
			}
			t.Logf("%d programs, %d executions", len(explore.Programs), executions)
		})
	}
}

func commits(n int) string { return strings.Repeat("AllocateCommitted ", n) }

// numbered repeats a format with the numbers from 1 to n.
func numbered(n int, format string) (calls string) {
	for i := range n {
		calls += fmt.Sprintf(format, i+1)
	}
	return calls
}

// TestFewPreemptions runs programs that are too long for every order of accesses, and
// of which a few preemptions, at the right accesses, are enough to see a mistake.
//
//ci:skip sim -- The step coverage runs it.
func TestFewPreemptions(t *testing.T) {
	for _, c := range []struct {
		preemptions int
		about, text string
	}{
		{1, "a walk stands still, and then finds another transaction in the place of the oldest active one",
			"AllocateCommitted AllocateCommitted AllocateCommitted x=Begin OldestActive Commit(x) AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted; " +
				"AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted Begin || OldestActive"},
		{0, "a snapshot is too old for a reserved xid below those of an earlier thread",
			"AllocateCommitted; Begin Begin Begin Begin || Begin Commit(2) s=Snapshot OldestRequired; Includes(s, 3) PeekNext"},
		{3, "a prune takes a guard that has ended for one that lives, since another one has come and gone in its place",
			"x=Begin y=Begin Rollback(x) g=Retain; PruneAborted || Release(g) Status(x) Rollback(y) h=Retain Release(h); Status(y)"},
		{1, "an xid that is about to be born committed is guessed and finished, and its place in the log is gone",
			"AllocateCommitted || Commit(1) AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted " +
				"AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted AllocateCommitted"},
		{1, "a waiter guesses an xid whose part of the log is not there yet", "ObserveCommitted(15); x=Begin Commit(x) || Wait(c, 16)"},
		{1, "a waiter finds another transaction in the place of its own", "x=Begin; Wait(c, x) || Commit(x) " + commits(11) + "Begin Begin Begin Begin"},
		{1, "a compaction moves a word that a waiter marks", "x=Begin " + commits(4) + "; Wait(c, x) || " + commits(8) + "Commit(x)"},
		{1, "a group lists a member twice, which finishes meanwhile", "x=Begin; CommitGroup(x, x) || Commit(x)"},
		{2, "a helper links a member after its group has failed", "x=Begin y=Begin; CommitGroup(x, y) || Rollback(y) Commit(x); Status(x)"},
		{1, "two horizons drop the same retained snapshot", "x=Begin s=Snapshot g=RetainSnapshot(s) Release(g); OldestRequired || OldestRequired"},
		{1, "a replay passes reserved xids whose part of the log is not there yet", "ObserveCommitted(15); Begin || ObserveCommitted(30); Begin"},
		{1, "two transactions add the same part of the log", "Begin Begin Begin Begin || Begin Begin Begin Begin Begin Begin"},
		{1, "the oldest active xid is sought across a compressed part of the log", "Retain AllocateCommitted; OldestActive || " + commits(14)},
		{1, "the same with two xids, which OldestActive has to scan",
			"Retain AllocateCommitted AllocateCommitted; OldestActive || " + commits(14)},
		{2, "two groups enlarge the table of groups", "a=Begin b=Begin; CommitGroup(a, b) || CommitGroup(a, b) || CommitGroup(a, b)"},
		{1, "retained snapshots that have ended are dropped from below an older one",
			"x=Begin y=Begin s=Snapshot g=RetainSnapshot(s) Commit(x) t=Snapshot RetainSnapshot(t) Commit(y) u=Snapshot " +
				numbered(12, "h%[1]d=RetainSnapshot(u) Release(h%[1]d) ") + "; OldestRequired || Release(g); OldestRequired"},
		{0, "pins are removed from the middle of many",
			numbered(12, "Pin(%d) ") + "Unpin(6) Unpin(3) Unpin(9) Unpin(8) Unpin(5) Unpin(2) Unpin(11) " + numbered(12, "PinCount(%d) ") + "; OldestPinned"},
		{1, "a checkpoint scans a part of the log that is reused meanwhile", "x=Begin; CheckpointExcluded || Commit(x) " + commits(14)},
		{1, "a prune counts in a part of the log that is reused meanwhile", "x=Begin Rollback(x); PruneAborted || " + commits(14) + "; Status(x)"},
		{1, "a replay needs a segment that is not in the cache yet", "ObserveCommitted(1) AllocateCommitted; Begin || ObserveCommitted(4)"},
		{1, "two compactions move the word of a long transaction", "x=Begin " + commits(4) + "; AllocateCommitted || PruneAborted(1) Commit(x)"},
		{1, "a guard appears after a reader has delayed a prune", "x=Begin Rollback(x); PruneAborted || Status(x) Retain; Status(x)"},
		{2, "a guard appears while a reader delays a prune", "x=Begin Rollback(x); PruneAborted || Status(x) g=Retain Includes(g, x); Includes(g, x)"},
		{1, "a prune that is about to run at once finds a new guard", "x=Begin Rollback(x) g=Retain PruneAborted; Release(g) || Release(g) || Retain PruneAborted"},
	} {
		for _, v := range variants.All {
			r, err := explore.Run(context.Background(), v.Small, explore.Program{Text: c.text, Asked: true},
				sched.Config{Strategy: sched.DFS, Bound: c.preemptions, MaxExecutions: 5000})
			if err != nil {
				t.Fatal(err)
			}
			if r.Violation != nil {
				t.Errorf("%s, %s: %s\n%q", v.Name, c.about, r.Violation.Kind, r.Violation.Report.Witness)
			}
		}
	}
}

// TestNobodys runs programs that name xids which nobody is given, or in which such
// xids are given up: the smallest that random ones have come to (TestRandomPrograms)
// when the judge, or a variant, was wrong about them.
func TestNobodys(t *testing.T) {
	for _, c := range []struct{ about, text string }{
		{"what is given up, unseen, makes a snapshot too old to be retained", "AllocateCommitted AllocateCommitted s=Snapshot OldestActive Begin Begin Begin; RetainSnapshot(s)"},
		{"the same, and too old to be asked", "AllocateCommitted AllocateCommitted s=Snapshot OldestRequired Begin Begin Begin; InProgress(s)"},
		{"a guard that came later lets it happen", "AllocateCommitted AllocateCommitted s=Snapshot OldestRequired Retain Begin Begin Begin; RetainSnapshot(s)"},
		{"a group is refused for what is set aside", "Begin Begin; CommitGroup(3)"},
		{"a group is refused for what is given up", "ObserveCommitted(2); CommitGroup(3)"},
		{"only a key tells that its deleter is given up", "ObserveCommitted(2); ReservesUniqueKey(8, 3)"},
		{"what lies between an observed xid and the bound", "ObserveCommitted(2) || Status(3)"},
		{"what was set aside before an observed gap", "Begin Begin; Begin ObserveCommitted(8) || Status(5)"},
		{"a horizon at an observed gap that begins later than was seen", "ObserveCommitted(9) || ObserveCommitted(4) Retain CheckpointProjection"},
		{"the same, in the final questions", "AllocateCommitted; g=Retain x=Begin Rollback(x) ObserveCommitted(10)"},
		{"a pin between an observed xid and the bound", "Pin(9) ObserveCommitted(8); OldestRequired"},
		{"a pin, and then a bound, that came during the answer", "x=AllocateCommitted; OldestRequired || Pin(x) Begin"},
		{"an xid is guessed, in a block, that is about to be born committed", "Begin Begin; AllocateCommitted || CommitGroup(4)"},
		{"the same, by a registration", "Begin; BeginSerializable(2) || AllocateCommitted"},
		{"a registration is seen before its snapshot is captured", "x=Begin; Commit(x) Begin || BeginSerializable(x)"},
	} {
		for _, v := range variants.All {
			for _, asked := range []bool{false, true} {
				r, err := explore.Run(context.Background(), v.Small, explore.Program{Text: c.text, Asked: asked}, sched.Config{MaxExecutions: 2000})
				if err != nil {
					t.Fatal(err)
				}
				if r.Violation != nil {
					t.Errorf("%s, %s, asked %v: %s: %s\n%q", v.Name, c.about, asked, r.Violation.Kind, r.Violation.Program.Text, r.Violation.Report.Witness)
				}
			}
		}
	}
}

// A horizon retries when a lower one is published first. If sealing costs more than that retry, the
// ladder hides it, and the progress table calls OldestRequired wait-free.
func TestHorizonLadderGrows(t *testing.T) {
	for _, v := range variants.All {
		if !strings.HasPrefix(v.Name, "epoch") {
			continue
		}
		last := 0
		for _, p := range explore.Ladders() {
			if p.Measures != "OldestRequired" || strings.HasSuffix(p.Name, "-writers") {
				continue
			}
			list, err := explore.Progress(t.Context(), v.Small, p, 4*explore.ProgressExecutions) // clock readings add schedules
			i := slices.IndexFunc(list, func(o explore.OpProgress) bool { return o.Measured })
			if err != nil || i < 0 || !list[i].Complete || list[i].Steps <= last {
				t.Fatalf("%s, %s: %+v, %v; want a complete search with more than %d steps", v.Name, p.Name, list, err, last)
			}
			last = list[i].Steps
		}
		if last == 0 {
			t.Error("OldestRequired has no ladder")
		}
	}
}

// A Release of an epoch variant waits only for a prune that has retried. Without a crossing that
// reaches this, the progress table calls it wait-free.
func TestReleaseWaitsForRetryingPrune(t *testing.T) {
	v := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == "epoch-ordered" })]
	crossings := explore.Crossings()
	p := crossings[slices.IndexFunc(crossings, func(p explore.Program) bool { return p.Measures == "Release" })]
	list, err := explore.Progress(t.Context(), v.Small, p, explore.ProgressExecutions)
	if err != nil || !slices.ContainsFunc(list, func(o explore.OpProgress) bool { return o.Op == "Release" && o.Blocked != "" }) {
		t.Errorf("%s: %+v, %v; want a Release that blocks", p.Name, list, err)
	}
}

// The Release of a session has its own fast path, which must wait too.
func TestSessionWaitsForRetryingPrune(t *testing.T) {
	v := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == "epoch-ordered" })]
	p := explore.Program{Text: "x=Begin Rollback(x); PruneAborted || g=c.Retain c.Release(g)", Measures: "Release", Rounds: 1}
	list, err := explore.Progress(t.Context(), v.Small, p, explore.ProgressExecutions)
	if err != nil || !slices.ContainsFunc(list, func(o explore.OpProgress) bool { return o.Op == "Release" && o.Blocked != "" }) {
		t.Errorf("%+v, %v; want a Release that blocks", list, err)
	}
}

// A lookup may be the first answer to show that an xid was reserved before a gap began.
func TestLookupInsideAGap(t *testing.T) {
	open := func() core.Manager { return epoch.With(epoch.Options{Segment: 8, Block: 4, Cursors: 2}) }
	for _, end := range []string{"Includes(s, 3) Status(3)", "Status(3) Includes(s, 3)", "Scan(s, 2) Includes(s, 3) Includes(s, 5)"} {
		r, err := explore.Run(t.Context(), open, explore.Program{Text: "ObserveCommitted(5) || x=Begin s=Snapshot; " + end}, sched.Config{})
		if err != nil || !r.Stats.Complete {
			t.Errorf("%s: %+v, %v", end, r, err)
		}
	}
}
