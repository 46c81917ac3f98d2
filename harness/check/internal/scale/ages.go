package scale

import (
	"time"

	"xidlab/core"
)

const (
	checkEvery = 64 // transactions
	heapEvery  = 1 << 14

	// mostGrowth ends a phase, in bytes. A manager may keep a record of each commit for an old reader.
	mostGrowth = 64 << 20

	// mostAfterwards limits the transactions after the end of the old writers.
	mostAfterwards = 1 << 18

	// longestWait ends the old writers if no transaction passes. It is shorter than the wait for a deadlock.
	longestWait = time.Second

	// A ring may lose an outcome only to the other outcome, or only to the same one. So each phase starts with several
	// commits and aborts in a row. At any distance from these, the short transactions of oldAborts have both outcomes.
	inARow = 4
)

// An ageing is a phase on one goroutine, in which short transactions pass while the manager must remember something.
//
// Each thing has its own phase, because one can hide the loss of another. For example, an old reader holds the horizon
// back even if the manager has forgotten an old writer.
type ageing struct {
	keepsOld   bool  // or else a new reader replaces old whenever the age has doubled
	owns       bool  // old is a transaction that has called Snapshot
	writers    bool  // two transactions stay open
	noVacuum   bool  // so the manager must remember every abort
	pins       bool  // an abort is pinned, so it must hold the horizon back and outlast every prune
	abortEvery int64 // of the short transactions; 0 if they all commit

	*phase
	writer     *session // of the short transactions
	old, young *reader
	rows       []*version // both readers look these up at each check
}

var (
	oldReader  = ageing{keepsOld: true}
	oldOwner   = ageing{keepsOld: true, owns: true}
	oldWriters = ageing{writers: true, abortEvery: 8}
	oldAborts  = ageing{noVacuum: true, abortEvery: 2}
	oldPin     = ageing{pins: true, abortEvery: 8}
)

func (a ageing) run(p *phase) {
	a.phase, a.writer, p.ordered = p, p.connect(), true
	for range inARow {
		a.rows = append(a.rows, a.writer.write(func(*version) {}))
	}
	sessions := []*session{p.connect(), p.connect(), a.writer}
	sessions[0].owns = a.owns
	endWriters := func() {}
	if a.writers {
		endWriters = a.beginWriters()
	}
	// The readers begin during a transaction that commits. So no horizon passes the aborts while they are open.
	a.rows = append(a.rows, a.writer.write(func(*version) {
		a.old, a.young = sessions[0].startRead(), sessions[1].startRead()
	}))
	var aborted *version
	for range inARow {
		aborted = a.writer.begin()
		a.writer.abort(aborted)
		a.rows = append(a.rows, aborted)
	}
	if a.pins {
		aborted.pinned = true
		must(p.manager.(core.Pinner).Pin(aborted.mark))
	}
	a.pass(func(n int64) bool { p.age.Store(n); return !p.over(n) })
	a.noVacuum = false // the last checks ask for the horizon too
	if a.pins {
		aborted.pinned = false
		p.manager.(core.Pinner).Unpin(aborted.mark)
	}
	endWriters()
	a.check()
	a.old.endRead()
	a.writer.write(func(*version) {})
	a.young.vacuum()
	a.young.endRead()
	for _, s := range sessions {
		s.disconnect()
	}
}

// beginWriters begins two transactions. The result commits one and aborts the other.
//
// A manager may rightly hold new transactions back until an old one ends. If none passes for a while, both writers
// therefore commit early, and the phase ends at that age.
func (a *ageing) beginWriters() (end func()) {
	first, second := a.connect(), a.connect()
	commits, aborts := first.begin(), second.begin()
	a.rows, a.oldWriter = append(a.rows, commits, aborts), commits
	due, early := make(chan struct{}), make(chan bool, 1)
	go func() {
		defer close(early)
		defer a.catch()
		for before := int64(-1); (before < a.begun.Load() || a.Budget == 0) && a.found.Load() == nil; {
			before = a.begun.Load()
			select {
			case <-due:
				return
			case <-time.After(longestWait):
			}
		}
		a.stop.Store(true)
		if a.found.Load() == nil { // or else the manager may be closed
			first.commit(commits)
			second.commit(aborts)
		}
		early <- true
	}()
	return func() {
		close(due)
		if !<-early {
			first.commit(commits)
			a.check()
			second.abort(aborts)
			a.keepsOld = true // it has seen both open, so the manager must still hide their rows from it
			a.pass(func(n int64) bool { return n < min(a.age.Load(), mostAfterwards) })
		}
		first.disconnect()
		second.disconnect()
	}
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
