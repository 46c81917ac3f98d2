package stall

import (
	"fmt"

	"xidlab/core"
	"xidlab/internal/catalog"
	"xidlab/internal/sched"
)

// checkLateWork adds a finding if the call changes the manager's memory after it has allocated
// its xid. The Go GC may reschedule a goroutine at each allocation, and the xid would hold the
// horizon for all of these waits.
func (s scenario) checkLateWork(r *Result) error {
	var first *sample // at the first stall with an xid
	for write := 1; ; write++ {
		got, err := s.sampleAt(write)
		switch {
		case err != nil || !got.stalled:
			return err
		case !got.allocated:
		case first == nil:
			first = &got
		case got.bytes != first.bytes:
			r.add(Finding{WorksLate, s.op.Name, s.state.Name, "nothing", s.call, got.point,
				fmt.Sprintf("%d bytes, but %d when the xid was allocated at step %d", got.bytes, first.bytes, first.point.Step)})
			return nil
		}
	}
}

// A sample is the state of the manager at a stall.
type sample struct {
	stalled   bool
	point     sched.StallPoint
	allocated bool // PeekNext has moved, and the call holds no lock that it needs
	bytes     int
}

func (s scenario) sampleAt(write int) (got sample, err error) {
	p := sched.NewPacer()
	defer p.Close()
	defer func() {
		if failure := recover(); failure != nil {
			if _, blocked := failure.(sched.Stuck); !blocked { // check reports that
				err = fmt.Errorf("panic: %v", failure)
			}
		}
	}()
	f := catalog.NewFixture(s.open(), stateSize)
	s.state.Build(f)
	var before core.Xid
	got.point, got.stalled = p.Stall(write, func() func() {
		call := s.prepare(f, false)
		before = f.PeekNext()
		return call
	})
	t := otherThread{p: p, f: f}
	t.do("PeekNext", func() { got.allocated = f.PeekNext() != before })
	got.bytes, err = reachableBytes(f.Manager)
	return got, err
}
