package badger

import (
	"bytes"
	"cmp"
	"testing"

	badgerdb "github.com/dgraph-io/badger/v4"

	"example.com/badger/internal/managed"
)

// Each engine continues after the restored timestamps. Short runs leave no old versions, although the watermarks lag.
func TestRestoreAndShortRuns(t *testing.T) {
	for _, m := range managers[1:] {
		t.Run(m.name, func(t *testing.T) {
			must := func(err error) {
				if t.Helper(); err != nil {
					t.Fatal(err)
				}
			}
			options := func() badgerdb.Options {
				return badgerdb.DefaultOptions(t.TempDir()).WithLogger(nil).WithMemTableSize(8 << 20).
					WithValueLogFileSize(1 << 20).WithCompactL0OnClose(true).WithNumGoroutines(1)
			}
			key := encode(0)
			increment := func(txn *badgerdb.Txn) error {
				n, err := get(txn, key)
				return cmp.Or(err, txn.Set(key, encode(n+1)))
			}
			db, err := managed.Open(options(), m.start)
			must(err)
			must(db.Update(func(txn *badgerdb.Txn) error { return txn.Set(key, encode(0)) }))
			must(db.Update(increment))
			var file bytes.Buffer
			_, err = db.Backup(&file, 0)
			must(cmp.Or(err, db.Close()))

			const runs = 4
			o := options()
			db, err = managed.Restore(o, m.start, &file)
			for range runs {
				must(err)
				must(cmp.Or(db.Update(increment), db.Close()))
				db, err = managed.Open(o, m.start)
			}
			must(err)
			defer func() { must(db.Close()) }()
			must(db.View(func(txn *badgerdb.Txn) error {
				it := txn.NewIterator(badgerdb.IteratorOptions{AllVersions: true})
				defer it.Close()
				versions := 0
				for it.Rewind(); it.Valid(); it.Next() {
					versions++
				}
				n, err := get(txn, key)
				if n != 1+runs || versions > 2 {
					t.Errorf("the row is %d with %d versions; want %d with at most 2", n, versions, 1+runs)
				}
				return err
			}))
		})
	}
}
