package explore

import "strings"

// longSetup makes x outlive its part of a small log, so that a manager may move its status.
var longSetup = "x=Begin" + strings.Repeat(" AllocateCommitted", 12)

// waitPrograms check [core.Wait]. A lost wake-up shows as a deadlock.
var waitPrograms = []Program{
	{Name: "wait", Text: "x=Begin; Wait(c, x) s=Snapshot Includes(s, x) || Commit(x)",
		About: "a commit falls between a waiter's check and its sleep, or wakes the waiter before it is visible"},
	{Name: "wait-rollback", Text: "x=Begin; Wait(c, x) Status(x) || Rollback(x)",
		About: "an abort does not wake its waiter"},
	{Name: "wait-second", Text: "x=Begin y=Begin z=Begin; Wait(c, z) || Commit(z)",
		About: "a commit that overtakes an older transaction does not wake its waiter"},
	{Name: "wait-two", Text: "x=Begin; Wait(c, x) || Wait(c, x) || Commit(x)",
		About: "of two waiters for one transaction, only one is woken", Large: true},
	{Name: "wait-others", Text: "x=Begin ObserveCommitted(32) y=Begin; Wait(c, x) || Wait(c, y) Commit(x) || Commit(y)",
		About: "a commit wakes or loses the waiter of another transaction", Large: true},
	{Name: "wait-pushed", Text: "x=Begin s=Snapshot; Wait(c, x) || Includes(s, x) || Commit(x)",
		About: "a reader erases the mark of a waiter, or the waiter that of the reader"},
	{Name: "wait-session", Text: "x=d.Begin; Wait(c, x) || d.Commit(x)",
		About: "the commit of a session does not wake its waiter"},
	{Name: "wait-group", Text: "x=Begin y=Begin; Wait(c, y) Status(x) || CommitGroup(x, y)",
		About: "a group commit does not wake the waiter of each member"},
	{Name: "wait-group-fails", Text: "x=Begin y=Begin; Wait(c, x) || CommitGroup(x, y) Commit(x) || Rollback(y)",
		About: "a group that fails wakes a member's waiter, or makes the member's own commit miss it", Large: true},
	{Name: "wait-serializable", Text: "x=Begin; Wait(c, x) || BeginSerializable(x) CommitSerializable(x)",
		About: "a serializable commit does not wake its waiter"},
	{Name: "wait-serializable-rollback", Text: "x=Begin BeginSerializable(x); Wait(c, x) || Rollback(x)",
		About: "the abort of a serializable transaction does not wake its waiter"},
	{Name: "wait-savepoint", Text: "x=Begin y=Begin BeginSerializable(x); Wait(c, x) || CommitSerializable(x, y)",
		About: "a serializable commit with a savepoint wakes only the waiters of the savepoint"},
	{Name: "wait-prune", Text: "x=Begin; Wait(c, x) || Rollback(x) PruneAborted",
		About: "a waiter misses an abort that a prune has forgotten"},
	{Name: "wait-long", Text: longSetup + "; Wait(c, x) || Commit(x)",
		About: "the commit of a long transaction does not wake its waiter"},
	{Name: "wait-guessed", Text: "Wait(c, 1) || AllocateCommitted",
		About: "an autocommit does not wake a waiter that has guessed its xid, or a waiter sleeps on an unallocated xid"},
	{Name: "wait-beginning", Text: "ObserveCommitted(15); Wait(c, 16) || x=Begin Commit(x)",
		About: "a commit does not wake a waiter that arrived before Begin had recorded the transaction"},
	{Name: "wait-refused", Text: "Rollback(1) || x=Begin Wait(c, x) || Cancel(c)",
		About: "a rollback that was refused wakes the waiter of an xid that has begun since"},
	{Name: "wait-cancel", Text: "x=Begin; Wait(c, x) || Cancel(c); Commit(x)",
		About: "a waiter misses the end of its context"},
	{Name: "wait-cancel-commit", Text: "x=Begin; Wait(c, x) || Commit(x) Cancel(c)",
		About: "a waiter returns the error of a context that ended after the commit"},
	{Name: "wait-cancel-one", Text: "x=Begin; Wait(c, x) Commit(x) || Wait(d, x) || Cancel(c)",
		About: "a waiter whose context ends wakes the other waiter of its transaction, or takes that one's wake-up along", Large: true},
}
