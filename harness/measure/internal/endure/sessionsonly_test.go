package endure

import (
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/variants"
)

// A clocked manager advances the clock of a model at every Begin, and passes its horizon through the model's.
type clocked struct {
	core.SessionManager
	model *model
}

func (m clocked) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return clockedSession{m.SessionManager.Open(writeBack), m.model}
}

func (m clocked) Horizon() core.Xid { return m.model.horizon(m.SessionManager.Horizon()) }

type clockedSession struct {
	core.Session
	m *model
}

func (s clockedSession) Begin() (core.Xid, error) {
	s.m.begun.Add(1)
	return s.Session.Begin()
}

func TestSessionsOnly(t *testing.T) {
	for _, v := range variants.SessionsOnly {
		for _, stalls := range []bool{false, true} {
			m, last := new(model), new(atomic.Uint64) // the vacuum has its own goroutine
			m.horizon = func(x core.Xid) core.Xid {
				if !stalls || m.begun.Load() < warmUp+total/2 {
					last.Store(uint64(x))
					return x
				}
				return core.Xid(last.Load())
			}
			cfg := m.config()
			cfg.New = func() core.Manager { return core.SessionsOnly{Design: clocked{v.New().(core.SessionsOnly).Design, m}} }
			e := mustRun(t, cfg)
			if e.Violation != "" || e.Lacks != nil || e.Stalls != stalls || e.Short && !stalls {
				t.Fatalf("%s: %+v", v.Name, e)
			}
			if lag := e.Intervals[len(e.Intervals)-1].LagTransactions; stalls != (lag > total/3) || lag > total {
				t.Errorf("%s: the lag is %d transactions (stall: %v)", v.Name, lag, stalls)
			}
		}
	}
}

// A clock is an engine with commit timestamps and no vacuum.
type clock struct {
	mu     sync.Mutex
	latest atomic.Uint64
	model  *model
}

func (c *clock) StartRead() uint64 { return c.latest.Load() }
func (c *clock) EndRead(uint64)    {}

func (c *clock) Commit(apply func(uint64)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.model.begun.Add(1)
	apply(c.latest.Load() + 1)
	c.latest.Add(1)
}

func TestNoVacuumIsNoStall(t *testing.T) {
	m := new(model)
	cfg := m.config()
	cfg.New = func() core.Manager { return core.SessionsOnly{Design: timestamp.AdaptWithoutVacuum(&clock{model: m})} }
	if e := mustRun(t, cfg); e.Violation != "" || e.Stalls || e.Short {
		t.Errorf("%+v", e)
	}
}
