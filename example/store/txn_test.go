package store

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
)

// bubble runs test with a fake clock, in which synctest.Wait returns once every other goroutine waits.
func bubble(t *testing.T, test func(*testing.T, *fixture)) {
	synctest.Test(t, func(t *testing.T) { test(t, newFixture(t)) })
}

// waiter starts a Put, and checks that it waits.
func (f *fixture) waiter(txn *Txn, key, value string) <-chan error {
	f.t.Helper()
	put := start(func() error { return txn.Put(key, value) })
	synctest.Wait()
	if len(put) > 0 {
		f.t.Fatalf("Put returned %v beside an active writer", <-put)
	}
	return put
}

func TestWaiterLosesToCommit(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		first, second := f.writer("key", "first"), f.BeginContext(t.Context())
		put := f.waiter(second, "key", "second")
		f.must(first.Commit())
		f.fails(<-put, ErrConflict)
		f.must(second.Commit())
		f.vacuumsTo(state{"key": "first"})
	})
}

func TestWaiterGoesOnAfterAbort(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		first, second := f.inOrder()
		second.waits = true
		f.must(first.Put("key", "first"))
		put := f.waiter(second, "key", "second")
		f.Vacuum() // The waiter holds no latch.

		second.mu.Lock() // The waiter cannot go on before the prune.
		err := first.Rollback()
		f.Vacuum()
		status := f.m.Status(first.xid)
		second.mu.Unlock()
		if status != core.Committed {
			t.Errorf("the vacuum left the abort as %v", status)
		}
		f.must(err, <-put, second.Commit())
		f.vacuumsTo(state{"key": "second"})
	})
}

func TestWaiterWaitsForEachWriter(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		first, last := f.writer("key", "first"), f.BeginContext(t.Context())
		put := f.waiter(last, "key", "last")
		last.mu.Lock() // Another writer takes the row before the waiter can.
		second := f.Begin()
		err := errors.Join(first.Rollback(), second.Put("key", "second"))
		last.mu.Unlock()
		f.must(err)
		time.Sleep(time.Second)
		if len(put) > 0 {
			t.Fatalf("Put returned %v beside the second writer", <-put)
		}
		f.must(second.Rollback(), <-put, last.Commit())
		f.vacuumsTo(state{"key": "last"})
	})
}

func TestRollbackWakesWaiter(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		first, second := f.writer("key", "first"), f.BeginContext(t.Context())
		put := f.waiter(second, "key", "second")
		f.must(second.Rollback())
		time.Sleep(time.Second)
		if len(put) == 0 {
			t.Error("the Put still waits")
		}
		f.must(first.Rollback())
		f.fails(<-put, core.ErrNotActive, errRolledBack)
		f.vacuumsTo(nil)
	})
}

func TestDeadlineResolvesDeadlock(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		victim, winner := f.BeginContext(ctx), f.BeginContext(t.Context())
		f.must(victim.Put("a", "victim"), winner.Put("b", "winner"))
		lost, won := f.waiter(victim, "b", "victim"), f.waiter(winner, "a", "winner")
		f.fails(<-lost, core.ErrNotActive, context.DeadlineExceeded)
		f.must(<-won, winner.Commit())
		f.vacuumsTo(state{"a": "winner", "b": "winner"})
	})
}

func TestContextEndsIdleTransaction(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		gone := errors.New("the client has gone")
		ctx, cancel := context.WithCancelCause(t.Context())
		txn := f.BeginContext(ctx)
		f.must(txn.Put("key", "value"))
		cancel(gone)
		synctest.Wait()
		f.vacuumsTo(nil)
		_, _, err := txn.Get("key")
		for _, err := range []error{err, txn.Put("key", ""), txn.Delete("key"), txn.Commit(), txn.Rollback()} {
			f.fails(err, core.ErrNotActive, context.Canceled, gone)
		}
	})
}

func TestCommitAfterCancel(t *testing.T) {
	f := newFixture(t)
	ctx, cancel := context.WithCancel(t.Context())
	txn := f.BeginContext(ctx)
	f.must(txn.Put("key", "value"))
	txn.unwatch() // The goroutine that the context starts is late.
	cancel()
	f.fails(txn.Commit(), context.Canceled)
	f.vacuumsTo(nil)
}

// The vacuum has visited the row before the Put gets its latch, and prunes after the Rollback has begun.
func TestRollbackDuringPut(t *testing.T) {
	f := newFixture(t)
	txn, latch := f.Begin(), &f.shard("key").latch
	latch.Lock()
	put := start(func() error { return txn.Put("key", "value") })
	awaitLocked("(*engine).write", put)
	rollback := start(txn.Rollback)
	awaitLocked("(*Txn).rollback", rollback)
	horizon, _ := f.m.OldestRequired()
	f.m.PruneAborted(horizon)
	latch.Unlock()
	f.must(<-rollback, <-put)
	f.holds(nil)
}

// The vacuum removes the old version as soon as it may.
func TestRollbackDuringGet(t *testing.T) {
	f := newFixture(t)
	f.put("key", "old")
	txn, sh := f.Begin(), f.shard("key")
	f.put("key", "new")
	var value string
	sh.latch.Lock()
	get := start(func() (err error) {
		value, _, err = txn.Get("key")
		return err
	})
	awaitLocked("(*engine).get", get)
	rollback := start(txn.Rollback)
	awaitLocked("(*Txn).rollback", rollback)
	f.vacuumLatched("key")
	sh.latch.Unlock()
	f.must(<-rollback)
	if err := <-get; err == nil && value != "old" {
		t.Errorf("Get returned %q without an error", value)
	}
}

// vacuumLatched vacuums the shard of key, whose latch the caller holds.
func (f *fixture) vacuumLatched(key string) {
	horizon, _ := f.m.OldestRequired()
	(&shard{rows: f.shard(key).rows}).vacuum(f.m, horizon)
}

func TestRollbackDuringCommit(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		ctx, cancel := context.WithCancel(t.Context())
		txn := f.BeginContext(ctx)
		f.must(txn.Put("key", "value"))
		reached, resume := f.stallNextSync()
		commit := start(txn.Commit)
		<-reached
		f.holds(nil) // The commit is not durable yet.
		f.fails(txn.Rollback(), core.ErrNotActive, errCommitted)
		f.fails(f.Holders()[0].End(), errCommitted)
		cancel()
		synctest.Wait()
		resume()
		f.must(<-commit)
		f.holds(state{"key": "value"})
		f.restart()
		f.holds(state{"key": "value"})
	})
}
