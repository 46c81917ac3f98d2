package epoch

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync/atomic"
)

// A segment collapses once everything in it is decided, at numbers that every
// guard has reached: then nobody who is guarded, and nobody to come, can tell the
// numbers apart, and who has aborted is all there is to know (I14). It does not
// matter what is still open below. If it has to wait for guards, and they go on for
// long, its words are put into a frame in the meantime, which changes no answer.
//
// A scan is how far a segment has been looked at: so looking again costs nothing
// much while the same xid is undecided, or the same number too large.
type scan struct {
	decided int      // so many of its words are
	max     uint64   // the largest number among these, but for what prunes have written since
	aborts  bool     // there are some
	filled  core.Xid // the words of gaps below it are decided
}

// effort is what one trim may spend: a unit for each word that it loads, and look
// for each segment; or again for one that stays in a frame, of which thousands may wait
// for one guard. What has been kept back for long is given up over several.
const (
	effort = 1 << 17
	look   = 64
	again  = 512
)

// collect is called once in a segment, by the Begin that makes the next one, and
// collapses what it can.
func (m *Manager) collect() {
	if m.turn.TryLock() { // whoever has the turn may do it next time
		m.guards.age(1 + 1<<m.shift/slotCost)
		m.trim()
		m.turn.Unlock()
	}
}

// slotCost is how many xids pay for one slot that a rebuild of the guard index reads.
const slotCost = 8

// trim installs a directory whose settled mark is as far as it can be, with
// segments collapsed. Caller has the turn. What they were stays reachable from
// older snapshots, unless it is reused.
func (m *Manager) trim() {
	// I7: the clock before the slots, as for a horizon. RetainSnapshot, which
	// could add an older guard, waits for its turn.
	n := m.guards.oldest(m.clock.now())
	u, d := m.upkeep.Write(), m.dir.Load()
	changes, lost := d.collapse(u, n)
	lost = max(lost, d.gapsUpTo(n))
	if lost > m.collapsed.Load() {
		m.collapsed.Store(lost) // before anybody misses it
	}
	if invariants.Enabled {
		m.checkGuards(lost)
	}
	var old []*segment // whose words are given up
	for _, c := range changes {
		if s := d.segment(core.Xid(c.index << d.shift)); !s.collapsed() {
			old = append(old, s)
			m.cached(s.first).CompareAndSwap(s, nil)
		}
	}
	m.update(func(d *directory) {
		before := d.settled
		d.replace(changes)
		d.settled = d.firstUnsettled(d.afterScanned(max(d.settled, core.Xid(m.low.xid.Load()))), m.PeekNext())
		d.closeGaps(n)
		u.gapsLeft = d.gapCount()
		if invariants.Enabled && d.settled < before {
			panic("epoch: the settled mark falls")
		}
	})
	m.countTrim(d, changes)
	m.retire(old)
}

// collapse returns the changes that collapse what can be at number n, ascending, and the
// largest number that is lost by it. It looks at all the newest segments, and
// goes round among the older ones.
func (d *directory) collapse(u *upkeep, n uint64) (changes []change, lost uint64) {
	budget := effort
	try := func(i uint64, s *segment) {
		if !s.unfinal() {
			return
		}
		o, at, cost := d.outcomeOf(s, core.Xid(i<<d.shift), n)
		budget -= cost
		switch {
		case o == s.outcome:
			return
		case o.frame == nil && o.aborted.empty() && o.sentences == nil:
			s = nil
		default:
			s = &segment{outcome: o}
		}
		changes, lost = append(changes, change{i, s}), max(lost, at)
	}
	for i, s := range d.newest {
		if s != nil {
			try(d.base+uint64(i), s)
		}
	}
	from := u.round
	for wrapped := false; budget > 0; {
		i, s := d.older.next(u.round, true)
		if s == nil || wrapped && i >= from {
			if wrapped {
				break
			}
			u.round, wrapped = 0, true
			continue
		}
		try(i, s)
		u.round = i + 1
	}
	slices.SortFunc(changes, change.compare)
	return d.fuse(changes), lost
}

// outcomeOf returns what the outcome of s, which begins at first, is at number n,
// nil if not everything in it is decided, or so near the end at a number above n;
// also the largest number that is lost by it, and what it cost to find out.
func (d *directory) outcomeOf(s *segment, first core.Xid, n uint64) (o *outcome, lost uint64, cost int) {
	if s.collapsed() {
		o, lost = s.outcome.forgetting(n)
		if o != s.outcome {
			return o, lost, look
		}
		return o, lost, again
	}
	if !d.gapless() {
		d.fillGaps(s, first) // or look would take their words for reserved, and seal them
	}
	sc := s.scan.Write()
	from := sc.decided
	s.look(d, first, sc)
	cost = look + sc.decided - from
	near := uint64(first)>>d.shift+uint64(d.m.newest)/wordsKept >= uint64(d.end())>>d.shift-1
	if sc.decided < len(s.words) || sc.max > n && near {
		return nil, 0, cost
	}
	if !sc.aborts && sc.max <= n {
		return &outcome{max: sc.max}, sc.max, cost
	}
	o = &outcome{min: never, max: sc.max}
	cost += len(s.words)
	at := func(place uint64) word { return word(s.words[d.offset(core.Xid(place))].Load()) }
	aborts := newBitmap(len(s.words))
	least, most := uint64(never), uint64(0) // codes
	last := word(0)
	for place := range uint64(len(s.words)) {
		w := word(s.words[d.offset(core.Xid(place))].Load()) // a prune may have written since the scan
		if w == last && w.tag() != aborted {
			continue
		}
		last = w
		if w.tag() == aborted {
			aborts.add(place)
		} else {
			o.min = min(o.min, w.number())
		}
		o.max = max(o.max, w.number())
		least, most = min(least, w.code()), max(most, w.code())
	}
	o.aborted = aborts.set()
	if sc.max = o.max; o.max <= n {
		return o, o.max, cost
	}
	if near {
		return nil, 0, cost
	}
	o.frame = newFrame(len(s.words), least, most, at)
	return o, 0, cost + len(s.words)
}

// wordsKept is which part of the newest segments, that is of those of a directory's
// slice, keep their words in arrays, though a guard is all that needs them: it may
// end soon. What is older goes into a frame.
const wordsKept = 4

// look goes on with the scan of s, which begins at first.
func (s *segment) look(d *directory, first core.Xid, sc *scan) {
	i := sc.decided
	var run sealRun
	for last := word(0); i < len(s.words); i++ {
		if i%8 == 0 {
			n, newest := committedRun(s.words[i:])
			i, sc.max = i+n, max(sc.max, newest)
			if i == len(s.words) {
				break
			}
		}
		c := &s.words[i]
		w := word(c.Load())
		if w == last && w != 0 {
			continue // as most are, where no snapshot separates them
		}
		if w.linked() {
			w = d.m.resolve(c, w)
		}
		if x := first + core.Xid(i); d.stride == 1 && x+2<<d.shift < d.end() && d.m.idle(x, w) {
			d.m.seal(c, w, &run) // others have taken so many since; nobody else need come by
			w = word(c.Load())
		}
		if !w.decided() {
			break
		}
		if w.tag() == aborted {
			sc.aborts = true
		}
		sc.max = max(sc.max, w.number())
		last = w
	}
	sc.decided = i
}

// committedRun returns how many of the first words are committed, in whole cache
// lines, and their largest CSN.
func committedRun(words []atomic.Uint64) (n int, newest uint64) {
	for last := uint64(committed); n+8 <= len(words); n += 8 {
		line := (*[8]atomic.Uint64)(words[n:])
		a, b, c, d := line[0].Load(), line[1].Load(), line[2].Load(), line[3].Load()
		e, f, g, h := line[4].Load(), line[5].Load(), line[6].Load(), line[7].Load()
		if a == last && b == last && c == last && d == last && e == last && f == last && g == last && h == last {
			continue // no snapshot separates these commits
		}
		if (a|b|c|d|e|f|g|h)&tagMask != committed || a&b&c&d&e&f&g&h&tagMask != committed {
			break
		}
		last = max(a, b, c, d, e, f, g, h)
		newest = max(newest, word(last).number())
	}
	return n, newest
}

// decided reports whether w stays as it is, but for a prune.
func (w word) decided() bool {
	switch w.tag() {
	case committed, aborted, forgotten, sealed:
		return true
	}
	return false
}

// afterScanned returns x moved past what look has just found committed, so that a trim
// reads each word once. Caller has the turn.
func (d *directory) afterScanned(x core.Xid) core.Xid {
	if _, s := d.next(uint64(x)>>d.shift, false); s != nil && !s.collapsed() && d.stride == 1 {
		if sc := s.scan.Read(); !sc.aborts {
			return max(x, s.first+core.Xid(sc.decided))
		}
	}
	return x
}

// firstUnsettled returns the first x in [from, to) that is not committed, or to.
func (d *directory) firstUnsettled(from, to core.Xid) core.Xid {
	first := to
	d.spans(from, to, false, nil, func(s *segment, x, end core.Xid) bool {
		switch {
		case s == nil:
		case s.collapsed():
			place := s.place(x, d.shift)
			x += core.Xid(s.outcome.settles(place, place+uint64(end-x)) - place)
		default:
			start := x
			if d.stride == 1 {
				n, _ := committedRun(s.words[d.place(x):][:end-x])
				x += core.Xid(n)
			}
			for last := word(0); x < end; x++ {
				c := s.cell(x, d.stride)
				w := word(c.Load())
				if w == last && w != 0 {
					continue // as in look
				}
				if w.linked() {
					w = d.m.resolve(c, w)
				}
				if !w.counts() {
					break
				}
				last = w
			}
			if s.reused() { // only a caller without the turn can find that
				x = start
			}
		}
		if x < end {
			first = x
		}
		return x == end
	})
	return first
}

// counts reports whether w counts as committed to every later snapshot: its
// number is not above the clock.
func (w word) counts() bool {
	return w.tag() == committed || w.tag() == forgotten || w.tag() == sealed
}

// outlived answers for a snapshot at number at whose word of x has been reused.
// Nothing is guessed: what the current directory still tells, or ErrTooOld, and
// then no guard protects the snapshot, since what a guard can tell apart is in a
// frame.
func (m *Manager) outlived(x core.Xid, at uint64) (bool, error) {
	d := m.dir.Load()
	if s := d.segment(x); s != nil {
		if yes, known := s.outcome.includes(s.place(x, d.shift), at); known {
			return yes, nil
		}
	} else if at >= m.collapsed.Load() { // read after d: it covers what d has lost
		return true, nil
	}
	m.count(refusals)
	return false, core.ErrTooOld
}

// checkGuards makes sure that no guard could tell the numbers apart that are lost
// by a collapse. Caller has the turn.
func (m *Manager) checkGuards(lost uint64) {
	for _, s := range m.guards.slots() {
		if n := s.number.Load(); n > closed && n>>1 < lost && !s.ended(n) {
			panic("epoch: collapses what a guard can tell apart")
		}
	}
}
