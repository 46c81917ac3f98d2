package ledger

import (
	"math/bits"

	"xidlab/core"
)

// Aborts is the set of the Xids of one [Class] that have rolled back. Every operation costs
// O(log n) amortised for each Xid that it adds, forgets or returns.
//
// A forgotten Xid counts as committed from then on. It leaves at once, unless a
// younger guard lives that knew it as aborted: then it stays, marked, until
// that guard is released. Of what has left, only the last instant and the
// largest Xid are kept: from these a snapshot knows that it cannot know.
type Aborts struct {
	count   int      // of aborted
	lo, hi  core.Xid // its bounds
	class   Class
	aborted bitset // not forgotten
	writer  indexWriter

	// Each aborted Xid is in one of these, so that no prune revisits what it cannot forget.
	recent   journal // no prune called after the abort has run yet
	prunable bitset  // every prune still to run was called after the abort
	pinned   bitset  // a prune found it pinned

	lastRun uint64 // the instant of the last prune that has run

	stale        sortedMap[uint64] // forgotten and kept for a guard: the instant of forgetting
	expiring     journal           // the same, by that instant
	maxForgotten core.Xid
	lost         loss
}

// A loss summarises the forgotten Xids that have left: the last instant and the largest Xid.
type loss struct {
	at  uint64
	xid core.Xid
}

// covers reports whether x may have been forgotten after the instant at and have
// left, so that a snapshot of that instant cannot know whether it had aborted.
func (l loss) covers(x core.Xid, at uint64) bool { return at < l.at && x <= l.xid }

// NewAborts returns an empty set that keeps index up to date.
func NewAborts(class Class, index *Index) Aborts {
	return Aborts{lo: core.MaxXid + 1, class: class, writer: indexWriter{index: index}}
}

// Add enters x, which is not there. lastPrune is the instant of the last call of PruneAborted.
func (a *Aborts) Add(x core.Xid, lastPrune uint64) {
	w := a.class.word(x)
	a.count++
	a.lo, a.hi = min(a.lo, x), max(a.hi, x)
	a.aborted.add(w)
	if lastPrune == a.lastRun && len(a.recent.entries) >= maxRecent {
		a.prunable.add(w) // no prune waits, so every prune still to run is later than this abort
	} else {
		a.recent.push(w, lastPrune)
	}
	if !a.writer.add(w) {
		a.reindex()
	}
}

// Has reports whether x is there, forgotten or not. It only reads, as do
// Aborted, Skip, Bounds, Len, Stale, Pinned, AppendTo, Committed and RolledBack.
func (a *Aborts) Has(x core.Xid) bool {
	return x >= a.lo && a.aborted.intersects(a.class.word(x)) || a.Stale() && a.stale.get(x) != nil
}

// Aborted reports whether x counts as aborted by now.
func (a *Aborts) Aborted(x core.Xid) bool {
	if x < a.lo || x > a.hi || !a.writer.table.has(x) {
		return false
	}
	return x > a.maxForgotten || a.aborted.intersects(a.class.word(x))
}

// Skip returns an Xid of the class above x such that all between the two count as aborted.
// It passes a run of aborts one word at a time.
func (a *Aborts) Skip(x core.Xid) core.Xid {
	x += 1 << a.class.Shift
	w := a.class.word(x)
	if b := a.aborted.words.get(w.key); b != nil {
		x += core.Xid(bits.TrailingZeros64(^(*b >> bits.TrailingZeros64(w.bits)))) << a.class.Shift
	}
	return x
}

// Bounds returns the smallest and the largest Xid that count as aborted, or an empty range.
func (a *Aborts) Bounds() (lo, hi core.Xid) { return a.lo, a.hi }

// Len returns how many there are, those included that were forgotten.
func (a *Aborts) Len() int { return a.count + a.stale.len() }

// Stale reports whether a forgotten one is still there.
func (a *Aborts) Stale() bool { return a.stale.len() > 0 }

// AppendTo appends what counts as aborted by now to set, in ascending order.
func (a *Aborts) AppendTo(set core.XidSet) core.XidSet {
	for key, b := range a.aborted.words.all() {
		for x := range a.class.xids(word{key, b}) {
			set = append(set, x)
		}
	}
	return set
}

// Committed reports whether x, which had finished by the instant at, counted as
// committed then; or [core.ErrTooOld].
func (a *Aborts) Committed(x core.Xid, at uint64) (bool, error) {
	if forgotten := a.stale.get(x); forgotten != nil {
		return *forgotten <= at, nil
	}
	gone, err := a.RolledBack(x, at)
	return err == nil && !gone, err
}

// RolledBack reports whether x, which was active at the instant at, has rolled
// back by now; or [core.ErrTooOld], which may be said of an x that is active
// still, for the caller to know better.
func (a *Aborts) RolledBack(x core.Xid, at uint64) (bool, error) {
	switch {
	case a.Has(x):
		return true, nil // even if it was forgotten since
	case a.lost.covers(x, at):
		return false, core.ErrTooOld
	}
	return false, nil
}

// Forget forgets, at the instant at, what one of the prunes covers: what had aborted before
// it, below its bound, unpinned. It returns how many that were. Prunes come in the order of
// their instants. If guarded is true, the Xids stay until [Aborts.Drop].
func (a *Aborts) Forget(prunes []Prune, at uint64, pins *Pins, guarded bool) int {
	before := a.count
	for _, p := range prunes {
		a.lastRun = p.At
		for !a.prunable.empty() {
			below, _ := a.class.cut(a.prunable.at(a.prunable.words.first()), p.Below)
			if below.bits == 0 {
				break
			}
			a.prunable.remove(below)
			a.forget(a.withoutPinned(below, pins), at, guarded)
		}
		for a.recent.due(p.At - 1) {
			below, rest := a.class.cut(a.recent.pop().word, p.Below)
			if rest.bits != 0 {
				a.prunable.add(rest)
			}
			a.forget(a.withoutPinned(below, pins), at, guarded)
		}
	}
	if a.count == before {
		return 0
	}
	a.lo, a.hi = core.MaxXid+1, 0
	if s := &a.aborted; !s.empty() {
		a.lo, a.hi = a.class.min(s.at(s.words.first())), a.class.max(s.at(s.words.last()))
	}
	a.publishForgotten()
	a.shrinkIndex()
	return before - a.count
}

// withoutPinned moves the pinned Xids of w to a.pinned, and returns the others.
func (a *Aborts) withoutPinned(w word, pins *Pins) word {
	if pins.distinct == 0 {
		return w
	}
	for x := range a.class.xids(w) {
		if pins.Count(x) > 0 {
			one := a.class.word(x)
			a.pinned.add(one)
			w.bits &^= one.bits
		}
	}
	return w
}

func (a *Aborts) forget(w word, at uint64, guarded bool) {
	if w.bits == 0 {
		return
	}
	a.aborted.remove(w)
	a.count -= bits.OnesCount64(w.bits)
	a.maxForgotten = max(a.maxForgotten, a.class.max(w))
	if !guarded {
		a.lose(w, at)
		return
	}
	a.expiring.push(w, at)
	for x := range a.class.xids(w) {
		a.stale.insert(x, at)
	}
}

func (a *Aborts) lose(w word, at uint64) {
	a.lost = loss{max(a.lost.at, at), max(a.lost.xid, a.class.max(w))}
}

// LostSince reports whether an Xid that was forgotten after the instant at has left.
func (a *Aborts) LostSince(at uint64) bool { return at < a.lost.at }

// Pinned reports whether prunes skip some Xid until [Aborts.Unpin] names it.
func (a *Aborts) Pinned() bool { return !a.pinned.empty() }

// Unpin makes later prunes consider x again. While [Aborts.Pinned] is true, it must follow
// each removal of a pin.
func (a *Aborts) Unpin(x core.Xid) {
	if w := a.class.word(x); a.pinned.intersects(w) {
		a.pinned.remove(w)
		a.prunable.add(w)
	}
}

// Drop takes out what was forgotten by the instant until: that of the oldest
// guard, which knows it as committed.
func (a *Aborts) Drop(until uint64) {
	if !a.expiring.due(until) {
		return
	}
	for a.expiring.due(until) {
		e := a.expiring.pop()
		for x := range a.class.xids(e.word) {
			a.stale.remove(x)
		}
		a.lose(e.word, e.at)
	}
	a.shrinkIndex()
}
