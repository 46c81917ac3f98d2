package explore

import (
	"errors"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/horizon"
	"xidlab/internal/sched"
)

// A client runs a script on managers, one execution after the other. Its memory
// is used again by each, because there are a hundred thousand a second. It
// belongs to one search.
type client struct {
	*script
	traits
	open func() core.Manager

	follow.Client
	xids     []core.Xid    // by variable
	keyLocks []sched.Mutex // by unique key

	opened map[string]core.Session // by name
	waits  waitLog                 // It is kept only if the script has a wait.

	// The answers of the execution. That of an operation that gave a snapshot
	// is completed in the end by what the snapshot includes.
	setup, threads, end []follow.Answer
	setupNext, endNext  []core.Xid // PeekNext after each of these operations
	known               []core.Xid // handed out, in the order of the operations
	final               []uint64   // see probe

	bodies     []func()
	started    bool // the setup of this execution has returned
	concluding bool // its end has begun
	briefLag   bool // see lagsBriefly
	ignoresLag bool // see lagIgnored
	noVacuum   bool
	checksLag  bool // a check of the lag is running, or has failed
	idles      bool // the manager has only sessions, and the threads leave nothing open
	unclosable bool // Close has blocked or panicked once

	reached  *step // the last one of the setup or the end that was called
	returned bool  // and whether it has returned
}

func newClient(s *script, open func() core.Manager) *client {
	ops := len(s.stepsOfThreads())
	sched.Reset()
	m := open()
	defer closeManager(m)
	if _, only := core.AsSessionsOnly(m); only {
		s, open = forSessions(s, open)
	}
	c := &client{
		script: s, open: open, traits: traitsOf(m),
		xids:     make([]core.Xid, len(s.vars)),
		keyLocks: make([]sched.Mutex, len(s.keys)),
		setup:    make([]follow.Answer, len(s.setup)), threads: make([]follow.Answer, ops),
		end:       make([]follow.Answer, len(s.end)),
		opened:    map[string]core.Session{},
		setupNext: make([]core.Xid, len(s.setup)), endNext: make([]core.Xid, len(s.end)),
	}
	c.Asked, c.Serializable = s.asked, s.needs&serializes != 0
	c.Client = follow.NewClient(c.Traits, len(s.vars), len(s.keys))
	_, c.ignoresLag = m.(lagIgnored)
	c.noVacuum = horizon.Absent(m)
	c.briefLag = c.SessionsOnly && c.Lags && lagsBriefly(m)
	c.idles = c.SessionsOnly && !c.ignoresLag && s.idleAfterThreads()
	first := 0
	for _, steps := range s.threads {
		from := first
		c.bodies = append(c.bodies, func() {
			for i := range steps {
				sched.Call(from + i)
				c.do(&steps[i], &c.threads[from+i])
				sched.Return(from + i)
			}
		})
		first += len(steps)
	}
	return c
}

// start is the sched.Program: a fresh manager, the setup, and then the threads.
func (c *client) start() []func() {
	c.started, c.concluding, c.reached = false, false, nil
	c.Reset(c.open())
	clear(c.xids)
	clear(c.keyLocks)
	clear(c.opened)
	if c.needs&waits != 0 {
		c.OpenContexts()
		c.waits.reset()
	}
	c.sequence(c.script.setup, c.setup, c.setupNext)
	if len(c.setup) > 0 { // otherwise the threads also race with the start of the goroutines
		sched.Settle()
	}
	c.started = true
	return c.bodies
}

// gaveUp reports whether a thread's call has failed with an error of its own, after a timeout. The contract does not
// say what such a call has done.
func (c *client) gaveUp() bool {
	return sched.TimedOut() &&
		slices.ContainsFunc(c.threads, func(a follow.Answer) bool { return a.Refused.Kind == follow.Undefined })
}

// finish does the end, and asks the final questions, after the threads have
// ended. It returns what the manager panics with, if it does.
func (c *client) finish() *sched.Failure {
	return sched.Sequential(func() {
		c.conclude()
		c.closeSessions()
		sched.Settle()
		c.checkCatchUp()
		c.checkLeaks()
		c.unclosable = c.unclosable || !closeManager(c.Manager)
	})
}

func (c *client) conclude() {
	if c.idles { // a later call could repair a stale horizon
		c.checksLag = true
		checkIdle(c.Manager, "after the threads")
		c.checksLag = false
	}
	c.concluding = true
	c.sequence(c.script.end, c.end, c.endNext)
	c.checkCSNs()
	c.known, c.final = c.known[:0], c.final[:0]
	c.eachAnswer(func(st *step, a *follow.Answer) {
		if st.Op.Allocates() {
			c.known = append(c.known, a.X)
		}
	})
	if c.asked {
		return
	}
	c.eachAnswer(func(st *step, a *follow.Answer) {
		if operations[st.Op].gives == snapshot || operations[st.Op].gives == guard {
			if a.OK() {
				var asked bool
				a.Set, asked = c.Contents(st.Dst, c.known)
				a.Yes = !asked
			}
		}
	})
	q := questions{words: c.final}
	q.ask(c.Manager, c.traits, c.vars, c.Snaps, c.Guards, c.known)
	c.final = q.words
}

func (c *client) eachAnswer(f func(*step, *follow.Answer)) {
	for i := range c.setup {
		f(&c.script.setup[i], &c.setup[i])
	}
	n := 0
	for _, t := range c.script.threads {
		for i := range t {
			f(&t[i], &c.threads[n])
			n++
		}
	}
	for i := range c.end {
		f(&c.script.end[i], &c.end[i])
	}
}

// idleEvery is after how many sequential operations the manager's background work gets its time.
const idleEvery = 16

func (c *client) sequence(steps []step, answers []follow.Answer, nexts []core.Xid) {
	for i := range steps {
		c.reached, c.returned = &steps[i], false
		c.do(&steps[i], &answers[i])
		if c.returned = true; !c.asked {
			nexts[i] = c.Manager.PeekNext()
		}
		if c.started && c.SessionsOnly && c.Lags && steps[i].Op == follow.OldestRequired {
			sched.Idle() // background work may advance the horizon too far
			c.do(&steps[i], &answers[i])
		}
		if (i+1)%idleEvery == 0 {
			sched.Idle()
		}
	}
}

// do runs one operation and records its answer.
func (c *client) do(st *step, a *follow.Answer) {
	call := st.with(c.xids)
	if c.needs&waits != 0 {
		c.waits.running = append(c.waits.running, st)
	}
	switch a.Clear(); {
	case st.via.session != "":
		c.doInSession(st, a)
	case st.Op == follow.CommitCSN:
		a.X = c.commitCSN(nil, st)
	case st.Op == follow.OldestCSN:
		a.X = core.Xid(core.SequencerOf(c.Manager).OldestCSN())
	case st.Op == follow.GuardCSNs:
		c.listGuards(a)
	case st.Op == follow.Insert || st.Op == follow.Delete:
		c.keyLocks[st.Of].Lock()
		c.Do(call, a)
		c.keyLocks[st.Of].Unlock()
	default:
		c.Do(call, a)
	}
	if st.Dst >= 0 && operations[st.Op].gives == xid {
		c.xids[st.Dst] = a.X
	}
	if c.needs&waits != 0 {
		c.waits.returned(st, a)
	}
}

// isTooOld reports whether err says so.
func isTooOld(err error) bool { return errors.Is(err, core.ErrTooOld) }
