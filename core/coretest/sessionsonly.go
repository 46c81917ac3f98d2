package coretest

import (
	"errors"
	"math/rand/v2"
	"slices"

	"xidlab/core"
	"xidlab/internal/onerow"
)

// sessionsOnlyLayers replace the layers with plain calls for a [core.SessionsOnly]. Their managers come from
// [onerow.Wrap], which checks the rule of the horizon at every call.
var sessionsOnlyLayers = []layer{{"SessionsOnly", []check{
	{"a snapshot includes exactly the earlier commits, and misuse changes nothing", 0, func(t *trial) {
		for seed := range t.times(300) {
			newMarkTrial(t, t.open(), 1+seed%4).play(uint64(seed), 60)
		}
		askStaleMarks(t)
	}},
	{"old guards keep their answers during many commits", 0, func(t *trial) {
		m := newMarkTrial(t, t.m, 4)
		for _, reader := range m.clients[1:] {
			m.retain(reader)
			for range 700 { // beyond the size at which a log may be cleaned
				m.transact(m.clients[0])
				m.begin(m.clients[0])
				m.rollback(m.clients[0])
			}
			m.horizon()
		}
		m.retain(m.clients[0]) // only a new guard depends on the outcomes of all those transactions
		m.askAll()
		m.end()
	}},
	{"there is room for many sessions", 0, func(t *trial) {
		const many = 1100
		t.needOpen(many)
		newMarkTrial(t, t.m, many).play(0, 8*many)
	}},
	{"the horizon advances beside a younger guard", 0, func(t *trial) {
		t.needVacuum()
		m := newMarkTrial(t, t.m, 2)
		m.transact(m.clients[0])
		mark := m.rows.HighestMark()
		m.transact(m.clients[0]) // a horizon may stop at the last commit that the guard includes
		m.retain(m.clients[1])
		m.await(mark, guardedCommits)
		m.askAll()
		m.end()
	}},
	{"the horizon advances beside writers, aborts or readers alone", 0, func(t *trial) {
		t.needVacuum()
		if core.HorizonLags(t.m) { // the other checks cannot tell a lag from a call that holds the horizon for ever
			newMarkTrial(t, t.m, 2).play(0, 100)
		}
		m := newMarkTrial(t, t.m, 1)
		for _, each := range []mix{commitsOnly, commitsOnly, abortsOnly, readersOnly} {
			m.transact(m.clients[0])
			m.await(m.rows.HighestMark(), each)
		}
		m.end()
	}},
}, false}} // so a test runs it before sessionStress, whose failures are harder to read

// A markTrial is a sequential specification of a [core.SessionManager], run in lockstep with one.
type markTrial struct {
	*trial
	manager core.Manager
	rows    *onerow.Manager
	clients []*markClient
	begun   []core.Xid
	order   map[core.Xid]int // of the commits, from 1

	stalls  []string // the mixes beside which a lagging horizon has not advanced
	further int      // the most commits that it needed afterwards
}

type markClient struct {
	core.Session
	id      int
	xid     core.Xid
	guarded bool
	snap    core.Snapshot
	owner   core.Xid // of snap
	sees    int      // the commits before snap
}

func newMarkTrial(t *trial, manager core.Manager, sessions int) *markTrial {
	wrapped := onerow.Wrap(manager)
	m := &markTrial{trial: t, manager: wrapped, rows: wrapped.(core.SessionsOnly).Design.(*onerow.Manager), order: map[core.Xid]int{}}
	t.diary = nil
	for id := range sessions {
		m.clients = append(m.clients, &markClient{Session: core.Open(wrapped), id: id})
	}
	return m
}

// play makes random calls, valid or not. After each, the caller's guard is asked about recent xids.
func (m *markTrial) play(seed uint64, steps int) {
	rng := rand.New(rand.NewPCG(seed, 0))
	calls := []func(*markClient){m.begin, m.begin, m.commit, m.commit, m.transact, m.rollback, m.retain, m.retain, m.release, m.reopen}
	for range steps {
		c := m.clients[rng.IntN(len(m.clients))]
		if calls[rng.IntN(len(calls))](c); rng.IntN(4) == 0 {
			m.horizon()
		}
		m.ask(c, m.begun[max(len(m.begun)-16, 0):])
	}
	m.askAll()
	m.end()
}

// want checks the error of a call, which must be refusal if the call is not valid.
func (m *markTrial) want(c *markClient, call string, err error, valid bool, refusal error) {
	m.Helper()
	m.say("c%d.%s", c.id, call)
	m.endRound()
	if valid {
		refusal = nil
	}
	if !errors.Is(err, refusal) {
		m.fail("%s returned the error %v, want %v", call, err, refusal)
	}
}

func (m *markTrial) begin(c *markClient) {
	if m.maxOpen == 1 && slices.ContainsFunc(m.clients, func(o *markClient) bool { return o.xid != core.None }) {
		return
	}
	x, err := c.Begin()
	if m.want(c, "Begin() = "+name(x), err, c.xid == core.None, core.ErrBusy); err == nil {
		c.xid, m.begun = x, append(m.begun, x)
	}
}

func (m *markTrial) commit(c *markClient) {
	if m.want(c, "Commit()", c.Commit(), c.xid != core.None, core.ErrNotActive); c.xid != core.None {
		m.order[c.xid], c.xid = len(m.order)+1, core.None
	}
}

func (m *markTrial) transact(c *markClient) {
	m.begin(c)
	m.commit(c)
}

func (m *markTrial) rollback(c *markClient) {
	m.want(c, "Rollback()", c.Rollback(), c.xid != core.None, core.ErrNotActive)
	c.xid = core.None
}

func (m *markTrial) retain(c *markClient) {
	snap, err := c.Retain()
	if m.want(c, "Retain()", err, !c.guarded, core.ErrBusy); err == nil {
		c.guarded, c.snap, c.owner, c.sees = true, snap, c.xid, len(m.order)
	}
}

func (m *markTrial) release(c *markClient) {
	m.want(c, "Release()", c.Release(), c.guarded, core.ErrNoGuard)
	c.guarded = false
}

// close also checks that the closed session refuses every call.
func (m *markTrial) close(c *markClient) {
	m.say("c%d.Close()", c.id)
	c.Close()
	c.Close()
	c.xid, c.guarded = core.None, false
	said := len(m.diary)
	_, err := c.Begin()
	m.want(c, "Begin()", err, false, core.ErrClosed)
	_, err = c.Retain()
	m.want(c, "Retain()", err, false, core.ErrClosed)
	m.commit(c)
	m.rollback(c)
	m.release(c)
	m.diary = m.diary[:said]
}

func (m *markTrial) reopen(c *markClient) {
	m.close(c)
	m.say("c%d = Open()", c.id)
	c.Session = core.Open(m.manager)
}

func (m *markTrial) horizon() core.Xid {
	h := m.rows.Horizon()
	m.say("Horizon() = %s", name(h))
	return h
}

func (m *markTrial) ask(c *markClient, xs []core.Xid) {
	if !c.guarded {
		return
	}
	if c.owner != core.None && c.snap.WithOwner(core.None).Includes(c.owner) {
		m.fail("after WithOwner(None), the guard of c%d still includes its former owner %s", c.id, name(c.owner))
	}
	for _, x := range xs {
		n := m.order[x]
		want := 0 < n && n <= c.sees || x == c.owner && (n > 0 || x == c.xid)
		if got := c.snap.Includes(x); got != want {
			m.fail("the guard of c%d answers %v for the mark of xid %s, want %v", c.id, got, name(x), want)
		}
	}
}

func (m *markTrial) askAll() {
	for _, c := range m.clients {
		m.ask(c, m.begun)
		m.endRound()
	}
}

// end closes the sessions, which must free the horizon.
func (m *markTrial) end() {
	for _, c := range m.clients {
		m.close(c)
	}
	if err := onerow.CheckIdle(m.manager); err != nil {
		m.failLater(err.Error())
	}
	m.warnOfStalls()
}
