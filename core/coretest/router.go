package coretest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"xidlab/core"
	"xidlab/internal/lifecycle"
)

// routedLayers repeat the random layers on a [core.Opener], through a router.
var routedLayers = []layer{
	{"SessionSpecification", routed(matching), true},
	{"SessionStress", routed(stresses), false},
}

func routed(checks []check) (list []check) {
	for _, c := range checks {
		list = append(list, check{c.name, c.needs, func(t *trial) {
			open := t.newManager
			t.newManager = func() core.Manager { return newRouter(open()) }
			t.m = newRouter(t.m)
			c.run(t)
		}})
	}
	return list
}

// A router is a manager that makes a random part of its calls through sessions of another. A check
// of plain calls so becomes a check of both. The choices repeat if one thread makes the calls.
//
// The router panics if a session returns an error that the contract does not allow. It has the
// methods of capabilities that the other manager lacks, but [capabilitiesOf] does not report those.
type router struct {
	core.Manager
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.KeyReserver
	core.GroupCommitter

	draws  atomic.Uint64
	routes [4]route
}

// unrouted returns the manager behind m if that is a router, and otherwise m.
func unrouted(m core.Manager) core.Manager {
	if r, ok := m.(*router); ok {
		return r.Manager
	}
	return m
}

// A route is a session, which belongs to the holder of mu.
type route struct {
	mu      sync.Mutex
	session core.Session
	guarded bool
	xid     atomic.Uint64 // the last that the session began, or None once the session has finished it
}

func newRouter(m core.Manager) *router {
	r := &router{Manager: m}
	r.Retainer, _ = m.(core.Retainer)
	r.Pinner, _ = m.(core.Pinner)
	r.Pruner, _ = m.(core.Pruner)
	r.Recoverer, _ = m.(core.Recoverer)
	r.Checkpointer, _ = m.(core.Checkpointer)
	r.KeyReserver, _ = m.(core.KeyReserver)
	r.GroupCommitter, _ = m.(core.GroupCommitter)
	for i := range r.routes {
		r.routes[i].session = core.Open(m)
	}
	return r
}

func (r *router) AllocateCommitted() core.Xid { return core.AllocateCommitted(r.Manager) }
func (r *router) Collapses() bool             { return core.Collapses(r.Manager) }
func (r *router) HorizonLags() bool           { return core.HorizonLags(r.Manager) }
func (r *router) MaxOpen() int                { return core.MaxOpen(r.Manager) }
func (r *router) Close()                      { lifecycle.Close(r.Manager) }

// draw returns a number below n.
func (r *router) draw(n int) int {
	return int(rand.NewPCG(r.draws.Add(1), 0x5e55).Uint64() % uint64(n))
}

// acquire locks and returns a free route whose xid is x. It returns nil if there is none, and in one call of four.
func (r *router) acquire(x core.Xid) *route {
	if r.draw(4) == 0 {
		return nil
	}
	first := r.draw(len(r.routes))
	for i := range r.routes {
		if c := &r.routes[(first+i)%len(r.routes)]; c.xid.Load() == uint64(x) && c.mu.TryLock() {
			if c.xid.Load() == uint64(x) {
				return c
			}
			c.mu.Unlock()
		}
	}
	return nil
}

func (r *router) Begin() core.Xid {
	previous := core.Xid(r.routes[r.draw(len(r.routes))].xid.Load())
	c := r.acquire(previous)
	if c == nil {
		return r.Manager.Begin()
	}
	defer c.mu.Unlock()
	if previous == core.None && !c.guarded && r.draw(8) == 0 {
		c.session.Close()
		c.session = core.Open(r.Manager)
	}
	wasActive := previous != core.None && core.IsActive(r.Manager, previous)
	x, err := c.session.Begin()
	if wasActive && errors.Is(err, core.ErrBusy) {
		return r.Manager.Begin()
	}
	mustSucceed("Begin", err)
	if wasActive && core.IsActive(r.Manager, previous) {
		panic(fmt.Sprintf("a session began xid %s while its xid %s was active", name(x), name(previous)))
	}
	c.xid.Store(uint64(x))
	return x
}

func (r *router) Commit(x core.Xid) error {
	return r.finish(x, core.Session.Commit, core.Manager.Commit)
}

func (r *router) Rollback(x core.Xid) error {
	return r.finish(x, core.Session.Rollback, core.Manager.Rollback)
}

func (r *router) finish(x core.Xid, inSession func(core.Session) error, plain func(core.Manager, core.Xid) error) error {
	r.fillCache()
	c := r.acquire(x)
	if c == nil {
		return plain(r.Manager, x)
	}
	defer c.mu.Unlock()
	err := inSession(c.session)
	if err == nil {
		c.xid.Store(uint64(core.None))
	} else if errors.Is(err, core.ErrNotActive) {
		// The session's error need not name x, so the plain call supplies one that does.
		if err = plain(r.Manager, x); err == nil {
			panic(fmt.Sprintf("a session refused to finish its active xid %s", name(x)))
		}
	}
	return err
}

// fillCache lets an idle session take and release a guard, so that the caller's next call outdates
// whatever the session keeps of it.
func (r *router) fillCache() {
	c := r.acquire(core.None)
	if c == nil {
		return
	}
	defer c.mu.Unlock()
	if !c.guarded && r.Retainer != nil {
		_, err := c.session.Retain()
		mustSucceed("Retain", err)
		mustSucceed("Release", c.session.Release())
	}
}

func (r *router) Retain(self core.Xid) core.Guard {
	c := r.acquire(self)
	if c == nil {
		return r.Retainer.Retain(self)
	}
	defer c.mu.Unlock()
	s, err := c.session.Retain()
	if c.guarded && errors.Is(err, core.ErrBusy) {
		return r.Retainer.Retain(self)
	}
	mustSucceed("Retain", err)
	if c.guarded {
		panic("a session took a second guard")
	}
	c.guarded = true
	return core.NewGuard(s, &routedGuard{route: c}, 0)
}

// A routedGuard is the [core.Holder] of one guard of a session.
type routedGuard struct {
	*route
	released bool // under mu
}

func (g *routedGuard) Release(uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.released {
		return false
	}
	mustSucceed("Release", g.session.Release())
	g.released, g.guarded = true, false
	return true
}

// Live needs mu, so it does not see the middle of a Release.
func (g *routedGuard) Live(uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.released
}

func mustSucceed(method string, err error) {
	if err != nil {
		panic(fmt.Sprintf("a session's %s returned %q, want nil", method, err))
	}
}
