package store

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
)

// fill writes value to n keys in one transaction.
func (f *fixture) fill(n int, value string) state {
	f.t.Helper()
	rows, txn := state{}, f.Begin()
	for i := range n {
		rows[strconv.Itoa(i)] = value
		f.must(txn.Put(strconv.Itoa(i), value))
	}
	f.must(txn.Commit())
	return rows
}

func TestScanBesideWriters(t *testing.T) {
	f := newFixture(t)
	want := f.fill(100, "old")
	r := f.Read(t.Context())
	defer r.Close()
	stop := errors.New("stop")
	f.fails(r.Scan(func(string, string) error {
		f.fill(200, "new") // Scan holds no latch here.
		f.Vacuum()
		return stop
	}), stop)
	f.reads(r, want)
}

func TestReaderEndedDuringScan(t *testing.T) {
	f := newFixture(t)
	f.fill(100, "old")
	r := f.Read(t.Context())
	f.fill(100, "new")
	f.fails(r.Scan(func(key, value string) error {
		for _, h := range f.Holders() {
			f.must(h.End())
		}
		f.Vacuum()
		if value != "old" {
			return fmt.Errorf("the key %q has the value %q", key, value)
		}
		return nil
	}), core.ErrTooOld, ErrEnded)
}

func TestReaderEndedDuringGet(t *testing.T) {
	f := newFixture(t)
	f.put("key", "old")
	r, sh := f.Read(t.Context()), f.shard("key")
	f.put("key", "new")
	sh.latch.Lock()
	get := start(func() error {
		_, _, err := r.Get("key")
		return err
	})
	awaitLocked("(*engine).get", get)
	r.Close()
	f.vacuumLatched("key")
	sh.latch.Unlock()
	f.fails(<-get, core.ErrTooOld, errReaderClosed)
}

func TestContextEndsIdleReader(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		f.put("key", "old")
		r := f.Read(ctx)
		f.put("key", "new")
		<-ctx.Done()
		synctest.Wait()
		f.vacuumsTo(state{"key": "new"})
		_, _, err := r.Get("key")
		f.fails(err, core.ErrTooOld, context.DeadlineExceeded)
	})
}

func TestShare(t *testing.T) {
	f := newFixture(t)
	f.put("key", "old")
	f.must(f.writer("aborted", "").Rollback())
	older := f.Read(t.Context())
	f.Vacuum() // The prune waits for older.
	first := f.Read(t.Context())
	older.Close()
	f.put("key", "new")
	f.Vacuum()
	second, err := first.Share(t.Context())
	f.must(err)
	first.Close()
	f.Vacuum()
	f.reads(second, state{"key": "old"})
	_, err = first.Share(t.Context())
	f.fails(err, core.ErrTooOld)
	second.Close()
	f.vacuumsTo(state{"key": "new"})
}

func TestReadAsOf(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		const span, step = 10 * time.Second, time.Second
		ctx, cancel := context.WithCancel(t.Context())
		history := f.KeepHistory(ctx, span, step)
		began := time.Now()
		time.Sleep(step / 2)
		for i := range 30 { // The value i is written at i+0.5 seconds.
			f.must(f.writer("key", "aborted").Rollback())
			f.put("key", strconv.Itoa(i))
			f.Vacuum()
			time.Sleep(step)
		}
		for ago := time.Duration(0); ago <= span; ago += step / 4 {
			asOf := time.Now().Add(-ago)
			r, err := history.ReadAsOf(t.Context(), asOf)
			f.must(err)
			if !r.Time().Equal(began.Add(asOf.Sub(began).Truncate(step))) {
				t.Errorf("the snapshot for %v is from %v", asOf, r.Time())
			}
			f.reads(r, state{"key": strconv.Itoa(int(asOf.Sub(began)/step) - 1)})
			r.Close()
		}
		_, err := history.ReadAsOf(t.Context(), time.Now().Add(-span-step))
		f.fails(err, core.ErrTooOld)
		if n := len(f.Holders()); n != int(span/step)+1 {
			t.Errorf("the history has %d snapshots", n)
		}

		cancel()
		synctest.Wait()
		_, err = history.ReadAsOf(t.Context(), time.Now())
		f.fails(err, core.ErrTooOld)
		f.vacuumsTo(state{"key": "29"})
	})
}

func TestCloseEndsHistory(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		f.KeepHistory(t.Context(), time.Minute, time.Second)
		f.must(f.Close())
		synctest.Wait()
		if holders := f.Holders(); len(holders) > 0 {
			t.Errorf("these holders are left: %v", holders)
		}
	})
}

func TestHolders(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		type client struct{}
		f.put("key", "old")
		began := time.Now()
		r := f.Read(context.WithValue(t.Context(), client{}, "backup"))
		time.Sleep(time.Second)
		txn := f.writer("other", "")
		f.put("key", "new")

		holders := f.Holders()
		if len(holders) != 2 {
			t.Fatalf("the holders are %v", holders)
		}
		if h := holders[0]; h.Kind != KindReader || !h.Since.Equal(began) || h.Context.Value(client{}) != "backup" {
			t.Errorf("the oldest holder is %v", h)
		}
		if h := holders[1]; h.Kind != KindTxn || !h.Since.Equal(time.Now()) || h.Xid != txn.xid {
			t.Errorf("the newest holder is %v", h)
		}
		f.must(holders[0].End(), holders[1].End())
		f.vacuumsTo(state{"key": "new"})
		_, _, err := r.Get("key")
		for _, err := range []error{err, txn.Commit(), holders[0].End(), holders[1].End()} {
			f.fails(err, ErrEnded)
		}
	})
}

// The test blocks for ever if a transaction without writes needs one of the store's mutexes.
func TestReadOnlyTransactionTakesNoGlobalLock(t *testing.T) {
	f := newFixture(t)
	f.put("key", "value")
	f.checkpointing.Lock()
	defer f.checkpointing.Unlock()
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	f.queue.mu.Lock()
	defer f.queue.mu.Unlock()
	f.holds(state{"key": "value"})
}

// A countingContext counts the functions that wait for its end.
type countingContext struct {
	context.Context
	done     chan struct{}
	watchers int
}

func (c *countingContext) Done() <-chan struct{} { return c.done }

func (c *countingContext) AfterFunc(func()) (stop func() bool) {
	c.watchers++
	return func() bool {
		c.watchers--
		return true
	}
}

func TestEndLeavesNothingBehind(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		ctx := &countingContext{Context: context.Background(), done: make(chan struct{})}
		first, waiter := f.writer("key", "first"), f.BeginContext(ctx)
		put := f.waiter(waiter, "key", "waiter")
		f.must(first.Rollback(), <-put)
		if ctx.watchers == 0 {
			t.Error("nothing watches the context of an open transaction")
		}
		f.must(waiter.Commit(), f.BeginContext(ctx).Commit(), f.BeginContext(ctx).Rollback(), f.Checkpoint())
		f.Read(ctx).Close()
		if holders := f.Holders(); ctx.watchers != 0 || len(holders) > 0 {
			t.Errorf("%d functions watch the context, and the holders are %v", ctx.watchers, holders)
		}
	})
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // The second cycle empties the pools.
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestVacuumFreesDeletedKeys(t *testing.T) {
	const keys = 20_000
	f := newFixture(t)
	before := liveHeap()
	f.fill(keys, "")
	txn := f.Begin()
	for i := range keys {
		f.must(txn.Delete(strconv.Itoa(i)))
	}
	f.must(txn.Commit(), f.Checkpoint())
	f.vacuumsTo(nil)
	if each := (liveHeap() - before) / keys; each > 5 {
		t.Errorf("each deleted key has left %d bytes", each)
	}
}
