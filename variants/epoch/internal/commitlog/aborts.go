package commitlog

import (
	"math/bits"

	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/prunes"
	"xidlab/variants/epoch/internal/status"
)

// noXid is above every xid.
const noXid = core.Xid(1<<64 - 1)

// CountPruned counts the aborts that r covers. r is the rule of the pending prune, which already has its CSN.
// CountPruned also returns r with its range narrowed to those aborts, and a mark that tells the next prune where to
// read. The caller holds the maintenance mutex.
func (l *Log) CountPruned(r prunes.Rule) (n int, narrowed prunes.Rule, mark prunes.Mark) {
	mark = l.Current().prunes.Pins().Mark
	limit := min(r.Below, l.xids.PeekNext()) // the prune is decided, so every abort that it covers is below limit
	from, below, open := limit, core.None, limit
	count := func(first core.Xid, set, csn uint64) {
		x := first + core.Xid(bits.TrailingZeros64(set))
		if csn == r.CSN {
			n, from, below = n+bits.OnesCount64(set), min(from, x), max(below, first+core.Xid(bits.Len64(set)))
		}
		for ; csn == clock.Never && set != 0; set &= set - 1 {
			if x = first + core.Xid(bits.TrailingZeros64(set)); !r.Pinned(x) {
				open = min(open, x) // x aborted after this prune, so the next one must read it
			}
		}
	}
	for _, span := range mark.Unread(limit) {
		unfinished := l.eachAbort(max(span[0], r.From), span[1], r.LastAbort, count)
		open = min(open, unfinished)
	}
	mark.Advance(open)
	if n > 0 {
		counter.RaiseTo(&l.lastPrune, r.CSN)
	}
	r.From, r.Below = from, below
	return n, r, mark
}

// PrunedSince reports whether an abort was pruned after csn. A deferred prune does not record whether it covered any
// abort, so PrunedSince reads the log to find out, at most once per rule. The caller holds the maintenance mutex.
func (l *Log) PrunedSince(csn uint64) bool {
	examined, list := l.examined.Write(), &l.Current().prunes
	if rules := list.Rules()[list.UpTo(*examined):]; len(rules) > 0 && rules[len(rules)-1].CSN > csn {
		s, last := sweepOf(rules), rules[len(rules)-1]
		l.eachAbort(s.next, s.end, last.LastAbort, func(_ core.Xid, _, pruned uint64) {
			if pruned != clock.Never {
				counter.RaiseTo(&l.lastPrune, pruned)
			}
		})
		*examined = last.CSN
	}
	// Load lastPrune after the scan: if a sweep removed an abort before the scan saw it, the
	// sweep raised lastPrune first.
	return l.lastPrune.Load() > csn
}

// An abortVisitor receives aborts that are pruned at one CSN, which may be Never. Bit i of set stands
// for the xid first+i.
type abortVisitor func(first core.Xid, set, csn uint64)

// eachAbort visits the aborts in [from, to). It pushes unfinished words, so that they finish above
// the CSN pushTo. It returns the first unfinished xid, or noXid.
func (l *Log) eachAbort(from, to core.Xid, pushTo uint64, visit abortVisitor) core.Xid {
	open := noXid
	for from < to {
		d, start := l.Current(), from
		from = to
		d.spans(start, to, false, nil, func(s *Segment, x, end core.Xid) bool {
			stop, unfinished := end, x
			if s != nil {
				stop, unfinished = d.aborts(s, x, end, pushTo, visit)
			}
			if open = min(open, unfinished); stop < end {
				from = stop // s was reused: continue in the current directory
			}
			return stop == end
		})
		open = min(open, d.longAborts(start, from, pushTo, visit))
	}
	return open
}

// longAborts does the work of eachAbort for the long transactions.
func (d *Directory) longAborts(from, to core.Xid, pushTo uint64, visit abortVisitor) core.Xid {
	open := noXid
	for _, t := range d.longIn(from, to) {
		if w := d.log.words.LoadAndPush(&t.cell, pushTo); w.State() == status.Aborted {
			visit(t.xid, 1, d.prunes.PrunedAt(t.xid, w.CSN(), 0))
		} else if w.Unfinished() {
			open = min(open, t.xid)
		}
	}
	return open
}

// aborts does the work of eachAbort for [x, end) within the segment s. It stops before end if the array of s was
// reused, and returns where. It handles up to 64 xids at a time, because one rule usually covers all their aborts.
func (d *Directory) aborts(s *Segment, x, end core.Xid, pushTo uint64, visit abortVisitor) (stop, open core.Xid) {
	open = noXid
	var buffer [64]status.Word
	for next := x; x < end; x = next {
		next = min(end, x|core.Xid(d.log.Thresholds.Window-1)+1)
		words := buffer[:next-x]
		var set, last uint64
		if s.compacted() {
			set, last = s.summary.aborted.window(s.position(x, d.shift), len(words)), s.summary.lastAbort
		} else {
			var unfinished core.Xid
			if set, last, unfinished = d.abortedWords(s, x, words, pushTo); s.Reused() {
				return x, open
			}
			open = min(open, unfinished)
		}
		if set == 0 {
			continue
		}
		if csn, ok := d.prunes.AllPrunedAt(x, next, last); ok {
			visit(x, set, csn)
			continue
		}
		for ; set != 0; set &= set - 1 {
			i := bits.TrailingZeros64(set)
			y := x + core.Xid(i)
			if s.compacted() {
				words[i] = s.summary.word(s.position(y, d.shift))
			}
			visit(y, 1, d.prunes.PrunedAt(y, words[i].CSN(), 0))
		}
	}
	return end, open
}

// abortedWords loads the words of s from the xid x on into the slice, and pushes the unfinished ones to the CSN pushTo.
// It returns the set of Aborted words, their largest CSN, and the first unfinished xid.
func (d *Directory) abortedWords(s *Segment, x core.Xid, words []status.Word, pushTo uint64) (set, last uint64, open core.Xid) {
	var unfinished uint64
	l, array, stride, mask := d.log, s.array, d.stride, d.mask
	for i := range words {
		w := status.Word(array[(uint64(x)+uint64(i))*stride&mask].Load())
		if words[i] = w; w.State() == status.Aborted {
			set, last = set|1<<(i&63), max(last, w.CSN())
		} else if w.Unfinished() {
			unfinished |= 1 << (i & 63)
		}
	}
	if open = noXid; unfinished == 0 {
		return set, last, open
	}
	var run status.SealRun
	for next := l.xids.PeekNext(); unfinished != 0; unfinished &= unfinished - 1 {
		i := bits.TrailingZeros64(unfinished)
		y := x + core.Xid(i)
		switch c := &array[d.offset(y)]; {
		case !l.unused(y, words[i]):
			words[i] = l.loadAndPush(s, c, pushTo) // I1: push, because a concurrent Rollback may have obtained its CSN already
		case y+l.xids.InUse() < next && !s.Reused(): // y is in an abandoned block, and the array was not reused (I13)
			l.words.Seal(c, words[i], &run) // seal y, or every later prune would have to scan from y again
			words[i] = l.loadAndPush(s, c, pushTo)
		}
		if w := words[i]; w.State() == status.Aborted {
			set, last = set|1<<i, max(last, w.CSN())
		} else if w.Unfinished() {
			open = min(open, y)
		}
	}
	return set, last, open
}
