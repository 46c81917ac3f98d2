package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A prune makes a set of aborted xids count as committed from one CSN on (I10). It changes no
// word of the log. It puts a rule that describes the set into the directory, and then decides its
// own word as a transaction does: in progress with a bound that readers push, then forgotten
// with its CSN. So a prune takes effect in O(1), whatever it forgets, and compaction rewrites
// the log later (see sweep).
//
// The rule is in the directory before the CSN is obtained. A snapshot at that CSN or above
// therefore has it (I5), and cannot answer "invisible" first and "visible" later.
type prune struct {
	word     atomic.Uint64
	rule     rule // without a CSN
	deferred bool // any thread may complete it; otherwise only the PruneAborted that made it
}

// never is the CSN of what has not happened.
const never = 1<<64 - 1

// PruneAborted takes effect in O(1). To count what it forgets, it then reads the log below the
// bound, from the first xid that the last prune found unfinished or did not reach. Under a
// guard it is put on a list, which is 24 bytes a call.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.turn.Lock()
	forgotten, done := m.pruneNow(below)
	if m.throttled.Load() {
		m.throttled.Store(false)
	}
	m.turn.Unlock()
	// Releases add rules, and where nothing begins no other call would drop them.
	if done || len(m.dir.Load().prunes.rules) > rulesPerTrim {
		m.trim()
	}
	return forgotten
}

const rulesPerTrim = 16

// pruneNow prunes if no guard lives, and otherwise defers the prune. Caller has the turn.
func (m *Manager) pruneNow(below core.Xid) (forgotten int, done bool) {
	if m.deferPrune(below) {
		return 0, false
	}
	m.pruneDeferred(0) // the Releases of those guards forget this, so it is not counted here
	p := &prune{rule: m.dir.Load().newRule(below, never)}
	m.update(func(d *directory) { d.prunes.pending = p })
	for {
		w := p.word.Load()
		at := m.clock.fence()
		if m.guards.activity.quiet() { // so no guard lived at the fence, the prune's instant
			if p.decide(w, at) || m.overtakePrune(p, at, &m.guards.activity) {
				break
			}
			continue
		}
		if m.guards.noneLived(at) && p.decide(w, at) {
			break
		}
		m.throttled.Store(true)
		if m.deferPrune(below) {
			return 0, false // p stays undecided for ever
		}
	}
	forgotten, r, mark := m.tallyPrune(p.decided())
	m.update(func(d *directory) {
		d.prunes.pending, d.prunes.pruned = nil, mark
		d.prunes.add(r)
	})
	m.waiting.Store(0)
	return forgotten, true
}

// awaitPrune waits for the PruneAborted that has set throttled.
func (m *Manager) awaitPrune() {
	m.turn.Lock()
	defer m.turn.Unlock()
}

// decide makes p take effect after the fence at, unless a reader has pushed since w was loaded
// from its word. It also returns true if w shows that another thread has decided p.
func (p *prune) decide(w, at uint64) bool {
	return word(w).tag() == forgotten || p.word.CompareAndSwap(w, uint64(newWord(forgotten, at+1)))
}

// decided returns the rule of p with the CSN at which p has taken effect.
func (p *prune) decided() rule {
	r := p.rule
	r.csn = word(p.word.Load()).number()
	r.at = min(r.at, r.csn-1)
	return r
}

// verdict returns the CSN of p; or never, and then it has made sure that p takes no effect at
// or below at.
func (m *Manager) verdict(p *prune, at uint64) uint64 {
	for {
		w := word(p.word.Load())
		if w.tag() == forgotten {
			return w.number()
		}
		if m.raise(&p.word, w, at) {
			return never
		}
	}
}
