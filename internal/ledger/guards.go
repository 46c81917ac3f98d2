package ledger

import (
	"container/heap"
	"math"
	"slices"
)

// Guards is the live guards of a manager. Those that arrive in the order of their
// instants form a list, the others a heap. The zero value is empty.
//
// Of all guards, only the oldest matters for the horizon: what a guard holds
// back is the smallest Xid that its snapshot hides and that has committed since,
// and a later snapshot hides no more than an earlier one.
type Guards[S any] struct {
	oldest, youngest *Guard[S]
	late             guardHeap[S]
}

// Spares are released guards, kept so that a manager does not allocate under its lock. The
// zero value is empty.
type Spares[S any] struct{ list []*Guard[S] }

// Put keeps g, which was removed from its list, if there is room.
func (s *Spares[S]) Put(g *Guard[S]) {
	if len(s.list) < MaxSpares {
		s.list = append(s.list, g)
	}
}

// Take returns a guard that can be inserted again and has its old State, or nil.
func (s *Spares[S]) Take() *Guard[S] {
	if len(s.list) == 0 {
		return nil
	}
	g := s.list[len(s.list)-1]
	s.list, g.retired, g.position = s.list[:len(s.list)-1], false, 0
	return g
}

// A Guard is one of the list, of which the manager knows a State beside. (The
// manager defines a type of its own by it, for the methods.)
type Guard[S any] struct {
	At    uint64 // the instant of the guard's snapshot
	State S

	retired        bool
	position       int32 // in the heap, from 1; 0 in the list
	older, younger *Guard[S]
}

// Unlisted returns a guard that counts as removed, for [Guards.Move] to enter.
func Unlisted[S any](state S) Guard[S] { return Guard[S]{State: state, retired: true} }

// Insert enters g, which is new or comes from [Spares.Take]. It costs O(1) for a new snapshot, otherwise O(log n).
func (l *Guards[S]) Insert(g *Guard[S]) {
	if l.youngest != nil && l.youngest.At > g.At {
		heap.Push(&l.late, g)
		return
	}
	g.older = l.youngest
	if g.older != nil {
		g.older.younger = g
	} else {
		l.oldest = g
	}
	l.youngest = g
}

// Remove takes out g, which was entered, at the cost of Insert. It reports false if
// that was done before.
func (l *Guards[S]) Remove(g *Guard[S]) bool {
	if g.retired {
		return false
	}
	g.retired = true
	if g.position > 0 {
		heap.Remove(&l.late, int(g.position)-1)
		return true
	}
	if g.older != nil {
		g.older.younger = g.younger
	} else {
		l.oldest = g.younger
	}
	if g.younger != nil {
		g.younger.older = g.older
	} else {
		l.youngest = g.older
	}
	g.older, g.younger = nil, nil
	return true
}

// Move gives g, which is entered or was removed, the instant at. It
// costs as much as Insert.
func (l *Guards[S]) Move(g *Guard[S], at uint64) {
	last := l.youngest
	switch {
	case last == g && g.At <= at:
		g.At = at
	case g.younger != nil && last.At <= at: // Remove and Insert within the list, without the calls
		if g.younger.older = g.older; g.older != nil {
			g.older.younger = g.younger
		} else {
			l.oldest = g.younger
		}
		g.At, g.older, g.younger = at, last, nil
		last.younger, l.youngest = g, g
	default:
		l.Remove(g)
		g.At, g.retired, g.position = at, false, 0
		l.Insert(g)
	}
}

// Oldest returns the guard of the smallest instant, or nil.
func (l *Guards[S]) Oldest() *Guard[S] {
	if len(l.late) > 0 && (l.oldest == nil || l.late[0].At < l.oldest.At) {
		return l.late[0]
	}
	return l.oldest
}

// All returns the guards in a new slice, in no particular order.
func (l *Guards[S]) All() []*Guard[S] {
	all := slices.Clone(l.late)
	for g := l.oldest; g != nil; g = g.younger {
		all = append(all, g)
	}
	return all
}

// Since returns the instant of the oldest guard, or one after everything.
func (l *Guards[S]) Since() uint64 {
	since := uint64(math.MaxUint64)
	if l.oldest != nil {
		since = l.oldest.At
	}
	if len(l.late) > 0 {
		since = min(since, l.late[0].At)
	}
	return since
}

// A guardHeap implements [heap.Interface], oldest first.
type guardHeap[S any] []*Guard[S]

func (h guardHeap[S]) Len() int           { return len(h) }
func (h guardHeap[S]) Less(i, j int) bool { return h[i].At < h[j].At }

func (h guardHeap[S]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].position, h[j].position = int32(i+1), int32(j+1)
}

func (h *guardHeap[S]) Push(x any) {
	g := x.(*Guard[S])
	*h = append(*h, g)
	g.position = int32(len(*h))
}

func (h *guardHeap[S]) Pop() any {
	n := len(*h) - 1
	g := (*h)[n]
	(*h)[n] = nil
	*h = (*h)[:n]
	if Oversized(n, cap(*h)) {
		*h = append(guardHeap[S](nil), *h...)
	}
	return g
}
