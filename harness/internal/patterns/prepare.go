package patterns

import (
	"math/rand/v2"

	"xidlab/core"
	"xidlab/harness/mvcc"
)

const (
	longGap    = 5000    // short transactions after each long one
	tapeLength = 1 << 14 // too long for a branch predictor to learn
	pageRows   = 128
	storeRows  = 1024 // of each worker
)

// leaveOpen returns n open transactions, and commits gap others after each.
func (c *client) leaveOpen(n, gap int) (open []core.Xid) {
	for i := range n * (gap + 1) {
		if x := c.Begin(); i%(gap+1) == 0 { // with one call site, epoch takes all xids from one cursor
			open = append(open, x)
		} else {
			c.check(c.Commit(x))
		}
	}
	return open
}

func longTxns(r *run) { r.old = r.leaveOpen(r.n, longGap) }
func oldGuard(r *run) { r.hold(1) }

func (r *run) hold(guards int) {
	for range guards {
		r.snapshot = r.Retain(core.None).Snapshot
		_, _, _, _, csn := r.snapshot.Parts()
		r.csns = append(r.csns, csn)
	}
}

func (r *run) history(n int, finish func(i int) core.Xid) {
	for i := range n {
		r.old = append(r.old, finish(i))
	}
}

// scattered returns the old xids in an order that defeats prefetching.
func (r *run) scattered(i int) core.Xid { return r.old[uint(i)*7919%uint(len(r.old))] }

func (r *run) pin(n int) {
	r.history(n, func(int) core.Xid { x := r.txn(); r.check(r.Pin(x)); return x })
}

func readAfterAborts(r *run) { r.history(r.n, r.txnOrAbort); r.hold(1) }

func readAfterLongTxn(r *run) {
	r.Begin()
	r.history(r.n, func(int) core.Xid { return r.txn() })
	r.hold(1)
}

func fillPage(r *run) {
	readAfterLongTxn(r)
	for i := range pageRows {
		r.page = append(r.page, core.Version{Xmin: r.scattered(i)})
	}
	for _, w := range r.workers {
		w.visible = padded[bool](pageRows)
	}
}

// fillPageWithDeletes gives every fourth row a deleter.
func fillPageWithDeletes(r *run) {
	fillPage(r)
	for i := 0; i < pageRows; i += 4 {
		r.page[i].Xmax = r.scattered(pageRows + i)
	}
}

// burst has n guarded transactions open at once, and ends them.
func burst(r *run) {
	held := make([]core.Guard, r.n)
	r.history(r.n, func(i int) core.Xid { x := r.Begin(); held[i] = r.Retain(x); return x })
	for i, x := range r.old {
		r.check(r.Commit(x))
		held[i].Release()
	}
	r.OldestRequired() // this call may pay for the burst
}

func openReaders(r *run) {
	for i, x := range r.leaveOpen(r.n, 0) {
		r.readRows(x, len(r.workers), i)
	}
}

func fillStore(r *run) {
	r.store = mvcc.Open[int](r.Manager, mvcc.Options{})
	r.check(r.store.Fill(collection, storeRows*max(len(r.workers), 2), 0))
}

func reserveXids(r *run) {
	for _, w := range r.workers {
		w.xids, w.calls = padded[core.Xid](max(r.n, 1)), padded[int](max(r.n, 1))
	}
}

func reserveGuards(r *run) {
	for _, w := range r.workers {
		w.guards = make([]core.Guard, max(r.n, 1))
	}
}

func openWindows(r *run) {
	for _, w := range r.workers {
		w.xids = w.leaveOpen(r.n, 0)
	}
}

func openSessions(r *run) {
	for _, w := range r.workers {
		for range max(r.n, 1) {
			w.sessions = append(w.sessions, core.Open(w.Manager))
		}
	}
}

func clientsInTurns(r *run) { r.staggerClients(func(i int) int { return i % r.n }) }

func clientsAtRandom(r *run) {
	rng := rand.New(rand.NewPCG(r.seed, 0))
	r.staggerClients(func(int) int { return rng.IntN(r.n) })
}

// staggerClients fills the tape, and starts neighbouring clients at different calls of their transactions.
func (r *run) staggerClients(choose func(i int) int) {
	for i := range tapeLength - tapeLength%r.n {
		r.tape = append(r.tape, choose(i))
	}
	reserveXids(r)
	for _, w := range r.workers {
		for c := range r.n {
			for range 2 * c {
				w.callAtDepth(c, c)
			}
		}
	}
}

// staggerWorkers does the same for workers that have one client each.
func staggerWorkers(r *run) {
	reserveXids(r)
	for _, w := range r.workers {
		for range 2 * w.index {
			w.call(0)
		}
	}
}
