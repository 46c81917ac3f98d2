package epoch

import (
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A prune makes a set of aborted xids count as committed from one CSN on (I10). It changes no
// word of the log. It puts rules that describe the set into the directory, and then decides its
// own word as a transaction does: in progress with a bound that readers push, then forgotten
// with its CSN. So a prune takes effect in O(1), whatever it forgets, and compaction rewrites
// the log later (see sweep).
//
// The rules are in the directory before the CSN is obtained. A snapshot at that CSN or above
// therefore has them (I5), and cannot answer "invisible" first and "visible" later.
type prune struct {
	word  atomic.Uint64
	rules []rule // without a CSN
}

// never is the CSN of what has not happened.
const never = 1<<64 - 1

// A deferral is a prune that waits for the guards announced at or below at. It covers what had
// aborted by then, below its bound.
type deferral struct {
	below core.Xid
	at    uint64
	back  int // how many places earlier the last deferral with a larger bound is, if any
}

// PruneAborted takes effect in O(1). To count what it forgets, it then reads the log below the
// bound, from the first xid that the last prune found unfinished or did not reach. Under a
// guard it is put on a list, which is 24 bytes a call.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.turn.Lock()
	forgotten, at, done := m.pruneNow(below)
	if !done {
		m.deferPrune(min(below, m.PeekNext()), at)
	}
	m.publishWaiting()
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

// pruneNow prunes, if no guard lives. Otherwise the prune has to wait for those announced at or
// below at. Caller has the turn.
func (m *Manager) pruneNow(below core.Xid) (forgotten int, at uint64, ok bool) {
	if at, blocked := m.blocked(); blocked {
		return 0, at, false
	}
	m.pruneDeferred() // the Releases of those guards forget this, so it is not counted here
	p := m.propose([]rule{m.newRule(below, never)})
	for {
		w := p.word.Load()
		at = m.clock.fence()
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
		if at, blocked := m.blocked(); blocked {
			m.conclude(p) // p stays undecided for ever
			return 0, at, false
		}
	}
	forgotten, r := m.tallyPrune(p.decided(p.rules[0]))
	m.conclude(p, r)
	return forgotten, at, true
}

// blocked reports whether a guard lives. If so, one was captured at or below the fence at, and
// the last Release of these takes the turn. If not, no guard is captured for as long as the
// activity stays quiet.
//
// A retry means that a guard was captured after the fence. Once throttled is set, a Release
// waits for the caller, so each thread causes two retries at most. Caller has the turn.
func (m *Manager) blocked() (at uint64, blocked bool) {
	for {
		m.guards.activity.reset()
		at = m.clock.fence()
		m.waiting.Store(at) // before the slots: see slot.Release
		oldest := m.guards.first(at+1, forPrune)
		if oldest <= at || oldest == never {
			return at, oldest <= at
		}
		m.throttled.Store(true)
	}
}

// deferPrune makes a prune wait. Caller has the turn.
//
// An older deferral is not merged into it even if it covers more and waits for the same guards:
// a snapshot from between the two may be retained yet.
func (m *Manager) deferPrune(below core.Xid, at uint64) {
	u := m.upkeep.Write()
	i := len(u.deferred) - 1
	for i >= 0 && u.deferred[i].below <= below {
		i -= u.deferred[i].back
	}
	u.deferred = append(u.deferred, deferral{below, at, len(u.deferred) - i})
}

// publishWaiting tells Release which guards the deferrals wait for. Caller has the turn.
func (m *Manager) publishWaiting() {
	at := uint64(0)
	if ds := m.upkeep.Read().deferred; len(ds) > 0 {
		at = ds[len(ds)-1].at
		raiseTo(&m.waitingFirst, ds[0].at)
	}
	if m.waiting.Load() != at {
		m.waiting.Store(at)
	}
}

// stillDeferred reports whether a guard lives for which all deferred prunes wait. A Release that finds
// one after its own end need not take the turn: that guard's Release comes later.
func (m *Manager) stillDeferred() bool {
	first := m.waitingFirst.Load()
	return m.guards.first(0, forPrune) <= first
}

// awaitPrunes is the slow path of Release.
func (m *Manager) awaitPrunes() {
	m.turn.Lock()
	defer m.turn.Unlock()
	m.pruneDeferred()
}

// pruneDeferred runs the prunes whose guards have gone, all at one CSN: they are part of the
// Releases of these. It reads no word of the log. Caller has the turn.
func (m *Manager) pruneDeferred() {
	u := m.upkeep.Write()
	if len(u.deferred) == 0 {
		return
	}
	oldest := m.guards.first(u.deferred[len(u.deferred)-1].at+1, forPrune)
	n := sort.Search(len(u.deferred), func(i int) bool { return u.deferred[i].at >= oldest })
	if n == 0 {
		return
	}
	var rules []rule
	for i := n - 1; i >= 0; i -= u.deferred[i].back { // a later deferral covers those between
		rules = append(rules, m.newRule(u.deferred[i].below, u.deferred[i].at))
	}
	slices.Reverse(rules)
	if u.deferred = u.deferred[n:]; len(u.deferred) == 0 {
		u.deferred = nil // frees the array
	}
	p := m.propose(rules)
	for {
		w, at := p.word.Load(), m.clock.fence()
		if p.decide(w, at) || m.overtakePrune(p, at, nil) {
			break
		}
	}
	m.conclude(p, rules...)
	// Not before: a Release that sees that nothing waits for it returns, and what its guard
	// kept must have been forgotten by then.
	m.publishWaiting()
}

// newRule returns the rule of a prune that runs now. Caller has the turn.
func (m *Manager) newRule(below core.Xid, at uint64) rule {
	u := m.upkeep.Write()
	u.rules++ // the pins that the rule keeps do not change any more
	return rule{from: max(u.pruned.first(), m.dir.Load().settled), below: below, at: at, pinned: u.pins}
}

// propose puts an undecided prune into the directory. Caller has the turn.
func (m *Manager) propose(rules []rule) *prune {
	p := &prune{rules: rules}
	m.update(func(d *directory) { d.prunes.pending = p })
	return p
}

// conclude replaces the pending prune p by these rules, with its CSN. Caller has the turn.
func (m *Manager) conclude(p *prune, rules ...rule) {
	m.update(func(d *directory) {
		d.prunes.pending = nil
		for _, r := range rules {
			d.prunes.add(p.decided(r))
		}
	})
}

// decide makes p take effect after the fence at, unless a reader has pushed since w was loaded
// from its word.
func (p *prune) decide(w, at uint64) bool {
	return p.word.CompareAndSwap(w, uint64(newWord(forgotten, at+1)))
}

// decided returns r, a rule of p, with the CSN at which p has taken effect.
func (p *prune) decided(r rule) rule {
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
