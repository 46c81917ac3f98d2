package epoch

import (
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync/atomic"
)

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

	firstOpen core.Xid // where the last walk met the first such word
	done      core.Xid // the largest firstOpen of any walk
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
	r.firstOpen = limit
	p := r.m.upkeep.Read().pruned
	found = r.condemnRange(p.from, min(p.to, limit), at)
	found = r.condemnRange(p.below, limit, at) || found
	r.done = max(r.done, r.firstOpen)
	return found
}

// leaveOpen takes note that x may yet be found aborted.
func (r *roundUp) leaveOpen(x core.Xid) { r.open, r.firstOpen = true, min(r.firstOpen, x) }

// condemnRange is condemn, of the xids in [from, limit).
func (r *roundUp) condemnRange(from, limit core.Xid, at uint64) (found bool) {
	if from >= limit {
		return false
	}
	d := r.m.dir.Load() // with all gaps: who adds one has the turn
	from = max(from, d.settled)
	found = r.condemnCollapsed(d, from, limit, at)
	d.spans(from, limit, true, nil, func(s *segment, x, end core.Xid) bool {
		switch {
		case s == nil:
			r.leaveOpen(x)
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
		r.leaveOpen(x)
		if r.m.raise(c, w, at) {
			return false
		}
		w = word(c.Load())
	}
	switch {
	case w.tag() != aborted || r.m.upkeep.Read().pins.Count(x) != 0:
	case w.number() > at:
		r.leaveOpen(x)
	default:
		// Only a prune changes a decided word. I10: the fence that gives the prune its
		// CSN makes this store visible first.
		atomic.StorePlain(c, uint64(newWord(condemned, w.number())))
		r.cells = append(r.cells, c)
		return true
	}
	return false
}

// condemnCollapsed condemns the aborts of [from, limit) in collapsed segments that are
// not pinned, and reports whether it found any. Their numbers are known if they are
// in a frame. If not, they need not be: what a prune has waited for, until now, has
// kept everything above its instant from losing them.
func (r *roundUp) condemnCollapsed(d *directory, from, limit core.Xid, at uint64) bool {
	var changes []change
	pins := &r.m.upkeep.Read().pins
	for i, s := d.next(uint64(from)>>d.shift, false); s != nil && core.Xid(i<<d.shift) < limit; i, s = d.next(i+1, false) {
		if !s.collapsed() {
			continue
		}
		first, found := core.Xid(i<<d.shift), bitmap(nil)
		o, end := d.apart(s, first), min(uint64(limit-first), 1<<d.shift)
		for place := o.aborted.next(uint64(max(from, first)-first), end); place < end; place = o.aborted.next(place+1, end) {
			if o.condemnedBy(place) != nil || pins.Count(first+core.Xid(place)) != 0 {
				continue
			}
			if f := o.frame; f != nil && f.word(place).number() > at {
				r.leaveOpen(first + core.Xid(place))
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
		if r.before[i] == nil {
			r.before[i] = s
		}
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
	r.m.upkeep.Write().pruned.advance(r.done)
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
