package commitlog

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/status"
)

// A step is a short range of xids that replay commits in their status words, like ordinary transactions. Unlike a [gap],
// it changes no directory and allocates nothing. It holds the first xid, and in the low bits the number of further ones.
//
// For example, the next xid is 10, and replay observes 12:
//
//  1. It publishes the step from 10 to 12, and then moves the allocator to 13 by a CAS that also sets a flag.
//  2. It commits the three words, and clears the flag.
//
// The replay takes effect at that CAS. In between, the words look like those of reserved xids. So whoever finds the flag
// commits the words first, and nobody waits:
//
//	I25 A thread completes the step that is under way before it relies on the allocator's position:
//	    to capture a snapshot, to call a Reserved word allocated, or to seal one.
//
// The words need not share a CSN, because no snapshot is captured between the first and the last.
type step uint64

const stepBits = 4

// StepOver commits the unallocated xids from the allocator's position p up to and including the given one. The directory
// covers them, and they are at most Thresholds.Step. It fails if the allocator has left p. The caller holds the
// maintenance mutex.
func (l *Log) StepOver(p allocator.Position, last core.Xid) bool {
	s := step(p.Xmax()<<stepBits | (last - p.Xmax()))
	l.step.Store(uint64(s)) // before the flag is set, so that a thread that finds the flag can complete s
	if !l.xids.Step(p, last) {
		return false
	}
	l.commitStep(s)
	l.xids.EndStep()
	return true
}

// PeekNext returns the first xid that is not allocated, after it has completed any step below that (I25).
// It passes a function so that it can be inlined; see clock.Clock.
func (l *Log) PeekNext() core.Xid { return l.peekNext((*Log).CompleteStep) }

func (l *Log) peekNext(complete func(*Log, allocator.Position)) core.Xid {
	p := l.xids.Load()
	complete(l, p)
	return p.Xmax()
}

// CompleteStep completes the step that was under way at the allocator's position p, if there was one.
func (l *Log) CompleteStep(p allocator.Position) {
	if p.Stepping() {
		l.helpStep()
	}
}

func (l *Log) helpStep() {
	// A later step may have failed, and its xids then belong to a Begin. But no step recurs, and none is published while
	// the flag is set. So s has moved the allocator if it is still there after the flag was seen again.
	if s := l.step.Load(); l.xids.Load().Stepping() && l.step.Load() == s {
		l.commitStep(step(s))
	}
}

func (l *Log) commitStep(s step) {
	first := core.Xid(s >> stepBits)
	for x := first; x <= first+core.Xid(s&(1<<stepBits-1)); x++ {
		if in := l.Cached(x); in.Has(x) { // I13: in a reused array, no word equals in.initial
			if _, ok := status.Decide(l.Cell(in, x), in.initial, status.Committed, l.clock); ok {
				continue
			}
		}
		for _, c, w := l.Load(x); w.Unfinished(); _, c, w = l.Load(x) {
			if _, ok := status.Decide(c, w, status.Committed, l.clock); ok {
				break
			}
		}
	}
}
