package scale

import (
	"xidlab/core"
)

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
	keepsOld   bool   // or else a new reader replaces old whenever the age has doubled
	noVacuum   bool   // so the manager must remember every abort
	pins       bool   // an abort is pinned, so it must hold the horizon back and outlast every prune
	abortEvery int64  // of the short transactions; 0 if they all commit
	atDoubling func() // or nil

	*phase
	writer, oldSession, youngSession *session
	old, young                       *reader
	rows                             []*version // both readers look these up at each check
}

func oldReader(p *phase) {
	a := p.startAgeing(ageing{keepsOld: true})
	a.startReaders()
	a.grow()
	a.finish()
}

// oldOwner ages a transaction that has called Snapshot.
func oldOwner(p *phase) {
	a := p.startAgeing(ageing{keepsOld: true})
	a.oldSession.owns = true
	a.startReaders()
	a.grow()
	a.finish()
}

// oldWriters ages two transactions. Then one commits and the other aborts.
func oldWriters(p *phase) {
	a := p.startAgeing(ageing{abortEvery: 8})
	first, second := p.connect(), p.connect()
	commits, aborts := first.begin(), second.begin()
	a.rows, a.oldWriter = append(a.rows, commits, aborts), commits
	a.startReaders()
	a.grow()
	first.commit(commits)
	a.check()
	second.abort(aborts)
	a.keepsOld = true // it has seen both open, so the manager must still hide their rows from it
	a.pass(func(n int64) bool { return n < min(a.age.Load(), mostAfterwards) })
	first.disconnect()
	second.disconnect()
	a.finish()
}

func oldAborts(p *phase) {
	a := p.startAgeing(ageing{noVacuum: true, abortEvery: 2})
	a.startReaders()
	a.grow()
	a.noVacuum = false // the last checks ask for the horizon too
	a.finish()
}

func oldPin(p *phase) {
	a, pinner := p.startAgeing(ageing{pins: true, abortEvery: 8}), p.manager.(core.Pinner)
	a.startReaders()
	aborted := a.rows[len(a.rows)-1]
	aborted.pinned, a.watchdog.unpin = true, func() { pinner.Unpin(aborted.mark) }
	must(pinner.Pin(aborted.mark))
	a.grow()
	a.watchdog.unpin()
	aborted.pinned, a.watchdog.unpin = false, nil
	a.finish()
}

func (p *phase) startAgeing(a ageing) *ageing {
	p.ordered, p.watchdog = true, p.startWatchdog()
	a.phase, a.writer, a.oldSession, a.youngSession = p, p.connect(), p.connect(), p.connect()
	for range inARow {
		a.rows = append(a.rows, a.writer.write(func(*version) {}))
	}
	return &a
}

// startReaders does so during a transaction that commits. So no horizon passes the later aborts while they are open.
func (a *ageing) startReaders() {
	a.rows = append(a.rows, a.writer.write(func(*version) {
		a.old, a.young = a.oldSession.startRead(), a.youngSession.startRead()
	}))
	for range inARow {
		aborted := a.writer.begin()
		a.writer.abort(aborted)
		a.rows = append(a.rows, aborted)
	}
}

func (a *ageing) grow() { a.pass(func(n int64) bool { a.age.Store(n); return !a.over(n) }) }

func (a *ageing) finish() {
	a.check()
	a.old.endRead()
	a.writer.write(func(*version) {})
	a.young.vacuum()
	a.young.endRead()
	for _, s := range []*session{a.oldSession, a.youngSession, a.writer} {
		s.disconnect()
	}
}

// pass runs short transactions while more reports true for their number, and checks in between.
func (a *ageing) pass(more func(n int64) bool) {
	grown := a.watchHeap(mostGrowth)
	for n, last := int64(1), false; !last; n++ {
		last = !more(n) || n%heapEvery == 0 && grown()
		doubled := n&(n-1) == 0
		if !doubled && !last && n%checkEvery != 0 { // nobody reads these rows, which makes the transactions faster
			a.begun.Add(1)
			_, err := a.writer.Begin()
			must(err)
			if a.abortEvery > 0 && n%a.abortEvery == 1 {
				must(a.writer.Rollback())
			} else {
				must(a.writer.Commit())
			}
			continue
		}
		v := a.writer.write(func(v *version) { // a snapshot must tell a young writer too, however old its xmin is
			a.young.endRead()
			a.young = a.young.startRead()
			a.young.watch(v)
		})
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
		if a.atDoubling != nil && (doubled || last) {
			a.atDoubling()
		}
		last = last || a.found.Load() != nil
	}
}

// watchHeap returns a function that reports whether the heap has since grown too much.
func (p *phase) watchHeap(most int64) (grown func() bool) {
	least := p.Heap()
	return func() bool {
		now := p.Heap()
		least = min(least, now) // the first reading may include garbage of an earlier check
		return now-least > most
	}
}

// prune lets the manager forget the aborts that a vacuum has removed.
func (a *ageing) prune() {
	if a.noVacuum || a.horizon == nil {
		return
	}
	a.askHorizon()
	if pruner, ok := a.manager.(core.Pruner); ok {
		if a.pruned = core.Xid(a.highestHorizon.Load()); a.pins {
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
