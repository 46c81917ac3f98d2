package coretest

import (
	"math/rand/v2"
	"runtime"

	"xidlab/core"
	calls "xidlab/internal/recorder"
)

// A worker is one thread of a recording. It ignores results and errors, because the history has them.
type worker struct {
	*recording
	calls  calls.Worker
	rng    *rand.Rand
	rounds []round
}

// A round is what a worker has made in one run of its script.
type round struct {
	xids  []core.Xid
	snaps []core.Snapshot // in the order in which it took them
}

func (w *worker) round() *round { return &w.rounds[len(w.rounds)-1] }

// pause sometimes yields, so that threads take turns also where they share a processor.
func (w *worker) pause() {
	if w.rng.IntN(8) == 0 {
		runtime.Gosched()
	}
}

// next returns the manager for the next call.
func (w *worker) next() *calls.Worker {
	w.pause()
	return &w.calls
}

// publish lets other threads ask about x, and returns it.
func (w *worker) publish(x core.Xid) core.Xid {
	w.recent[w.latest.Add(1)%uint64(len(w.recent))].Store(uint64(x))
	w.round().xids = append(w.round().xids, x)
	return x
}

// some returns an xid that some thread began lately, None before there is one.
func (w *worker) some() core.Xid {
	return core.Xid(w.recent[w.rng.IntN(len(w.recent))].Load())
}

func (w *worker) begin() core.Xid      { return w.publish(w.next().Begin()) }
func (w *worker) commit(x core.Xid)    { _ = w.next().Commit(x) }
func (w *worker) rollback(x core.Xid)  { _ = w.next().Rollback(x) }
func (w *worker) group(xs ...core.Xid) { _ = w.next().CommitGroup(xs...) }
func (w *worker) status(x core.Xid)    { w.next().Status(x) }
func (w *worker) oldestActive()        { w.next().OldestActive() }
func (w *worker) peek()                { w.next().PeekNext() }
func (w *worker) required()            { w.next().OldestRequired() }
func (w *worker) excluded()            { w.next().CheckpointExcluded() }
func (w *worker) projection()          { w.next().CheckpointProjection() }

func (w *worker) allocate() {
	if _, ok := w.m.(core.CommittedAllocator); ok {
		w.publish(w.next().AllocateCommitted())
	} else {
		w.commit(w.begin())
	}
}

func (w *worker) pin(x core.Xid) (unpin func()) {
	_ = w.next().Pin(x)
	return func() { w.next().Unpin(x) }
}

func (w *worker) snapshot(self core.Xid) {
	s := w.next().Snapshot(self)
	w.probe(s, 0, 1)
	w.round().snaps = append(w.round().snaps, s)
}

func (w *worker) retain(self core.Xid) (release func()) {
	g := w.next().Retain(self)
	w.probe(g.Snapshot, 0, 1)
	w.round().snaps = append(w.round().snaps, g.Snapshot)
	return func() {
		if core.Collapses(w.m) { // the snapshot may be too old in the end
			_, _ = w.calls.InProgress(g.Snapshot)
		}
		w.next().Release(g)
	}
}

// probe asks s about the recent transactions, some of which are just committing. Two turns ask in both ways.
func (w *worker) probe(s core.Snapshot, turns ...int) {
	lookups := [...]func(core.Snapshot, core.Xid) (bool, error){w.calls.Lookup, w.calls.Scan}
	for _, turn := range turns {
		for i := range w.recent {
			if x := core.Xid(w.recent[i].Load()); x != core.None {
				_, _ = lookups[(turn+i)%2](s, x)
			}
		}
	}
}

// askAgain asks each snapshot about every transaction of its round, after all threads have ended.
func (w *worker) askAgain() {
	for i, own := range w.rounds {
		for _, s := range own.snaps {
			calls.InProgressAfterRelease(&w.calls, s)
		}
		var xids []core.Xid
		for _, other := range w.workers {
			xids = append(xids, other.rounds[i].xids...)
		}
		w.recordChanges(own.snaps, xids)
	}
	w.calls.Pause()
}

// recordChanges asks successive snapshots about xids. To save time, it records an answer only if the previous or the
// next snapshot gives another. If two snapshots are right to agree, then so are all between them.
func (w *worker) recordChanges(snaps []core.Snapshot, xids []core.Xid) {
	const (
		special = iota // an error, or an answer about the owner; these are always recorded
		visible
		invisible
	)
	n := len(xids)
	answers := make([]byte, (len(snaps)+2)*n) // a row for each snapshot, between two special rows
	for i, s := range snaps {
		s = calls.Unrecorded(s)
		_, owner, _, _, _ := s.Parts()
		for j, x := range xids {
			if yes, err := s.Lookup(x); err != nil {
				break
			} else if x != owner && yes {
				answers[(i+1)*n+j] = visible
			} else if x != owner {
				answers[(i+1)*n+j] = invisible
			}
		}
	}
	for i, s := range snaps {
		for j, x := range xids {
			at := (i+1)*n + j
			if a := answers[at]; a == special || a != answers[at-n] || a != answers[at+n] {
				if _, err := w.calls.Lookup(s, x); err != nil {
					break
				}
			}
		}
	}
}
