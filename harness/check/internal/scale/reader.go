package scale

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/horizon"
)

// A reader is a guard, or the snapshot of a transaction. It checks its own answers by five rules:
//
//  1. A commit that returned before Retain was called is visible.
//  2. A commit that was called after Retain returned is invisible.
//  3. The answer for a row never changes. So no commit is visible before it has stamped its row.
//  4. No horizon has passed an invisible row, and the vacuum's CSNs cover the guard.
//  5. An abort is invisible until the manager may forget it. A horizon may pass it unless it is pinned.
//
// A writer counts its Commit before the call and after the return. A reader loads the returns before its Retain,
// and the calls after it. A preemption can therefore only make a rule apply to fewer commits.
type reader struct {
	*session
	snap                     core.Snapshot
	owner                    core.Xid // None for a guard
	lastReturned, lastCalled int64
	started                  moment
	answers                  []answer
}

type answer struct {
	*version
	visible bool
}

func (s *session) startRead() *reader {
	r := &reader{session: s, lastReturned: s.returned.Load()}
	if s.engine != nil && s.engine.Style == calllog.SnapshotInBegin {
		s.begun.Add(1)
	}
	s.acquire(&s.guards, leastGuards, func() {
		var err error
		if s.owns {
			r.owner, err = s.Begin()
			r.snap = s.manager.Snapshot(r.owner)
		} else {
			r.snap, err = s.Retain()
		}
		must(err)
	})
	r.snap, r.lastCalled, r.started = r.snap.WithOwner(core.None), s.called.Load(), s.now()
	r.watch(s.committed(r.lastReturned).Load())
	return r
}

// csn is the timestamp of an engine's reader.
func (r *reader) csn() uint64 {
	_, _, _, _, csn := r.snap.Parts()
	return csn
}

// watch looks a row up now, and at each reread. v may be nil.
func (r *reader) watch(v *version) {
	if visible, ok := r.lookup(v); ok {
		r.answers = append(r.answers, answer{v, visible})
	}
}

func (r *reader) reread() {
	for _, a := range r.answers {
		if visible, ok := r.lookup(a.version); ok && visible != a.visible {
			mark := core.Xid(a.stamp())
			f := r.broken(calllog.SeesOnlyApplied, r.csn(), uint64(mark), mark, 0)
			r.fail("a reader's answer for a row has changed; "+
				"look for a commit that is published before it has been applied, or before an earlier one",
				r.withCalls(f, a.version, mark, visible))
		}
	}
}

func (r *reader) endRead() {
	r.reread()
	r.lookup(r.committed(r.lastReturned + 1).Load()) // a wrong horizon passes this row first
	end := r.Release
	if r.owns {
		end = r.Commit
	}
	r.guards.release(func() { must(end()) })
}

// fail adds the remedy if the reader is a transaction.
func (r *reader) fail(text string, inEngine *calllog.Failure) {
	if r.owns {
		text += "; " + horizon.Owner
	}
	r.phase.fail(text, inEngine)
}

// lookup reports false for ok if v is nil, or if there is no answer.
func (r *reader) lookup(v *version) (visible, ok bool) {
	if v == nil || v.aborted && !r.mustHide(v) {
		return false, false
	}
	v.latch.Lock()
	defer v.latch.Unlock()
	mark := v.mark
	visible, err := r.snap.Lookup(mark)
	called, returned := v.called.Load(), v.returned.Load() // after the lookup, so 0 also held during it
	h := core.Xid(r.highestHorizon.Load())
	fail := func(text string, promise calllog.Promise, got, other uint64) {
		r.fail(text, r.withCalls(r.broken(promise, got, other, mark, h), v, mark, visible))
	}
	tooHigh := func(what string, promise calllog.Promise) {
		fail(fmt.Sprintf("the horizon %d is above %d, which is %s; %s", h, mark, what, horizon.TooHigh),
			promise, uint64(h)-1, r.csn())
	}
	switch {
	case errors.Is(err, core.ErrTooOld) && r.horizon == nil: // the snapshot is not registered
	case err != nil:
		r.fail("a lookup through a live guard failed: "+err.Error(), nil)
	case !visible && returned != 0 && returned <= r.lastReturned:
		fail(fmt.Sprintf("a reader misses the commit of %d, which returned before the reader began", mark),
			calllog.SeesReturned, r.csn(), uint64(mark))
	case visible && v.aborted:
		fail(fmt.Sprintf("a reader sees %d, although no prune may have forgotten its abort", mark),
			calllog.HidesAborted, 0, 0)
	case visible && (called == 0 || called > r.lastCalled):
		fail(fmt.Sprintf("a reader sees %d, whose commit was not called before the reader began", mark),
			calllog.SeesOnlyCalled, uint64(mark), r.csn())
	case visible || mark >= h:
	case v.pinned:
		tooHigh("pinned", calllog.KeepsActive)
	case v.aborted:
	case called == 0:
		tooHigh("active", calllog.KeepsActive)
	default:
		tooHigh("invisible to an open reader", calllog.KeepsOpenReader)
	}
	return visible, err == nil
}

// mustHide reports whether the manager must still know that v has aborted. Of the designs with only sessions, that
// applies only to an engine whose aborted rows stay in place.
func (p *phase) mustHide(v *version) bool {
	if only, ok := core.AsSessionsOnly(p.manager); ok {
		engine, ok := only.Design.(interface{ Hides(aborted core.Xid) bool })
		return ok && engine.Hides(v.mark)
	}
	return v.pinned || v.mark >= p.pruned
}

func (p *phase) askHorizon() {
	if p.horizon != nil && p.highestHorizon.raise(int64(min(p.horizon(), core.MaxXid+1))) {
		p.horizonRose.Store(new(p.now()))
	}
}

// vacuum makes the calls by which a store decides what to remove.
func (r *reader) vacuum() {
	if r.askHorizon(); r.owns {
		r.manager.Snapshot(r.owner) // a later snapshot must not end the protection of the first
	}
	csn := r.csn()
	if q := core.SequencerOf(r.manager); q != nil && q.OldestCSN() > csn {
		r.fail(fmt.Sprintf("OldestCSN is above an open reader's CSN %d; %s", csn, horizon.TooHigh), nil)
	}
	if l := core.GuardListerOf(r.manager); l != nil {
		if csns, from := l.GuardCSNs(); csn < from && !slices.Contains(csns, csn) {
			r.fail(fmt.Sprintf("GuardCSNs lacks an open reader's CSN %d, so vacuum would remove its versions", csn),
				&calllog.Failure{Promise: calllog.ListsOpenReader, List: csns, Got: from, Other: csn})
		}
	}
}

// checkIdle runs after all sessions are closed.
func (p *phase) checkIdle() {
	mark := core.Xid(p.highestMark.Load())
	if p.horizon == nil || core.HorizonLags(p.manager) || mark == core.None || p.found.Load() != nil {
		return
	}
	if h := p.horizon(); h <= mark {
		p.report(finding{kind: lagging, text: fmt.Sprintf(
			"the horizon %d is not above the commit of %d, although all sessions are closed; %s",
			h, mark, horizon.TooLow), inEngine: p.broken(calllog.ReachesLatest, uint64(h)-1, uint64(mark), mark, h)})
	}
}
