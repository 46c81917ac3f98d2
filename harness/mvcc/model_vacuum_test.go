package mvcc

import (
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/test/idletest"
)

// vacuum makes up to as many passes as park a chain. Each must leave nothing that it could remove.
func (m *model) vacuum(_ *client, arg int) {
	for range 1 + arg%visitsPerWrite {
		m.log = append(m.log, "vacuum "+m.name)
		var p pass
		if m.store.sessions != nil {
			p.bound = m.store.sessions.Horizon()
		} else {
			p.bound, _ = m.store.retainer.OldestRequired()
		}
		if m.store.order != nil && !m.pinned() {
			p.csn = m.store.order.OldestCSN()
		}
		total := m.store.Versions() + m.removed
		removed := m.store.Vacuum()
		if m.removed += removed; m.store.Versions()+m.removed != total {
			panic(fmt.Sprintf("%d versions are reported as removed, but %d of %d are left",
				m.removed, m.store.Versions(), total))
		}
		m.noMark("is left after the vacuum", func(x core.Xid, _ hint, deleter bool) bool {
			return m.aborted[x] || x == undone || deleter && x < p.bound
		})
		sc := m.store.scope(new(m.key(0)))
		checkChains(&sc.rows, &p)
		checkChains(&sc.claims, &p)
		m.checkIntervals(&sc.rows)
		if spare := spareIn(&sc.rows) + spareIn(&sc.claims); m.store.limits.surplus < 0 && spare > 0 {
			panic(fmt.Sprintf("a trim leaves %d spare bytes", spare))
		}
	}
}

// checkIntervals checks that no parked chain keeps a version between two read points above the oldest guard.
func (m *model) checkIntervals(t *table[int]) {
	l := m.store.listing
	if l == nil {
		return
	}
	points := l.state.Read().intact
	unhinted := func(v version[int]) bool { return v.committedAt(l) == 0 }
	for i := range t.stripes {
		for at, c := range t.stripes[i].data.Read().chains.all() {
			if c.visits > 0 || len(points.listed) == 0 || slices.ContainsFunc(c.versions, unhinted) {
				continue
			}
			for k := 1; k < len(c.versions); k++ {
				from, to := c.versions[k-1].committedAt(l), c.versions[k].committedAt(l)
				if from > points.listed[0] && points.next(from) >= to {
					panic(fmt.Sprintf("%v keeps the version from CSN %d to %d beside %+v", at, from, to, points))
				}
			}
		}
	}
}

func spareIn[V int | struct{}](t *table[V]) (spare int64) {
	for i := range t.stripes {
		u := usage{measured: true}
		t.stripes[i].data.Read().measure(&u)
		spare += u.spare
	}
	return spare
}

func (r *modelRun) pinned() (pinned bool) {
	if p, ok := r.manager.(core.Pinner); ok {
		_, pinned = p.OldestPinned()
	}
	return pinned
}

// checkChains checks the vacuum by CSN and the accounts of the arrays. It returns the number of versions.
func checkChains[V int | struct{}](t *table[V], p *pass) (versions int) {
	for i := range t.stripes {
		d := t.stripes[i].data.Read()
		capacity, used := 0, 0
		for _, c := range d.arrays.chains {
			capacity += cap(c.versions)
		}
		for at, c := range d.chains.all() {
			if versions += len(c.versions); len(c.versions) > inlineVersions {
				used += len(c.versions)
			}
			for k, v := range c.versions {
				if k > 0 && c.position == 0 && p.reached(v.csn.get()) {
					panic(fmt.Sprintf("%v keeps %d versions before one that every guard sees", at, k))
				}
			}
		}
		if capacity != d.arrays.capacity || used != d.arrays.used {
			panic(fmt.Sprintf("the arrays use %d of %d versions, but their accounts are %+v", used, capacity, d.arrays))
		}
	}
	return versions
}

// noMark checks that no creator or deleter of a row or a claim is wrong.
func (m *model) noMark(fault string, wrong func(x core.Xid, h hint, deleter bool) bool) {
	sc := m.store.scope(new(m.key(0)))
	if x := max(findMark(&sc.rows, wrong), findMark(&sc.claims, wrong)); x != core.None {
		panic(fmt.Sprintf("a mark of xid %d %s", x, fault))
	}
}

func findMark[V int | struct{}](t *table[V], match func(x core.Xid, h hint, deleter bool) bool) core.Xid {
	for i := range t.stripes {
		for _, c := range t.stripes[i].data.Read().chains.all() {
			for _, v := range c.versions {
				if match(v.xmin, v.xminHint, false) {
					return v.xmin
				}
				if v.xmax != core.None && match(v.xmax, v.xmaxHint, true) {
					return v.xmax
				}
			}
		}
	}
	return core.None
}

// finish ends all transactions. Nothing of them may then be left in the stores or in the manager.
func (r *modelRun) finish() {
	for _, m := range r.models {
		for _, c := range m.clients {
			if c.txn != nil {
				m.rollback(c, 0)
			}
		}
	}
	r.quiet = true
	for _, m := range r.models {
		m.checkRows()
	}
	for range passesPerPrune - 1 {
		r.models[0].store.Vacuum()
	}
	wantError(idletest.Pruned(r.manager), nil)
	wantError(idletest.Check(r.manager), nil) // beside the idle connections
	for _, m := range r.models {
		for _, c := range m.clients {
			if c.conn != nil {
				wantError(c.conn.Close(), nil)
			}
		}
	}
	if r.relay.guards != 0 || r.relay.sessions != 0 {
		panic(fmt.Sprintf("%d guards and %d sessions are left", r.relay.guards, r.relay.sessions))
	}
}

// checkRows requires that one vacuum leaves exactly the rows and unique keys of the map, and no backlog.
func (m *model) checkRows() {
	m.vacuum(nil, 0)
	c, rows, names := m.clients[0], 0, 0
	m.begin(c, 0)
	for id := range modelRows {
		m.read(c, id)
		rows, names = rows+min(m.rows[id].value, 1), names+len(m.rows[id].name)
	}
	m.commit(c, 0)
	sc := m.store.scope(new(m.key(0)))
	if versions, claims := m.store.Versions(), checkChains(&sc.claims, &pass{}); versions != rows || claims != names {
		panic(fmt.Sprintf("%d versions of %d rows and %d claims of %d keys are left", versions, rows, claims, names))
	}
	if left := [...]backlogSize{backlogIn(sc.rows.stripes), backlogIn(sc.claims.stripes)}; left != [2]backlogSize{} {
		panic(fmt.Sprintf("the backlogs %+v are left", left))
	}
}
