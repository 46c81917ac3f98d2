package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A segment holds the words of 1<<shift consecutive xids; or, collapsed, what is
// left to know about them (see outcome). It is a header of an array that may
// belong to several segments, one after the other.
//
// # Reuse
//
// An array is used again at once, while others still hold the header by which
// they know it: a snapshot, whose directory is never too old for it, or an
// operation that stands still. There is no grace period, since none of them can
// take the words of the array's new life for those of the former one:
//
// Whoever writes, by a compare-and-swap from a word that it has loaded, fails. The
// words of the new life begin as fresh, reserved with a bound b that is a fence of
// the clock, drawn when all of the former life was decided. So every number of the
// former life is at most b, a bound in it was below b, and every number of the new
// life is b at least, a decided one above b: no word that can still change is ever
// the same in both (I13).
//
// Whoever reads looks at retired afterwards. The directory without the header is
// installed first, then retired is set, then the array is filled: so a reader who
// has loaded a word of the new life finds the header retired, and the outcome of x
// in the current directory. If retired is not set, the word was of the former
// life, as of when it was loaded. There is one answer that needs no such look:
// "included", since the numbers of the new life are above b, and every snapshot
// that has the header was captured before b was drawn.
type segment struct {
	words   []atomic.Uint64 // nil: collapsed
	first   core.Xid        // of one with words; set before it is installed
	fresh   word            // of an xid that nobody has touched
	retired atomic.Bool     // the array has been given to another segment
	fused   uint8           // logarithm of the number of segments that it stands for, see directory.fuse
	outcome *outcome        // of a collapsed one
	scan    *scan           // of one with words
}

// place returns the place of x in s, of a log with segments of 1<<shift xids.
func (s *segment) place(x core.Xid, shift uint) uint64 {
	return uint64(x) & (1<<((shift+uint(s.fused))&63) - 1)
}

// newSegment returns a segment with an array that is filled with fresh.
func newSegment(words []atomic.Uint64, fresh word) *segment {
	var s struct {
		segment
		scan scan
	}
	s.segment.words, s.fresh, s.segment.scan = words, fresh, &s.scan
	return &s.segment
}

// newCollapsed returns a segment with this outcome, in one allocation.
func newCollapsed(o outcome) *segment {
	s := &struct {
		segment
		outcome outcome
	}{outcome: o}
	s.segment.outcome = &s.outcome
	return &s.segment
}

// stride spreads consecutive xids of an ordered manager, which concurrent
// transactions tend to have, over different cache lines: the slot of x is
// x*stride modulo the segment. It is odd, so that is a permutation, and more than
// a line's eight words. (See docs/epoch.md for what it gains.) The xids of one
// block belong together: there it is 1.
const stride = 73

// cell returns the word of x, which lies in s; nil if s has no words, or is nil.
func (s *segment) cell(x core.Xid, stride uint64) *atomic.Uint64 {
	if s == nil {
		return nil
	}
	if i := uint64(x) * stride & uint64(len(s.words)-1); i < uint64(len(s.words)) {
		return &s.words[i]
	}
	return nil
}

// collapsed reports whether nothing but an outcome is left of s.
func (s *segment) collapsed() bool { return s.outcome != nil }

// passed reports whether every guard has reached what s, which may be nil, holds.
func (s *segment) passed() bool {
	return s != nil && s.collapsed() && s.outcome.frame == nil
}

// reused reports whether a word that was loaded from s may be another xid's. Then
// the xid has been decided, and the current directory knows how.
func (s *segment) reused() bool { return s != nil && s.retired.Load() }

// unfinal reports whether s has CSNs that compaction can give up: in an array or a frame.
func (s *segment) unfinal() bool { return s.words != nil || s.outcome.frame != nil }

// An outcome is what is kept of a segment in which everything is decided.
//
// As long as a guard can tell its numbers apart that is its words, in a frame: they
// answer as they did in an array. As soon as every guard has reached the numbers,
// who has aborted is all there is to know; and segments without aborts are not kept
// at all. Snapshots that are taken later have reached all these numbers. Of those
// that are older, and not guarded, min and max let some be answered whose words are
// gone.
//
// A rule selects aborts by their CSNs, so the frame also stays while a rule covers one of them.
// Without a frame, lastAbort stands for the CSN of each: the rules of that time covered none,
// and so cover none at a larger CSN, and later rules reach beyond lastAbort.
type outcome struct {
	aborted   bitmap    // until a sweep removes them; nil if there are none
	frame     *frameRef // the words; nil as soon as no guard can tell the numbers apart
	min, max  uint64    // numbers from which its xids count as committed; max, also of rollbacks
	lastAbort uint64    // the largest CSN of an abort
}

// word returns what the log would say about the xid with this place in the segment. A commit whose
// CSN is dropped has CSN 0: every snapshot that asks has reached it.
func (o *outcome) word(place uint64) word {
	if f := o.frame.load(); f != nil {
		if w := f.word(place); w.tag() != aborted || o.aborted.has(place) {
			return w
		}
	} else if o.aborted.has(place) {
		return newWord(aborted, o.lastAbort)
	}
	return newWord(committed, 0)
}

// includes reports whether a snapshot at number at, which may be older than the outcome, includes
// the xid with this place, which is not in o.aborted; false, false if it is too old to say.
func (o *outcome) includes(place, at uint64) (yes, known bool) {
	if f := o.frame.load(); f != nil {
		w := f.word(place)
		return w.number() <= at, w.tag() != aborted // else a sweep has removed it, at a CSN that is lost
	}
	return at >= o.max, at >= o.max || at < o.min
}

// A frameRef leads to the frame of one outcome. The compaction that replaces the outcome by the same
// without a frame clears it, or every older snapshot would keep the frames of its directory alive.
// A thread with such a directory then reads what it would in the current one.
type frameRef struct{ atomic.Pointer[frame] }

func refTo(f *frame) *frameRef {
	r := new(frameRef)
	r.Store(f)
	return r
}

// load returns the frame, or nil if r is nil or cleared.
func (r *frameRef) load() *frame {
	if r == nil {
		return nil
	}
	return r.Load()
}
