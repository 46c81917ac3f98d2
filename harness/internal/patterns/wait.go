package patterns

import (
	"context"
	"runtime"
	"sync/atomic"

	"xidlab/core"
)

// A hotRow has the xid of its last writer. It is locked while that transaction is active.
type hotRow struct {
	writer atomic.Uint64
	_      [120]byte
}

// updateHotRow runs one transaction, which waits for the row's writer as a server does. It yields while it has the row,
// as it would for its log.
func (w *worker) updateHotRow() {
	row, x := &w.run.row.writer, w.Begin()
	defer func() { w.check(w.Commit(x)) }() // Other goroutines wait for x, so it must also end after a panic.
	for {
		holder := row.Load()
		if err := core.Wait(context.Background(), w.Manager, core.Xid(holder)); err != nil {
			w.check(err)
			return
		}
		if row.CompareAndSwap(holder, uint64(x)) {
			break
		}
	}
	w.Snapshot(x)
	runtime.Gosched()
}

// waitForHotRow starts a transaction on a goroutine of its own. As many of them as the pattern's size run at a time.
func waitForHotRow(w *worker, i int) {
	w.spawn(w.updateHotRow)
	if (i+1)%w.run.n == 0 {
		w.requests.Wait()
	}
}

// waitInVain waits for a transaction that stays open, until the waiter's context ends.
func waitInVain(w *worker, i int) {
	ctx, cancel := context.WithCancel(context.Background())
	w.spawn(cancel)
	if err := core.Wait(ctx, w.Manager, w.run.scattered(i)); err != ctx.Err() {
		w.check(err)
	}
}
