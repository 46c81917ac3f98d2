package epoch

import "xidlab/internal/sync/atomic"

// overtake retries a commit or abort whose compare-and-swap of c from w, with CSN n, has
// failed. It returns the final CSN, or false if the clock is logical or c has changed by
// more than pushes. The word is in s, if in any segment.
//
// On the hardware clock every Status, OldestActive and RolledBack of an active xid pushes.
// A retry that read the counter again would give such a poller the time for its next push,
// each time. This one reads no counter: it takes the CSN just above the bound.
//
// The instant of the commit is then the later of two: its own draw, and the end of the
// capture that the bound came from. Both lie within the call. Every reader that answered
// "in progress" did so as of its own capture, which is at or below the bound (I17).
func (m *Manager) overtake(s *segment, c *atomic.Uint64, w word, tag int, n uint64) (uint64, bool) {
	if !m.clock.isHardware {
		return 0, false
	}
	for retries := uint64(1); ; retries++ {
		pushed := word(c.Load())
		if pushed.tag() != w.tag() || s.reused() { // I13: it may be another xid's
			return 0, false
		}
		n = max(n, pushed.number()+1) // I3: every capture from now on is above the bound
		if c.CompareAndSwap(uint64(pushed), uint64(newWord(tag, n))) {
			m.tally.Add(finishRetries, retries)
			return n, true
		}
	}
}

// overtakePrune retries a prune that a reader has pushed since the fence at, as overtake
// retries a commit: the reader's capture serves as the next fence. It returns false if the
// clock is logical, or if guards, which may be nil, shows that a guard may have lived by then.
func (m *Manager) overtakePrune(p *prune, at uint64, guards *activity) bool {
	for m.clock.isHardware {
		w := p.word.Load()
		at = max(at, word(w).number())
		if guards != nil && !guards.quiet() { // I10: after the capture that w shows
			return false
		}
		if p.decide(w, at) {
			return true
		}
	}
	return false
}
