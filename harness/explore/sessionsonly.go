package explore

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/onerow"
)

// On a [core.SessionsOnly], a program runs on the versions of package onerow, which also checks the rule of
// the horizon. OldestRequired stands for Horizon. Only the program's own operations are checked, as with
// [Program.Asked], because the final questions are plain calls. In their place, the horizon must catch up.

var sessionsOnlyOps = []follow.Op{
	follow.Begin, follow.Commit, follow.Rollback, follow.Includes, follow.Scan, follow.Retain, follow.Release,
	follow.OldestRequired,
}

// forSessions returns the managers and the script to run if the managers offer only sessions.
func forSessions(s *script, open func() core.Manager) (*script, func() core.Manager) {
	asked := *s
	asked.asked = true
	return &asked, func() core.Manager { return onerow.Wrap(open()) }
}

// onlySessions reports whether s keeps the rules of a [core.SessionManager]. It must make no plain call but
// OldestRequired. It may look up only the results of Begin, in live guards, and in the thread of their session.
func (s *script) onlySessions() bool {
	live, threads := map[int]string{}, map[string]int{} // the sessions of guards, and the threads of sessions
	parts := slices.Concat([][]step{s.setup}, s.threads, [][]step{s.end})
	for i, steps := range parts {
		for _, st := range steps {
			session := st.via.session
			switch {
			case st.Op == follow.OldestRequired, st.Op == follow.OldestCSN, st.Op == follow.GuardCSNs:
				continue
			case st.Op == follow.Includes || st.Op == follow.Scan:
				if st.args[1].v >= 0 {
					session = live[st.args[0].v]
				}
			case st.Op == follow.Retain:
				live[st.Dst] = session
			case st.Op == follow.Release:
				delete(live, st.args[0].v)
			}
			thread := i % (len(parts) - 1) // 0 for the setup and the end
			if session == "" || thread != 0 && threads[session] != 0 && threads[session] != thread {
				return false
			}
			threads[session] = max(threads[session], thread)
		}
	}
	return true
}

// exceedsSlots reports whether s has too many sessions for a manager whose limit counts those, as a limit
// above 1 may. Every manager must have room for the three sessions of the written programs.
func (s *script) exceedsSlots(limit int) bool {
	sessions := map[string]bool{}
	for _, st := range slices.Concat(s.setup, slices.Concat(s.threads...), s.end) {
		sessions[st.via.session] = true
	}
	delete(sessions, "")
	return limit > 1 && len(sessions) > max(limit, 3)
}

const threeCommitters = "x=c.Begin y=d.Begin z=e.Begin; c.Commit(x) || d.Commit(y) || e.Commit(z)"

// sessionsOnlyPrograms run on every manager. They ask their guards in the end too, after every horizon.
var sessionsOnlyPrograms = []Program{
	{Name: "only-commit", Text: "x=c.Begin; c.Commit(x) || g=d.Retain Includes(g, x) Includes(g, x); Includes(g, x)",
		About: "a commit has its timestamp before readers can find it, so a snapshot changes its answer"},
	{Name: "only-next", Text: "x=c.Begin; c.Commit(x) y=c.Begin c.Rollback(y) z=c.Begin || g=d.Retain Scan(g, x); Includes(g, x) Includes(g, y) Includes(g, z)",
		About: "a reader takes the state of a session's next transaction for that of the previous one"},
	{Name: "only-previous", Text: "x=c.Begin c.Commit(x) y=c.Begin; c.Commit(y) || g=d.Retain Includes(g, x) Includes(g, y); Includes(g, y)",
		About: "a reader takes the commit of a session's previous transaction for that of the current one"},
	{Name: "only-overtaken", Text: "x=c.Begin c.Commit(x) y=c.Begin; c.Commit(y) || h=e.Retain g=d.Retain Includes(g, x); Includes(g, y) Includes(h, y)",
		About: "a reader caches what it finds during a commit, and then misses that commit"},
	{Name: "only-owner", Text: "x=c.Begin y=d.Begin; g=c.Retain(x) Includes(g, x) Includes(g, y) || d.Commit(y) OldestRequired; Includes(g, x)",
		About: "a session's guard misses the session's own transaction"},
	{Name: "only-order", Text: "x=c.Begin y=d.Begin; c.Commit(x) g=c.Retain Includes(g, y) || d.Commit(y) h=d.Retain Includes(h, x); Includes(g, y) Includes(h, x)",
		About: "two sessions commit, and then neither sees the other"},
	{Name: "only-cached", Text: "x=c.Begin y=e.Begin g=d.Retain; c.Commit(x) || e.Commit(y) || Includes(g, x) d.Release(g) h=d.Retain Includes(h, y) Includes(h, x); Includes(h, y)",
		About: "a session answers from what it has cached for an earlier snapshot, or for another writer"},
	{Name: "only-guard", Text: "x=c.Begin; g=d.Retain || c.Commit(x) OldestRequired; Includes(g, x)",
		About: "the horizon passes a guard that a session has captured but not yet published"},
	{Name: "only-scan", Text: "x=c.Begin; OldestRequired || g=d.Retain c.Commit(x); Includes(g, x)",
		About: "a horizon reads the clock after it has scanned the sessions"},
	{Name: "only-begin", Text: "y=d.Begin; x=c.Begin || d.Commit(y) OldestRequired; c.Commit(x)",
		About: "the horizon passes a transaction that is just beginning"},
	{Name: "only-finish", Text: "g=d.Retain x=c.Begin y=e.Begin e.Commit(y); c.Commit(x) || OldestRequired; Includes(g, x)",
		About: "a horizon misses a transaction that commits during its scan"},
	{Name: "only-clean", Text: "x=c.Begin c.Commit(x) y=c.Begin; g=d.Retain || c.Commit(y) z=c.Begin c.Commit(z); Includes(g, x) Includes(g, y) Includes(g, z)",
		About: "a session drops a record of its commits that a new guard needs"},
	{Name: "only-cleaned", Text: "g=d.Retain x=c.Begin c.Commit(x) y=c.Begin c.Commit(y) z=c.Begin; c.Commit(z) || OldestRequired; OldestRequired Includes(g, x) Includes(g, y)",
		About: "the horizon passes a commit whose record is gone, although an old guard does not include it"},
	{Name: "only-reuse", Text: "x=c.Begin w=c.Retain(x); c.Commit(x) c.Close(w) || g=d.Retain y=d.Begin Includes(g, x) d.Commit(y) OldestRequired; Includes(g, x) Includes(g, y)",
		About: "a new session takes over the slot of a closed one, and misreads that session's commits"},

	{Name: "only-third", Text: threeCommitters + " g=e.Retain Includes(g, z)",
		About: "a commit that waits for two earlier ones returns when the first of them is published"},
	{Name: "only-gap", Text: threeCommitters + " g=e.Retain Includes(g, x) Includes(g, y); " +
		"Includes(g, x) Includes(g, y)",
		About: "the first commit of three publishes the third, although the second is not applied"},
	{Name: "only-queued", Text: threeCommitters + "; g=e.Retain Includes(g, x) Includes(g, y) Includes(g, z)",
		About: "of two commits that wait behind a third, one is never woken or never published"},
}
