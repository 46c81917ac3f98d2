package managed

import (
	"errors"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"xidlab/variants/pipeline"
)

var key = []byte("row")

func set(value string) func(*badger.Txn) error {
	return func(txn *badger.Txn) error { return txn.Set(key, []byte(value)) }
}

func must(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, dir string) *DB {
	db, err := Open(badger.DefaultOptions(dir).WithLogger(nil).WithValueLogFileSize(1<<20), Pipeline)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

func expect(t *testing.T, db *DB, want string) {
	t.Helper()
	var got []byte
	must(t, db.View(func(txn *badger.Txn) error {
		item, err := txn.Get(key)
		if err == nil {
			got, err = item.ValueCopy(nil)
		}
		return err
	}))
	if string(got) != want {
		t.Errorf("the row is %q; want %q", got, want)
	}
}

func panics(f func()) (panicked bool) {
	defer func() { panicked = recover() != nil }()
	f()
	return false
}

func TestReopen(t *testing.T) {
	dir := t.TempDir()
	db := open(t, dir)
	for _, value := range []string{"first", "second", "third"} {
		must(t, db.Update(set(value)))
		must(t, db.Close())
		if err := db.Update(set("late")); !errors.Is(err, badger.ErrDBClosed) {
			t.Errorf("an update after Close returns %v", err)
		}
		db = open(t, dir)
		expect(t, db, value)
	}
}

// A body that fails or panics commits nothing, and leaves no reader behind.
func TestFailedBody(t *testing.T) {
	db, errBody := open(t, t.TempDir()), errors.New("a bad request")
	must(t, db.Update(set("kept")))
	if err := db.Update(func(txn *badger.Txn) error { must(t, set("lost")(txn)); return errBody }); err != errBody {
		t.Errorf("Update returns %v", err)
	}
	if !panics(func() { _ = db.Update(func(txn *badger.Txn) error { must(t, set("lost")(txn)); panic(errBody) }) }) {
		t.Error("Update hides a panic")
	}
	expect(t, db, "kept")
	if readers, _ := db.engine.(*pipeline.Engine).ListReaders(); len(readers) > 0 {
		t.Errorf("the readers %v are left", readers)
	}
	must(t, db.Update(set("later")))
}

// A discarded transaction stands for a failed write here, because Badger's error does not say what it has written.
func TestUnknownErrorStopsUpdates(t *testing.T) {
	dir := t.TempDir()
	db := open(t, dir)
	must(t, db.Update(set("kept")))
	discards := func(txn *badger.Txn) error { defer txn.Discard(); return set("lost")(txn) }
	if !panics(func() { _ = db.Update(discards) }) || !panics(func() { _ = db.Update(set("later")) }) {
		t.Error("an update returns after the failure")
	}
	expect(t, db, "kept")
	must(t, db.Close())
	must(t, open(t, dir).Update(set("recovered")))
}

// Badger keeps what an open transaction may conflict with, and forgets it afterwards.
func TestDiscardFollowsReaders(t *testing.T) {
	db := open(t, t.TempDir())
	others := func() {
		for range discardEvery {
			must(t, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte("other"), nil) }))
		}
	}
	err := db.Update(func(txn *badger.Txn) error {
		_, _ = txn.Get(key)
		must(t, db.Update(set("winner")))
		others()
		return set("loser")(txn)
	})
	if !errors.Is(err, badger.ErrConflict) {
		t.Errorf("the older transaction ends with %v", err)
	}
	others()
	expect(t, db, "winner")
	unregistered := db.Badger().NewTransactionAt(0, true)
	_, _ = unregistered.Get(key)
	must(t, set("unchecked")(unregistered))
	if err := unregistered.CommitAt(db.engine.StartRead()+1, nil); err != nil {
		t.Errorf("Badger still remembers the first commit: %v", err)
	}
}

// A falling is an engine whose Discardable is lower each time, which pipeline's may be beside a StartRead.
type falling struct {
	Engine
	next uint64
}

func (e *falling) Discardable() uint64 { e.next--; return e.next }

func TestDiscardNeverFalls(t *testing.T) {
	db := open(t, t.TempDir())
	db.engine = &falling{db.engine, 10}
	for range 2 * discardEvery {
		must(t, db.Update(set("any")))
	}
	if db.discarded != 9 {
		t.Errorf("Badger discards up to %d", db.discarded)
	}
}
