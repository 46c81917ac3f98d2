package linear

import (
	"xidlab/harness/check/internal/history"
)

// A Stream checks a history that need not fit in memory, one window at a time. It
// ends a window where no operation is running, apart from those that never
// return, so every operation of a window precedes those of the next.
//
// It carries this state between windows: the active transactions, the outcomes of
// the others (one byte per Xid), the allocator's bound, the highest horizon,
// pins, protected snapshots with their invisible sets, and unreturned calls. Other
// snapshots are kept for one more window. A Stream therefore misses some
// violations that [Check] finds: a wrong Lookup in an older snapshot, a second
// Release in a later window, an old snapshot's visibility of transactions that
// finished in its own window, and a wrong PinCount of an Xid pinned in an earlier
// window. In an unordered manager, it usually finds an ErrTooOld without a reason only
// in the first window. If operations always overlap, the whole history is one window.
//
// A Stream is not safe for concurrent use.
type Stream struct {
	head    history.Header
	limit   int
	window  history.History
	places  []int // of the window's operations, in the history
	past    *past
	latest  int64 // the last return in the window
	count   int
	verdict Verdict
}

// WindowSize is the minimum number of operations in a window of a Stream.
const WindowSize = 1 << 18

// NewStream starts checking a history with the given header.
func NewStream(h history.Header) *Stream { return newStream(h, WindowSize) }

func newStream(h history.Header, limit int) *Stream {
	return &Stream{head: h, limit: limit, window: history.History{Header: h}, past: newPast(), latest: first}
}

// Add adds the next operation, in call order, and keeps a reference to the
// operation's slices. It returns false once a violation has been found, and then
// ignores further operations.
func (s *Stream) Add(o *history.Op) bool {
	if s.verdict.Violation != nil {
		return false
	}
	if len(s.window.Ops)-s.past.carried >= s.limit && s.latest < o.Call-2*s.head.Skew {
		s.cut(true)
	}
	s.window.Ops = append(s.window.Ops, *o)
	s.places = append(s.places, s.count)
	s.count++
	if !o.IsPending() {
		s.latest = max(s.latest, o.Return)
	}
	return s.verdict.Violation == nil
}

// Verdict checks the remaining operations and returns the verdict on the whole
// history. The stream must not be used afterwards.
func (s *Stream) Verdict() *Verdict {
	if s.verdict.Violation == nil && len(s.window.Ops) > s.past.carried {
		s.cut(false)
	}
	return &s.verdict
}

// Windows returns how many windows have been checked.
func (s *Stream) Windows() int { return s.verdict.Windows }

func (s *Stream) cut(more bool) {
	c := newChecker(&s.window, s.past)
	c.more = more
	c.places = s.places
	s.verdict.Windows++
	s.verdict.Ops += len(s.window.Ops) - s.past.carried
	s.verdict.Violation = c.run()
	s.verdict.Undecided += c.undecided
	if s.verdict.Violation != nil {
		return
	}
	var ops []history.Op
	s.past, ops, s.places = c.carry(s.places)
	s.window.Ops = append(make([]history.Op, 0, s.limit+len(ops)), ops...)
	s.latest = first
}
