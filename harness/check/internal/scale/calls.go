package scale

import (
	"xidlab/core"
	"xidlab/internal/calllog"
)

// A moment places a call among the others. A phase makes too many calls to record them all.
type moment struct{ time, begun int64 }

func (p *phase) now() moment { return moment{p.clock.Add(1), p.begun.Load()} }

// broken takes the timestamps of a failure. For an engine with xids, it names the mark and the horizon instead.
func (p *phase) broken(promise calllog.Promise, got, other uint64, mark, horizon core.Xid) *calllog.Failure {
	if p.engine.HasXids() {
		return &calllog.Failure{Promise: promise, Style: p.engine.Style, Got: uint64(horizon), Other: uint64(mark)}
	}
	return &calllog.Failure{Promise: promise, Got: got, Other: other}
}

// withCalls adds the engine's calls to a failure that r has found in a lookup of v. A failure blames its first two
// calls, so the calls that only give the context are deferred.
func (r *reader) withCalls(f *calllog.Failure, v *version, mark core.Xid, visible bool) *calllog.Failure {
	if r.engine == nil || !r.ordered {
		return f
	}
	add := func(m calllog.Method, at moment, value uint64) {
		c := r.engine.Call(m, value, r.csn(), visible)
		c.Called, c.Returned, c.Begun = at.time, at.time, at.begun
		if m == calllog.Commit && !r.engine.HasXids() {
			if c.Applied = r.now().time; v.called.Load() <= r.lastCalled && f.Promise == calllog.SeesOnlyApplied {
				c.Returned = calllog.Never
			}
		}
		f.Calls = append(f.Calls, c)
	}
	if r.oldWriter != nil && r.oldWriter.began.begun < v.began.begun-1 { // v is not one of the two
		defer add(calllog.Begin, r.oldWriter.began, uint64(r.oldWriter.mark))
	}
	if f.Promise == calllog.KeepsOpenReader || f.Promise == calllog.KeepsActive {
		add(calllog.Discardable, *r.horizonRose.Load(), f.Got)
	}
	switch {
	case f.Promise == calllog.KeepsActive:
		add(calllog.Begin, v.began, uint64(mark))
		return f
	case r.engine.HasXids():
		add(calllog.Sees, r.now(), uint64(mark))
		defer add(calllog.StartRead, r.started, r.csn())
		defer add(calllog.Begin, v.began, uint64(mark))
	default:
		add(calllog.StartRead, r.started, r.csn())
	}
	if v.aborted {
		add(calllog.Abort, v.ended, uint64(mark))
	} else if v.called.Load() != 0 {
		add(calllog.Commit, v.ended, uint64(mark))
	}
	return f
}
