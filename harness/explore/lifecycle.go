package explore

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
)

// A specimen is what one manager shows about all of its kind.
type specimen struct {
	traits
	maxOpen     int
	unscheduled string // see sched.Unscheduled
	open        func() core.Manager
}

// examineNew opens and closes a manager. The process must be controlled.
func examineNew(open func() core.Manager) (s specimen, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case sched.Undecided:
			err = fmt.Errorf("%w: %s", ErrNoVerdict, p)
		default:
			panic(p)
		}
	}()
	sched.Reset()
	m := open()
	defer closeManager(m)
	return specimen{traitsOf(m), core.MaxOpen(m), sched.Unscheduled(m), open}, nil
}

// closeManager reports whether Close has returned. As in [lifecycle.Close], it need not.
func closeManager(m core.Manager) bool {
	closer := lifecycle.Closer(m)
	return closer == nil || sched.Sequential(closer) == nil
}

// lacks returns what the managers would need to run s.
func (m specimen) lacks(s *script) []string {
	lacks := m.have.lacks(s.needs)
	if m.SessionsOnly {
		if lacks = m.have.lacks(s.needs & knowsCSNs); !s.onlySessions() {
			lacks = []string{format.PlainCalls}
		}
	}
	if len(lacks) == 0 && s.calls(follow.Err) && m.lacksLiveHolder() {
		lacks = []string{"core.LiveHolder"}
	}
	if s.mostOpen() > m.maxOpen || m.SessionsOnly && s.exceedsSlots(m.maxOpen) {
		lacks = append(lacks, fmt.Sprintf("room for more than %d open transactions", m.maxOpen))
	}
	return lacks
}

func (s *script) calls(op follow.Op) bool {
	return slices.ContainsFunc(slices.Concat(s.setup, slices.Concat(s.threads...), s.end), func(st step) bool { return st.Op == op })
}

// lacksLiveHolder asks a guard, because no type of the manager tells. If that fails, the search will show why.
func (m specimen) lacksLiveHolder() (lacks bool) {
	sched.Reset()
	sched.Sequential(func() {
		manager := m.open()
		g := manager.(core.Retainer).Retain(core.None)
		lacks = errors.Is(g.Err(), errors.ErrUnsupported)
		g.Release()
		if closer := lifecycle.Closer(manager); closer != nil {
			closer()
		}
	})
	return lacks
}

// mostOpen bounds the transactions that are open at once.
func (s *script) mostOpen() (most int) {
	open := map[int]bool{}     // by variable
	latest := map[string]int{} // by session, which has only one transaction at a time
	steps := slices.Concat(s.setup, slices.Concat(s.threads...), s.end)
	end := len(steps) - len(s.end)
	for i, st := range steps {
		if i == end {
			for _, done := range steps[:end] {
				if done.via.session != "" && (done.Op == follow.Commit || done.Op == follow.Rollback) {
					delete(open, done.args[0].v)
				}
			}
		}
		switch alone := i < len(s.setup) || i >= end; {
		case st.Op.Allocates():
			if previous, ok := latest[st.via.session]; ok && st.via.session != "" {
				delete(open, previous)
			}
			latest[st.via.session] = st.Dst
			most = max(most, len(open)+1)
			if st.Op == follow.Begin || !alone {
				open[st.Dst] = true
			}
		case alone && (st.Op == follow.Rollback || st.Op == follow.Commit && s.needs&serializes == 0):
			delete(open, st.args[0].v)
		}
	}
	return most
}

// Operations returns the names of the operations of a [Program] that the managers support.
// A [core.SessionsOnly] supports those of a session, lookups and OldestRequired.
func Operations(open func() core.Manager) (names []string, err error) {
	defer sched.Control()()
	m, err := examineNew(open)
	for op, o := range operations {
		supported := o.needs&^m.have == 0
		if m.SessionsOnly && o.needs&knowsCSNs == 0 {
			supported = slices.Contains(sessionsOnlyOps, follow.Op(op))
		}
		if supported {
			names = append(names, operationNames[op])
		}
	}
	return names, err
}
