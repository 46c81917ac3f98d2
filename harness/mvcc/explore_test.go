//go:build sim

package mvcc_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants"
)

// A program is a few threads on a store in which row 1 has the value 1.
type program struct {
	name    string
	threads func(s *store, f *failure) []func()
	faults  []fault.Fault // that it is to find
	hints   bool          // see mvcc.Options
	tuned   bool          // it has the options of the store workloads, and Fill has made its row 1
	keeps   bool          // Options.KeepAborted
}

// A failure is the first thing that a thread of an execution found wrong. What one
// thread does is not seen by others: it is read at the end.
type failure struct {
	text    string
	manager core.Manager // of the execution's store
}

func (f *failure) note(format string, args ...any) {
	if f.text == "" {
		f.text = fmt.Sprintf(format, args...)
	}
}

func (f *failure) check(err error) {
	if err != nil {
		f.note("%v", err)
	}
}

func (f *failure) begin(s *store, level mvcc.Level) *txn {
	x, err := s.Begin(level)
	f.check(err)
	return x
}

// read reads row 1, whose value is to be one of want, 0 for none.
func (f *failure) read(x *txn, want ...int) int {
	a, err := x.Get(row(1))
	f.check(err)
	if !slices.Contains(want, a.Value) {
		f.note("row 1 is %d, not one of %v", a.Value, want)
	}
	return a.Value
}

// set writes row 1; 0 deletes it.
func (f *failure) set(x *txn, v int) {
	var err error
	if v == 0 {
		_, err = x.Delete(row(1))
	} else {
		_, err = x.Put(row(1), v)
	}
	f.check(err)
}

// update is a transaction that has set row 1, at ReadCommitted.
func (f *failure) update(s *store, v int) *txn {
	x := f.begin(s, mvcc.ReadCommitted)
	f.set(x, v)
	return x
}

// serial counts a commit, of which there may be one.
func (f *failure) serial(err error, committed *int) {
	if errors.Is(err, core.ErrSerialization) {
		return
	}
	f.check(err)
	if *committed++; *committed > 1 {
		f.note("both have committed, and neither saw the other")
	}
}

var programs = slices.Concat(plainPrograms, hintPrograms, prunePrograms, intervalPrograms, unlatchedPrograms)

var plainPrograms = []program{
	{name: "a guard, an update, the vacuum", threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.Snapshot)
				f.read(x, f.read(x, 1, 2))
				f.check(x.Rollback())
			},
			func() { f.check(f.update(s, 2).Commit()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/vacuum-by-peek-next", "store/vacuum-ignores-guards"}},

	{name: "statements, a deletion, the vacuum", threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.ReadCommitted)
				a, err := x.Get(row(1))
				f.check(err)
				b, err := x.Get(row(1))
				f.check(err)
				if !a.OK && b.OK {
					f.note("row 1 was not there, and then it was")
				}
				f.check(x.Commit())
			},
			func() { f.check(f.update(s, 0).Commit()) },
			func() { s.Vacuum() },
		}
	}},

	{name: "an owner that came later, an update, the vacuum", threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.Snapshot)
				_, err := x.Put(row(3), 3)
				f.check(err)
				f.read(x, 1, 2)
				three, err := x.Get(row(3))
				f.check(err)
				if three.Value != 3 {
					f.note("a transaction reads %d where it wrote 3", three.Value)
				}
				f.check(x.Commit())
			},
			func() { f.check(f.update(s, 2).Commit()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/vacuum-by-peek-next", "store/vacuum-ignores-guards", "store/resolves-above-horizon"}},

	{name: "a snapshot handed over, an update, the vacuum", threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				first := f.begin(s, mvcc.Snapshot)
				saw := f.read(first, 1, 2)
				snap := first.Snapshot()
				f.check(first.Rollback())
				x, err := s.BeginAt(snap)
				if errors.Is(err, core.ErrTooOld) {
					return
				}
				f.check(err)
				f.read(x, saw)
				f.check(x.Rollback())
			},
			func() { f.check(f.update(s, 2).Commit()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/vacuum-by-peek-next"}},

	{name: "a serializable transaction, an update, the vacuum", threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.Serializable)
				f.read(x, 1, 2)
				f.check(x.Commit())
			},
			func() { f.check(f.update(s, 2).Commit()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/vacuum-by-peek-next"}},

	{name: "a guard, an update that rolls back, the vacuum prunes", keeps: true, threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.Snapshot)
				f.read(x, 1)
				f.check(x.Rollback())
				x = f.begin(s, mvcc.ReadCommitted)
				f.read(x, 1)
				f.check(x.Rollback())
			},
			func() { f.check(f.update(s, 2).Rollback()) },
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/keeps-aborted-deleters", "store/prunes-unswept"}},

	{name: "an update that rolls back, two vacuums that prune", keeps: true, threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				f.check(f.update(s, 2).Rollback())
				s.Vacuum()
			},
			func() { s.Vacuum() },
			func() {
				x := f.begin(s, mvcc.ReadCommitted)
				f.read(x, 1)
				f.check(x.Rollback())
			},
		}
	}, faults: []fault.Fault{"store/keeps-aborted-deleters", "store/prunes-unswept"}},

	{name: "two writers that add", threads: func(s *store, f *failure) []func() {
		over := map[int]bool{} // what somebody who committed has added to
		add := func(v int) func() {
			return func() {
				x := f.begin(s, mvcc.Snapshot)
				n := f.read(x, 1, 2, 3)
				if _, err := x.Put(row(1), n+v); err != nil {
					if !errors.Is(err, mvcc.ErrConflict) {
						f.check(err)
					}
					f.check(x.Rollback())
					return
				}
				f.check(x.Commit())
				if over[n] {
					f.note("two transactions have added to %d", n)
				}
				over[n] = true
			}
		}
		return []func(){add(1), add(2)}
	}, faults: []fault.Fault{"store/last-committer-wins"}},

	{name: "a rollback, an update of the same row", keeps: true, threads: func(s *store, f *failure) []func() {
		first := f.update(s, 2)
		return []func(){
			func() { f.check(first.Rollback()) },
			func() {
				x, want := f.begin(s, mvcc.ReadCommitted), 1
				if _, err := x.Put(row(1), 3); err == nil {
					want = 3
				}
				if err := x.Commit(); !errors.Is(err, mvcc.ErrConflict) {
					f.check(err)
				}
				s.Vacuum()
				x = f.begin(s, mvcc.Snapshot)
				f.read(x, want)
				f.check(x.Rollback())
			},
		}
	}, faults: []fault.Fault{"store/aborts-a-later-deleter"}},

	{name: "a rollback, then a deletion, a writer", threads: func(s *store, f *failure) []func() {
		f.check(f.update(s, 2).Rollback())
		deleter, writer := f.update(s, 0), f.begin(s, mvcc.Snapshot)
		return []func(){
			func() { f.check(deleter.Commit()) },
			func() {
				if _, err := writer.Put(row(1), 3); !errors.Is(err, mvcc.ErrConflict) {
					f.note("a write over a concurrent deletion returns %v", err)
				}
			},
		}
	}, faults: []fault.Fault{"store/keeps-aborted-hint"}},

	{name: "a rollback that moved a unique key, a writer that frees it", threads: func(s *store, f *failure) []func() {
		claim := func(x *txn, id uint64, name string) error {
			_, err := x.PutUnique(row(id), 1, name)
			return err
		}
		x := f.begin(s, mvcc.Snapshot)
		f.check(errors.Join(claim(x, 1, "a"), x.Commit()))
		mover := f.begin(s, mvcc.Snapshot)
		f.check(errors.Join(claim(mover, 1, "b"), claim(mover, 2, "a")))
		return []func(){
			func() { f.check(mover.Rollback()) },
			func() {
				x := f.begin(s, mvcc.Snapshot)
				if _, err := x.Delete(row(1)); err == nil {
					f.check(claim(x, 3, "a"))
				}
				f.check(x.Rollback())
			},
		}
	}, faults: []fault.Fault{"store/frees-the-newest-claim"}},

	{name: "a commit in the manager, a rollback", threads: func(s *store, f *failure) []func() {
		x := f.update(s, 2)
		xid, _ := f.manager.OldestActive()
		return []func(){
			func() { _ = x.Rollback() }, // fails if the commit comes first
			func() {
				want := 1
				if f.manager.Commit(xid) == nil {
					want = 2
				}
				s.Vacuum()
				f.read(f.begin(s, mvcc.Snapshot), want)
			},
		}
	}, faults: []fault.Fault{"store/hints-before-rollback"}},

	{name: "a rollback in the manager, its victim writes on, the vacuum prunes", keeps: true, threads: func(s *store, f *failure) []func() {
		victim := f.update(s, 2)
		xid, _ := f.manager.OldestActive()
		keys := []mvcc.Key{mvcc.Row(core.RowKey{Collection: "new"}), row(2)}
		return []func(){
			func() {
				for _, k := range keys {
					if _, err := victim.Put(k, 3); !errors.Is(err, core.ErrNotActive) {
						f.check(err)
					}
				}
			},
			func() {
				f.check(f.manager.Rollback(xid))
				s.Vacuum()
				x := f.begin(s, mvcc.Snapshot)
				for _, k := range keys {
					if found, err := x.Get(k); err != nil || found.OK {
						f.note("a read of an aborted insert returns %+v, %v", found, err)
					}
				}
			},
		}
	}, faults: []fault.Fault{"store/writes-behind-vacuum", "store/new-scope-unswept"}},

	{name: "a rollback in the manager, its victim and a writer free a unique key", threads: func(s *store, f *failure) []func() {
		x := f.begin(s, mvcc.Snapshot)
		_, err := x.PutUnique(row(2), 1, "a")
		f.check(errors.Join(err, x.Commit()))
		victim := f.update(s, 2)
		xid, _ := f.manager.OldestActive()
		return []func(){
			func() { _, _ = victim.Delete(row(2)) }, // may conflict
			func() {
				f.check(f.manager.Rollback(xid))
				x := f.begin(s, mvcc.Snapshot)
				_, err := x.Delete(row(2))
				f.check(errors.Join(err, x.Commit()))
				_, err = f.begin(s, mvcc.Snapshot).PutUnique(row(3), 1, "a")
				f.check(err)
			},
		}
	}, faults: []fault.Fault{"store/frees-the-newest-claim", "store/conflict-unasked"}},

	{name: "the first writes of two collections", threads: func(s *store, f *failure) []func() {
		insert := func(collection string) func() {
			x, k := f.begin(s, mvcc.Snapshot), mvcc.Row(core.RowKey{Collection: collection})
			return func() {
				_, err := x.Put(k, 2)
				f.check(err)
				if found, err := x.Get(k); err != nil || !found.OK {
					f.note("a read of a transaction's own insert returns %+v, %v", found, err)
				}
			}
		}
		return []func(){insert("a"), insert("b")}
	}, faults: []fault.Fault{"store/scope-replaces-another"}},

	{name: "write skew", threads: func(s *store, f *failure) []func() {
		committed := 0
		skew := func(read, write uint64) func() {
			return func() {
				x := f.begin(s, mvcc.Serializable)
				there, err := x.Get(row(read))
				f.check(err)
				_, err = x.Put(row(write), 5)
				f.check(err)
				if err = x.Commit(); !there.OK { // the other's
					f.serial(err, &committed)
				}
			}
		}
		return []func(){skew(2, 3), skew(3, 2)}
	}, faults: []fault.Fault{"store/write-undeclared"}},

	{name: "write skew by scans", threads: func(s *store, f *failure) []func() {
		committed := 0
		skew := func(write uint64) func() {
			return func() {
				x := f.begin(s, mvcc.Serializable)
				all, err := x.Scan(mvcc.Collection("c"))
				f.check(err)
				_, err = x.Put(row(write), len(all))
				f.check(err)
				if err = x.Commit(); len(all) == 1 { // without the other's row
					f.serial(err, &committed)
				}
			}
		}
		return []func(){skew(2), skew(3)}
	}, faults: []fault.Fault{"store/scan-unrecorded", "store/write-undeclared"}},

	{name: "a savepoint, a reader, the vacuum", keeps: true, threads: func(s *store, f *failure) []func() {
		return []func(){
			func() {
				x := f.begin(s, mvcc.Snapshot)
				p, err := x.Savepoint()
				f.check(err)
				f.set(x, 9)
				f.check(x.RollbackTo(p))
				f.read(x, 1)
				p, err = x.Savepoint()
				f.check(err)
				f.set(x, 2)
				f.check(x.Release(p))
				f.check(x.Commit())
			},
			func() {
				x := f.begin(s, mvcc.Snapshot)
				f.read(x, 1, 2)
				f.check(x.Rollback())
			},
			func() { s.Vacuum() },
		}
	}, faults: []fault.Fault{"store/keeps-savepoint"}},
}

// explore returns what it finds, and how far it got.
func explore(p program, open func() core.Manager, cfg sched.Config) (found string, stats sched.Stats) {
	var f failure
	stats = sched.Explore(context.Background(), cfg, func() []func() {
		f = failure{manager: open()}
		s := mvcc.Open[int](f.manager, mvcc.Options{
			Stripes: 1, Hints: p.hints || p.tuned, Intervals: p.tuned, Unlatched: p.tuned, KeepAborted: p.keeps,
		})
		if p.tuned {
			f.check(s.Fill("c", 2, 1))
		} else {
			f.check(f.update(s, 1).Commit())
		}
		return p.threads(s, &f)
	}, func(x *sched.Execution) bool {
		if failed := x.Failure(); failed != nil {
			found = failed.Kind.String() + ": " + failed.Text // a deadlock has no text
		} else {
			found = f.text
		}
		return found == ""
	})
	return found, stats
}

// TestExplore shows that in no interleaving of the store's steps and a manager's
// operations something is removed that a snapshot needs.
func TestExplore(t *testing.T) {
	for _, p := range programs {
		found, stats := explore(p, newAtomic, sched.Config{Strategy: sched.DPOR})
		if found != "" {
			t.Errorf("%s: %s", p.name, found)
		} else if !stats.Complete {
			t.Errorf("%s: not all interleavings were seen", p.name)
		}
		t.Logf("%s: %d interleavings", p.name, stats.Executions)
	}
}

// TestExploreFaults: the programs see what goes wrong.
func TestExploreFaults(t *testing.T) {
	if !mutationtest.Inside(t, ".", "mvcc.mutants") {
		return
	}
	for _, p := range programs {
		for _, name := range p.faults {
			off := fault.Switch(name)
			found, stats := explore(p, newAtomic, sched.Config{Strategy: sched.DPOR})
			off()
			if found == "" {
				t.Errorf("%s: %s survives %d interleavings", p.name, name, stats.Executions)
			}
			t.Logf("%s: %s, after %d: %.200s", p.name, name, stats.Executions, found)
		}
	}
}

// TestModelFaults: the model-based test and a few fixed cases find the mutants that need no concurrency.
func TestModelFaults(t *testing.T) {
	t.Setenv("XIDLAB_LONG", "0") // the quick size must suffice, and TestAgainstModel runs the long one
	const sequential = "^Test(AgainstModel|Vacuum(Watches|Follows).*|PassedSnapshotStaysRefused|" +
		"RollbackInManagerBesidePrune|IndexShrinks)$"
	tests := mutationtest.Mutate(t, ".", "mvcc.mutants", "sim").Build(t, ".")
	for _, name := range []string{"", "store/savepoint-at-block", "store/hints-before-rollback",
		"store/hints-before-rollback-to", "store/conflict-unasked", "store/vacuum-never-asks",
		"store/filter-hides-aborts", "store/parks-without-writers", "store/horizon-wakes-one",
		"store/settles-open-writes", "store/stamp-leaves-parked", "store/undo-leaves-settled",
		"store/csn-of-any-successor", "store/stale-statement-csn", "store/hint-high-bits", "store/passed-falls",
		"store/writer-unguarded", "store/writer-keeps-guard", "store/refused-rollback-keeps-marks",
		"store/refused-begin-keeps-guard", "store/settled-hints-forgotten", "store/watches-finished-parent",
		"store/trim-miscounts", "store/aborts-a-later-deleter", "store/copy-ignores-deletion",
		"store/copy-keeps-old-versions", "store/session-keeps-guard", "store/savepoint-unguarded",
		"store/shrink-loses-rows"} {
		if out := tests.Run(t, name, sequential); (out == "") != (name == "") {
			t.Errorf("the test must fail exactly with a mutant; with %q it prints %q", name, out)
		}
	}
	for _, name := range []string{"", "store/thins-at-the-point", "store/thins-above-from", "store/points-return",
		"store/lost-guard-unnoticed", "store/replaces-a-deletion", "store/thins-beside-a-pin", "store/from-falls",
		"store/copy-misses-write", "store/rewritten-row-stays-parked", "store/next-reader-forgets",
		"store/hint-leaves-parked", "store/pin-leaves-parked", "store/pin-skips-readers"} {
		if out := tests.Run(t, name, "^Test(Intervals|Unlatched|ReadPoints)"); (out == "") != (name == "") {
			t.Errorf("the fixed cases must fail exactly with a mutant; with %q they print %q", name, out)
		}
	}
}

// These mutants give right answers, but cost time or memory.
func TestCostFaults(t *testing.T) {
	tests := mutationtest.Mutate(t, ".", "mvcc.mutants", "sim").Build(t, ".")
	for name, test := range map[string]string{
		"store/rereads-hot-rows":       "TestVacuumCostsFollowWrites",
		"store/wakes-all-of-a-reader":  "TestReadersWakeOnlyTheirRows",
		"store/idle-pass-frees-arrays": "TestIdlePassesKeepHotArrays",

		"store/read-makes-tables":   "TestOnlyWritesMakeACollection",
		"store/tables-unbounded":    "TestScopesKeepOnlyTheirRows",
		"store/empty-scope-stays":   "TestScopesKeepOnlyTheirRows",
		"store/index-never-shrinks": "TestShrunkTenantsFreeTheirIndex",
		"store/slots-stay":          "TestIndexShrinks",

		"store/quiet-store-keeps-arrays":   "TestQuietStoreFreesArraysAfterAnyHistory",
		"store/trickle-is-not-quiet":       "TestQuietStoreFreesArraysAfterAnyHistory",
		"store/trimmed-store-is-not-quiet": "TestRareBatchesKeepNoArrays",
		"store/quiet-passes-add-up":        "TestHotRowsKeepArraysAfterAnyHistory",
		"store/window-never-narrows":       "TestQuietStoreForgetsItsPauses",
		"store/window-unbounded":           "TestRareBatchesKeepNoArrays",
		"store/window-spans-one-batch":     "TestLongestPauseThatKeepsArrays",
	} {
		if out := tests.Run(t, "", test); out != "" || tests.Run(t, name, test) == "" {
			t.Errorf("%s must fail exactly with %s; without it, it prints %q", test, name, out)
		}
	}
}

// TestExploreVariants runs a little of every program on every variant, whose own
// steps are too many for more.
func TestExploreVariants(t *testing.T) {
	for _, v := range variants.All {
		if _, ok := v.Small().(full); !ok {
			t.Logf("%s lacks a capability that the store can use", v.Name)
			continue
		}
		for _, p := range programs {
			for _, cfg := range []sched.Config{{Strategy: sched.DPOR, MaxExecutions: 100}, {Strategy: sched.PCT, Bound: 3, Seed: 1, MaxExecutions: 200}} {
				if found, stats := explore(p, v.Small, cfg); found != "" {
					t.Errorf("%s: %s, %v, execution %d: %s", v.Name, p.name, cfg.Strategy, stats.Executions, found)
				}
			}
		}
	}
}
