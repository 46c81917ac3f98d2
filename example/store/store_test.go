package store

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
)

func TestVacuumAfterRollback(t *testing.T) {
	f := newFixture(t)
	f.put("deleted", "old")
	f.put("updated", "old")
	txn := f.Begin()
	f.must(txn.Delete("deleted"), txn.Put("updated", "new"), txn.Put("inserted", "new"), txn.Rollback())
	f.vacuumsTo(state{"deleted": "old", "updated": "old"})
	if core.IsAborted(f.m, txn.xid) {
		t.Error("the vacuum did not prune the abort")
	}
}

func TestOpenTransactionKeepsItsRow(t *testing.T) {
	f := newFixture(t)
	f.put("key", "old")
	deleter := f.Begin() // Its xid is below the reader's, so only the reader's snapshot can hold the horizon back.
	reader := f.Begin()
	f.must(deleter.Delete("key"), deleter.Commit())
	f.Vacuum()
	f.sees(reader, state{"key": "old"}, "key")
	if err := reader.Put("key", "new"); !errors.Is(err, ErrConflict) {
		t.Errorf("Put after a concurrent delete returned %v", err)
	}
	f.must(reader.Commit())
	f.vacuumsTo(nil)
}

// A transaction that aborts after a vacuum has read its horizon may still have rows, so that vacuum must not prune it.
func TestVacuumPrunesWithItsFirstHorizon(t *testing.T) {
	f := newFixture(t)
	txn := f.Begin()
	latch := &f.shard("key").latch
	latch.RLock()
	var vacuum sync.WaitGroup
	vacuum.Go(f.Vacuum)
	for latch.TryRLock() { // This fails once the vacuum waits for the latch.
		latch.RUnlock()
		runtime.Gosched()
	}
	err := txn.Rollback()
	latch.RUnlock()
	vacuum.Wait()
	f.must(err)
	if !core.IsAborted(f.m, txn.xid) {
		t.Error("the vacuum pruned an xid that was active when the vacuum started")
	}
}

func TestFirstUpdaterWins(t *testing.T) {
	writes := map[string]func(*Txn) error{
		"update": func(txn *Txn) error { return txn.Put("old", "new") },
		"delete": func(txn *Txn) error { return txn.Delete("old") },
		"insert": func(txn *Txn) error { return txn.Put("new", "new") },
	}
	for _, pair := range [][2]string{
		{"update", "update"}, {"update", "delete"}, {"delete", "update"}, {"delete", "delete"}, {"insert", "insert"},
	} {
		for _, outcome := range []core.Status{core.Active, core.Committed, core.Aborted} {
			for _, swap := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s/%v/%s/swap=%t", pair[0], outcome, pair[1], swap), func(t *testing.T) {
					t.Parallel()
					f := newFixture(t)
					f.put("old", "old")
					first, second := f.Begin(), f.Begin()
					if swap {
						first, second = second, first
					}
					f.must(writes[pair[0]](first))
					want := ErrConflict
					switch outcome {
					case core.Committed:
						f.must(first.Commit())
					case core.Aborted:
						f.must(first.Rollback())
						want = nil
					}
					if err := writes[pair[1]](second); !errors.Is(err, want) {
						t.Errorf("the second write returned %v, want %v", err, want)
					}
				})
			}
		}
	}
}

// With blocks of xids, a transaction can get a smaller xid than one that committed before it began.
func TestSmallerXidMayWriteLater(t *testing.T) {
	f := newFixture(t)
	a, b := f.Begin(), f.Begin()
	if a.xid > b.xid {
		a, b = b, a
	}
	f.must(b.Put("key", "first"), b.Commit())
	a.snap = f.m.Snapshot(a.xid) // This is the snapshot that a would have if it began now.
	f.must(a.Put("key", "second"), a.Commit())
	f.restart()
	f.holds(state{"key": "second"})
}

func TestFinishedTransaction(t *testing.T) {
	for name, finish := range map[string]func(*Txn) error{"commit": (*Txn).Commit, "rollback": (*Txn).Rollback} {
		f := newFixture(t)
		txn := f.Begin()
		f.must(txn.Put("key", "value"), finish(txn))
		log := f.readLog()
		for range 2 { // In the second round, a prune has forgotten the abort.
			_, _, err := txn.Get("key")
			for i, err := range []error{err, txn.Put("other", ""), txn.Delete("key"), txn.Commit(), txn.Rollback()} {
				if !errors.Is(err, core.ErrNotActive) {
					t.Errorf("call %d after the %s returned %v", i, name, err)
				}
			}
			f.Vacuum()
		}
		if f.readLog() != log {
			t.Errorf("a call after the %s wrote to the log", name)
		}
	}
}

func TestRestartKeepsOnlyCommits(t *testing.T) {
	f := newFixture(t)
	f.put("kept", "old")
	aborted, unfinished := f.Begin(), f.Begin()
	f.must(aborted.Put("aborted", ""), aborted.Delete("kept"), aborted.Rollback())
	f.must(unfinished.Put("unfinished", ""), unfinished.Put("kept", "new"))
	want := state{"kept": "old"}
	for _, key := range []string{"first", "second", "third"} {
		f.put(key, key)
		want[key] = key
		f.restart()
		f.vacuumsTo(want)
	}
}

func TestDeleteOfMissingKeySparesConcurrentInsert(t *testing.T) {
	f := newFixture(t)
	deleter := f.Begin()
	f.must(deleter.Delete("key"))
	f.put("key", "value")
	f.must(deleter.Commit())
	f.holds(state{"key": "value"})
	f.restart()
	f.holds(state{"key": "value"})
}

func TestAnyBytes(t *testing.T) {
	f := newFixture(t)
	want := state{"": "", "\xff": "\x00\n", "\xfe": `"}`, "a\nb": strings.Repeat("\x80\n", 50_000)}
	for key, value := range want {
		f.put(key, value)
	}
	f.restart()
	f.holds(want)
	f.must(f.Checkpoint())
	f.restart()
	f.holds(want)
}

// TestAgainstMap interleaves transactions, vacuums, checkpoints and restarts. In the model, each transaction has a copy
// of the map.
func TestAgainstMap(t *testing.T) {
	type model struct {
		*Txn
		view  state
		wrote map[string]bool
		stale map[string]bool // the keys that others have committed since this transaction began
	}
	keys := []string{"a", "b", "c", "d"}
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			f, random := newFixture(t), rand.New(rand.NewPCG(seed, 0))
			committed := state{}
			var open []*model
			for step := range 1000 {
				if len(open) == 0 || len(open) < 4 && random.IntN(4) == 0 {
					open = append(open, &model{f.Begin(), maps.Clone(committed), map[string]bool{}, map[string]bool{}})
				}
				i, key := random.IntN(len(open)), keys[random.IntN(len(keys))]
				txn := open[i]
				switch n := random.IntN(100); {
				case n < 55:
					var want, got error
					rival := func(other *model) bool { return other != txn && other.wrote[key] }
					if txn.stale[key] || slices.ContainsFunc(open, rival) {
						want = ErrConflict
					}
					view := maps.Clone(txn.view)
					if n < 35 {
						view[key] = strconv.Itoa(step)
						got = txn.Put(key, view[key])
					} else {
						delete(view, key)
						got = txn.Delete(key)
					}
					if !errors.Is(got, want) {
						t.Fatalf("step %d: the write of %q returned %v, want %v", step, key, got, want)
					}
					if got == nil && !maps.Equal(view, txn.view) {
						txn.view, txn.wrote[key] = view, true
					}
				case n < 70:
					f.must(txn.Commit())
					open = slices.Delete(open, i, i+1)
					for key := range txn.wrote {
						delete(committed, key)
						if value, ok := txn.view[key]; ok {
							committed[key] = value
						}
						for _, other := range open {
							other.stale[key] = true
						}
					}
				case n < 85:
					f.must(txn.Rollback())
					open = slices.Delete(open, i, i+1)
				case n < 97:
					f.Vacuum()
				case n < 99:
					f.must(f.Checkpoint())
				default:
					f.restart()
					open = nil
				}
				f.holds(committed)
				for _, txn := range open {
					f.sees(txn.Txn, txn.view, keys...)
				}
			}
			for _, txn := range open {
				f.must(txn.Rollback())
			}
			f.vacuumsTo(committed)
		})
	}
}

// TestTransfers moves money between accounts beside a vacuum. Every snapshot must see the same total.
func TestTransfers(t *testing.T) {
	const accounts, workers, attempts, initial = 5, 4, 200, 100
	f := newFixture(t)
	for account := range accounts {
		f.put(strconv.Itoa(account), strconv.Itoa(initial))
	}
	var moved [workers][accounts]int // what each worker has committed
	var transfers, vacuum sync.WaitGroup
	for worker := range workers {
		transfers.Go(func() {
			random := rand.New(rand.NewPCG(uint64(worker), 0))
			for range attempts {
				txn, order := f.Begin(), random.Perm(accounts)
				var balances [accounts]int
				total := 0
				for account := range accounts {
					runtime.Gosched() // Transactions must overlap on one CPU too.
					value, _, _ := txn.Get(strconv.Itoa(account))
					balances[account], _ = strconv.Atoi(value)
					total += balances[account]
				}
				add := func(account, amount int) error {
					return txn.Put(strconv.Itoa(account), strconv.Itoa(balances[account]+amount))
				}
				err := errors.Join(add(order[0], -1), add(order[1], 1))
				switch {
				case err == nil && random.IntN(2) == 0:
					err = txn.Commit()
					moved[worker][order[0]]--
					moved[worker][order[1]]++
				case err == nil || errors.Is(err, ErrConflict):
					err = txn.Rollback()
				}
				if err != nil || total != accounts*initial {
					t.Errorf("a transfer saw the balances %v, and returned %v", balances, err)
					return
				}
			}
		})
	}
	done := make(chan struct{})
	vacuum.Go(func() {
		for {
			select {
			case <-done:
				return
			default:
				f.Vacuum()
				runtime.Gosched()
			}
		}
	})
	transfers.Wait()
	close(done)
	vacuum.Wait()

	want := state{}
	for account := range accounts {
		balance := initial
		for worker := range workers {
			balance += moved[worker][account]
		}
		want[strconv.Itoa(account)] = strconv.Itoa(balance)
	}
	f.vacuumsTo(want)
	f.restart()
	f.holds(want)
}
