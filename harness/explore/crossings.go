package explore

import (
	"slices"
	"strings"
)

// forms has each operation of a manager without serializable transactions once, as it can be called after
// crossingSetup; Includes twice, since what it needs depends on whom it is asked
// about.
var forms = []string{
	"Begin", "AllocateCommitted", "Commit(x)", "Rollback(x)", "CommitGroup(x, y)",
	"Snapshot", "Includes(s, x)", "Includes(s, z)", "Scan(s, z)", "InProgress(s)", "Status(x)", "OldestActive", "PeekNext",
	"Retain", "Release(g)", "RetainSnapshot(s)", "OldestRequired", "Pin(2)", "Unpin(1)", "PinCount(1)", "OldestPinned",
	"PruneAborted", "ObserveCommitted(9)", "CheckpointExcluded", "CheckpointProjection", "ReservesUniqueKey(x, y)",
}

const crossingSetup = "x=Begin y=Begin z=Begin Rollback(z) s=Snapshot g=Retain Pin(1); "

// serialForms has the serializable operations, as they can be called after
// serialSetup, and plainForms those of the others that every transaction uses. (A
// Rollback of one that is registered is as a CommitSerializable. It is left out, to
// see the others.)
var (
	serialForms = []string{
		"BeginSerializable(x)", "RecordRead(p, a[1])", "RecordCollectionRead(p, a)", "RecordVaultRead(p, v[t/*])",
		"WouldBeDangerous(p, a[1])", "CommitSerializable(q, a[1])",
	}
	plainForms = []string{"Begin", "Commit(y)", "Snapshot", "Includes(s, y)", "Status(y)", "Retain", "OldestRequired"}
)

const serialSetup = "x=Begin y=Begin p=Begin q=Begin s=Snapshot BeginSerializable(p) BeginSerializable(q) RecordRead(q, a[2]); "

// slowReads reach the paths on which a snapshot consults the manager: its owner has rolled
// back, or a commit has left a cache of four entries.
var slowReads = []Program{
	{Name: "Includes of the owner beside Rollback", Text: "x=Begin s=Snapshot(x); Includes(s, x) || Rollback(x)"},
	{Name: "Scan of the owner beside Rollback", Text: "x=Begin s=Snapshot(x); Scan(s, x) || Rollback(x)"},
	{Name: "InProgress beside an eviction", Text: "x=Begin s=Snapshot Commit(x) Begin Begin Begin y=Begin; InProgress(s) || Commit(y)"},
}

// besideWaiter stall a waiter at each of its steps, which must not hold up the call that wakes it.
var besideWaiter = []Program{
	{Name: "Commit beside Wait", Text: "x=Begin; Commit(x) || Wait(c, x)"},
	{Name: "Rollback beside Wait", Text: "x=Begin; Rollback(x) || Wait(c, x)"},
	{Name: "CommitGroup beside Wait", Text: "x=Begin y=Begin; CommitGroup(x, y) || Wait(c, x)"},
}

// unguardedPrune takes effect at once. After crossingSetup a prune is only deferred.
var unguardedPrune = Program{Name: "Retain beside an unguarded PruneAborted", Text: "x=Begin Rollback(x); Retain || PruneAborted"}

// retryingPrune has a guard that makes a prune retry, after which a Release may wait for the prune.
// It measures Release, so that the search ends at the first wait, but it is no rung of a ladder.
var retryingPrune = Program{
	Name: "Release beside a PruneAborted that retries", Text: "x=Begin Rollback(x); PruneAborted || g=Retain Release(g)",
	Measures: "Release", Rounds: rungs + 1,
}

// Crossings returns a program for each pair of operations, run in two threads,
// so that [Progress] can find which operations block which. Serializable
// operations are paired only with the common operations.
func Crossings() (programs []Program) {
	cross := func(setup string, as, bs []string) {
		for i, a := range as {
			for _, b := range append(as[i:len(as):len(as)], bs...) {
				programs = append(programs, Program{Name: a + " beside " + b, Text: setup + a + " || " + b})
			}
		}
	}
	cross(crossingSetup, forms, nil)
	cross(serialSetup, serialForms, plainForms)
	return slices.Concat(programs, slowReads, besideWaiter, []Program{unguardedPrune, retryingPrune})
}

// fitSetup removes from a crossing's set-up what m cannot do. Otherwise every crossing would
// be skipped, and operations that block would pass as wait-free.
func fitSetup(text string, have capability) string {
	threads, ok := strings.CutPrefix(text, crossingSetup)
	if !ok {
		return text
	}
	setup := crossingSetup
	if have&pins == 0 {
		setup = strings.Replace(setup, " Pin(1)", "", 1)
	}
	if have&retains == 0 && !strings.Contains(threads, "(g)") {
		setup = strings.Replace(setup, " g=Retain", "", 1)
	}
	return setup + threads
}
