package epoch

import (
	"math/bits"

	"xidlab/core"
)

// An abortVisitor gets aborts that a prune forgets at one CSN, or never. Bit i of set stands for
// the xid first+i.
type abortVisitor func(first core.Xid, set, csn uint64)

// eachAbort visits the aborts in [from, to), ascending. No other xid there can still abort at or
// below the CSN at. It returns the first xid that has not finished, or the largest xid.
func (m *Manager) eachAbort(from, to core.Xid, at uint64, visit abortVisitor) core.Xid {
	open := core.Xid(never)
	for from < to {
		d, start := m.dir.Load(), from
		from = to
		d.spans(start, to, false, nil, func(s *segment, x, end core.Xid) bool {
			stop, unfinished := end, x
			if s != nil {
				stop, unfinished = d.aborts(s, x, end, at, visit)
			}
			if open = min(open, unfinished); stop < end {
				from = stop // the current directory has the rest of s
			}
			return stop == end
		})
	}
	return open
}

// aborts is eachAbort for [x, end) in s. It also returns where it has stopped: before end if the
// array was reused. It takes 64 xids at a time, because one rule mostly covers all their aborts.
func (d *directory) aborts(s *segment, x, end core.Xid, at uint64, visit abortVisitor) (stop, open core.Xid) {
	open = never
	var buffer [64]word
	for next := x; x < end; x = next {
		next = min(end, x|63+1)
		words := buffer[:next-x]
		var set, last uint64
		if s.collapsed() {
			set, last = s.outcome.aborted.window(s.place(x, d.shift), len(words)), s.outcome.lastAbort
		} else {
			var unfinished core.Xid
			if set, last, unfinished = d.abortedWords(s, x, words, at); s.reused() {
				return x, open
			}
			open = min(open, unfinished)
		}
		if set == 0 {
			continue
		}
		if csn, ok := d.forgetsAll(x, next, last); ok {
			visit(x, set, csn)
			continue
		}
		for ; set != 0; set &= set - 1 {
			i := bits.TrailingZeros64(set)
			y := x + core.Xid(i)
			if s.collapsed() {
				words[i] = s.outcome.word(s.place(y, d.shift))
			}
			visit(y, 1, d.forgottenAt(y, words[i], 0))
		}
	}
	return end, open
}

// abortedWords loads the words of s from that of x on, and pushes those that may abort at or below
// at. It returns the set of the aborted ones, their largest CSN, and the first unfinished xid.
func (d *directory) abortedWords(s *segment, x core.Xid, words []word, at uint64) (set, last uint64, open core.Xid) {
	var unfinished uint64
	array, stride, mask := s.words, d.stride, d.mask
	for i := range words {
		w := word(array[(uint64(x)+uint64(i))*stride&mask].Load())
		if words[i] = w; w.tag() == aborted {
			set, last = set|1<<(i&63), max(last, w.number())
		} else if w.unfinished() {
			unfinished |= 1 << (i & 63)
		}
	}
	if open = never; unfinished == 0 {
		return set, last, open
	}
	var run sealRun
	bound, inUse := d.m.PeekNext(), core.Xid(len(d.m.cursors))*core.Xid(d.m.blockMask+1)
	for ; unfinished != 0; unfinished &= unfinished - 1 {
		i := bits.TrailingZeros64(unfinished)
		y := x + core.Xid(i)
		switch c := &array[d.offset(y)]; {
		case !d.m.idle(y, words[i]):
			words[i] = d.m.wordAt(c, at) // I1: it may have obtained a CSN already
		case y+inUse < bound && !s.reused(): // I13
			d.m.seal(c, words[i], &run) // or every prune would read the log from this idle block on
			words[i] = d.m.wordAt(c, at)
		}
		if w := words[i]; w.tag() == aborted {
			set, last = set|1<<i, max(last, w.number())
		} else if w.unfinished() {
			open = min(open, y)
		}
	}
	return set, last, open
}
