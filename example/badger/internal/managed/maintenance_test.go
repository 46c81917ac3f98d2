package managed

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
)

// small returns the options of a Badger with small files, which compacts when it is closed.
func small(dir string) badger.Options {
	return badger.DefaultOptions(dir).WithLogger(nil).WithValueLogFileSize(1 << 20).WithMemTableSize(8 << 20).
		WithCompactL0OnClose(true).WithNumGoroutines(1)
}

func restore(t *testing.T, o badger.Options, backups ...io.Reader) *DB {
	t.Helper()
	db, err := Restore(o, Pipeline, backups...)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

// A database is a DB or an ordinary Badger.
type database interface {
	View(func(*badger.Txn) error) error
	Update(func(*badger.Txn) error) error
	Backup(w io.Writer, since uint64) (uint64, error)
}

func put(t *testing.T, db database, key, value string) {
	t.Helper()
	must(t, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte(key), []byte(value)) }))
}

// scan returns KEY=VALUE for each item of an iterator.
func scan(t *testing.T, db database, o badger.IteratorOptions) (items []string) {
	t.Helper()
	must(t, db.View(func(txn *badger.Txn) error {
		it := txn.NewIterator(o)
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			value, err := it.Item().ValueCopy(nil)
			if err != nil {
				return err
			}
			items = append(items, fmt.Sprintf("%s=%s", it.Item().Key(), value))
		}
		return nil
	}))
	return items
}

func expectRows(t *testing.T, db database, want ...string) {
	t.Helper()
	if got := scan(t, db, badger.IteratorOptions{}); !slices.Equal(got, want) {
		t.Errorf("the rows are %q; want %q", got, want)
	}
}

func expectVersions(t *testing.T, db database, want ...string) {
	t.Helper()
	if got := scan(t, db, badger.IteratorOptions{AllVersions: true}); !slices.Equal(got, want) {
		t.Errorf("the versions are %q; want %q", got, want)
	}
}

func backup(t *testing.T, db database, since uint64) (*bytes.Buffer, uint64) {
	t.Helper()
	var file bytes.Buffer
	next, err := db.Backup(&file, since)
	must(t, err)
	return &file, next
}

// compact makes Badger remove the versions that it may discard. DropPrefix flushes and compacts only if a row matches.
func compact(t *testing.T, db *DB) {
	t.Helper()
	put(t, db, "scratch", "")
	must(t, db.Badger().DropPrefix([]byte("scratch")))
}

func TestCloseDiscards(t *testing.T) {
	o := small(t.TempDir())
	db := restore(t, o)
	put(t, db, "row", "old")
	put(t, db, "row", "new")
	must(t, db.Close())
	expectVersions(t, restore(t, o), "row=new")
}

func TestOpenDiscards(t *testing.T) {
	o := small(t.TempDir()).WithCompactL0OnClose(false)
	db := restore(t, o)
	put(t, db, "row", "old")
	put(t, db, "row", "new")
	must(t, db.Close())
	db = restore(t, o)
	expectVersions(t, db, "row=new", "row=old")
	put(t, db, "scratch", "")
	must(t, db.badger.DropPrefix([]byte("scratch"))) // a call of Badger would discard too
	expectVersions(t, db, "row=new")
}

func TestMaintenanceDiscards(t *testing.T) {
	db := restore(t, small(t.TempDir()))
	put(t, db, "row", "old")
	put(t, db, "row", "new")
	compact(t, db)
	expectVersions(t, db, "row=new")
}

// The restored rows have higher timestamps than the first commit of an empty database.
func TestUpdateAfterRestoreWins(t *testing.T) {
	source := restore(t, small(t.TempDir()))
	for _, value := range []string{"first", "second", "saved"} {
		put(t, source, "row", value)
	}
	file, _ := backup(t, source, 0)
	o := small(t.TempDir())
	db := restore(t, o, file)
	expectRows(t, db, "row=saved")
	put(t, db, "row", "later")
	expectRows(t, db, "row=later")
	must(t, db.Close())
	expectRows(t, restore(t, o), "row=later")
}

func TestBackupsInterchangeWithBadger(t *testing.T) {
	ordinary := func(t *testing.T, backups ...io.Reader) database {
		db, err := badger.Open(small(t.TempDir()))
		must(t, err)
		t.Cleanup(func() { must(t, db.Close()) })
		for _, file := range backups {
			must(t, db.Load(file, 1))
		}
		return db
	}
	managed := func(t *testing.T, backups ...io.Reader) database { return restore(t, small(t.TempDir()), backups...) }
	for _, c := range []struct {
		name     string
		from, to func(*testing.T, ...io.Reader) database
	}{
		{"managed", managed, managed},
		{"to-ordinary", managed, ordinary},
		{"from-ordinary", ordinary, managed},
	} {
		t.Run(c.name, func(t *testing.T) {
			source := c.from(t)
			for _, key := range []string{"changed", "deleted", "kept"} {
				put(t, source, key, "full")
			}
			full, since := backup(t, source, 0)
			put(t, source, "changed", "incremental")
			must(t, source.Update(func(txn *badger.Txn) error { return txn.Delete([]byte("deleted")) }))
			incremental, _ := backup(t, source, since)
			expectRows(t, c.to(t, bytes.NewReader(incremental.Bytes())), "changed=incremental")
			both := c.to(t, full, incremental)
			expectRows(t, both, "changed=incremental", "kept=full")
			put(t, both, "changed", "later")
			expectRows(t, both, "changed=later", "kept=full")
		})
	}
}

func TestBackupWithoutNewRows(t *testing.T) {
	db := restore(t, small(t.TempDir()))
	if file, next := backup(t, db, 0); file.Len() > 0 || next != 0 {
		t.Errorf("an empty database gives %d bytes up to %d", file.Len(), next)
	}
	put(t, db, "row", "saved")
	_, since := backup(t, db, 0)
	must(t, db.Update(func(*badger.Txn) error { return nil }))
	file, next := backup(t, db, since)
	if next != since {
		t.Errorf("the backup since %d goes up to %d", since, next)
	}
	expectVersions(t, restore(t, small(t.TempDir()), file))
	must(t, db.Close())
	if _, err := db.Backup(io.Discard, 0); !errors.Is(err, badger.ErrDBClosed) {
		t.Errorf("a backup after Close returns %v", err)
	}
}

func TestTruncatedBackup(t *testing.T) {
	source, o := restore(t, small(t.TempDir())), small(t.TempDir())
	put(t, source, "row", "saved")
	file, _ := backup(t, source, 0)
	if _, err := Restore(o, Pipeline, io.LimitReader(file, int64(file.Len()-1))); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("Restore returns %v", err)
	}
	expectRows(t, restore(t, o)) // Restore has unlocked the directory
}

func TestRefusedRestoreChangesNothing(t *testing.T) {
	o := small(t.TempDir())
	if _, err := Restore(o, Pipeline, strings.NewReader("this is no backup")); err == nil {
		t.Fatal("Restore accepts a text")
	}
	db := restore(t, o)
	put(t, db, "row", "kept")
	must(t, db.Close())
	source := restore(t, small(t.TempDir()))
	put(t, source, "other", "saved")
	file, _ := backup(t, source, 0)
	if _, err := Restore(o, Pipeline, file); err == nil {
		t.Fatal("Restore accepts a directory with rows")
	}
	expectRows(t, restore(t, o), "row=kept")
}

// Each removal takes the newest versions, and leaves no record after the reopening.
func TestIncrementalBackupAfterRemovalAndReopening(t *testing.T) {
	remove := func(db *DB) error { return db.Update(func(txn *badger.Txn) error { return txn.Delete([]byte("old")) }) }
	expire := func(db *DB) error {
		expired := &badger.Entry{Key: []byte("old"), ExpiresAt: 1}
		return db.Update(func(txn *badger.Txn) error { return txn.SetEntry(expired) })
	}
	for name, c := range map[string]struct {
		remove func(*DB) error
		left   []string
	}{
		"delete":     {remove, []string{"kept=full"}},
		"expiry":     {expire, []string{"kept=full"}},
		"DropPrefix": {func(db *DB) error { return db.Badger().DropPrefix([]byte("old")) }, []string{"kept=full"}},
		"DropAll":    {func(db *DB) error { return db.Badger().DropAll() }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := small(t.TempDir())
			db := restore(t, o)
			put(t, db, "kept", "full")
			put(t, db, "old", "full")
			full, since := backup(t, db, 0)
			files := []*bytes.Buffer{full}
			expectRestored := func(want ...string) {
				t.Helper()
				var file *bytes.Buffer
				file, since = backup(t, db, since)
				files = append(files, file)
				var readers []io.Reader
				for _, file := range files {
					readers = append(readers, bytes.NewReader(file.Bytes()))
				}
				expectRows(t, restore(t, small(t.TempDir()), readers...), slices.Concat(c.left, want)...)
			}
			must(t, errors.Join(c.remove(db), db.Close()))
			db = restore(t, o)
			expectVersions(t, db, c.left...)
			expectRestored()
			put(t, db, "new", "later")
			expectRestored("new=later")
			put(t, db, "old", "again")
			expectRestored("new=later", "old=again")
		})
	}
}

// The restored database loses its newest version before it has made a backup of its own.
func TestRestoredDatabaseContinuesTheBackups(t *testing.T) {
	source, o := restore(t, small(t.TempDir())), small(t.TempDir())
	put(t, source, "kept", "full")
	put(t, source, "old", "full")
	full, since := backup(t, source, 0)
	db := restore(t, o, bytes.NewReader(full.Bytes()))
	must(t, errors.Join(db.Badger().DropPrefix([]byte("old")), db.Close()))
	db = restore(t, o)
	put(t, db, "new", "later")
	must(t, db.Close())
	incremental, _ := backup(t, restore(t, o.WithReadOnly(true)), since)
	expectRows(t, restore(t, small(t.TempDir()), full, incremental), "kept=full", "new=later")
}

func TestOlderListDeletesNoNewerRow(t *testing.T) {
	db := restore(t, small("").WithInMemory(true))
	put(t, db, "a", "full")
	full, since := backup(t, db, 0)
	older, since := backup(t, db, since)
	put(t, db, "b", "later")
	newer, _ := backup(t, db, since)
	expectRows(t, restore(t, small(t.TempDir()), full, newer, older), "a=full", "b=later")
}

func TestTruncatedListOfKeys(t *testing.T) {
	db := restore(t, small("").WithInMemory(true))
	put(t, db, "row", "saved")
	full, since := backup(t, db, 0)
	list, _ := backup(t, db, since)
	for n := 1; n < list.Len(); n++ {
		cut := bytes.NewReader(list.Bytes()[:n])
		if db, err := Restore(small("").WithInMemory(true), Pipeline, bytes.NewReader(full.Bytes()), cut); err == nil {
			t.Errorf("Restore accepts %d of %d bytes", n, list.Len())
			must(t, db.Close())
		}
	}
}

func TestBackupRefusesAFutureTimestamp(t *testing.T) {
	if _, err := restore(t, small(t.TempDir())).Backup(io.Discard, 1); err == nil {
		t.Error("an empty database accepts the timestamp of another one's backup")
	}
}

// A paused is an engine that calls each of its functions once, if that is set.
type paused struct {
	Engine
	afterStartRead, afterApply func()
}

func callOnce(f *func()) {
	if call := *f; call != nil {
		*f = nil
		call()
	}
}

func (e *paused) StartRead() uint64 {
	defer callOnce(&e.afterStartRead)
	return e.Engine.StartRead()
}

func (e *paused) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) error {
	return e.Engine.CommitOrdered(step, func(ts uint64) { apply(ts); callOnce(&e.afterApply) })
}

func pause(db *DB) *paused {
	e := &paused{Engine: db.engine}
	db.engine = e
	return e
}

func TestBackupBesideUpdatesAndDiscards(t *testing.T) {
	db := restore(t, small(t.TempDir()))
	put(t, db, "row", "saved")
	e := pause(db)
	e.afterStartRead = func() {
		for range discardEvery {
			put(t, db, "row", "later")
		}
		compact(t, db)
	}
	full, since := backup(t, db, 0)
	incremental, _ := backup(t, db, since)
	expectRows(t, restore(t, small(t.TempDir()), bytes.NewReader(full.Bytes())), "row=saved")
	expectRows(t, restore(t, small(t.TempDir()), full, incremental), "row=later")
}

func TestBackupOmitsAnUnpublishedCommit(t *testing.T) {
	db := restore(t, small(t.TempDir()))
	put(t, db, "row", "saved")
	var file *bytes.Buffer
	pause(db).afterApply = func() { file, _ = backup(t, db, 0) }
	put(t, db, "row", "unpublished")
	expectRows(t, restore(t, small(t.TempDir()), file), "row=saved")
}

// Badger announces a row as soon as it is written. The commit is held at that point until the subscriber has blocked.
func TestSubscriberWaitsForTheCommit(t *testing.T) {
	for _, cancels := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			db := restore(t, small("").WithInMemory(true))
			e := pause(db)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			errFound, ended := errors.New("the subscriber has found the row"), make(chan error, 1)
			find := func(rows *badger.KVList) error {
				return db.View(func(txn *badger.Txn) error {
					if _, err := txn.Get(rows.Kv[0].Key); err != nil {
						return err
					}
					return errFound
				})
			}
			go func() { ended <- db.Subscribe(ctx, find, []pb.Match{{Prefix: key}}) }()
			synctest.Wait()
			want := errFound
			e.afterApply = func() {
				if synctest.Wait(); cancels {
					want = context.Canceled
					cancel()
					synctest.Wait()
				}
			}
			must(t, db.Update(set("announced")))
			if err := <-ended; err != want {
				t.Errorf("Subscribe returns %v; want %v", err, want)
			}
		})
	}
}

// A slow subscriber gets several commits in one batch. The last row here is a ban, which has the version 1.
func TestSubscriberWaitsForTheNewestOfABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := restore(t, small("").WithInMemory(true).WithNamespaceOffset(0))
		e, behind, announced := pause(db), make(chan struct{}), 0
		count := func(rows *badger.KVList) error {
			<-behind
			for _, row := range rows.Kv {
				if announced++; row.Version > db.visible() {
					t.Errorf("the version %d is announced before it is visible", row.Version)
				}
			}
			return nil
		}
		go func() { _ = db.Subscribe(t.Context(), count, []pb.Match{{}}) }()
		synctest.Wait()
		put(t, db, "row", "first")
		synctest.Wait()
		e.afterApply = func() {
			must(t, db.badger.BanNamespace(7))
			synctest.Wait()
			close(behind)
			synctest.Wait()
		}
		put(t, db, "row", "second")
		must(t, db.Close())
		if announced < 3 {
			t.Errorf("only %d rows were announced", announced)
		}
	})
}

// A closer is an engine with a method Close.
type closer struct {
	Engine
	close func()
}

func (e closer) Close() { e.close() }

// Subscribers use the engine as long as Badger is open.
func TestEngineClosesLast(t *testing.T) {
	db, err := Open(small(t.TempDir()), Pipeline)
	must(t, err)
	closedLast := false
	db.engine = closer{db.engine, func() { closedLast = db.badger.IsClosed() }}
	if must(t, db.Close()); !closedLast {
		t.Error("the engine was closed before Badger, or not at all")
	}
}

// The commit of the announced row never becomes visible, and Close waits for the subscriber.
func TestCloseEndsAWaitingSubscriber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := restore(t, small("").WithInMemory(true))
		pause(db).afterApply = func() { panic("a failed write") }
		ended := make(chan error, 1)
		view := func(*badger.KVList) error { return db.View(func(*badger.Txn) error { return nil }) }
		go func() { ended <- db.Subscribe(t.Context(), view, []pb.Match{{Prefix: key}}) }()
		synctest.Wait()
		if !panics(func() { _ = db.Update(set("announced")) }) {
			t.Fatal("the update returns")
		}
		synctest.Wait()
		must(t, db.Close())
		if err := <-ended; !errors.Is(err, badger.ErrDBClosed) {
			t.Errorf("Subscribe returns %v", err)
		}
	})
}

func TestSubscribeWithoutCallback(t *testing.T) {
	if err := restore(t, small(t.TempDir())).Subscribe(t.Context(), nil, nil); !errors.Is(err, badger.ErrNilCallback) {
		t.Errorf("Subscribe returns %v", err)
	}
}

// oversized sets over 4 GiB of values, which all share one array of 1 MiB.
func oversized(txn *badger.Txn) error {
	value := make([]byte, 1<<20)
	for i := range 1 << 12 {
		if err := txn.Set(fmt.Append(nil, "large", i), value); err != nil {
			return err
		}
	}
	return nil
}

func TestUpdatesGoOnAfterAnOversizedOne(t *testing.T) {
	o := small(t.TempDir())
	db := restore(t, o)
	put(t, db, "earlier", "kept")
	err := db.Update(func(txn *badger.Txn) error { must(t, oversized(txn)); return nil })
	if err == nil || wroteNothing(err) {
		t.Errorf("the oversized update returns %v", err)
	}
	put(t, db, "later", "kept")
	must(t, db.Close())
	expectRows(t, restore(t, o), "earlier=kept", "later=kept")
}

// Another transaction writes a row at the timestamp of the failing commit, which stands for a partial write.
func TestFailureAfterARowStopsUpdates(t *testing.T) {
	db := restore(t, small(t.TempDir()))
	put(t, db, "row", "kept")
	partial := func(txn *badger.Txn) error {
		other := db.Badger().NewTransactionAt(txn.ReadTs(), true)
		must(t, other.Delete(key))
		must(t, other.CommitAt(txn.ReadTs()+1, nil))
		return oversized(txn)
	}
	if !panics(func() { _ = db.Update(partial) }) || !panics(func() { _ = db.Update(set("later")) }) {
		t.Error("an update returns after the failure")
	}
	expectRows(t, db, "row=kept")
}

// unsupported returns the methods in the list of the comment on DB.Badger.
func unsupported(t *testing.T) (methods []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "managed.go", nil, parser.ParseComments)
	must(t, err)
	for _, decl := range file.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Name.Name == "Badger" {
			for _, item := range strings.Split(f.Doc.Text(), "\n  - ")[1:] {
				names, _, _ := strings.Cut(item, ": ")
				methods = append(methods, strings.Split(names, ", ")...)
			}
		}
	}
	return methods
}

// supported calls each method that works.
var supported = map[string]func(*badger.DB) error{
	"BanNamespace":      func(b *badger.DB) error { return b.BanNamespace(7) },
	"BannedNamespaces":  func(b *badger.DB) error { b.BannedNamespaces(); return nil },
	"BlockCacheMetrics": func(b *badger.DB) error { b.BlockCacheMetrics(); return nil },
	"CacheMaxCost":      func(b *badger.DB) error { _, err := b.CacheMaxCost(badger.BlockCache, 1<<20); return err },
	"DropAll":           (*badger.DB).DropAll,
	"DropPrefix":        func(b *badger.DB) error { return b.DropPrefix([]byte("other")) },
	"EstimateSize":      func(b *badger.DB) error { b.EstimateSize(nil); return nil },
	"Flatten":           func(b *badger.DB) error { return b.Flatten(1) },
	"IndexCacheMetrics": func(b *badger.DB) error { b.IndexCacheMetrics(); return nil },
	"IsClosed":          func(b *badger.DB) error { b.IsClosed(); return nil },
	"Levels":            func(b *badger.DB) error { b.Levels(); return nil },
	"LevelsToString":    func(b *badger.DB) error { b.LevelsToString(); return nil },
	"MaxBatchCount":     func(b *badger.DB) error { b.MaxBatchCount(); return nil },
	"MaxBatchSize":      func(b *badger.DB) error { b.MaxBatchSize(); return nil },
	"MaxVersion":        func(b *badger.DB) error { b.MaxVersion(); return nil },
	"Opts":              func(b *badger.DB) error { b.Opts(); return nil },
	"Ranges":            func(b *badger.DB) error { b.Ranges(nil, 2); return nil },
	"RunValueLogGC":     func(b *badger.DB) error { return b.RunValueLogGC(0.5) },
	"Size":              func(b *badger.DB) error { b.Size(); return nil },
	"Sync":              (*badger.DB).Sync,
	"Tables":            func(b *badger.DB) error { b.Tables(); return nil },
	"VerifyChecksum":    (*badger.DB).VerifyChecksum,
}

func TestEveryMethodIsClassified(t *testing.T) {
	classified := slices.AppendSeq(unsupported(t), maps.Keys(supported))
	for method := range reflect.TypeFor[*badger.DB]().Methods() {
		if i := slices.Index(classified, method.Name); i >= 0 {
			classified = slices.Delete(classified, i, i+1)
		} else {
			t.Errorf("add Badger's method %s to supported, or to the comment on DB.Badger", method.Name)
		}
	}
	if len(classified) > 0 {
		t.Errorf("the methods %v are classified twice, or Badger lacks them", classified)
	}
}

// Each method runs after the compaction of a row whose old values fill a file of the value log.
func TestSupportedMethods(t *testing.T) {
	for name, call := range supported {
		t.Run(name, func(t *testing.T) {
			o := small(t.TempDir()).WithNamespaceOffset(0).WithValueThreshold(1 << 10)
			db := restore(t, o)
			put(t, db, "other", strings.Repeat("x", 1<<20))
			put(t, db, "other", "old")
			must(t, db.Close())
			db = restore(t, o)
			put(t, db, "row", "old")
			must(t, call(db.Badger()))
			want := []string{"other=old", "row=old"}
			switch name {
			case "DropPrefix":
				want = want[1:]
			case "DropAll":
				want = nil
			}
			expectRows(t, db, want...)
			put(t, db, "row", "new")
			must(t, db.Close())
			expect(t, restore(t, o), "new")
		})
	}
}
