package store

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
)

// A fixture is a store whose helpers end the test at the first unexpected result.
type fixture struct {
	*Store
	t    *testing.T
	path string
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, path: filepath.Join(t.TempDir(), "log")}
	f.open()
	t.Cleanup(func() { f.Close() })
	return f
}

func (f *fixture) open() {
	f.t.Helper()
	s, err := Open(f.path)
	f.must(err)
	f.Store = s
}

// restart abandons the open transactions, as a crash does.
func (f *fixture) restart() {
	f.t.Helper()
	f.must(f.Close())
	f.open()
}

func (f *fixture) must(errs ...error) {
	f.t.Helper()
	if err := errors.Join(errs...); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) put(key, value string) {
	f.t.Helper()
	txn := f.Begin()
	f.must(txn.Put(key, value), txn.Commit())
}

func (f *fixture) readLog() string {
	f.t.Helper()
	data, err := os.ReadFile(f.path)
	f.must(err)
	return string(data)
}

type state = map[string]string

// sees checks that txn finds each of the keys exactly as it is in want.
func (f *fixture) sees(txn *Txn, want state, keys ...string) {
	f.t.Helper()
	for _, key := range keys {
		value, exists := want[key]
		if got, ok, err := txn.Get(key); got != value || ok != exists || err != nil {
			f.t.Fatalf("Get(%q) = %q, %t, %v; want %q, %t", key, got, ok, err, value, exists)
		}
	}
}

// holds checks that a new transaction sees want, and no other key.
func (f *fixture) holds(want state) {
	f.t.Helper()
	txn := f.Begin()
	f.sees(txn, want, slices.AppendSeq(slices.Collect(maps.Keys(want)), maps.Keys(f.rows))...)
	f.must(txn.Commit())
}

// vacuumsTo checks that the vacuum of an idle store leaves one version for each key of want, and nothing else.
func (f *fixture) vacuumsTo(want state) {
	f.t.Helper()
	f.Vacuum()
	for key, row := range f.rows {
		if _, ok := want[key]; !ok || len(row) != 1 || row[0].Xmax != core.None {
			f.t.Fatalf("the vacuum left the key %q with the versions %v", key, row)
		}
	}
	f.holds(want)
}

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
	f.latch.RLock()
	var vacuum sync.WaitGroup
	vacuum.Go(f.Vacuum)
	for f.latch.TryRLock() { // This fails once the vacuum waits for the latch.
		f.latch.RUnlock()
		runtime.Gosched()
	}
	err := txn.Rollback()
	f.latch.RUnlock()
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
}

func TestTornLastRecord(t *testing.T) {
	f := newFixture(t)
	f.put("a", "whole")
	whole := f.readLog()
	txn := f.Begin()
	f.must(txn.Delete("a"), txn.Put("b", "torn"), txn.Commit())
	last := strings.TrimPrefix(f.readLog(), whole)
	zeros := strings.Repeat("\x00", 20) // A crash can leave a block of the file unwritten.
	for _, torn := range []string{
		last[:1], last[:len(last)/2], last[:len(last)-2], last[:len(last)-1], zeros, zeros + last[len(zeros):],
	} {
		f.must(f.Close(), os.WriteFile(f.path, []byte(whole+torn), 0o600))
		f.open()
		f.holds(state{"a": "whole"})
		f.put("c", "later")
		f.restart()
		f.holds(state{"a": "whole", "c": "later"})
	}
}

func TestOpenRefusesDamagedLog(t *testing.T) {
	f := newFixture(t)
	f.put("key", "value")
	good := f.readLog()
	for _, bad := range []string{good[:5] + "\n", fmt.Sprintf(`{"Xid":%d}`+"\n", core.MaxXid+1)} {
		f.must(os.WriteFile(f.path, []byte(good+bad+good), 0o600))
		_, err := Open(f.path)
		if want := fmt.Sprint("damaged at byte ", len(good)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Open returned %v for the record %q, want %q", err, bad, want)
		}
		if f.readLog() != good+bad+good {
			t.Errorf("Open changed the log with the record %q", bad)
		}
	}
	// No crash leaves these at the end of a log.
	for _, bad := range []string{good[:len(good)-1] + " " + good, strings.Replace(good, "Writes", "Writez", 1), "note\n", "note"} {
		f.must(os.WriteFile(f.path, []byte(bad), 0o600))
		if _, err := Open(f.path); err == nil || f.readLog() != bad {
			t.Errorf("Open returned %v for the log %q, and left %q", err, bad, f.readLog())
		}
	}
	if _, err := Open(filepath.Join(t.TempDir(), "missing", "log")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Open in a missing directory returned %v", err)
	}
}

func TestFailedLog(t *testing.T) {
	for _, call := range []string{"write", "sync"} {
		t.Run(call, func(t *testing.T) {
			f := newFixture(t)
			f.put("key", "old")
			broken, err := os.Open(f.path) // A read-only file refuses a write.
			f.must(err)
			defer broken.Close()
			if call == "sync" {
				if runtime.GOOS == "windows" {
					t.Skip("the sync of a pipe blocks on Windows")
				}
				r, w, err := os.Pipe() // A pipe accepts a write, and refuses a sync.
				f.must(err)
				defer r.Close()
				defer w.Close()
				broken = w
			}
			for _, log := range []*os.File{broken, f.log} { // The store must refuse writers even if the file recovers.
				f.log = log
				txn := f.Begin()
				f.must(txn.Put("key", "new"))
				if err, ok := errors.AsType[*os.PathError](txn.Commit()); !ok || err.Op != call {
					t.Errorf("Commit returned %v, want a failed %s", err, call)
				}
				if !core.IsAborted(f.m, txn.xid) {
					t.Error("the failed Commit did not roll back")
				}
				f.vacuumsTo(state{"key": "old"})
			}
			f.restart()
			f.holds(state{"key": "old"})
			f.put("key", "new")
		})
	}
}

// TestAgainstMap interleaves transactions, vacuums and restarts. In the model, each transaction has a copy of the map.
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
				case n < 99:
					f.Vacuum()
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
