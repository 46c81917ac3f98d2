package patterns

import (
	"errors"
	"fmt"
	"runtime"
	"slices"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
)

const (
	requestBatch = 16 // requests between two horizons
	collection   = "t"
)

func (c *client) txn() core.Xid   { x := c.Begin(); c.check(c.Commit(x)); return x }
func (c *client) abort() core.Xid { x := c.Begin(); c.check(c.Rollback(x)); return x }

func (c *client) txnOrAbort(i int) core.Xid {
	if i%10 == 0 {
		return c.abort()
	}
	return c.txn()
}

func (c *client) autocommit() core.Xid {
	if c.allocator == nil {
		return c.txn()
	}
	return c.allocator.AllocateCommitted()
}

func (c *client) guarded() {
	x := c.Begin()
	g := c.Retain(x)
	c.check(c.Commit(x))
	g.Release()
}

func guardedHorizon(w *worker, _ int) { w.guarded(); w.OldestRequired() }

func (c *client) begin(s core.Session) core.Xid { x, err := s.Begin(); c.check(err); return x }

func (c *client) inSession(s core.Session) {
	c.begin(s)
	_, err := s.Retain()
	c.check(err)
	c.check(s.Commit())
	c.check(s.Release())
}

// spawn runs a request on a goroutine of its own.
func (w *worker) spawn(request func()) {
	w.requests.Go(func() {
		defer func() { // the sampler recovers only the panics of its own goroutines
			if p := recover(); p != nil {
				w.check(fmt.Errorf("panic: %v", p))
			}
		}()
		request()
	})
}

func spawnRequest(w *worker, i int) {
	w.spawn(w.guarded)
	if i%requestBatch == requestBatch-1 {
		w.requests.Wait()
		w.OldestRequired()
	}
}

func commitGroup(w *worker, _ int) {
	for i := range w.xids {
		w.xids[i] = w.Begin()
	}
	w.check(w.CommitGroup(w.xids...))
}

func uniqueKey(w *worker, _ int) {
	creator, deleter := w.run.old[0], w.run.old[1]
	w.xids[0] = w.Begin()
	w.ReservesUniqueKey(creator, core.None, w.xids)
	w.ReservesUniqueKey(creator, deleter, w.xids)
	w.check(w.Commit(w.xids[0]))
}

// call makes the next call of client c, which repeats Begin, OldestActive and Commit.
func (w *worker) call(c int) {
	switch w.calls[c]++; w.calls[c] % 3 {
	case 1:
		w.xids[c] = w.Begin()
	case 2:
		w.OldestActive()
	default:
		w.check(w.Commit(w.xids[c]))
	}
}

// callAtDepth makes the call below so many large stack frames. A manager that tells goroutines apart by their stack
// addresses then takes each depth for a goroutine.
//
//go:noinline
func (w *worker) callAtDepth(c, depth int) {
	switch {
	case depth > 0:
		w.callAtDepth(c, depth-1)
	case depth == 0:
		w.call(c)
	default: // this case never runs, so the frame is never cleared
		var frame [2048]byte
		keep(&frame)
	}
}

//go:noinline
func keep(*[2048]byte) {}

// callClients interleaves the calls of several clients on one thread.
func callClients(w *worker, i int) {
	for k := range 3 {
		c := w.run.tape[(3*i+k)%len(w.run.tape)]
		w.callAtDepth(c, c)
	}
}

// lockstep makes one call in each turn of w, and counts every third. It waits only briefly for the turn, because the
// other workers may have stopped.
func lockstep(w *worker, _ int) {
	const patience = 4096
	w.uncounted = true
	for range patience {
		if int(w.run.turn.Load()%int64(len(w.run.workers))) != w.index {
			continue
		}
		w.call(0)
		if w.run.turn.Add(1); w.calls[0]%3 == 0 {
			w.uncounted = false
			return
		}
	}
	runtime.Gosched()
}

// slide replaces the oldest transaction of the worker's window, and returns the new one.
func (w *worker) slide(i int) core.Xid {
	x := &w.xids[i%len(w.xids)]
	w.check(w.Commit(*x))
	*x = w.Begin()
	return *x
}

// renew replaces the oldest guard of the worker's window.
func (w *worker) renew(i int) {
	g := &w.guards[i%len(w.guards)]
	g.Release()
	*g = w.Retain(core.None)
}

// commitCSN asks what a store needs for its hints and its vacuum. Without a Sequencer, a store goes by xids.
func commitCSN(w *worker, _ int) {
	s := w.sessions[0]
	x := w.begin(s)
	if w.check(s.Commit()); w.sequencer == nil {
		w.Status(x)
		w.OldestRequired()
		return
	}
	w.sequencer.CommitCSN(s, x)
	w.sequencer.OldestCSN()
}

// guardCSNs lists the guards. Without a GuardLister, it copies the list that an engine would keep itself.
func guardCSNs(w *worker, _ int) {
	if w.txn(); w.lister == nil {
		w.csns = slices.Clone(w.run.csns)
	} else {
		w.csns, _ = w.lister.GuardCSNs()
	}
}

func shareSnapshot(w *worker, _ int) {
	g := w.Retain(core.None)
	w.txn()
	shared, err := w.RetainSnapshot(g.Snapshot)
	w.check(err)
	g.Release()
	shared.Release()
}

// readAsOf shares a guard from a moving window, beside a vacuum whose prunes that window defers.
func readAsOf(w *worker, i int) {
	w.renew(i)
	vacuum(w, i)
	shared, err := w.RetainSnapshot(w.guards[max(i-len(w.guards)/2, 0)%len(w.guards)].Snapshot)
	w.check(err)
	shared.Release()
}

// needLiveHolder skips a manager that cannot tell whether a guard has ended.
func needLiveHolder(r *run) {
	g := r.Retain(core.None)
	defer g.Release()
	if errors.Is(g.Err(), errors.ErrUnsupported) {
		r.check(fmt.Errorf("core.LiveHolder: %w", workload.ErrUnsupported))
	}
}

func pinnedTxn(w *worker, _ int) {
	x := w.Begin()
	w.check(w.Pin(x))
	w.check(w.Commit(x))
	w.Unpin(x)
}

func vacuum(w *worker, i int)     { w.vacuumEvery(32, i) }
func checkpoint(w *worker, i int) { w.checkpointEvery(1000, i) }

func (c *client) vacuumEvery(n, i int) {
	if c.txnOrAbort(i); i%n == 0 {
		horizon, _ := c.OldestRequired()
		c.PruneAborted(horizon)
	}
}

func prune(w *worker, i int) {
	if w.txnOrAbort(i); i%1000 == 1 {
		w.PruneAborted(w.PeekNext())
	}
}

func (c *client) checkpointEvery(n, i int) {
	if c.txn(); i%(2*n) == 0 {
		c.CheckpointExcluded()
	} else if i%n == 0 {
		c.CheckpointProjection()
	}
}

// replay applies the commit of x in the first worker. The others take a guard, which does not count as an operation.
func (w *worker) replay(x int) {
	if w.uncounted = w.index > 0; w.uncounted {
		w.Retain(core.None).Release()
		return
	}
	w.check(w.ObserveCommitted(core.Xid(x)))
}

func (w *worker) replayAndRead(x int) {
	if w.replay(x); w.index == 0 {
		w.Snapshot(core.None)
	}
}

// checkUnprotected checks the error of a snapshot without a guard, which may be too old if the manager compacts.
func (c *client) checkUnprotected(err error) {
	if err != nil && !(c.collapses && errors.Is(err, core.ErrTooOld)) {
		c.check(err)
	}
}

func lookUpAutocommit(w *worker, _ int) {
	x := w.autocommit()
	_, err := w.Snapshot(core.None).Lookup(x)
	w.checkUnprotected(err)
}

func inProgress(w *worker, _ int) {
	_, err := w.Snapshot(core.None).InProgress()
	w.checkUnprotected(err)
}

// includes calls Lookup, which is Includes with an error in place of a panic.
func includes(w *worker, i int) { _, err := w.run.snapshot.Lookup(w.run.scattered(i)); w.check(err) }

func checkPage(w *worker, _ int) { w.check(core.VisibleBatch(w.run.snapshot, w.run.page, w.visible)) }

func row(id int) core.RowKey { return core.RowKey{Collection: collection, ID: uint64(id)} }

// ownRow returns one of the 4096 rows that only this owner uses.
func ownRow(owner, i int) core.RowKey { return row(owner<<20 + i%4096) }

// readRows makes x serializable, reads four rows, and returns x.
func (c *client) readRows(x core.Xid, owner, i int) core.Xid {
	_, err := c.BeginSerializable(x)
	c.check(err)
	for k := range 4 {
		c.check(c.RecordRead(x, ownRow(owner, i+k)))
	}
	return x
}

// readScopes returns a serializable transaction that has read a collection and a key of a vault.
func (c *client) readScopes(i int) core.Xid {
	x := c.Begin()
	_, err := c.BeginSerializable(x)
	c.check(err)
	c.check(c.RecordCollectionRead(x, "other"))
	c.check(c.RecordVaultRead(x, core.VaultKey{Collection: "v", Tenant: "a", Key: "k"}))
	c.WouldBeDangerous(x, core.Writes{Rows: []core.RowKey{row(i)}})
	return x
}

func (w *worker) commitSerializable(x core.Xid, i int) {
	err := w.CommitSerializable(x, core.Writes{Rows: []core.RowKey{ownRow(w.index, i)}})
	if errors.Is(err, core.ErrSerialization) {
		err = w.Rollback(x)
	}
	w.check(err)
}

// stored returns a step that runs body in a transaction on one of the worker's rows, and vacuums after every n'th.
func stored(level mvcc.Level, n int, body func(w *worker, t *mvcc.Txn[int], k mvcc.Key, i int)) step {
	return func(w *worker, i int) {
		t, err := w.run.store.Begin(level)
		if w.check(err); err != nil {
			return
		}
		body(w, t, mvcc.Row(row(w.index*storeRows+i%storeRows)), i)
		if err := t.Commit(); !errors.Is(err, core.ErrSerialization) {
			w.check(err)
		}
		if i%n == n-1 {
			w.run.store.Vacuum()
		}
	}
}

func update(w *worker, t *mvcc.Txn[int], k mvcc.Key, i int) {
	_, err := t.Get(k)
	w.check(err)
	_, err = t.Put(k, i)
	w.check(err)
}

// updateInSavepoint writes a unique key, and rolls every second write back.
func updateInSavepoint(w *worker, t *mvcc.Txn[int], k mvcc.Key, i int) {
	p, err := t.Savepoint()
	w.check(err)
	_, err = t.PutUnique(k, i, k.String())
	if w.check(err); i%2 == 0 {
		w.check(t.RollbackTo(p))
	}
}

// updateBesideReader first reads the row in another transaction with the same snapshot.
func updateBesideReader(w *worker, t *mvcc.Txn[int], k mvcc.Key, i int) {
	reader, err := w.run.store.BeginAt(t.Snapshot())
	if err == nil {
		_, err = reader.Get(k)
		w.check(reader.Commit())
	}
	if !errors.Is(err, core.ErrTooOld) { // another worker's prune may cause that
		w.check(err)
	}
	update(w, t, k, i)
}
