package replay

import (
	"slices"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
)

// needsPlainCalls reports whether the trace has savepoints or serializable transactions.
func (l *Load) needsPlainCalls() bool {
	return l.stats.Savepoints > 0 || l.stats.SerializableSessions > 0
}

// Reduced returns a load that a [core.SessionsOnly] can replay, which is l itself if possible. Otherwise it
// has no savepoints, runs serializable transactions under snapshot isolation, and adds "-reduced" to the name.
func (l *Load) Reduced() *Load {
	if !l.needsPlainCalls() {
		return l
	}
	reduced := *l // a trace may fill much of the memory, so both loads share it and the cache of tapes
	reduced.name, reduced.reduced = l.name+"-reduced", true
	reduced.stats.Savepoints, reduced.stats.SerializableSessions = 0, 0
	return &reduced
}

// reduce removes the savepoints and the serializable level.
func (tp *tape) reduce() {
	tp.steps = slices.DeleteFunc(tp.steps, func(st step) bool { return st.level > 0 })
	for i := range tp.steps {
		tp.steps[i].iso = min(tp.steps[i].iso, trace.RepeatableRead)
	}
}

// designOf returns nil unless m, or the manager behind it, is a [core.SessionsOnly].
func designOf(m core.Manager) (design core.SessionManager, recorded bool) {
	p, recorded := m.(workload.Proxy)
	if recorded {
		m, _ = p.Proxied()
	}
	only, _ := core.AsSessionsOnly(m)
	return only.Design, recorded
}

// shareConnections numbers the connections of a manager with only sessions. Such a manager keeps a slot for
// each, and a log may have a session for each request. So a session takes over the connection of one that has ended.
func (tp *tape) shareConnections() {
	last := make([]int, tp.sessions)
	for i, st := range tp.steps {
		last[st.session] = i
	}
	var free []int
	tp.connection = slices.Repeat([]int{-1}, tp.sessions)
	for i, st := range tp.steps {
		c := &tp.connection[st.session]
		switch {
		case *c >= 0:
		case len(free) > 0:
			*c, free = free[len(free)-1], free[:len(free)-1]
		default:
			*c, tp.connections = tp.connections, tp.connections+1
		}
		if i == last[st.session] {
			free = append(free, *c)
		}
	}
}

// connect gives each session its connection. A recorder keeps the marks itself, and answers for xids.
func (w *worker) connect() {
	w.only, w.recorded = designOf(w.m)
	shared := make([]core.Session, w.connections)
	for i := range w.live {
		conn := &shared[w.connection[i]]
		switch {
		case w.only == nil, *conn == nil && w.recorded:
			*conn = core.Open(w.m)
		case *conn == nil:
			*conn = w.only.Open(func(_, stamp core.Xid) { w.stamp = stamp })
		}
		w.live[i].conn = *conn
	}
}

// autocommit returns the xid of a transaction that begins and commits at once.
func (w *worker) autocommit(ss *session) core.Xid {
	if w.only == nil {
		return core.AllocateCommitted(w.m)
	}
	x, err := ss.conn.Begin()
	if err == nil {
		err = ss.conn.Commit()
	}
	if err != nil {
		w.broken("autocommit: %w", err)
	}
	return x
}

// vacuumMarks is the vacuum of a manager with only sessions. needed is the lowest mark that this worker needs.
func (w *worker) vacuumMarks(needed core.Xid, s *workload.Sampler) {
	t := w.timer(s)
	h := w.only.Horizon()
	w.record(s, workload.OpOldestRequired, t)
	if h > needed && !w.recorded {
		w.broken("Horizon = %d, but the mark %d is active or invisible to a guard; "+tooHigh, h, needed)
	}
	w.lagging(h, core.MaxXid)
}
