package explore

// prunedGuard leaves the live guard g, for which x is aborted although a prune has forgotten it since.
const prunedGuard = "x=Begin Rollback(x) o=Retain PruneAborted g=Retain Release(o)"

// prunedOwner leaves the snapshot s of the active y, for which x is aborted although a prune has forgotten it since.
const prunedOwner = "x=Begin y=Begin Rollback(x) s=Snapshot(y) PruneAborted"

// sharePrograms check that RetainSnapshot accepts a protected snapshot, and takes over its protection.
var sharePrograms = []Program{
	{Name: "share", Text: "x=Begin Rollback(x) o=Retain PruneAborted g=Retain; Release(o) || h=RetainSnapshot(g); Release(g) Includes(h, x)",
		About: "a live guard cannot be shared once a deferred prune has run"},
	{Name: "share-release", Text: prunedGuard + "; Release(g) PruneAborted(1) || h=RetainSnapshot(g); Includes(g, x)",
		About: "a snapshot is shared after its last guard has ended, or loses the aborts that it needs"},
	{Name: "share-deferred", Text: prunedGuard + " y=Begin Rollback(y) PruneAborted; Release(g) Status(y) || RetainSnapshot(g); Status(y)",
		About: "a deferred prune runs although the snapshot that it waits for was shared"},
	{Name: "share-prune", Text: prunedGuard + " y=Begin Rollback(y); h=RetainSnapshot(g) Release(g) || PruneAborted; Includes(h, x) Status(y) Release(h) Status(y)",
		About: "a prune misses both guards of a snapshot that is being shared"},
	{Name: "share-horizon", Text: prunedGuard + " y=Begin Commit(y); Release(g) OldestRequired || RetainSnapshot(g); OldestRequired",
		About: "a horizon passes a snapshot that is shared during the release of its guard"},
	{Name: "share-late", Text: "x=Begin s=Snapshot Commit(x); g=RetainSnapshot(s) RetainSnapshot(s) || OldestRequired; OldestRequired",
		About: "a horizon that gave way to a guard keeps that guard from being shared"},
	{Name: "share-chain", Text: prunedGuard + " y=Begin Commit(y) h=RetainSnapshot(g) Release(g); k=RetainSnapshot(h) Release(h) || OldestRequired; Includes(k, x) OldestRequired",
		About: "a guard of RetainSnapshot cannot be shared, or a horizon misses both guards"},
	{Name: "share-twice", Text: prunedGuard + "; RetainSnapshot(g) || RetainSnapshot(g) || Release(g); Includes(g, x)",
		About: "a RetainSnapshot that is about to fail vouches for another one"},
	{Name: "share-newer", Text: prunedGuard + " Release(g); RetainSnapshot(g) || Retain",
		About: "a newer guard vouches for a snapshot that a prune has passed"},
	{Name: "share-older", Text: "x=Begin Rollback(x) o=Retain PruneAborted s=Snapshot AllocateCommitted g=Retain Release(o); Release(g) || RetainSnapshot(s); Includes(s, x)",
		About: "a snapshot loses the aborts that a newer guard has kept for it"},
	{Name: "share-compact", Text: prunedGuard + " y=Begin Commit(y)" + fourCommits + threeCommits + "; Release(g)" + fourCommits + " || RetainSnapshot(g); Includes(g, x) Includes(g, y)",
		About: "compaction drops the CSNs of a snapshot that is shared during the release of its guard"},
	{Name: "share-compact-chain", Text: prunedGuard + " y=Begin Commit(y)" + fourCommits + threeCommits + "; h=RetainSnapshot(g) Release(g) ||" + fourCommits + "; RetainSnapshot(h) Includes(h, x) Includes(h, y)",
		About: "compaction misses both guards of a snapshot, and the second can then not be shared"},
	{Name: "share-grown", Text: prunedGuard + " y=Begin Commit(y) Retain Retain Retain OldestRequired; Release(g) OldestRequired || RetainSnapshot(g); Includes(g, x) OldestRequired",
		About: "a snapshot is refused or passed while it is shared in a table of guards that has grown"},
	{Name: "share-session", Text: "x=Begin Rollback(x) o=Retain PruneAborted g=c.Retain Release(o); c.Release(g) k=c.Retain || RetainSnapshot(g); Includes(g, x)",
		About: "a session's guard cannot be shared, or its next guard vouches for the previous one"},
	{Name: "share-owned", Text: prunedOwner + " n=WithOwner(s, None); Commit(y) PruneAborted(1) || RetainSnapshot(n); Includes(n, x)",
		About: "an active transaction's snapshot cannot be shared without its owner, or loses the aborts that it needs"},
	{Name: "share-owned-group", Text: prunedOwner + " z=Begin; CommitGroup(z, y) || Status(y) RetainSnapshot(s)",
		About: "a pruned snapshot is shared although its owner has committed in a group"},
	{Name: "share-owned-raced", Text: "x=Begin y=Begin Rollback(x) s=Snapshot; Snapshot(y) || Commit(y) PruneAborted RetainSnapshot(s)",
		About: "a snapshot that races with the commit of its owner vouches for a pruned one"},
}

// endedPrograms check that Err reports the end of a guard before its protection ends, and never for a live guard.
var endedPrograms = []Program{
	{Name: "ended-horizon", Text: "g=Retain x=Begin Commit(x); Release(g) || OldestRequired Err(g); Err(g)",
		About: "the horizon passes a guard that still counts as live"},
	{Name: "ended-prune", Text: "x=Begin Rollback(x) g=Retain PruneAborted; Release(g) || Status(x) Err(g)",
		About: "a Release runs the deferred prune while its guard still counts as live"},
	{Name: "ended-reused", Text: "g=Retain; Release(g) h=Retain || Err(g); Err(g) Err(h)",
		About: "a released guard counts as live, because the next guard has taken its memory"},
	{Name: "ended-shared", Text: "g=Retain; h=RetainSnapshot(g) Release(g) || Err(g); Err(g) Err(h)",
		About: "the end of a guard is also reported for the guard that shares its snapshot"},
}
