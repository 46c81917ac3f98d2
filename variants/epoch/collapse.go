package epoch

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A segment collapses once everything in it is decided, at numbers that every
// guard has reached: then nobody who is guarded, and nobody to come, can tell the
// numbers apart, and who has aborted is all there is to know (I14). It does not
// matter what is still open below. If it has to wait for guards, and they go on for
// long, its words are put into a frame in the meantime, which changes no answer.
//
// A scan is how far compactions have read a segment, so that the next one starts at the word
// that stopped the last. They share it, and any value that one of them stores is right.
type scan struct {
	progress atomic.Uint64 // twice the number of decided words, plus 1 if one is aborted
	max      atomic.Uint64 // at least their largest CSN, but for what sweeps have written since
	filled   atomic.Uint64 // the words of gaps below this xid are decided
	sweeps   atomic.Int64  // how many may be about to store to a word
}

func (s *scan) load() (decided int, aborts bool) {
	p := s.progress.Load()
	return int(p >> 1), p&1 != 0
}

func (s *scan) store(decided int, aborts bool, newest uint64) {
	raiseTo(&s.max, newest) // before progress, which readers load first
	p := uint64(decided) << 1
	if aborts {
		p |= 1
	}
	s.progress.Store(p)
}

// collapse compacts as many segments as its effort pays for: of the older ones round robin, and of
// the newest from the first on. It returns the index at which the next compaction continues.
func (c *compaction) collapse() (round uint64) {
	d := c.d
	c.budget, round = d.effort(), d.round
	for wrapped := false; c.budget > 0; {
		i, s := d.older.next(round, true)
		if s == nil || wrapped && i >= d.round {
			if wrapped {
				break
			}
			round, wrapped = 0, true
			continue
		}
		before := len(c.changes)
		if c.visit(s, core.Xid(i<<d.shift)); len(c.changes) == before {
			c.budget -= again
		}
		round = i + 1
	}
	c.budget = d.effort()
	for i, s := range d.newest {
		if s != nil && s.unfinal() && c.budget > 0 {
			c.visit(s, core.Xid((d.base+uint64(i))<<d.shift))
		}
	}
	return round
}

// visit compacts s, which begins at first, as far as the guards allow.
func (c *compaction) visit(s *segment, first core.Xid) {
	switch {
	case !s.collapsed():
		c.collapseArray(s, first)
	case s.outcome.max <= c.oldest:
		c.reduce(s, first)
	default:
		c.framing = true
	}
}

// replace makes o what is kept of the segment that begins at first.
func (c *compaction) replace(first core.Xid, o outcome) {
	var s *segment
	if o.frame != nil || o.aborted != nil {
		s = newCollapsed(o)
	}
	c.changes = append(c.changes, change{uint64(first) >> c.d.shift, s})
}

// collapseArray replaces the array of s, which begins at first, if everything in it is decided.
func (c *compaction) collapseArray(s *segment, first core.Xid) {
	d := c.d
	if !d.gapless() {
		d.fillGaps(s, first) // or look would take their words for reserved, and seal them
	}
	decided, aborts, newest := c.look(s, first)
	switch {
	case decided < len(s.words) || newest > c.oldest && c.young(first):
		return
	case !aborts && newest <= c.oldest:
		c.lost = max(c.lost, newest)
		c.replace(first, outcome{})
		return
	}
	o, covered := c.outcomeOf(s, first, newest > c.oldest)
	if o.frame == nil && (o.max > c.oldest || covered) {
		o, _ = c.outcomeOf(s, first, true)
	}
	if o.frame == nil {
		c.lost = max(c.lost, o.max)
	}
	c.replace(first, o)
}

// outcomeOf returns the outcome of s, which begins at first and is decided, and whether a rule covers
// one of its aborts. It loads each word once, because another compaction's sweep may change it.
func (c *compaction) outcomeOf(s *segment, first core.Xid, framed bool) (o outcome, covered bool) {
	d := c.d
	c.budget -= rewrite * len(s.words)
	var buffer [chunkWords]word
	words := buffer[:min(chunkWords, len(s.words))]
	var f *frame
	if o.min = never; framed {
		f = &frame{make([]chunk, 0, len(s.words)/len(words)), c.scratch[:0]}
	}
	for start := 0; start < len(s.words); start += len(words) {
		for i := range words {
			x := first + core.Xid(start+i)
			w := word(s.words[d.offset(x)].Load())
			words[i], o.max = w, max(o.max, w.number())
			if w.tag() != aborted {
				o.min = min(o.min, w.number())
				continue
			}
			if o.aborted == nil {
				o.aborted = newBitmap(len(s.words))
			}
			o.aborted.add(uint64(x - first))
			o.lastAbort = max(o.lastAbort, w.number())
			covered = covered || d.prunes.reaches(x) && d.forgottenAt(x, w, 0) != never
		}
		if framed {
			f.add(words)
		}
	}
	if framed {
		c.scratch, f.bits = f.bits, slices.Clone(f.bits)
		o.frame = refTo(f)
	}
	return o, covered
}

// wordsKept is which part of the newest segments, that is of those of a directory's
// slice, keep their words in arrays, though a guard is all that needs them: it may
// end soon. What is older goes into a frame.
const wordsKept = 4

// young reports whether the segment that begins at first keeps its array for a guard. Behind a
// guard that has proved long only the last two do, since each snapshot keeps those of its
// directory alive.
func (c *compaction) young(first core.Xid) bool {
	kept := uint64(c.d.m.newest) / wordsKept
	if c.framing {
		kept = min(kept, 1)
	}
	return uint64(first)>>c.d.shift+kept >= uint64(c.d.end())>>c.d.shift-1
}

// look continues the scan of s, which begins at first. It returns how many words are decided,
// whether one of them is aborted, and their largest CSN.
func (c *compaction) look(s *segment, first core.Xid) (i int, aborts bool, newest uint64) {
	d := c.d
	from, aborts := s.scan.load()
	i, newest = from, s.scan.max.Load()
	var run sealRun
	for last := word(0); i < len(s.words); i++ {
		if i%8 == 0 {
			n, csn := committedRun(s.words[i:])
			if i, newest = i+n, max(newest, csn); i == len(s.words) {
				break
			}
		}
		cell := &s.words[i]
		w := word(cell.Load())
		if w == last && w != 0 {
			continue // as most are, where no snapshot separates them
		}
		if w.linked() {
			w = d.m.resolve(cell, w)
		}
		// I13: the header after the word, which another compaction may have reused.
		if x := first + core.Xid(i); d.stride == 1 && x+2<<d.shift < d.end() && d.m.idle(x, w) && !s.reused() {
			d.m.seal(cell, w, &run) // others have taken so many since; nobody else need come by
			w = word(cell.Load())
		}
		if !w.decided() {
			break
		}
		aborts = aborts || w.tag() == aborted
		newest = max(newest, w.number())
		last = w
	}
	if c.budget -= look + i - from; i > from {
		s.scan.store(i, aborts, newest)
	}
	return i, aborts, newest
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

// decided reports whether w stays as it is, but for a sweep.
func (w word) decided() bool {
	switch w.tag() {
	case committed, aborted, forgotten, sealed:
		return true
	}
	return false
}

// afterScanned returns x moved past what look has just found committed, so that a trim
// reads each word once.
func (d *directory) afterScanned(x core.Xid) core.Xid {
	if _, s := d.next(uint64(x)>>d.shift, false); s != nil && !s.collapsed() && d.stride == 1 {
		if decided, aborts := s.scan.load(); !aborts {
			return max(x, s.first+core.Xid(decided))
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
			x += core.Xid(s.outcome.aborted.next(place, place+uint64(end-x)) - place)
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
			if s.reused() {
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
		place := s.place(x, d.shift)
		if s.outcome.aborted.has(place) {
			return d.forgottenAt(x, s.outcome.word(place), at) <= at, nil
		}
		if yes, known := s.outcome.includes(place, at); known {
			return yes, nil
		}
	}
	if at >= m.dir.Load().collapsed { // loaded again: it covers a frame that was cleared meanwhile
		return true, nil
	}
	m.count(refusals)
	return false, core.ErrTooOld
}
