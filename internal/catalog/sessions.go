package catalog

import "xidlab/core"

// opens is the requirement of the session calls. Those of other managers are plain calls.
var opens = Has[core.Opener]

// Transact runs one guarded transaction in s.
func (f *Fixture) Transact(s core.Session) {
	_, err := s.Begin()
	f.Must(err)
	_, err = s.Retain()
	f.Must(err)
	f.Must(s.Commit())
	f.Must(s.Release())
}

func idleSessions(f *Fixture) {
	abort(f)
	for range f.size {
		s := core.Open(f.Manager)
		_, err := s.Retain()
		f.Must(err)
		f.idle = append(f.idle, s)
	}
	for _, s := range f.idle {
		f.Must(s.Release())
		f.Transact(s)
	}
}

// idleSession returns a session of the state if there is one, or else a new or a used one, by turns.
func idleSession(f *Fixture) (s core.Session) {
	if len(f.idle) > 0 {
		s, f.idle = f.idle[0], f.idle[1:]
		return s
	}
	if s = core.Open(f.Manager); f.Call%2 == 1 {
		f.Transact(s)
	}
	return s
}

// activeSession returns a session with a transaction, and points the reader at that.
func activeSession(f *Fixture) core.Session {
	s := idleSession(f)
	x, err := s.Begin()
	f.Must(err)
	f.Targets, f.Arguments = [2]core.Xid{x, x}, append(f.Arguments, x)
	return s
}

// anySession returns a session with or without a transaction, by turns.
func anySession(f *Fixture) core.Session {
	if f.Call%3 == 1 {
		return activeSession(f)
	}
	return idleSession(f)
}

// guardedSession returns a session with a guard. For every second call, a prune waits for that
// guard, which replaces the oldest guard of the state.
func guardedSession(f *Fixture) core.Session {
	s := anySession(f)
	_, err := s.Retain()
	f.Must(err)
	if f.Pruner != nil && f.Call%2 == 1 {
		abort(f)
		f.PruneAborted(core.MaxXid)
		if len(f.Guards) > 0 {
			f.Guards[0].Release()
			f.Guards = f.Guards[1:]
		}
	}
	return s
}
