package endure

import (
	"sync/atomic"
	"testing"

	"xidlab/core"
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
			if lag := e.Intervals[len(e.Intervals)-1].HorizonLag; stalls != (lag > total/3) || lag > total {
				t.Errorf("%s: the lag is %d transactions (stall: %v)", v.Name, lag, stalls)
			}
		}
	}
}
