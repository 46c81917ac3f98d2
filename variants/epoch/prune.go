package epoch

import (
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync/atomic"
)

// A prune decides, like a commit, at one number from when on a set of aborted
// xids counts as committed (I10). Its word is one of the log's: in progress
// with a bound, then forgotten with that number; or aborted, if a guard turned
// up that is older, and the condemned words are pardoned.
//
// The words of the set are condemned before the number is drawn. A reader at
// S >= the number that still saw "aborted" would otherwise say no, and then yes.
type prune struct{ word atomic.Uint64 }

// A deferral is a prune that waits for the guards announced at or below at. It
// covers what had aborted by then, below its bound.
type deferral struct {
	below core.Xid
	at    uint64
}

// PruneAborted walks the words below the bound, from the first that is not
// committed. Under a guard it is put on a list, which is 16 bytes a call.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.turn.Lock()
	defer m.turn.Unlock()
	forgotten, at, done := m.pruneNow(below)
	if !done {
		m.deferPrune(deferral{below, at})
	}
	return forgotten
}

// pruneNow prunes, if no guard lives. Otherwise the prune has to wait for those
// announced at or below at. It walks the words three times at most; a retry is O(1)
// after a reader's push, and reads the slots after a Retain. Caller has the turn.
func (m *Manager) pruneNow(below core.Xid) (forgotten int, at uint64, ok bool) {
	if at, blocked := m.blocked(); blocked {
		return 0, at, false
	}
	m.pruneDeferred() // the releases of those guards have forgotten this, not we
	r := m.roundUp(below)
	r.condemn(m.clock.fence())
	for ; ; r.startSweep() {
		w := r.prune.word.Load()
		at = m.clock.fence()
		if !m.guards.quiet.Load() { // a guard may have lived at the fence, the prune's instant
			m.waiting.Store(true) // its thread cannot cause another retry after its next Release
			if at, blocked := m.blocked(); blocked {
				r.pardon()
				r.end()
				return 0, at, false
			}
			continue
		}
		// What aborted before this fence is part of the prune. If more of it
		// turns up, it has been condemned after the fence: once more.
		if r.open && !r.sweeping && r.condemn(at) {
			continue
		}
		if r.execute(w, at) {
			break
		}
	}
	if m.waiting.Load() {
		m.waiting.Store(false)
	}
	forgotten = r.forgotten()
	r.end()
	m.trim()
	return forgotten, at, true
}

// blocked reports whether a guard lives. If so, one was captured at or below the fence
// at, and its Release will take the turn. If not, no guard is captured for as long as
// guards.quiet stays set: a Retain takes its slot before the scan, or sees the flag.
//
// A retry means that a guard has ended. Once waiting is set, a Release waits for the
// caller, so each thread causes two retries at most. Caller has the turn.
func (m *Manager) blocked() (at uint64, blocked bool) {
	for {
		if !m.guards.quiet.Load() {
			m.guards.quiet.Store(true)
		}
		if !m.guarded(never - 1) {
			return 0, false
		}
		m.waiting.Store(true)
		at = m.clock.fence()
		if m.guarded(at) { // see slot.Release
			return at, true
		}
	}
}

// deferPrune makes d wait. Caller has the turn.
//
// An older deferral is not merged into d even if d covers more and waits for the
// same guards: a snapshot from between the two may be retained yet.
func (m *Manager) deferPrune(d deferral) {
	u := m.upkeep.Write()
	u.deferred = append(u.deferred, d)
}

// pruneDeferred lets the prunes go on whose guards have gone, all at one number:
// they are part of the releases of these. Caller has the turn.
func (m *Manager) pruneDeferred() {
	u := m.upkeep.Write()
	n := 0 // those of the first n: a guard in the way of one is in the way of all later ones
	for n < len(u.deferred) && !m.guarded(u.deferred[n].at) {
		n++
	}
	if n == 0 {
		return
	}
	ready := u.deferred[:n]
	u.deferred = u.deferred[n:]
	if len(u.deferred) <= n {
		u.deferred = append([]deferral(nil), u.deferred...) // frees the array
	}
	r := m.roundUp(0)
	for _, d := range undominated(ready) {
		r.below = d.below
		r.condemn(d.at)
	}
	for !r.execute(r.prune.word.Load(), m.clock.fence()) {
	}
	// Not before: a Release that sees that nothing waits any more returns, and
	// what its guard kept must have been forgotten by then.
	m.waiting.Store(len(u.deferred) > 0)
	forgotten := r.forgotten()
	r.end()
	if forgotten > 0 {
		m.trim()
	}
}

// undominated returns, in reverse, the deferrals of which no later one covers
// more. Bounds mostly grow, and then that is the last.
func undominated(ds []deferral) (kept []deferral) {
	for _, d := range slices.Backward(ds) {
		if len(kept) == 0 || d.below > kept[len(kept)-1].below {
			kept = append(kept, d)
		}
	}
	return kept
}

// A roundUp collects the words of one prune, and the aborts in collapsed segments.
type roundUp struct {
	m        *Manager
	prune    *prune // by itself: it is kept until the next one, the cells are not
	below    core.Xid
	at       uint64              // what is condemned had aborted at this number or before
	cells    []*atomic.Uint64    // condemned
	before   map[uint64]*segment // collapsed segments of which some are, as they were
	places   int                 // condemned in these
	open     bool                // some word below may yet be found aborted by then, see condemn
	sweeping bool                // its sweep is in the directory
}

// forgotten returns how many xids the prune forgets.
func (r *roundUp) forgotten() int { return len(r.cells) + r.places }

// roundUp starts a prune. Caller has the turn.
func (m *Manager) roundUp(below core.Xid) roundUp {
	r := roundUp{m: m, prune: new(prune), below: below, cells: m.upkeep.Read().cells}
	m.prune.Store(r.prune)
	return r
}

// end hands the room for cells on to the next one, unless it is out of the
// ordinary. Caller has the turn.
func (r *roundUp) end() {
	const ordinary = 1 << 14
	r.endSweep()
	clear(r.cells) // they would keep what is collected
	if cap(r.cells) > ordinary {
		r.cells = nil
	}
	r.m.upkeep.Write().cells = r.cells[:0]
}

// condemn condemns what had aborted at number at or before, and is not pinned.
// It reports whether it found any. What is in progress is pushed: if it aborts
// after all, then above at. Then, and also if it has done so already, it is part
// of a prune whose number is drawn later still, and that is then open. So it is
// if more can begin below, or is about to (I4).
func (r *roundUp) condemn(at uint64) (found bool) {
	limit := min(r.below, r.m.PeekNext())
	r.at, r.open = max(r.at, at), limit < r.below
	d := r.m.dir.Load() // with all gaps: who adds one has the turn
	found = r.condemnCollapsed(d, limit, at)
	d.spans(d.settled, limit, true, nil, func(s *segment, x, end core.Xid) bool {
		switch {
		case s == nil:
			r.open = true
		case !s.collapsed():
			for ; x < end; x++ {
				found = r.condemnWord(x, s.cell(x, d.stride), at) || found
			}
		}
		return true
	})
	return found
}

// condemnWord is condemn, of x and its cell.
func (r *roundUp) condemnWord(x core.Xid, c *atomic.Uint64, at uint64) bool {
	w := word(c.Load())
	for w.unfinished() {
		r.open = true
		if r.m.raise(c, w, at) {
			return false
		}
		w = word(c.Load())
	}
	switch {
	case w.tag() != aborted || r.m.upkeep.Read().pins.Count(x) != 0:
	case w.number() > at:
		r.open = true
	default:
		// Only a prune changes a decided word. I10: the fence that gives the prune its
		// CSN makes this store visible first.
		atomic.StorePlain(c, uint64(newWord(condemned, w.number())))
		r.cells = append(r.cells, c)
		return true
	}
	return false
}

// condemnCollapsed condemns the aborts below limit in collapsed segments that are
// not pinned, and reports whether it found any. Their numbers are known if they are
// in a frame. If not, they need not be: what a prune has waited for, until now, has
// kept everything above its instant from losing them.
func (r *roundUp) condemnCollapsed(d *directory, limit core.Xid, at uint64) bool {
	var changes []change
	pins := &r.m.upkeep.Read().pins
	for i, s := d.next(uint64(d.settled)>>d.shift, false); s != nil && core.Xid(i<<d.shift) < limit; i, s = d.next(i+1, false) {
		if !s.collapsed() {
			continue
		}
		first, found := core.Xid(i<<d.shift), bitmap(nil)
		o, end := d.apart(s, first), min(uint64(limit-first), 1<<d.shift)
		for place := o.aborted.next(0, end); place < end; place = o.aborted.next(place+1, end) {
			if o.condemnedBy(place) != nil || pins.Count(first+core.Xid(place)) != 0 {
				continue
			}
			if f := o.frame; f != nil && f.word(place).number() > at {
				r.open = true
				continue
			}
			if found == nil {
				found = newBitmap(1 << d.shift)
			}
			found.add(place)
			r.places++
		}
		if found == nil {
			continue
		}
		if r.before == nil {
			r.before = map[uint64]*segment{}
		}
		// As it was before all of this prune, if it can still be pardoned: then it was
		// condemned at a fence after all that has collapsed, and nothing is found twice.
		r.before[i] = s
		var sentences []sentence
		if o.sentences != nil {
			sentences = slices.Clip(*o.sentences)
		}
		sentences = append(sentences, sentence{found, r.prune})
		o.sentences = &sentences
		changes = append(changes, change{i, &segment{outcome: &o}})
	}
	if len(changes) > 0 {
		r.m.update(func(d *directory) { d.replace(changes) })
	}
	return len(changes) > 0
}

// execute makes the prune take effect after the fence at, unless a reader has
// pushed since w was loaded from its word.
func (r *roundUp) execute(w uint64, at uint64) bool {
	sentenced := newWord(forgotten, at+1)
	if !r.prune.word.CompareAndSwap(w, uint64(sentenced)) {
		return false
	}
	if r.sweeping {
		r.condemn(at) // readers have taken these words for condemned already
	}
	if r.forgotten() > 0 {
		r.m.lost.Store(max(r.at, r.m.lost.Load())) // before they are
		r.m.forgot.Store(at + 1)
	}
	for _, c := range r.cells {
		if invariants.Enabled && word(c.Load()).tag() != condemned {
			panic("epoch: a condemned word has changed")
		}
		atomic.StorePlain(c, uint64(sentenced)) // until it is visible, readers ask the prune
	}
	return true
}

// pardon undoes what was condemned, in any order: no other prune begins until the
// turn is given up, and from this one's word, in progress or aborted, a reader
// learns the same.
func (r *roundUp) pardon() {
	r.prune.word.Store(uint64(newWord(aborted, 0)))
	for _, c := range r.cells {
		c.Store(uint64(newWord(aborted, word(c.Load()).number())))
	}
	var changes []change
	for _, i := range slices.Sorted(maps.Keys(r.before)) {
		changes = append(changes, change{i, r.before[i]})
	}
	if len(changes) > 0 {
		r.m.update(func(d *directory) { d.replace(changes) })
	}
}

// never is the number of a prune that has not happened.
const never = 1<<64 - 1

// number returns the number at which p forgets what it has condemned, or never, as
// yet.
func (p *prune) number() uint64 {
	if w := word(p.word.Load()); w.tag() == forgotten {
		return w.number()
	}
	return never
}

// sentence returns the number at which x is forgotten, whose word w, loaded from c
// in s, is condemned; or never, and then it has made sure that it is above at. It
// reports ok = false if w has changed and has to be loaded again.
func (m *Manager) sentence(x core.Xid, s *segment, c *atomic.Uint64, w word, at uint64) (number uint64, ok bool) {
	p := m.prune.Load()
	if c == nil {
		p = s.outcome.condemnedBy(uint64(x) & (1<<m.shift - 1))
	} else if word(c.Load()) != w || m.prune.Load() != p {
		return 0, false
	}
	// p was the current prune when w was there, and the ones before have left no
	// condemned word: so it is p that has condemned it.
	return m.verdict(p, at)
}

// verdict is sentence, for what p has condemned.
func (m *Manager) verdict(p *prune, at uint64) (number uint64, ok bool) {
	switch v := word(p.word.Load()); {
	case v.tag() == forgotten:
		return v.number(), true
	case v.unfinished():
		return never, m.raise(&p.word, v, at)
	}
	return never, true // pardoned; if it is condemned again, then by a prune that draws above at
}
