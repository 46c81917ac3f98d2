package spec

import (
	"slices"

	"xidlab/core"
)

// A view is the manager's side of a snapshot. All that a snapshot knows is its
// instant.
type view struct {
	m      *Manager
	at     uint64
	holder *tx // protects the snapshot until it finishes, or nil
}

func (v *view) held() bool { return v.holder != nil && v.holder.ended == 0 }

func (m *Manager) Snapshot(self core.Xid) core.Snapshot {
	s := m.capture(self)
	if v, _ := m.own(s); ownerOf(s) != core.None {
		m.collapsed = m.collapsible()
		if v.holder = m.txs[self]; v.holder.first == nil {
			v.holder.first = v
		}
	}
	return s
}

// capture takes a snapshot that nothing protects yet.
func (m *Manager) capture(self core.Xid) core.Snapshot {
	if m.Status(self) != core.Active {
		self = core.None
	}
	at := m.tick()
	return core.NewSnapshot(&view{m: m, at: at}, self, 1, m.next, at)
}

func ownerOf(s core.Snapshot) core.Xid { _, owner, _, _, _ := s.Parts(); return owner }

// firsts yields the first snapshot of each active transaction. Its later ones hide no more.
func (m *Manager) firsts(yield func(*view) bool) {
	for _, t := range m.begun {
		if t.first != nil && t.ended == 0 && !yield(t.first) {
			return
		}
	}
}

// oldestProtected returns the instant of the oldest guard or snapshot of an active transaction, or else limit.
func (m *Manager) oldestProtected(limit uint64) uint64 {
	for _, v := range m.guards {
		limit = min(limit, v.at)
	}
	for v := range m.firsts {
		limit = min(limit, v.at)
	}
	return limit
}

func (v *view) Lookup(x core.Xid, at uint64) (bool, error) {
	if o := v.m.observedAt(x); o != 0 {
		return o < at, nil
	}
	t := v.m.txs[x]
	return t != nil && t.committed != 0 && t.committed < at, nil
}

func (v *view) RolledBack(x core.Xid, _ uint64) (bool, error) {
	t := v.m.txs[x]
	return t != nil && t.aborted, nil
}

func (v *view) InProgress(low, high core.Xid, at uint64) (core.XidSet, error) {
	return v.m.xids(func(x core.Xid, t *tx) bool {
		return low <= x && x < high && t.began < at && (t.ended == 0 || t.ended > at)
	}), nil
}

func (m *Manager) Retain(self core.Xid) core.Guard { return m.guard(m.capture(self)) }

func (m *Manager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	v, ok := m.own(s)
	if !ok {
		return core.Guard{}, core.ErrForeign
	}
	if m.passed(v, m.answered) || m.prunedUnprotected(v) && m.Status(ownerOf(s)) != core.Active {
		return core.Guard{}, core.ErrTooOld
	}
	return m.guard(s), nil
}

// prunedUnprotected reports whether an xid was forgotten after v, and before every snapshot that is protected now.
func (m *Manager) prunedUnprotected(v *view) bool {
	oldest := m.oldestProtected(m.now + 1)
	return slices.ContainsFunc(m.begun, func(t *tx) bool {
		return t.aborted && v.at < t.committed && t.committed < oldest
	})
}

// protects reports whether v is a live guard, or a result of Snapshot whose owner is active.
func (m *Manager) protects(v *view) bool {
	for _, g := range m.guards {
		if g.at == v.at {
			return true
		}
	}
	return v.held()
}

// MayRefuse reports whether the contract lets an implementation reject
// RetainSnapshot(s) although m accepts it. That is allowed if a call of
// OldestRequired could have returned a horizon past s, or if the implementation may
// have pruned or compacted state that s needs. It is not allowed while s is protected.
func (m *Manager) MayRefuse(s core.Snapshot) bool {
	v, ok := m.own(s)
	m.reached = max(m.reached, m.Required())
	if ok && m.protects(v) {
		return false
	}
	return !ok || m.passed(v, m.reached) || m.forgot > v.at || m.mayHaveCollapsed(v)
}

// LetCollapse tells m that the implementation under test compacts its log, so that m
// accepts the ErrTooOld results that compaction can cause; see [core.Collapser].
func (m *Manager) LetCollapse() { m.collapses = true }

// mayHaveCollapsed reports whether another manager may have given up what v can
// tell apart: something has finished after v, and then no snapshot was protected
// that is as old as v.
func (m *Manager) mayHaveCollapsed(v *view) bool {
	if !m.collapses {
		return false
	}
	lost := func(at uint64) bool { return v.at < at && at < m.collapsible() }
	for _, g := range m.guards {
		if g.at == v.at {
			return false
		}
	}
	for _, t := range m.begun {
		if lost(t.ended) || lost(t.committed) {
			return true
		}
	}
	for _, g := range m.observed {
		if lost(g.at) {
			return true
		}
	}
	for _, at := range m.givenUp {
		if lost(at) {
			return true
		}
	}
	return false
}

// GaveUp reports whether an implementation's ErrTooOld for s can be explained by the
// reserved xid x. The explanation is that the implementation discarded x and then
// compacted that part of its log. The discard must be later than s, and later than
// the instant given by the parameter no. If this is possible, m records x as
// discarded.
func (m *Manager) GaveUp(x core.Xid, s core.Snapshot, no uint64) bool {
	v, ok := m.own(s)
	at := m.collapsible() - 1 // the latest that can be: it leaves the most open
	if !ok || !m.collapses || at <= max(v.at, no) || m.Status(x) == core.Committed && m.givenUp[x] <= at {
		return false
	}
	m.Reserve(x + 1)
	m.giveUpAt(x, at)
	return true
}

// collapsible returns the first instant that the protected snapshots have never let anybody give up.
func (m *Manager) collapsible() uint64 { return max(m.collapsed, m.oldestProtected(m.now+1)) }

// MayForget reports whether an implementation may return ErrTooOld from lookups
// in s. That is allowed if [Manager.MayRefuse] reports true for s.
func (m *Manager) MayForget(s core.Snapshot) bool { return m.MayRefuse(s) }

// passed reports whether a horizon has passed v: what v hides, and has
// committed, may have lost the versions that v needs.
func (m *Manager) passed(v *view, horizon core.Xid) bool {
	first, hides := m.hidden(v)
	return hides && first < horizon
}

// hidden returns the smallest Xid that v hides and that has committed since.
// (What has aborted is hidden from everybody; nobody needs its versions.)
func (m *Manager) hidden(v *view) (core.Xid, bool) {
	least := core.MaxXid + 1
	for _, t := range m.begun {
		if !t.aborted && t.committed > v.at {
			least = min(least, t.xid)
		}
	}
	for _, g := range m.observed {
		if g.at > v.at {
			least = min(least, g.from)
		}
	}
	return least, least <= core.MaxXid
}

func (m *Manager) own(s core.Snapshot) (*view, bool) {
	sv, _, _, _, _ := s.Parts()
	v, ok := sv.(*view)
	return v, ok && v.m == m
}

func (m *Manager) guard(s core.Snapshot) core.Guard {
	v, _ := m.own(s)
	m.collapsed = m.collapsible()
	m.tokens++
	m.guards[m.tokens] = v
	return core.NewGuard(s, (*holder)(m), m.tokens)
}

type holder Manager

func (h *holder) Live(token uint64) bool { return h.guards[token] != nil }

func (h *holder) Release(token uint64) bool {
	m := (*Manager)(h)
	if m.guards[token] == nil {
		return false
	}
	delete(m.guards, token)
	m.deferred = slices.DeleteFunc(m.deferred, func(p prune) bool {
		ready := !m.guardedBefore(p.at)
		if ready {
			m.forget(p)
		}
		return ready
	})
	return true
}

func (m *Manager) OldestRequired() (core.Xid, bool) {
	h := m.Required()
	m.answer(h)
	return h, h < m.next
}

// OldestRequiredAs reports whether the pair (h, ok) is a valid result for a call of
// OldestRequired that ran concurrently with other calls. If so, m records h as a
// returned horizon. A horizon below the exact one is valid if it has not moved
// backwards.
func (m *Manager) OldestRequiredAs(h core.Xid, ok bool) bool {
	if h < m.floor || h > m.Required() || ok != (h < m.next) {
		return false
	}
	m.answer(h)
	return true
}

// CheckpointProjectionAs reports whether cutoff is a valid cutoff for a call of
// CheckpointProjection now. The rules are those of [Manager.OldestRequiredAs].
func (m *Manager) CheckpointProjectionAs(cutoff core.Xid) bool {
	return m.OldestRequiredAs(cutoff, cutoff < m.next)
}

// answer notes that h was the answer to a question for the horizon.
func (m *Manager) answer(h core.Xid) {
	m.answered = max(m.answered, h)
	m.floor = h
}

// Required returns the current result of OldestRequired without recording it as a horizon. It is the minimum of
// PeekNext, the active xids, the pinned xids, and the xids that committed after a protected snapshot.
func (m *Manager) Required() core.Xid {
	h := m.next
	if x, ok := m.OldestActive(); ok {
		h = min(h, x)
	}
	if x, ok := m.OldestPinned(); ok {
		h = min(h, x)
	}
	if x, ok := m.hidden(&view{at: m.oldestProtected(m.now + 1)}); ok { // a later snapshot hides no more
		h = min(h, x)
	}
	return h
}

func (m *Manager) PruneAborted(below core.Xid) int {
	p := prune{below, m.tick()}
	if m.guardedBefore(p.at) {
		m.deferred = append(m.deferred, p)
		return 0
	}
	return m.forget(p)
}

func (m *Manager) guardedBefore(at uint64) bool {
	for _, v := range m.guards {
		if v.at < at {
			return true
		}
	}
	return false
}

// forget makes what p covers count as committed, from one instant on.
func (m *Manager) forget(p prune) int {
	at := m.tick()
	set := m.xids(func(x core.Xid, t *tx) bool {
		return x < p.below && t.aborted && t.ended < p.at && t.committed == 0 && m.pins[x] == 0
	})
	for _, x := range set {
		m.txs[x].committed = at
	}
	if len(set) > 0 {
		m.forgot = at
	}
	return len(set)
}
