package commitlog

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// A scan records how far compactions have read an array, so that each one resumes where the last one stopped.
// Concurrent compactions share it, and may overwrite each other's progress: every stored value is valid.
type scan struct {
	progress atomic.Uint64 // twice the number of leading finished or Moved words, plus 1 if one is Aborted
	max      atomic.Uint64 // at least the largest CSN of the scanned words, as they were when they were scanned
	filled   atomic.Uint64 // below this xid, the words inside gaps are Committed
	sweeps   atomic.Int64  // how many sweeps may be about to write to the array

	moved     atomic.Pointer[[]long] // the cells that Moved words may name; it only grows (I24)
	recountAt atomic.Uint64          // moveOpen waits for this number of compactions
}

func (s *scan) load() (finished int, aborts bool) {
	p := s.progress.Load()
	return int(p >> 1), p&1 != 0
}

func (s *scan) store(finished int, aborts bool, newest uint64) {
	counter.RaiseTo(&s.max, newest) // raise s.max first, so that a thread that sees the new progress also sees its CSNs
	p := uint64(finished) << 1
	if aborts {
		p |= 1
	}
	s.progress.Store(p)
}

// compactArray replaces the array of s by a summary, if all its transactions have finished or can be moved.
func (c *compaction) compactArray(s *Segment) {
	if !c.d.Gapless() {
		c.d.fillGaps(s) // otherwise scanArray would mistake the xids inside gaps for unused ones, and seal them
	}
	finished, aborts, newest := c.scanArray(s)
	if finished < len(s.array) && status.Word(s.array[finished].Load()).Running() && c.moveOpen(s) {
		finished, aborts, newest = c.scanArray(s)
	}
	if finished < len(s.array) || newest > c.oldest && c.young(s) || s.scan.moved.Load() != nil && !c.d.relists() {
		return
	}
	if c.adopt(s); !aborts && newest <= c.oldest {
		c.dropped = max(c.dropped, newest)
		c.replace(s.first, summary{})
		return
	}
	sum, covered := c.summarize(s, newest > c.oldest)
	if sum.frame == nil && (sum.max > c.oldest || covered) {
		sum, _ = c.summarize(s, true)
	}
	if sum.frame == nil {
		c.dropped = max(c.dropped, sum.max)
	}
	c.replace(s.first, sum)
}

// young reports whether s is too recent to be worth compressing, because the guard that needs its CSNs may end soon. If
// a guard still needs a frame from an earlier compaction, at most the last two segments count as young.
func (c *compaction) young(s *Segment) bool {
	kept := uint64(c.d.log.maxNewest) / 4
	if c.oldGuard {
		kept = min(kept, 1)
	}
	return uint64(s.first)>>c.d.shift+kept >= uint64(c.d.end())>>c.d.shift-1
}

// scanArray continues the scan of s. It returns how many leading words are finished or Moved, whether one of
// them is Aborted, and their largest CSN.
func (c *compaction) scanArray(s *Segment) (i int, aborts bool, newest uint64) {
	d := c.d
	from, aborts := s.scan.load()
	i, newest = from, s.scan.max.Load()
	var run status.SealRun
	for last := status.Word(0); i < len(s.array); i++ {
		if i%8 == 0 {
			n, csn := committedRun(s.array[i:])
			if i, newest = i+n, max(newest, csn); i == len(s.array) {
				break
			}
		}
		cell := &s.array[i]
		w := status.Word(cell.Load())
		if w == last && w != 0 {
			continue // commits with no snapshot between them have equal words
		}
		if w.Linked() {
			w = d.log.words.Resolve(cell, w)
		}
		// Seal an unused xid once two newer segments exist, unless another compaction has reused the array (I13).
		if x := s.first + core.Xid(i); d.stride == 1 && x+2<<d.shift < d.end() && d.log.unused(x, w) && !s.Reused() {
			d.log.words.Seal(cell, w, &run)
			w = status.Word(cell.Load())
		}
		if w.State() == status.Moved {
			continue
		}
		if w.Unfinished() {
			break
		}
		aborts, newest, last = aborts || w.State() == status.Aborted, max(newest, w.CSN()), w
	}
	if c.budget -= visitCost + i - from; i > from {
		s.scan.store(i, aborts, newest)
	}
	return i, aborts, newest
}

// summarize returns the summary of the finished array s, and whether a rule covers one of its
// aborts. It loads each word only once, because another compaction's sweep may change it.
func (c *compaction) summarize(s *Segment, withFrame bool) (sum summary, covered bool) {
	d := c.d
	c.budget -= rewriteCost * len(s.array)
	var buffer [chunkWords]status.Word
	words := buffer[:min(chunkWords, len(s.array))]
	var f *frame
	if sum.min = clock.Never; withFrame {
		f = &frame{make([]chunk, 0, len(s.array)/len(words)), c.scratch[:0]}
	}
	for start := 0; start < len(s.array); start += len(words) {
		for i := range words {
			x := s.first + core.Xid(start+i)
			w := status.Word(s.array[d.offset(x)].Load())
			if w.State() == status.Moved {
				w = status.New(status.Committed, 0)
			}
			words[i], sum.max = w, max(sum.max, w.CSN())
			if w.State() != status.Aborted {
				sum.min = min(sum.min, w.CSN())
				continue
			}
			if sum.aborted == nil {
				sum.aborted = newBitmap(len(s.array))
			}
			sum.aborted.add(uint64(start + i))
			sum.lastAbort = max(sum.lastAbort, w.CSN())
			covered = covered || d.prunes.MayCover(x) && d.prunes.PrunedAt(x, w.CSN(), 0) != clock.Never
		}
		if withFrame {
			f.add(words)
		}
	}
	if withFrame {
		c.scratch, f.bits = f.bits, slices.Clone(f.bits)
		sum.frame = refTo(f)
	}
	return sum, covered
}

// afterScanned moves x past the words that scanArray has just found committed, so that a compaction
// reads each word once.
func (d *Directory) afterScanned(x core.Xid) core.Xid {
	if _, s := d.next(uint64(x)>>d.shift, false); s != nil && !s.compacted() && d.stride == 1 {
		if finished, aborts := s.scan.load(); !aborts && s.scan.moved.Load() == nil { // I24: the list precedes a Moved word
			return d.firstUncommittedLong(x, max(x, s.first+core.Xid(finished)))
		}
	}
	return x
}
