package badger

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	badgerdb "github.com/dgraph-io/badger/v4"

	"example.com/badger/internal/managed"

	"xidlab/harness/check"
	"xidlab/harness/check/survey"
)

// A recorder runs transactions on a Badger on disk, and records their history.
//
// Badger does not say which delete a reader has seen. So each write or delete of a row also sets the row's label to its
// version number. The label is never deleted, and its versions give the order of the row's.
type recorder struct {
	t   *testing.T
	m   manager
	dir string
	db  database

	clock   atomic.Int64 // numbers the versions, and the beginnings and ends of transactions
	mu      sync.Mutex
	rows    uint32
	history []transaction
}

type transaction struct {
	invoked, completed int64
	aborted            bool
	ops                []op
}

// An op names its kind as the text form of a history does.
type op struct {
	kind    string
	row     uint32
	version int64 // that it has read or written; 0 is the initial one
	gone    bool  // it has read a delete
}

func rowKey(row uint32) []byte   { return fmt.Appendf(nil, "row%d", row) }
func labelKey(row uint32) []byte { return fmt.Appendf(nil, "label%d", row) }

func record(t *testing.T, m manager, rows uint32) *recorder {
	r := &recorder{t: t, m: m, dir: t.TempDir(), rows: rows}
	r.open()
	t.Cleanup(func() { r.must(r.db.Close()) })
	return r
}

func (r *recorder) must(err error) {
	if r.t.Helper(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *recorder) open() {
	db, err := r.m.open(r.dir)
	r.must(err)
	r.db = db
}

func (r *recorder) reopen() {
	r.must(r.db.Close())
	r.open()
}

func read(row uint32) op   { return op{kind: "read", row: row} }
func write(row uint32) op  { return op{kind: "write", row: row} }
func remove(row uint32) op { return op{kind: "delete", row: row} }

// run records one transaction, which changes each row at most once. It calls beforeCommit after the operations.
func (r *recorder) run(beforeCommit func(), ops ...op) (aborted bool) {
	x, transact := transaction{ops: ops, invoked: r.clock.Add(1)}, r.db.View
	for _, op := range ops {
		if op.kind != "read" {
			transact = r.db.Update
		}
	}
	err := transact(func(txn *badgerdb.Txn) (err error) {
		for i := range ops {
			err = cmp.Or(err, r.do(txn, &ops[i]))
		}
		beforeCommit()
		return err
	})
	if x.completed = r.clock.Add(1); errors.Is(err, badgerdb.ErrConflict) {
		x.aborted = true
	} else if err != nil {
		r.t.Error(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history = append(r.history, x)
	return x.aborted
}

func (r *recorder) do(txn *badgerdb.Txn, op *op) error {
	row, label := rowKey(op.row), labelKey(op.row)
	if op.kind == "read" {
		version, err := get(txn, row)
		if errors.Is(err, badgerdb.ErrKeyNotFound) {
			if version, err = get(txn, label); errors.Is(err, badgerdb.ErrKeyNotFound) {
				return nil // the initial version
			}
			op.gone = true
		}
		op.version = int64(version)
		return err
	}
	op.version = r.clock.Add(1)
	version := encode(uint64(op.version))
	if op.kind == "delete" {
		return cmp.Or(txn.Delete(row), txn.Set(label, version))
	}
	return cmp.Or(txn.Set(row, version), txn.Set(label, version))
}

// judge reads every row after a restart, and decides whether the history is strictly serializable. It uses
// the checker of xbench check -isolation, and returns its report.
func (r *recorder) judge() (report string, err error) {
	r.reopen()
	replaced := map[int64]int64{} // by version
	for row := range r.rows {
		r.run(func() {}, read(row))
		r.must(r.db.View(func(txn *badgerdb.Txn) error {
			it := txn.NewKeyIterator(labelKey(row), badgerdb.DefaultIteratorOptions)
			defer it.Close()
			newer := int64(0)
			for it.Rewind(); it.Valid(); it.Next() {
				value, err := it.Item().ValueCopy(nil)
				if err != nil {
					return err
				}
				version := int64(binary.BigEndian.Uint64(value))
				replaced[newer], newer = version, version
			}
			return nil
		}))
	}
	text := []byte("xidlab isolation 1\n")
	for i, x := range r.history {
		text = fmt.Appendf(text, "T%d process %[1]d at %d %d %s\n", i+1, x.invoked, x.completed, x.text(replaced))
	}
	var out strings.Builder
	dir := r.t.TempDir()
	file := filepath.Join(dir, "history.txt")
	r.must(os.WriteFile(file, text, 0o666))
	_, err = survey.Files([]string{file}, "strict-serializable", check.Output{Out: &out, Dir: dir})
	return out.String(), err
}

// text returns the outcome and the operations of x. replaced has the predecessor of each committed version.
func (x transaction) text(replaced map[int64]int64) string {
	name := func(version int64) string {
		if version == 0 {
			return "initial"
		}
		return fmt.Sprint(version)
	}
	var ops []string
	for _, op := range x.ops {
		text := fmt.Sprintf("%s %s ", op.kind, rowKey(op.row))
		if op.gone {
			text += "gone "
		}
		if text += name(op.version); op.kind != "read" && !x.aborted {
			text += " over " + name(replaced[op.version])
		}
		ops = append(ops, text)
	}
	if x.aborted {
		return "aborted: " + strings.Join(ops, ", ")
	}
	return "committed: " + strings.Join(ops, ", ")
}

func (r *recorder) requireSerializable() {
	if report, err := r.judge(); err != nil {
		r.t.Errorf("%v\n%s", err, report)
	}
}

// Workers mix blind writes, deletes, read-modify-writes, write skews and reads of a few rows, around a restart.
func TestRandomHistories(t *testing.T) {
	const rows, workers, transactions = 6, 8, 200
	for _, m := range managers {
		t.Run(m.name, func(t *testing.T) {
			r := record(t, m, rows)
			work := func(round uint64) {
				var all sync.WaitGroup
				for worker := range uint64(workers) {
					rng := rand.New(rand.NewPCG(round, worker))
					all.Go(func() {
						for range transactions {
							a := rng.Uint32N(rows)
							b := (a + 1 + rng.Uint32N(rows-1)) % rows
							shapes := [][]op{
								{write(a)}, {remove(a)}, {write(a), remove(b)}, {read(a), write(a)},
								{read(a), remove(a)}, {read(a), read(b), write(b)}, {read(a), read(b)},
							}
							r.run(runtime.Gosched, shapes[rng.IntN(len(shapes))]...)
						}
					})
				}
				all.Wait()
			}
			work(0)
			r.reopen()
			work(1)
			r.requireSerializable()
		})
	}
}

// An overtaken is an engine whose next commit, once hold is set, calls that before its apply. Every engine may run the
// applies in any order.
type overtaken struct {
	managed.Engine
	hold  *atomic.Pointer[func()]
	ended func() // follows each apply
}

func (e overtaken) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) error {
	return e.Engine.CommitOrdered(step, func(ts uint64) {
		if hold := e.hold.Swap(nil); hold != nil {
			(*hold)()
		}
		apply(ts)
		e.ended()
	})
}

// An unordered is the mutant that checks for conflicts and writes in apply, as a store does that only calls Commit.
type unordered struct{ managed.Engine }

func (e unordered) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) (refusal error) {
	_ = e.Engine.CommitOrdered(func(uint64) error { return nil }, func(ts uint64) {
		if refusal = step(ts); refusal == nil {
			apply(ts)
		}
	})
	return refusal
}

// raceDelete records a delete beside a read-modify-write of its row. The delete obtains the lower timestamp, but its
// apply runs last. It reports whether the read-modify-write has aborted.
func raceDelete(t *testing.T, m manager, mutant bool) (_ *recorder, aborted bool) {
	var hold atomic.Pointer[func()]
	held, applied := make(chan struct{}), make(chan struct{}, 3)
	if start := m.start; start != nil {
		m.start = func(recovered uint64) managed.Engine {
			inner := start(recovered)
			if closer, ok := inner.(*Engine); ok {
				t.Cleanup(closer.Close)
			}
			e := overtaken{inner, &hold, func() { applied <- struct{}{} }}
			if mutant {
				return unordered{e}
			}
			return e
		}
	}
	r := record(t, m, 1)
	r.run(func() {}, write(0))
	hold.Store(new(func() {
		<-applied // the first write
		close(held)
		<-applied // the read-modify-write
	}))
	deleted := make(chan struct{})
	aborted = r.run(func() {
		go func() { r.run(func() {}, remove(0)); close(deleted) }()
		select {
		case <-held:
		case <-deleted: // Badger's oracle has no apply to hold
		}
	}, read(0), write(0))
	<-deleted
	return r, aborted
}

func TestDeleteIsNotUndone(t *testing.T) {
	for _, m := range managers {
		t.Run(m.name, func(t *testing.T) {
			r, aborted := raceDelete(t, m, false)
			if r.requireSerializable(); !aborted {
				t.Error("the read-modify-write has committed over the delete")
			}
		})
	}
}

func TestUnorderedCommitsAreCaught(t *testing.T) {
	for _, m := range managers[watermarks:] {
		r, _ := raceDelete(t, m, true)
		if report, err := r.judge(); err == nil || !strings.Contains(report, "lost update") {
			t.Errorf("%s: the checker finds %v\n%s", m.name, err, report)
		}
	}
}
