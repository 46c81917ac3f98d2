package explore

// ownerPrograms check that a transaction protects its snapshots. Its xid is above that of the hidden commit, so only
// the snapshot can hold the horizon back.
var ownerPrograms = []Program{
	{Name: "protect", Text: "x=Begin y=Begin; s=Snapshot(y) || Commit(x) OldestRequired",
		About: "a horizon is computed between taking a transaction's snapshot and registering it"},
	{Name: "protect-next", Text: "a=Begin Snapshot(a) Commit(a) x=Begin y=Begin; s=Snapshot(y) || Commit(x) OldestRequired",
		About: "a horizon passes a snapshot that takes over the record of a finished transaction"},
	{Name: "protect-both", Text: "x=Begin a=Begin y=Begin z=Begin Snapshot(x); Snapshot(a) Commit(a) Snapshot(y) || PeekNext || Snapshot(z); Commit(x) Rollback(y)",
		About: "two transactions take over the same record"},
	{Name: "protect-twice", Text: "x=Begin y=Begin; Snapshot(y) || Commit(x) Snapshot(y)",
		About: "of two concurrent snapshots of one transaction, only the later is protected"},
	{Name: "protect-finish", Text: "x=Begin y=Begin; Snapshot(y) || Commit(y); Commit(x)",
		About: "a snapshot that races with the commit of its owner stays protected for ever"},
	{Name: "protect-raced", Text: "x=Begin y=Begin z=Begin; Snapshot(y) Snapshot(z) || Commit(y) OldestRequired; Commit(x)",
		About: "a horizon frees the record of a finished transaction after the next one has taken it"},
	{Name: "protect-unborn", Text: "x=Begin Snapshot(x); Snapshot(2) || y=Begin; Snapshot(y) Commit(x)",
		About: "a snapshot for an xid that has not begun counts as that transaction's first"},
	{Name: "protect-cutoff", Text: "x=Begin y=Begin Snapshot(y) Commit(x); CheckpointProjection || Commit(y)",
		About: "a checkpoint excludes an active transaction, but its cutoff passes that transaction's snapshot"},
	{Name: "protect-handover", Text: "x=Begin y=Begin s=Snapshot(y) Commit(x); RetainSnapshot(s) Commit(y) || OldestRequired",
		About: "a snapshot is briefly unprotected while it passes from its owner to a guard"},
	{Name: "protect-prune", Text: "x=Begin y=Begin Rollback(x); s=Snapshot(y) Includes(s, x) || PruneAborted; RetainSnapshot(s)",
		About: "a prune changes the answer of a transaction's snapshot, makes it too old, or waits for it"},
	{Name: "protect-prune-finish", Text: "x=Begin y=Begin s=Snapshot(y) Rollback(x) PruneAborted; RetainSnapshot(s) || Commit(y) PruneAborted",
		About: "a pruned snapshot is retained after its owner has finished"},
	{Name: "protect-many", Text: "x=Begin a=Begin b=Begin c=Begin d=Begin Snapshot(a) Snapshot(b) Snapshot(c) Commit(a) Commit(b) Commit(c); Snapshot(d) || Commit(x) OldestRequired",
		About: "a horizon misses a transaction's snapshot after the table of such snapshots has grown"},
}
