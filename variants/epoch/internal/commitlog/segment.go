package commitlog

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/status"
)

// A Segment covers a range of consecutive xids. It has either an array of their status words or,
// once compacted, a summary. Compaction makes a new Segment, so older directories keep the array.
type Segment struct {
	array   []status.Cell                   // nil if compacted
	first   core.Xid                        // the first xid; set only if there is an array
	initial status.Word                     // the word of an xid that no thread has touched
	reused  atomic.Bool                     // the array has started its next generation, in another segment; see reuse.go
	merged  uint8                           // the segment stands for 1<<merged segments; see merge.go
	summary *summary                        // nil unless compacted
	scan    *scan                           // nil if compacted
	owners  atomic.Pointer[[]atomic.Uint64] // a bit for each xid that NoteOwner was given; nil if there is none
}

// newSegment returns a segment for an array whose cells all hold the given initial word.
func newSegment(array []status.Cell, initial status.Word) *Segment {
	both := new(struct { // one allocation holds both parts
		Segment
		progress scan
	})
	both.array, both.initial, both.scan = array, initial, &both.progress
	return &both.Segment
}

func newCompacted(sum summary) *Segment {
	both := &struct { // one allocation holds both parts
		Segment
		value summary
	}{value: sum}
	both.summary = &both.value
	return &both.Segment
}

// Has reports whether s, which may be nil, has an array with the word of x.
func (s *Segment) Has(x core.Xid) bool { return s != nil && uint64(x-s.first) < uint64(len(s.array)) }

// BlockCell is [Log.Cell] for blocks of more than one xid, where the stride is 1.
func (s *Segment) BlockCell(x core.Xid) *status.Cell { return &s.array[x-s.first] }

// TryBegin begins x if s, which may be nil, has its word and no thread has touched that. Blocks must have several xids.
func (s *Segment) TryBegin(x core.Xid) bool {
	return s.Has(x) && s.BlockCell(x).CompareAndSwap(uint64(s.initial), uint64(s.initial.Begun()))
}

// noteOwner does the work of [Directory.NoteOwner] if s, which may be nil, has the word of x.
func (s *Segment) noteOwner(x core.Xid) {
	if !s.Has(x) {
		return
	}
	if s.owners.Load() == nil {
		s.owners.CompareAndSwap(nil, new(make([]atomic.Uint64, (len(s.array)+63)/64)))
	}
	word := &(*s.owners.Load())[(x-s.first)/64]
	for old := word.Load(); !word.CompareAndSwap(old, old|1<<((x-s.first)%64)); old = word.Load() {
	}
}

// IsOwner reports whether s, which may be nil, has recorded NoteOwner(x).
func (s *Segment) IsOwner(x core.Xid) bool {
	if !s.Has(x) {
		return false
	}
	bits := s.owners.Load()
	return bits != nil && (*bits)[(x-s.first)/64].Load()>>((x-s.first)%64)&1 != 0
}

// Initial returns the Reserved word of an xid in s that no thread has touched.
func (s *Segment) Initial() status.Word { return s.initial }

// Reused reports whether the array of s was reused, so that a word loaded from it may belong to another xid. In that
// case all xids of s have finished, and the current directory has their outcomes (I13). s may be nil.
func (s *Segment) Reused() bool { return s != nil && s.reused.Load() }

func (s *Segment) compacted() bool { return s.summary != nil }

// hasCSNs reports whether s has an array or a frame, and so can still shrink.
func (s *Segment) hasCSNs() bool { return s.array != nil || s.summary.frame != nil }

// bitmapOnly reports whether s, which may be nil, has dropped its CSNs. No guard is older than any of them.
func (s *Segment) bitmapOnly() bool { return s != nil && s.compacted() && s.summary.frame == nil }

// lacksAbort reports whether s was dropped, or is compacted and has no abort of x.
func (s *Segment) lacksAbort(x core.Xid, shift uint) bool {
	return s == nil || s.summary != nil && !s.summary.aborted.has(s.position(x, shift))
}

// position returns the position of x in the summary of s.
func (s *Segment) position(x core.Xid, shift uint) uint64 {
	return uint64(x) & (1<<((shift+uint(s.merged))&63) - 1)
}

// A summary is what remains of a segment whose transactions have all finished, apart from the [long] ones.
//
// While a guard is older than one of their CSNs, the summary keeps all words, compressed in a frame. After that,
// guards need only the set of aborts. An unguarded snapshot may be older, but still gets an answer if its CSN is
// below min or at least max.
//
// A prune's rule selects aborts by CSN, so the frame also stays while a rule covers one of the aborts. Without a
// frame, lastAbort serves as the CSN of every abort, which changes no answer. The rules that existed when the
// frame was dropped covered none of the aborts, and a larger CSN cannot change that. Every later rule has a
// LastAbort of at least lastAbort.
type summary struct {
	aborted   bitmap    // the aborts that no sweep has removed; nil if there are none
	frame     *frameRef // nil once no guard and no rule needs the CSNs
	min, max  uint64    // the smallest CSN of a commit, and the largest CSN of a commit or abort
	lastAbort uint64    // the largest CSN of an abort
}

// word returns the status word at a position. A commit whose CSN was dropped gets CSN 0.
func (sum *summary) word(position uint64) status.Word {
	if f := sum.frame.load(); f != nil {
		if w := f.word(position); w.State() != status.Aborted || sum.aborted.has(position) {
			return w
		}
	} else if sum.aborted.has(position) {
		return status.New(status.Aborted, sum.lastAbort)
	}
	return status.New(status.Committed, 0)
}

// visible reports whether a snapshot at csn sees the xid at this position, which must not be in sum.aborted. The
// snapshot may be older than the summary; known is false if it is too old for an answer.
func (sum *summary) visible(position, csn uint64) (yes, known bool) {
	if f := sum.frame.load(); f != nil {
		w := f.word(position)
		// A word that is Aborted in the frame but missing from sum.aborted was pruned, at a CSN
		// that is no longer known.
		return w.CSN() <= csn, w.State() != status.Aborted
	}
	return csn >= sum.max, csn >= sum.max || csn < sum.min
}

// A frameRef points to the frame of one summary. The compaction that drops the frame clears the pointer, so that old
// snapshots do not keep the frame alive. Their lookups then use the bitmap, as newer snapshots do.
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
