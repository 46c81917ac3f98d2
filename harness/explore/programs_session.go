package explore

// warm makes session c take and release a guard, so that it has whatever a session keeps between guards.
const warm = "w=c.Retain c.Release(w) "

// sessionPrograms mix sessions with plain calls.
var sessionPrograms = []Program{
	// Transactions.
	{Name: "session-commit", Text: "x=c.Begin; c.Commit(x) || s=Snapshot Includes(s, x) Includes(s, x); Status(x)",
		About: "a session's commit changes the answer of an earlier snapshot"},
	{Name: "session-finish", Text: "x=c.Begin; c.Rollback(x) y=c.Begin || Commit(x); Status(x)",
		About: "a session and a plain call both finish one transaction"},
	{Name: "session-begin", Text: "a=c.Begin c.Commit(a) b=c.Begin Commit(b); x=c.Begin || y=d.Begin || Begin",
		About: "two sessions, or a session and a plain Begin, get the same xid"},
	{Name: "session-seal", Text: "a=c.Begin c.Commit(a) b=c.Begin c.Commit(b) e=c.Begin c.Commit(e); x=c.Begin OldestActive || OldestRequired; OldestRequired",
		About: "the horizon passes an xid that a session has reserved, and the session then begins it"},
	{Name: "session-single",
		Text:  "AllocateCommitted OldestRequired a=c.Begin c.Commit(a) OldestRequired; x=c.Begin || OldestRequired; Status(x)",
		About: "a session takes single xids beside frequent horizons, and begins one that a horizon has passed"},
	{Name: "session-idle", Text: "a=c.Begin c.Commit(a) b=c.Begin c.Commit(b) OldestRequired ObserveCommitted(16) OldestRequired; x=c.Begin c.Commit(x) || y=Begin Commit(y) OldestRequired",
		About: "a session that was idle begins an xid in a part of the log that is gone"},

	// Guards.
	{Name: "session-retain-first", Text: "x=Begin; g=c.Retain Includes(g, x) || Commit(x) OldestRequired; OldestRequired",
		About: "the horizon passes the first guard of a session"},
	{Name: "session-retain", Text: warm + "x=Begin; g=c.Retain Includes(g, x) || Commit(x) OldestRequired; OldestRequired",
		About: "the horizon passes a guard that a session has captured but not yet published"},
	{Name: "session-retain-twice", Text: warm + "x=Begin y=Begin; g=c.Retain || Commit(x) OldestRequired Commit(y) OldestRequired; OldestRequired",
		About: "a session retries after one horizon, and the next horizon passes its guard"},
	{Name: "session-stale", Text: "x=Begin w=c.Retain c.Release(w); Commit(x) || Status(x) g=c.Retain Includes(g, x)",
		About: "a session reuses its last snapshot after a commit that Status has reported"},
	{Name: "session-owner", Text: "x=c.Begin g=c.Retain(x) c.Release(g); h=c.Retain(x) Includes(h, x) c.Rollback(x) Includes(h, x) || t=Snapshot Includes(t, x)",
		About: "a session's guard misses the session's transaction, or includes it after the rollback"},
	{Name: "session-release", Text: "x=Begin g=c.Retain Commit(x); c.Release(g) || OldestRequired OldestRequired; OldestRequired",
		About: "an idle session holds the horizon back"},
	{Name: "session-shared-slot", Text: warm + "x=Begin a=Retain; g=c.Retain || Commit(x) h=Retain Release(h); Release(a) OldestRequired",
		About: "a plain guard takes the slot that a session is about to use, and one of the two guards is lost"},
	{Name: "session-two", Text: warm + "x=Begin a=Retain; g=c.Retain || h=d.Retain d.Release(h) Commit(x); Release(a) OldestRequired",
		About: "two sessions use one slot"},
	{Name: "session-parked-again", Text: "v=d.Retain d.Release(v) OldestRequired " + warm + "x=Begin; g=c.Retain || Commit(x) OldestRequired h=d.Retain d.Release(h); OldestRequired",
		About: "a session does not notice that it has lost its slot, because another session has left it in the same state"},
	{Name: "session-crowded", Text: warm + "x=Begin a=Retain b=Retain e=Retain Release(a) Release(b) Release(e) v=c.Retain c.Release(v); g=c.Retain || Commit(x) OldestRequired; OldestRequired",
		About: "the table of guards shrinks or is indexed, and loses the guard that a session takes meanwhile"},
	{Name: "session-indexed", Text: "x=Begin y=Begin g=c.Retain Commit(x) Retain Retain Rollback(y) OldestRequired; PruneAborted || OldestRequired; OldestRequired",
		About: "a prune marks a session's guard, and an index of the guards takes it for released"},
	{Name: "session-copy", Text: "x=Begin g=c.Retain Commit(x); h=RetainSnapshot(g) || c.Release(g) OldestRequired; OldestRequired",
		About: "a session's snapshot is retained again although the horizon has passed it"},
	{Name: "session-close", Text: "x=Begin g=c.Retain Commit(x); c.Close(g) || h=d.Retain OldestRequired; OldestRequired",
		About: "closing one session removes the guard of another, or leaves its own"},

	// The models of databases.
	{Name: "session-group-clear", Text: "x=c.Begin y=Begin; c.Commit(x) || Commit(y) Status(x)",
		About: "a session and a plain call commit in one group, and one of the two is lost"},
	{Name: "session-unlist", Text: warm + "v=d.Retain d.Release(v) x=Begin; g=c.Retain || OldestRequired Commit(x); OldestRequired",
		About: "a horizon takes the idle sessions off its list, and with them one that has just taken a guard"},
	{Name: "session-reopen", Text: "w=c.Retain c.Release(w); g=c.Retain || AllocateCommitted OldestRequired; OldestRequired",
		About: "a session reopens its read view after a horizon has passed it"},
	{Name: "session-reopen-prune", Text: "x=Begin Rollback(x) w=c.Retain c.Release(w); g=c.Retain Includes(g, x) || PruneAborted; Status(x)",
		About: "a session reopens its read view after a prune has passed it"},
	{Name: "session-reopen-deferred", Text: "x=Begin Rollback(x) a=Retain AllocateCommitted w=c.Retain c.Release(w); g=c.Retain Includes(g, x) || PruneAborted Release(a); Status(x)",
		About: "a session reopens a read view from before a deferred prune, which then waits for it"},

	// Prunes.
	{Name: "session-prune", Text: warm + "x=Begin Rollback(x); g=c.Retain Includes(g, x) || PruneAborted; Status(x)",
		About: "a prune runs at once although a session has just taken a guard"},
	{Name: "session-prune-ended", Text: warm + "x=Begin y=Begin Rollback(x); g=c.Retain Rollback(y) c.Release(g) || PruneAborted",
		About: "a prune takes effect during a session's guard that has ended before the prune looks again"},
	{Name: "session-prune-race", Text: "x=Begin Rollback(x) g=c.Retain; c.Release(g) Status(x) || PruneAborted; Status(x)",
		About: "a prune is deferred for a session's guard, whose Release does not run it"},
	{Name: "session-prune-release", Text: "x=Begin y=Begin Rollback(y) g=c.Retain PruneAborted Commit(x); c.Release(g) || OldestRequired Status(y)",
		About: "the horizon shows that a session has released its guard before the deferred prune has run"},
	{Name: "session-prune-both", Text: "x=Begin Rollback(x) g=c.Retain h=d.Retain PruneAborted; c.Release(g) || d.Release(h); Status(x)",
		About: "two sessions release their guards, and each leaves the deferred prune to the other"},
	{Name: "session-prune-plain", Text: "x=Begin Rollback(x) h=Retain g=c.Retain PruneAborted; c.Release(g) Status(x) || Release(h); Status(x)",
		About: "a session and a plain guard are released, and each leaves the deferred prune to the other"},
	{Name: "session-prune-again", Text: "x=Begin Rollback(x) g=c.Retain PruneAborted; c.Release(g) h=c.Retain Includes(h, x) || PruneAborted; Status(x)",
		About: "a deferred prune waits for the next guard of the same session"},
}
