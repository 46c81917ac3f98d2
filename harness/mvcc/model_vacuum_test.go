package mvcc

import (
	"fmt"
	"reflect"

	"xidlab/core"
	"xidlab/internal/test/idletest"
)

// vacuum makes up to as many passes as park a chain. Each must leave nothing that it could remove.
func (m *model) vacuum(_ *client, arg int) {
	for range 1 + arg%visitsPerWrite {
		m.log = append(m.log, "vacuum "+m.name)
		var bound core.Xid
		if m.store.sessions != nil {
			bound = m.store.sessions.Horizon()
		} else {
			bound, _ = m.store.retainer.OldestRequired()
		}
		points := m.readPoints()
		total := m.store.Versions() + m.removed
		removed := m.store.Vacuum()
		if m.removed += removed; m.store.Versions()+m.removed != total {
			panic(fmt.Sprintf("%d versions are reported as removed, but %d of %d are left",
				m.removed, m.store.Versions(), total))
		}
		m.noMark("is left after the vacuum", func(x core.Xid, _ hint, deleter bool) bool {
			return m.aborted[x] || x == undone || deleter && x < bound
		})
		sc := m.store.scope(new(m.key(0)), false)
		checkChains(&sc.rows)
		checkChains(&sc.claims)
		m.checkGroups(&sc.rows, points)
		if spare := spareIn(&sc.rows) + spareIn(&sc.claims); m.store.limits.surplus < 0 && spare > 0 {
			panic(fmt.Sprintf("a trim leaves %d spare bytes", spare))
		}
	}
}

// readPoints asks the manager which CSNs a vacuum must respect. Beside a pin, the store keeps its earlier answer.
func (m *model) readPoints() (points []readPoints) {
	o := m.store.order
	if o == nil {
		return nil
	}
	if points = append(points, *o.points.Load()); m.pinned() {
		return points
	}
	if o.sequencer != nil {
		points = append(points, readPoints{from: o.sequencer.OldestCSN()})
	}
	if o.lister != nil {
		points = append(points, new(readPoints).intersect(o.lister.GuardCSNs()))
	}
	return points
}

// checkGroups checks that no chain keeps versions between two known CSNs which one of the sets of points does not see.
// That bounds the versions by the guards, also at the first vacuum after a pin or a reader has ended. Only the first
// version of a parked chain may wait for the horizon, if it is older than all points.
func (m *model) checkGroups(t *table[int], sets []readPoints) {
	p := &pass{stamps: m.store.order.stamps()}
	for i := range t.stripes {
		checkStripe(t.stripes[i].data.Read())
		for at, c := range t.stripes[i].data.Read().chains.all() {
			since := uint64(0)
			for k, v := range c.versions {
				until := v.committedAt(p)
				for _, points := range sets {
					oldest := m.store.order.points.Load().next(0) // the manager also lists refused snapshots
					waits := k == 1 && c.inHorizon != 0 && c.visits == 0 && since <= oldest
					if k > 0 && !waits && v.committedBy(points.from, p) && points.next(since) >= until {
						panic(fmt.Sprintf("%v keeps versions from CSN %d to %d beside %+v", at, since, until, points))
					}
				}
				since = max(since, until)
			}
		}
	}
}

// checkStripe checks the order of each queue, and that no chain is in one of them twice. It also checks the chains.
func checkStripe(d *striped[int]) {
	checkQueue(&d.horizon)
	checkVacated(d.dirty)
	for _, c := range d.chains.all() {
		checkVacated(c.versions)
		checkCopy(*c)
	}
	if d.byCSN != nil {
		checkVacated(d.byCSN.readers)
		checkQueue(&d.byCSN.ahead)
		for _, r := range d.byCSN.readers {
			checkQueue(&r.waiting)
		}
	}
}

func checkQueue[T entry[int] | *chain[int]](q *queue[T]) {
	checkVacated(q.waiters)
	seen := map[T]bool{}
	for i, w := range q.waiters {
		lost := q.position != nil && int(*q.position(w.item)) != i+1
		if seen[w.item] || lost || w.until < q.waiters[max(i-1, 0)/2].until {
			panic(fmt.Sprintf("waiter %d of %v is there twice, or at the wrong position", i, q.waiters))
		}
		seen[w.item] = true
	}
}

// checkVacated checks that the spare capacity of a slice keeps nothing from the Go GC.
func checkVacated[E any](s []E) {
	for _, e := range s[len(s):cap(s)] {
		if !reflect.ValueOf(e).IsZero() {
			panic(fmt.Sprintf("a vacated slot still has %+v", e))
		}
	}
}

// checkCopy checks that the copy of c has the newest version, without which readers would take the latch.
func checkCopy(c chain[int]) {
	if c.copy == nil {
		return
	}
	got, want := &c.copy.versions[0], &rowCopy{}
	c.copy = want
	c.publish()
	v := &want.versions[0]
	if v.creator.Load() != 0 && (got.creator.Load() == 0 || got.value.Load() != v.value.Load()) {
		panic(fmt.Sprintf("the copy lacks the newest of %+v", c.versions))
	}
}

func spareIn[V int | struct{}](t *table[V]) int64 {
	var u usage
	for i := range t.stripes {
		d := *t.stripes[i].data.Read()
		d.measure(&u)
	}
	return u.spare
}

func (r *modelRun) pinned() (pinned bool) {
	if p, ok := r.manager.(core.Pinner); ok {
		_, pinned = p.OldestPinned()
	}
	return pinned
}

// checkChains checks the accounts of the arrays. It returns the number of versions.
func checkChains[V int | struct{}](t *table[V]) (versions int) {
	for i := range t.stripes {
		d := t.stripes[i].data.Read()
		capacity, used := 0, 0
		for _, c := range d.arrays.chains {
			capacity += cap(c.versions)
		}
		for _, c := range d.chains.all() {
			if versions += len(c.versions); len(c.versions) > inlineVersions {
				used += len(c.versions)
			}
		}
		if capacity != int(d.arrays.capacity) || used != int(d.arrays.used) {
			panic(fmt.Sprintf("the arrays use %d of %d versions, but their accounts are %+v", used, capacity, d.arrays))
		}
	}
	return versions
}

// noMark checks that no creator or deleter of a row or a claim is wrong.
func (m *model) noMark(fault string, wrong func(x core.Xid, h hint, deleter bool) bool) {
	sc := m.store.scope(new(m.key(0)), false)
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
	sc := m.store.scope(new(m.key(0)), false)
	if versions, claims := m.store.Versions(), checkChains(&sc.claims); versions != rows || claims != names {
		panic(fmt.Sprintf("%d versions of %d rows and %d claims of %d keys are left", versions, rows, claims, names))
	}
	for i := range sc.claims.stripes {
		for at, c := range sc.claims.stripes[i].data.Read().chains.all() {
			if len(c.versions) == 0 {
				panic(fmt.Sprintf("the free key %q keeps its chain", at.name))
			}
		}
	}
	if left := [...]backlogSize{backlogIn(sc.rows.stripes), backlogIn(sc.claims.stripes)}; left != [2]backlogSize{} {
		panic(fmt.Sprintf("the backlogs %+v are left", left))
	}
}
