package patterns

import (
	"context"

	"xidlab/core"
	"xidlab/harness/mvcc"
)

// mixes names the workloads of package workload that are patterns too.
var mixes = []string{
	"txn", "rollback", "serializable", "txn-horizon/oldest=required", "txn-horizon/oldest=active",
	"session-guarded", "session-horizon",
}

// table has all other patterns. A number after "every" is the number of transactions between two such calls.
var table = []pattern{
	// Transactions and sessions.
	{"txn-guarded", 0, guards, nil, func(w *worker, _ int) { w.guarded() }},
	{"rollback-unpruned", 0, 0, nil, func(w *worker, _ int) { w.abort() }},
	{"savepoints/group=", 3, groups | room, reserveXids, commitGroup},
	{"txn-beside-window/active=", 100, guards | room, openWindows, func(w *worker, i int) {
		if w.txn(); i%500 == 0 {
			w.slide(i / 500)
			w.OldestRequired()
		}
	}},
	{"unique-key", 0, keys, func(r *run) { r.old = []core.Xid{r.txn(), r.Begin()}; reserveXids(r) }, uniqueKey},
	{"autocommit-lookup", 0, 0, nil, lookUpAutocommit},
	{"session-abort", 0, 0, openSessions, func(w *worker, _ int) {
		w.begin(w.sessions[0])
		w.check(w.sessions[0].Rollback())
	}},
	{"session-retain", 0, guards, openSessions, func(w *worker, _ int) {
		_, err := w.sessions[0].Retain()
		w.check(err)
		w.check(w.sessions[0].Release())
	}},
	{"session-per-request", 0, guards, nil, func(w *worker, _ int) {
		s := core.Open(w.Manager)
		w.inSession(s)
		s.Close()
	}},
	{"session-pool/sessions=", 100, guards, openSessions, func(w *worker, i int) {
		if w.inSession(w.sessions[i%w.run.n]); i%requestBatch == 0 {
			w.OldestRequired()
		}
	}},
	{"goroutine-per-request", 0, guards | room, nil, spawnRequest},

	// Waiting for a transaction.
	{"wait-hot-row/writers=", 4, room, nil, waitForHotRow},
	{"wait-finished", 0, 0, nil, func(w *worker, _ int) { w.check(core.Wait(context.Background(), w.Manager, w.txn())) }},
	{"wait-cancelled/long=", 10, room, longTxns, waitInVain},

	// The oldest active transaction.
	{"oldest-in-txn", 0, 0, nil, func(w *worker, _ int) { x := w.Begin(); w.OldestActive(); w.check(w.Commit(x)) }},
	{"oldest-in-turns/clients=", 2, room, clientsInTurns, callClients},
	{"oldest-at-random/clients=", 2, room, clientsAtRandom, callClients},
	{"oldest-in-lockstep", 0, 0, staggerWorkers, lockstep},
	{"oldest-in-window/active=", 20, room, openWindows, func(w *worker, i int) { w.slide(i); w.OldestActive() }},
	{"oldest-after-recovery", 0, recovery, func(r *run) { r.check(r.ObserveCommitted(1_000_000)); r.Begin() },
		func(w *worker, _ int) { w.OldestActive() }},

	// The horizon, guards and pins.
	{"horizon-every-20", 0, guards, nil, func(w *worker, i int) {
		if w.txn(); i%20 == 0 {
			w.OldestRequired()
		}
	}},
	{"horizon-autocommit", 0, guards, nil, func(w *worker, _ int) { w.autocommit(); w.OldestRequired() }},
	{"horizon-in-window/guards=", 100, guards, reserveGuards, func(w *worker, i int) { w.renew(i); w.txn(); w.OldestRequired() }},
	{"horizon-20-guards", 0, guards, func(r *run) { r.hold(20) }, guardedHorizon},
	{"horizon-after-burst/guards=", 10_000, guards | room, burst, guardedHorizon},
	{"commit-csn", 0, guards, openSessions, commitCSN},
	{"guard-csns/guards=", 10, guards, func(r *run) { r.hold(r.n) }, guardCSNs},
	{"retain-snapshot", 0, guards, nil, shareSnapshot},
	{"retain-snapshot-in-window/guards=", 100, vacuums, reserveGuards, readAsOf},
	{"guard-err", 0, guards, needLiveHolder, func(w *worker, _ int) {
		g := w.Retain(core.None)
		w.check(g.Err())
		g.Release()
	}},
	{"pin/pins=", 100, pins, func(r *run) { r.pin(r.n) }, pinnedTxn},
	{"pin-in-window/pins=", 100, pins, reserveXids, func(w *worker, i int) {
		x := &w.xids[i%len(w.xids)]
		w.Unpin(*x)
		*x = w.txn()
		w.check(w.Pin(*x))
	}},
	{"pin-queries", 0, pins, func(r *run) { r.pin(1) }, func(w *worker, _ int) {
		w.PinCount(w.run.old[0])
		w.OldestPinned()
		w.PeekNext()
		w.Ordered()
	}},

	// A vacuum prunes at the horizon, and the rows named prune do so at PeekNext. Every tenth transaction aborts.
	{"vacuum-every-1", 0, vacuums, nil, func(w *worker, i int) { w.vacuumEvery(1, i) }},
	{"vacuum-every-32", 0, vacuums, nil, vacuum},
	{"vacuum-every-1000", 0, vacuums, nil, func(w *worker, i int) { w.vacuumEvery(1000, i) }},
	{"vacuum/long=", 10, vacuums | room, longTxns, vacuum},
	{"vacuum-old-guard", 0, vacuums, oldGuard, vacuum},
	{"vacuum-in-window/guards=", 100, vacuums, reserveGuards, func(w *worker, i int) { w.renew(i); vacuum(w, i) }},
	{"prune/long=", 10, prunes | room, longTxns, prune},
	{"prune-every-abort", 0, prunes, nil, func(w *worker, _ int) { w.PruneAborted(w.abort() + 1) }},
	{"prune-old-txn/age=", 100_000, prunes, func(r *run) { r.leaveOpen(1, r.n) }, prune},

	// Checkpoints and replay. Only the first worker replays, while the others take guards.
	{"checkpoint-every-100", 0, checkpoints, nil, func(w *worker, i int) { w.checkpointEvery(100, i) }},
	{"checkpoint/long=", 10, checkpoints | room, longTxns, checkpoint},
	{"checkpoint-every-1/long=", 10, checkpoints | room, longTxns, func(w *worker, i int) { w.checkpointEvery(1, i) }},
	{"checkpoint-aborts/aborts=", 1000, checkpoints, func(r *run) { r.history(10*r.n, r.txnOrAbort) }, checkpoint},
	{"checkpoint-guard", 0, checkpoints | guards, func(r *run) { r.abort(); reserveGuards(r) }, func(w *worker, i int) {
		if checkpoint(w, i); i%100_000 == 0 {
			w.renew(0)
		}
	}},
	{"replay-dense", 0, recovery | guards, nil, func(w *worker, i int) { w.replay(1 + i) }},
	{"replay-snapshots", 0, recovery | guards, nil, func(w *worker, i int) { w.replayAndRead(1 + 3*i) }},
	{"replay-sparse", 0, recovery | guards, nil, func(w *worker, i int) { w.replay(1 + 100*i) }},
	{"replay-unordered", 0, recovery | guards, nil, func(w *worker, i int) { w.replay(1 + (i ^ 5)) }},
	{"replay-old-guard", 0, recovery | guards, oldGuard, func(w *worker, i int) { w.replayAndRead(1 + i) }},

	// Snapshots and lookups.
	{"snapshot-in-window/active=", 200, room, openWindows, func(w *worker, i int) { w.Snapshot(w.slide(i)) }},
	{"statement/long=", 10, room, longTxns, func(w *worker, i int) {
		w.txn()
		x := w.run.scattered(i)
		_, err := w.Snapshot(x).Lookup(x)
		w.check(err)
	}},
	{"in-progress/long=", 10, room, longTxns, inProgress},
	{"txn-in-progress/long=", 10, room, longTxns, func(w *worker, i int) { w.txn(); inProgress(w, i) }},
	{"txn-status/long=", 10, guards | room, longTxns, func(w *worker, i int) { w.guarded(); w.Status(w.run.scattered(i)) }},
	{"status-after-aborts/xids=", 10_000, 0, func(r *run) { r.history(r.n, r.txnOrAbort) },
		func(w *worker, i int) { w.Status(w.run.scattered(i)) }},
	{"includes-after-aborts/xids=", 10_000, guards, readAfterAborts, includes},
	{"includes-after-long/xids=", 10_000, guards, readAfterLongTxn, includes},
	{"page-after-long/xids=", 10_000, guards, fillPage, checkPage},
	{"page-with-deletes/xids=", 10_000, guards, fillPageWithDeletes, checkPage},
	{"includes-among-long/long=", 10, guards | room, func(r *run) { longTxns(r); r.hold(1) }, includes},

	// Serializable transactions.
	{"serializable-scopes", 0, ssi, nil, func(w *worker, i int) { w.commitSerializable(w.readScopes(i), i) }},
	{"serializable-beside/active=", 10, ssi | room, openReaders, func(w *worker, i int) {
		w.commitSerializable(w.readRows(w.Begin(), w.index, i), i)
	}},

	// Transactions on the store.
	{"store-vacuum-every-256", 0, vacuums, fillStore, stored(mvcc.Snapshot, 256, update)},
	{"store-vacuum-every-1", 0, vacuums, fillStore, stored(mvcc.ReadCommitted, 1, update)},
	{"store-serializable", 0, vacuums | ssi, fillStore, stored(mvcc.Serializable, 256, update)},
	{"store-savepoint", 0, vacuums | keys | groups, fillStore, stored(mvcc.ReadCommitted, 256, updateInSavepoint)},
	{"store-begin-at", 0, vacuums, fillStore, stored(mvcc.Snapshot, 256, updateBesideReader)},
}
