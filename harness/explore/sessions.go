package explore

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// A step that goes through a session has the opcode and the arguments of the plain call with the same
// effect, so the specification and the checker need not know about sessions. checkSessions makes sure
// that these arguments are the ones that the session implies.

// sessionOps are the operations of a session. Close is a Release that also closes the session.
var sessionOps = map[string]follow.Op{
	"Begin": follow.Begin, "Commit": follow.Commit, "Rollback": follow.Rollback,
	"Retain": follow.Retain, "Release": follow.Release, "Close": follow.Release, "CommitCSN": follow.CommitCSN,
}

var errSessionMisuse = errors.New("misuse of a session")

// A route says through which session a step goes. The zero route is a plain call.
type route struct {
	session string
	closes  bool
}

// opName returns the name of the step's operation in the notation.
func (st *step) opName() string {
	switch {
	case st.via.closes:
		return st.via.session + ".Close"
	case st.via.session != "":
		return st.via.session + "." + st.Op.String()
	}
	return st.Op.String()
}

// A sessionUse is what the text of a program shows about one session, at one step.
type sessionUse struct {
	txn, guard int  // their variables, or -1
	finished   bool // a plain call has certainly finished txn
	thread     int  // the thread that uses the session, counted from 1; 0 if none does
	closed     bool
}

// checkSessions returns an error if s may misuse a session. The conformance suite checks misuse.
func (s *script) checkSessions() error {
	uses, owners := map[string]*sessionUse{}, map[int]string{}
	parts := slices.Concat([][]step{s.setup}, s.threads, [][]step{s.end})
	for i, steps := range parts {
		thread := i % (len(parts) - 1) // 0 for the setup and the end
		for k := range steps {
			st := &steps[k]
			name, arg := st.via.session, -1
			if len(st.args) > 0 {
				arg = st.args[0].v
			}
			if name == "" {
				if owner := owners[arg]; owner != "" && st.Op == follow.Release {
					return fmt.Errorf("%s: the guard belongs to a session; write %s.%[1]s", s.call(st), owner)
				}
				for _, u := range uses { // a plain Commit refuses a serializable transaction
					ends := st.Op == follow.Rollback || st.Op == follow.Commit && s.needs&serializes == 0
					u.finished = u.finished || ends && arg >= 0 && arg == u.txn && (thread == 0 || thread == u.thread)
				}
				continue
			}
			if uses[name] == nil {
				uses[name] = &sessionUse{txn: -1, guard: -1}
			}
			if st.Op == follow.Retain {
				owners[st.Dst] = name
			}
			if fault := uses[name].follow(st, arg, thread); fault != "" {
				return fmt.Errorf("%s: session %s %s", s.call(st), name, fault)
			}
		}
	}
	if s.needs&serializes != 0 && slices.ContainsFunc(slices.Concat(parts...), func(st step) bool { return st.via.session != "" && st.Op == follow.Commit }) {
		return errors.New("a session's Commit may be refused in a program with serializable transactions; use a plain Commit")
	}
	return nil
}

// follow applies st, whose first argument is the variable arg, to u. It returns what is wrong with st, or "".
func (u *sessionUse) follow(st *step, arg, thread int) (fault string) {
	switch {
	case u.closed:
		return "is closed; use another one"
	case thread != 0 && u.thread != 0 && thread != u.thread:
		return "is used by two threads; give each thread its own"
	}
	u.thread = max(u.thread, thread)
	open := u.txn >= 0 && !u.finished
	switch st.Op {
	case follow.Begin:
		if open {
			return "may still have a transaction; finish it first"
		}
		u.txn, u.finished = st.Dst, false
	case follow.Commit, follow.Rollback:
		if arg < 0 || arg != u.txn {
			return "can only finish the result of its latest Begin, and only once"
		}
		u.txn = -1
	case follow.Retain:
		if u.guard >= 0 {
			return "has a guard; release it first"
		}
		if len(st.args) > 0 && (arg < 0 || arg != u.txn) || len(st.args) == 0 && open {
			return "makes its transaction the owner; pass that, or nothing if there is none"
		}
		u.guard = st.Dst
	case follow.Release:
		if arg != u.guard {
			return "can only release the result of its latest Retain, and only once"
		}
		if st.via.closes && open {
			return "may still have a transaction; finish it first"
		}
		u.guard, u.closed = -1, st.via.closes
	}
	return ""
}

// doInSession runs a step that goes through a session, which it opens at its first use.
func (c *client) doInSession(st *step, a *follow.Answer) {
	s := c.opened[st.via.session]
	if s == nil {
		s = core.Open(c.Manager)
		c.opened[st.via.session] = s
	}
	var err error
	switch st.Op {
	case follow.Begin:
		a.X, err = s.Begin()
	case follow.Commit:
		a.Refuse(s.Commit())
	case follow.CommitCSN:
		a.X = c.commitCSN(s, st)
	case follow.Rollback:
		a.Refuse(s.Rollback())
	case follow.Retain:
		var snap core.Snapshot
		if snap, err = s.Retain(); err == nil {
			c.Hold(&st.Call, a, core.NewGuard(snap, &sessionGuard{s}, 0))
		}
	case follow.Release:
		if st.via.closes {
			s.Close()
		}
		a.Yes = c.Guards[st.Of].Release() != st.via.closes // Close has released the guard already
	}
	if err != nil {
		panic(sched.Breach(fmt.Sprintf("%s fails without cause: %v", c.call(st), err)))
	}
}

// closeSessions closes the sessions of an execution, in the order of their names.
func (c *client) closeSessions() {
	for _, name := range slices.Sorted(maps.Keys(c.opened)) {
		c.opened[name].Close()
	}
}

// A sessionGuard lets the final questions release a session's guard like any other.
type sessionGuard struct{ session core.Session } // nil after Release, because the session may take another guard

func (g *sessionGuard) Release(uint64) bool {
	s := g.session
	g.session = nil
	return s != nil && s.Release() == nil
}

// Live implements [core.LiveHolder]. As with Release, only the session's thread may call it.
func (g *sessionGuard) Live(uint64) bool { return g.session != nil }
