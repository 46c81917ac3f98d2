package script

import (
	"math/rand/v2"
	"runtime"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/check/internal/recorder"
)

// A board is what workers tell each other: xids that some of them have just
// begun, and pairs of them. It is written at every Begin and read at every
// question, so that what is asked about is just now changing.
type board struct {
	recent           [16]slot
	creator, deleter slot // of a version

	writer atomic.Pointer[Worker] // who may have a transaction, if the manager allows only one
}

// A slot has a cache line, and the neighbour that is fetched with it, to itself.
type slot struct {
	atomic.Uint64
	_ [120]byte
}

// A Worker is one thread of a recording. Its methods of a manager record their calls, so nobody need look at their
// results. It also holds what it has open in a script.
type Worker struct {
	_ [128]byte
	*recorder.Worker
	Rand *rand.Rand

	board    *board
	role     []action // each as often as it weighs
	mostOpen int
	rounds   []round // only in a [Recording]

	open   []core.Xid // its own transactions
	guards []core.Guard
	pins   []core.Xid
	pair   [2]core.Xid      // a creator and a deleter, or None
	snaps  [8]core.Snapshot // not guarded
	taken  int              // how many there were; the zero Snapshot is not asked
	conn   connection
	only   core.SessionManager // the manager, if it has no plain calls

	oneWriter bool
	_         [128]byte
}

// How much a worker leaves open.
const (
	mostOpen   = 6
	mostGuards = 4
	mostPins   = 4
)

// Act does one random action of the worker's role.
func (w *Worker) Act() {
	w.between()
	w.role[w.Rand.IntN(len(w.role))](w)
}

// between separates two calls. The workers of xbench check have other ways to take turns.
func (w *Worker) between() {
	if w.rounds != nil {
		w.Yield()
	}
}

// Yield sometimes lets another goroutine run, so that threads take turns also where they share a processor.
func (w *Worker) Yield() {
	if w.Rand.IntN(8) == 0 {
		runtime.Gosched()
	}
}

// Finish ends whatever the worker has left open.
func (w *Worker) Finish() {
	for _, x := range append(w.open, w.pair[:]...) {
		if x != core.None {
			_ = w.Commit(x) // another worker may have been faster
		}
	}
	for _, g := range w.guards {
		w.release(g)
	}
	for _, x := range w.pins {
		w.Unpin(x)
	}
	if w.conn.Session != nil {
		w.conn.Close()
	}
	w.stopWriting()
	w.open, w.guards, w.pins, w.pair, w.conn = nil, nil, nil, [2]core.Xid{}, connection{}
}

// some returns an xid that some worker began lately, None before there is one.
func (w *Worker) some() core.Xid {
	return core.Xid(w.board.recent[w.Rand.IntN(len(w.board.recent))].Load())
}

// publish lets others ask about x.
func (w *Worker) publish(x core.Xid) {
	w.board.recent[w.Rand.IntN(len(w.board.recent))].Store(uint64(x))
	if n := len(w.rounds); n > 0 {
		w.rounds[n-1].xids = append(w.rounds[n-1].xids, x)
	}
}

// published begins a transaction, and lets others ask about it.
func (w *Worker) published() core.Xid {
	x := w.Begin()
	w.publish(x)
	return x
}

func (w *Worker) begin() { w.open = append(w.open, w.published()) }

// take removes one of its open transactions, and begins one first if it has to.
func (w *Worker) take() core.Xid {
	if len(w.open) == 0 {
		w.begin()
	}
	return remove(&w.open, w.Rand)
}

func remove[T any](from *[]T, rng *rand.Rand) T {
	i, last := rng.IntN(len(*from)), len(*from)-1
	t := (*from)[i]
	(*from)[i] = (*from)[last]
	*from = (*from)[:last]
	return t
}

// self returns for whom a snapshot is taken: nobody, one of its own, or, rarely,
// an xid of anybody's, which may have finished.
func (w *Worker) self() core.Xid {
	switch n := w.Rand.IntN(8); {
	case n == 0:
		return w.some()
	case n < 4 && len(w.open) > 0:
		return w.open[w.Rand.IntN(len(w.open))]
	}
	return core.None
}

// ask asks a snapshot about what is going on. Now and then it is asked what it
// hides, which says more, and costs some managers much more.
func (w *Worker) ask(s core.Snapshot) {
	const questions = 4
	if w.Rand.IntN(4) == 0 && w.only == nil {
		_, _ = w.InProgress(s) // its answer is recorded, whatever it is
	}
	lookup := w.Lookup
	if w.Rand.IntN(3) == 0 {
		lookup = w.Scan
	}
	for range questions {
		if x := w.some(); x != core.None {
			_, _ = lookup(s, x)
		}
	}
	if w.rounds != nil {
		w.probe(s)
	}
	if n := len(w.open); n > 0 {
		_, _ = lookup(s, w.open[n-1])
	}
}
