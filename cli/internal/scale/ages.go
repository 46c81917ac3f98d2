package scale

import "xidlab/core"

const (
	checkEvery = 64 // transactions
	heapEvery  = 1 << 14

	// mostGrowth ends a phase, in bytes. A manager may keep a record of each commit for an old reader.
	mostGrowth = 64 << 20

	// mostAfterwards limits the transactions after the end of the old writers.
	mostAfterwards = 1 << 18

	// A ring may lose an outcome only to the other outcome, or only to the same one. So each phase starts with several
	// commits and aborts in a row. At any distance from these, the short transactions of oldAborts have both outcomes.
	inARow = 4
)

// An ageing is a phase on one goroutine, in which short transactions pass while the manager must remember something.
//
// Each thing has its own phase, because one can hide the loss of another. For example, an old reader holds the horizon
// back even if the manager has forgotten an old writer.
type ageing struct {
	*phase
	writer     *session // of the short transactions
	old, young *reader
	rows       []*version // both readers look these up at each check

	abortEvery int64 // of the short transactions; 0 if they all commit
	keepsOld   bool  // or else a new reader replaces old whenever the age has doubled
	noVacuum   bool
	pinned     bool
}

// start commits the first rows.
func (a *ageing) start() {
	a.writer, a.ordered = a.connect(), true
	for range inARow {
		a.rows = append(a.rows, a.writer.write(func(*version) {}))
	}
}

// open starts both readers with the same snapshot, during a transaction that then commits. It then aborts some rows,
// which no horizon can pass while old is open.
func (a *ageing) open(old *session) {
	a.rows = append(a.rows, a.writer.write(func(*version) { a.old, a.young = old.startRead(), a.connect().startRead() }))
	for range inARow {
		v := a.writer.begin()
		a.writer.abort(v)
		a.rows = append(a.rows, v)
	}
}

func (p *phase) oldReader() {
	a := &ageing{phase: p, keepsOld: true}
	a.start()
	a.open(p.connect())
	a.pass(p.lasts)
	a.close()
}

// oldWriters ages two transactions, and then commits one and aborts the other. A reader that has seen both open stays
// for a while, because the manager must still hide their rows from it.
func (p *phase) oldWriters() {
	a := &ageing{phase: p, abortEvery: 8}
	a.start()
	first, second := p.connect(), p.connect()
	commits, aborts := first.begin(), second.begin()
	a.rows = append(a.rows, commits, aborts)
	a.open(second) // a MaxOpen of 4 may count sessions
	a.pass(p.lasts)
	first.commit(commits)
	a.check()
	second.abort(aborts)
	a.check()
	a.keepsOld = true
	a.pass(func(n int64) bool { return n < min(p.age.Load(), mostAfterwards) })
	first.disconnect()
	a.close()
}

// oldAborts has no vacuum, so the manager must remember every abort.
func (p *phase) oldAborts() {
	a := &ageing{phase: p, abortEvery: 2, noVacuum: true}
	a.start()
	a.open(p.connect())
	a.pass(p.lasts)
	a.noVacuum = false
	a.check()
	a.close()
}

// oldPin pins an abort, which must hold the horizon back and outlast every prune.
func (p *phase) oldPin() {
	a, pinner := &ageing{phase: p, abortEvery: 8, pinned: true}, p.manager.(core.Pinner)
	a.start()
	a.open(p.connect())
	v := a.rows[len(a.rows)-1]
	v.pinned = true
	must(pinner.Pin(v.mark))
	a.pass(p.lasts)
	pinner.Unpin(v.mark)
	v.pinned = false
	a.close()
}

// lasts takes n as the age, and reports whether another transaction follows.
func (p *phase) lasts(n int64) bool {
	p.age.Store(n)
	return !p.over(n)
}

// pass runs short transactions while more reports true for their number, and checks in between.
func (a *ageing) pass(more func(n int64) bool) {
	grown := a.watchHeap()
	for n, last := int64(1), false; !last; n++ {
		last = !more(n) || n%heapEvery == 0 && grown()
		doubled := n&(n-1) == 0
		if !doubled && !last && n%checkEvery != 0 { // nobody reads these rows, which makes the transactions faster
			a.begun.Add(1)
			_, err := a.writer.Begin()
			if must(err); a.abortEvery > 0 && n%a.abortEvery == 1 {
				must(a.writer.Rollback())
			} else {
				must(a.writer.Commit())
			}
			continue
		}
		v := a.writer.write(func(*version) {})
		if doubled && !a.keepsOld {
			a.old.endRead()
			a.young.endRead()
			a.prune()
			a.old, a.young = a.old.startRead(), a.young.startRead()
		} else if doubled {
			a.prune()
		}
		a.check()
		if a.old.lookup(v); doubled {
			a.old.watch(v)
		}
		last = last || a.found.Load() != nil
	}
}

// watchHeap returns a function that reports whether the heap has since grown too much.
func (p *phase) watchHeap() (grown func() bool) {
	least := p.Heap()
	return func() bool {
		now := p.Heap()
		least = min(least, now) // the first reading may include garbage of an earlier check
		return now-least > mostGrowth
	}
}

// prune lets the manager forget the aborts that a vacuum has removed.
func (a *ageing) prune() {
	if a.noVacuum || a.horizon == nil {
		return
	}
	a.askHorizon()
	if pruner, ok := a.manager.(core.Pruner); ok {
		if a.pruned = core.Xid(a.highestHorizon.Load()); a.pinned {
			a.pruned = a.manager.PeekNext()
		}
		pruner.PruneAborted(a.pruned)
	}
}

func (a *ageing) check() {
	if !a.noVacuum {
		a.old.vacuum()
	}
	a.young.endRead()
	a.young = a.young.startRead()
	for _, v := range a.rows {
		a.young.lookup(v)
		a.old.lookup(v)
	}
	a.old.reread()
}

func (a *ageing) close() {
	a.old.endRead()
	a.writer.write(func(*version) {})
	a.young.vacuum()
	a.young.endRead()
	for _, s := range []*session{a.old.session, a.young.session, a.writer} {
		s.disconnect()
	}
}
