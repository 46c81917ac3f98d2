package commitlog

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// reuse prepares the arrays of segments that have left the directory for their next generation.
//
// Old snapshots and stalled threads may still hold these segments. A grace period would protect
// them, but cost every reader a store and a fence. Instead, the generations cannot be confused:
//
//	I13 No unfinished word is the same in two generations of an array. The old Segment is
//	    marked as reused after it has left the directory, and before the array is refilled.
//
// The new generation's words start with a lower bound b, taken from Clock.Fence. The old generation's CSNs are at most
// b, and its lower bounds are strictly below b. So a CAS that expects an old word fails.
//
// A reader checks Reused after it has loaded a word. If Reused is false, the word was of the old generation. Otherwise
// the reader turns to the current directory. Only the answer "visible" needs no check: every CSN of the new generation
// is above b, and so above the reader's snapshot.
func (l *Log) reuse(freed []*Segment) {
	// A checkpoint that starts after this load has a directory without these segments.
	if !l.recycle || l.checkpoints.Load() != 0 {
		return
	}
	var initial status.Word
	for _, s := range freed {
		if l.spares.Load().len() == l.Thresholds.Spares {
			return
		}
		if s.scan.moved.Load() != nil {
			continue // I24
		}
		if initial == 0 {
			initial = status.New(status.Reserved, l.clock.Fence())
		}
		if invariants.Enabled {
			s.checkGeneration(initial)
		}
		s.reused.Store(true)
		// Leave the array to the Go GC if a sweep may still write to it. A sweep that starts later sees Reused.
		if s.scan.sweeps.Load() != 0 {
			continue
		}
		fill(s.array, initial)
		l.putSpare(newSegment(s.array, initial))
	}
}

// fill sets every cell to w. Plain stores suffice: a thread that sees any of them also sees that the old Segment is
// marked as reused (I13), and putSpare publishes the array only afterwards.
func fill(array []status.Cell, w status.Word) {
	for i := range array {
		atomic.StorePlain(&array[i], uint64(w))
	}
}

// checkGeneration panics unless every word of s is finished, at a CSN that is at most the next generation's lower bound
// and, in a reused array, above this generation's (I13).
func (s *Segment) checkGeneration(next status.Word) {
	for i := range s.array {
		w := status.Word(s.array[i].Load())
		if w.Unfinished() || w.CSN() > next.CSN() || w.CSN() <= s.initial.CSN() && s.initial != 0 {
			panic("epoch: a reused array has a word that is unfinished or of another generation")
		}
	}
}

// SuspendReuse leaves freed arrays to the Go GC until ResumeReuse. A snapshot that is captured in
// between cannot become too old, and unlike a guard it holds back no horizon.
func (l *Log) SuspendReuse() { l.checkpoints.Add(1) }

// ResumeReuse undoes one SuspendReuse.
func (l *Log) ResumeReuse() { l.checkpoints.Add(-1) }

func (l *Log) Recycles() bool { return l.recycle }

// A spare is a node in the stack of segments that are ready to be installed. Each node is pushed only
// once, so the CAS that pops it has no ABA problem.
type spare struct {
	s     *Segment
	next  *spare
	depth int
}

func (p *spare) len() int {
	if p == nil {
		return 0
	}
	return p.depth
}

// putSpare pushes s, which no other thread has seen, unless the stack is full.
func (l *Log) putSpare(s *Segment) {
	for {
		top := l.spares.Load()
		if top.len() == l.Thresholds.Spares || l.spares.CompareAndSwap(top, &spare{s, top, top.len() + 1}) {
			return
		}
	}
}

// takeSegment returns a spare segment, or a new one if there is none.
func (l *Log) takeSegment() *Segment {
	for top := l.spares.Load(); top != nil; top = l.spares.Load() {
		if l.spares.CompareAndSwap(top, top.next) {
			l.tally.Add(counter.SegmentsReused, 1)
			return top.s
		}
	}
	return l.makeSegment()
}

func (l *Log) makeSegment() *Segment {
	l.tally.Add(counter.SegmentsMade, 1)
	return newSegment(make([]status.Cell, 1<<l.shift), 0)
}

// A segmentSource supplies new segments to one call of Extend. If Extend's CAS fails, the retry gets the same ones.
type segmentSource struct {
	log      *Log
	segments []*Segment
	used     int
}

// segment returns a new segment with the given first xid. A segment that overlaps a gap never gets a reused array: the
// gap's CSN will be written to its words, and may be below such an array's initial lower bound (I13).
func (src *segmentSource) segment(d *Directory, first core.Xid) *Segment {
	if g := d.gapFrom(first); g != nil && g.start()>>d.shift <= first>>d.shift {
		return src.log.makeSegment()
	}
	if src.used == len(src.segments) {
		src.segments = append(src.segments, src.log.takeSegment())
	}
	src.used++
	return src.segments[src.used-1]
}

// release turns the unused segments into spares.
func (src *segmentSource) release() {
	for _, s := range src.segments[src.used:] {
		src.log.putSpare(s)
	}
}
