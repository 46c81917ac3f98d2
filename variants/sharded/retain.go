package sharded

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
)

// The claims are what the collector's bound is made of, beside the active Xids.
type claims struct {
	pins   ledger.Pins
	guards ledger.Guards[hidden]
	spares ledger.Spares[hidden]

	answered core.Xid      // the largest that was ever answered
	forgot   uint64        // the instant when something was last forgotten
	deferred ledger.Prunes // those that wait for older guards
	stale    bool          // something forgotten is still in a shard, see [ledger.Aborts]
	spared   bool          // the last prune left a pinned Xid in a shard, see [ledger.Aborts.Unpin]
}

// A guard holds the horizon back for one snapshot.
//
// What it holds back is the smallest Xid that its snapshot hides and that has
// committed since. Let F(at) be that Xid for a snapshot of the instant at. A
// later snapshot hides no more than an earlier one, so F does not decrease, and
// of all guards only the one with the smallest at counts.
//
// F of that guard is the smallest over the shards, and in a shard it is found
// by a walk over what the snapshot hides of the class, ascending: first what was
// listed, then everything from the frontier on. An aborted candidate is passed
// for good (I8); a committed one is the answer for good; the first one that is
// still active ends the walk, for the horizon is not above it anyway. No
// horizon that was answered has passed a live guard, so walks skip what is below
// the largest: the next guard does not repeat them, and OldestRequired costs
// O(shards) amortised, however many guards there are.
type guard ledger.Guard[hidden]

// A hidden is what a guard's snapshot hides.
type hidden struct {
	m     *Manager // never changes, so Release may read it without a lock
	view  *view    // what this does not include; or, if nil,
	rest  core.Xid // everything from here on
	walks []walk   // by class; made when first needed

	token uint64 // advances at each release, because guards are reused
}

// A walk is where a guard's search is in one class.
type walk struct {
	listed []core.Xid // not passed yet
	rest   core.Xid   // then everything of the class from here on
}

// floor returns the smallest Xid below limit that the guard hides and that has
// committed since, or limit. Nothing below limit is active, and the caller knows
// that there is no such Xid below from. It needs every lock.
func (h *hidden) floor(from, limit core.Xid) core.Xid {
	if h.walks == nil {
		h.walks = make([]walk, len(h.m.shards))
		for k := range h.walks {
			if h.view != nil {
				h.walks[k] = walk{h.view.list(k), h.view.parts[k].frontier}
			} else {
				h.walks[k] = walk{nil, h.m.after(k, h.rest)}
			}
		}
	}
	// The walks advance in turns: none runs far beyond the commit that another finds.
	for moved := true; moved; {
		moved = false
		for k := range h.walks {
			w := &h.walks[k]
			switch x := w.seek(h.m.after(k, from)); {
			case x >= limit:
			case h.m.passes(h.m.shards[k].fates.Read(), x):
				w.seek(h.m.shards[k].fates.Read().aborts.Skip(x))
				moved = true
			default:
				limit = x
			}
		}
	}
	return limit
}

// seek passes the candidates below x, which is of the walk's class, and returns the next.
func (w *walk) seek(x core.Xid) core.Xid {
	if len(w.listed) > 0 {
		i, _ := ledger.Find(w.listed, x)
		if w.listed = w.listed[i:]; len(w.listed) > 0 {
			return w.listed[0]
		}
	}
	w.rest = max(w.rest, x)
	return w.rest
}

// passes reports whether x, which has finished, had aborted.
func (m *Manager) passes(f *fates, x core.Xid) bool {
	ok := f.aborts.Has(x)
	if invariants.Enabled && (m.status(f, x) == core.Active || ok && !f.aborts.Aborted(x)) {
		panic("sharded: the xid at which a guard holds the horizon is active, or was pruned while the guard was live")
	}
	return ok
}

// guarding returns the guard, not registered yet, of a snapshot that m took, or
// nil. It needs horizon.
func (m *Manager) guarding(s core.Snapshot) *ledger.Guard[hidden] {
	v, _, low, high, at := s.Parts()
	h := hidden{rest: low}
	switch v := v.(type) {
	case *view:
		h.m, h.view = v.m, v
	case *solid:
		h.m = (*Manager)(v)
	case *idle:
		h.m, h.rest = (*Manager)(v), high
	}
	if h.m != m {
		return nil
	}
	g := m.claims.Write().spares.Take()
	if g == nil {
		return &ledger.Guard[hidden]{At: at, State: h}
	}
	g.At, g.State.view, g.State.rest = at, h.view, h.rest
	return g
}

// Retain implements [core.Retainer], and costs as much as Snapshot. It blocks
// horizon computations and prunes, so none runs between taking the snapshot and
// registering it.
func (m *Manager) Retain(self core.Xid) core.Guard {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	s := m.Snapshot(self)
	return m.register(m.guarding(s), s)
}

// RetainSnapshot implements [core.Retainer]. It fails exactly if a returned
// horizon has passed s, or an xid was pruned since s was taken. It costs O(log
// guards). Unless a guard at least as old as s is live, it also takes all locks
// and scans the aborted Xids that are invisible to s, consecutive ones 64 at a time.
func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	g := m.guarding(s)
	if g == nil {
		return core.Guard{}, core.ErrForeign
	}
	if m.claims.Read().forgot > g.At || m.passed(g) {
		return core.Guard{}, core.ErrTooOld
	}
	return m.register(g, s), nil
}

// passed reports whether a horizon that was answered is above something that g
// would protect. Nothing below such a horizon is active (I7).
func (m *Manager) passed(g *ledger.Guard[hidden]) bool {
	if m.claims.Read().guards.Since() <= g.At {
		return false // it would have passed that live guard too
	}
	m.lock()
	defer m.unlock()
	answered := m.claims.Read().answered
	return g.State.floor(core.None, answered) < answered
}

// register needs horizon.
func (m *Manager) register(g *ledger.Guard[hidden], s core.Snapshot) core.Guard {
	m.claims.Write().guards.Insert(g)
	return core.NewGuard(s, (*guard)(g), g.State.token)
}

// Release implements [core.Holder]: O(1) and no shard's lock, unless a prune
// waits.
func (g *guard) Release(token uint64) bool {
	m := g.State.m
	m.horizon.Lock()
	defer m.horizon.Unlock()
	c := m.claims.Write()
	oldest := c.guards.Oldest() == (*ledger.Guard[hidden])(g)
	if token != g.State.token {
		return false
	}
	c.guards.Remove((*ledger.Guard[hidden])(g))
	g.State.view, g.State.walks, g.State.token = nil, nil, token+1
	c.spares.Put((*ledger.Guard[hidden])(g))
	if oldest && (c.stale || len(c.deferred) > 0) {
		m.settle()
	}
	return true
}

// settle forgets what no guard keeps from being forgotten any more, and drops
// what none of them knew. It needs horizon.
func (m *Manager) settle() {
	c := m.claims.Write()
	since := c.guards.Since()
	ready := c.deferred.Take(since)
	m.lock()
	defer m.unlock()
	if len(ready) > 0 {
		m.forget(ready)
	}
	m.drop(since)
}

// drop drops what was forgotten by the instant until. It needs horizon and
// every lock.
func (m *Manager) drop(until uint64) {
	c := m.claims.Write()
	c.stale = false
	for k := range m.shards {
		a := &m.shards[k].fates.Write().aborts
		a.Drop(until)
		c.stale = c.stale || a.Stale()
	}
}

// OldestRequired implements [core.Retainer]. It takes all locks and returns the exact
// horizon, in O(shards) amortised (see [guard]).
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	m.lock()
	defer m.unlock()
	next := m.bound()
	h := m.answer(next)
	return h, h < next
}

// answer needs horizon and every lock; next was read under them.
func (m *Manager) answer(next core.Xid) core.Xid {
	x, c := m.oldestActive(next), m.claims.Write()
	if p, ok := c.pins.Oldest(); ok {
		x = min(x, p)
	}
	if g := c.guards.Oldest(); g != nil {
		x = g.State.floor(c.answered, x)
	}
	c.answered = max(c.answered, x)
	return x
}

// PruneAborted implements [core.Pruner] under all locks. It costs O(shards), plus
// O(log n) amortised for each abort. If a guard defers the prune, the call is queued,
// which takes 16 bytes.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	m.lock()
	defer m.unlock()
	c := m.claims.Write()
	p := ledger.Prune{Below: below, At: m.tick()}
	m.cuts.Write().pruned = p.At
	m.touch()
	if c.guards.Oldest() != nil { // every live guard is older
		c.deferred = append(c.deferred, p)
		return 0
	}
	return m.forget([]ledger.Prune{p})
}

// forget does what prunes have waited for (see [ledger.Aborts.Forget]). It needs
// horizon and every lock.
func (m *Manager) forget(prunes []ledger.Prune) (n int) {
	at, c := m.tick(), m.claims.Write()
	c.spared = false
	for k := range m.shards {
		a := &m.shards[k].fates.Write().aborts
		n += a.Forget(prunes, at, &c.pins, c.guards.Oldest() != nil)
		c.spared = c.spared || a.Pinned()
	}
	if n > 0 {
		c.forgot = at
	}
	m.touch()
	return n
}

// touch makes a snapshot after this instant differ from one before it, in the
// instant at least. It needs every lock.
func (m *Manager) touch() {
	for k := range m.shards {
		m.shards[k].touch()
	}
}
