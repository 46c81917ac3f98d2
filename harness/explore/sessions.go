package explore

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/sched"
)

// A step that goes through a session has the opcode and the arguments of the plain call with the same
// effect, so the specification and the checker need not know about sessions. checkSessions makes sure
// that these arguments are the ones that the session implies.

// sessionOps are the operations of a session. Close is a Release that also closes the session.
var sessionOps = map[string]opcode{
	"Begin": opBegin, "Commit": opCommit, "Rollback": opRollback, "Retain": opRetain, "Release": opRelease, "Close": opRelease,
	"CommitCSN": opCommitCSN,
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
		return st.via.session + "." + operations[st.op].name
	}
	return operations[st.op].name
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
				if owner := owners[arg]; owner != "" && st.op == opRelease {
					return fmt.Errorf("%s: the guard belongs to a session; write %s.%[1]s", s.call(st), owner)
				}
				for _, u := range uses { // a plain Commit refuses a serializable transaction
					ends := st.op == opRollback || st.op == opCommit && s.needs&serializes == 0
					u.finished = u.finished || ends && arg >= 0 && arg == u.txn && (thread == 0 || thread == u.thread)
				}
				continue
			}
			if uses[name] == nil {
				uses[name] = &sessionUse{txn: -1, guard: -1}
			}
			if st.op == opRetain {
				owners[st.dst] = name
			}
			if fault := uses[name].follow(st, arg, thread); fault != "" {
				return fmt.Errorf("%s: session %s %s", s.call(st), name, fault)
			}
		}
	}
	if s.needs&serializes != 0 && slices.ContainsFunc(slices.Concat(parts...), func(st step) bool { return st.via.session != "" && st.op == opCommit }) {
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
	switch st.op {
	case opBegin:
		if open {
			return "may still have a transaction; finish it first"
		}
		u.txn, u.finished = st.dst, false
	case opCommit, opRollback:
		if arg < 0 || arg != u.txn {
			return "can only finish the result of its latest Begin, and only once"
		}
		u.txn = -1
	case opRetain:
		if u.guard >= 0 {
			return "has a guard; release it first"
		}
		if len(st.args) > 0 && (arg < 0 || arg != u.txn) || len(st.args) == 0 && open {
			return "makes its transaction the owner; pass that, or nothing if there is none"
		}
		u.guard = st.dst
	case opRelease:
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
func (c *client) doInSession(st *step, a *answer) {
	s := c.opened[st.via.session]
	if s == nil {
		s = core.Open(c.m)
		c.opened[st.via.session] = s
	}
	var err error
	switch st.op {
	case opBegin:
		a.x, err = s.Begin()
		c.xids[st.dst] = a.x
	case opCommit:
		a.refused = refusalOf(s.Commit())
	case opCommitCSN:
		a.x = c.commitCSN(s, st)
	case opRollback:
		a.refused = refusalOf(s.Rollback())
	case opRetain:
		var snap core.Snapshot
		if snap, err = s.Retain(); err == nil {
			c.hold(st, a, core.NewGuard(snap, &sessionGuard{s}, 0))
		}
	case opRelease:
		if st.via.closes {
			s.Close()
		}
		a.yes = c.guards[st.args[0].v].Release() != st.via.closes // Close has released the guard already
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
