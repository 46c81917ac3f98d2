package core_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"xidlab/core"
)

// These tests run the code of docs/embedding.md.

func opened(t *testing.T, c checkpoint, later []record) *db {
	t.Helper()
	d, err := restart(c, later)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func (d *db) contents(t *testing.T) map[string]string {
	t.Helper()
	g := d.m.Retain(core.None)
	defer g.Release()
	rows, err := d.scan(g)
	if err != nil {
		t.Error(err)
	}
	return rows
}

// transfer moves one unit. A third of the transfers are cancelled by another goroutine.
func (d *db) transfer(ctx context.Context, log *commitLog, rng *rand.Rand, accounts int) error {
	t := d.begin(ctx)
	defer t.cancel()
	if rng.IntN(3) == 0 {
		go t.cancel()
	}
	from := rng.IntN(accounts - 1) // The accounts ascend, so no deadlock needs a deadline.
	for i, amount := range []int{-1, 1} {
		key := strconv.Itoa(from + i)
		value, _, err := t.get(key)
		if err != nil {
			return err
		}
		balance, _ := strconv.Atoi(value)
		runtime.Gosched()
		if err := t.put(key, new(strconv.Itoa(balance+amount))); err != nil {
			return err
		}
	}
	return t.commit(log)
}

func TestEmbeddedTransfers(t *testing.T) {
	const accounts, writers = 5, 8
	primary, standby, log := opened(t, checkpoint{}, nil), opened(t, checkpoint{}, nil), new(commitLog)
	var running atomic.Int64
	var all sync.WaitGroup
	running.Store(writers)
	for seed := range uint64(writers) {
		all.Go(func() {
			defer running.Add(-1)
			rng := rand.New(rand.NewPCG(seed, 0))
			for commits := 0; commits < 50; {
				switch err := primary.transfer(t.Context(), log, rng, accounts); {
				case err == nil:
					commits++
				case !errors.Is(err, errConflict) && !errors.Is(err, core.ErrNotActive) && !errors.Is(err, context.Canceled):
					t.Errorf("seed %d: %v", seed, err)
					return
				}
			}
		})
	}
	balanced := func(who string, rows map[string]string) {
		sum := 0
		for _, value := range rows {
			balance, _ := strconv.Atoi(value)
			sum += balance
		}
		if sum != 0 {
			t.Errorf("%s has the balances %v", who, rows)
		}
	}
	var checkpoints []checkpoint
	for applied, last := 0, false; !last; runtime.Gosched() {
		last = running.Load() == 0
		primary.vacuum()
		c, err := primary.checkpoint(log)
		if err != nil {
			t.Error(err)
		}
		balanced("a checkpoint", c.Rows)
		checkpoints = append(checkpoints, c)
		log.mu.Lock()
		records := log.records[applied:]
		log.mu.Unlock()
		for _, r := range records {
			if err := standby.apply(r); err != nil {
				t.Error(err)
			}
			balanced("the standby", standby.contents(t))
			applied++
		}
	}
	all.Wait()
	want := primary.contents(t)
	if got := standby.contents(t); !maps.Equal(got, want) {
		t.Errorf("the standby has %v, want %v", got, want)
	}
	for _, c := range checkpoints {
		restarted := opened(t, c, log.records[c.Position:])
		if got, x := restarted.contents(t), restarted.m.Begin(); !maps.Equal(got, want) || x < c.Bound {
			t.Fatalf("a restart has %v and begins xid %d, want %v and at least %d", got, x, want, c.Bound)
		}
	}
}

func TestEmbeddedWriterWaits(t *testing.T) {
	for _, c := range []struct {
		end  func(holder, waiter *txn)
		want error
	}{
		{func(holder, _ *txn) { holder.commit(new(commitLog)) }, errConflict},
		{func(holder, _ *txn) { holder.cancel() }, nil},
		{func(_, waiter *txn) { waiter.cancel() }, context.Canceled},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := opened(t, checkpoint{}, nil)
			holder, waiter := d.begin(t.Context()), d.begin(t.Context())
			if err := holder.put("key", new("first")); err != nil {
				t.Fatal(err)
			}
			result := make(chan error)
			go func() { result <- waiter.put("key", new("second")) }()
			synctest.Wait()
			c.end(holder, waiter)
			if err := <-result; !errors.Is(err, c.want) {
				t.Errorf("the waiting put returned %v, want %v", err, c.want)
			}
		})
	}
}

func TestEmbeddedScanOfReleasedGuard(t *testing.T) {
	d := opened(t, checkpoint{Rows: map[string]string{"key": "old"}}, nil)
	backup := d.m.Retain(core.None)
	if err := d.apply(record{Writes: map[string]*string{"key": new("new")}}); err != nil {
		t.Fatal(err)
	}
	backup.Release()
	d.vacuum()
	if rows, err := d.scan(backup); !errors.Is(err, core.ErrTooOld) {
		t.Errorf("the scan returned %v, %v", rows, err)
	}
}

func TestEmbeddedCancelPreventsCommit(t *testing.T) {
	d, log := opened(t, checkpoint{}, nil), new(commitLog)
	for range 100 {
		txn := d.begin(t.Context())
		if err := txn.put(strconv.Itoa(int(txn.xid)), new("value")); err != nil {
			t.Fatal(err)
		}
		txn.cancel()
		if err := txn.commit(log); !errors.Is(err, context.Canceled) {
			t.Fatalf("the commit after a cancel returned %v", err)
		}
	}
}

func TestEmbeddedDeletesAndInserts(t *testing.T) {
	d, standby, log := opened(t, checkpoint{}, nil), opened(t, checkpoint{}, nil), new(commitLog)
	d.insert(log, "deleted", "old")
	deleter := d.begin(t.Context())
	err := errors.Join(deleter.put("deleted", nil), deleter.put("missing", nil))
	if !d.insert(log, "missing", "new") || d.insert(log, "deleted", "new") {
		t.Error("an autocommit insert must succeed exactly for a new row")
	}
	err = errors.Join(err, deleter.commit(log))
	for _, r := range log.records {
		err = errors.Join(err, standby.apply(r))
	}
	if err != nil {
		t.Fatal(err)
	}
	for who, d := range map[string]*db{"primary": d, "standby": standby, "restart": opened(t, checkpoint{}, log.records)} {
		if got := d.contents(t); !maps.Equal(got, map[string]string{"missing": "new"}) {
			t.Errorf("the %s has %v", who, got)
		}
	}
}
