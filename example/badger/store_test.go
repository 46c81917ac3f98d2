package badger

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	badgerdb "github.com/dgraph-io/badger/v4"

	"example.com/badger/internal/managed"
)

// A manager supplies the timestamps of a real Badger. start is nil for Badger's own oracle.
type manager struct {
	name  string
	start func(recovered uint64) managed.Engine
}

var managers = [...]manager{
	{"oracle", nil},
	{"badger", func(recovered uint64) managed.Engine { return restart(recovered) }},
	{"pipeline", managed.Pipeline},
}

// A database is a Badger with any of the managers.
type database interface {
	View(body func(*badgerdb.Txn) error) error
	Update(body func(*badgerdb.Txn) error) error
	Close() error
}

// open keeps the database in memory if dir is empty.
func (m manager) open(dir string) (database, error) {
	o := badgerdb.DefaultOptions(dir).WithInMemory(dir == "").WithLogger(nil).WithMetricsEnabled(false)
	if dir != "" { // the default sizes map 2 GiB of files
		o = o.WithMemTableSize(8 << 20).WithValueLogFileSize(8 << 20)
	}
	if m.start == nil {
		return badgerdb.Open(o)
	}
	return managed.Open(o, m.start)
}

// A store is a Badger in memory, whose rows are counters.
type store struct {
	db    database
	rows  int
	added atomic.Uint64 // by committed transactions
}

func openStore(m manager, rows int) (s *store, err error) {
	s = &store{rows: rows}
	s.db, err = m.open("")
	const batch = 1000
	for first := 0; first < rows && err == nil; first += batch {
		err = s.transact(true, func(txn *badgerdb.Txn) (err error) {
			for row := first; row < min(first+batch, rows) && err == nil; row++ {
				err = txn.Set(encode(uint64(row)), encode(0))
			}
			return err
		})
	}
	return s, err
}

// transact runs body in a transaction, which it commits if writes is set.
func (s *store) transact(writes bool, body func(*badgerdb.Txn) error) error {
	if writes {
		return s.db.Update(body)
	}
	return s.db.View(body)
}

// close checks that the rows sum to the committed updates.
func (s *store) close() error {
	sum := uint64(0)
	err := s.transact(false, func(txn *badgerdb.Txn) error {
		for row := range s.rows {
			n, err := get(txn, encode(uint64(row)))
			if sum += n; err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && sum != s.added.Load() {
		err = fmt.Errorf("%w: the rows sum to %d, but commits added %d", errSum, sum, s.added.Load())
	}
	return cmp.Or(err, s.db.Close())
}

var errSum = errors.New("an update is lost")

func encode(n uint64) []byte { return binary.BigEndian.AppendUint64(make([]byte, 0, 8), n) }

func get(txn *badgerdb.Txn, key []byte) (n uint64, err error) {
	item, err := txn.Get(key)
	if err == nil {
		err = item.Value(func(v []byte) error { n = binary.BigEndian.Uint64(v); return nil })
	}
	return n, err
}

func TestSums(t *testing.T) {
	x := mix{rows: 1000, ops: 4, reads: 50, skew: 0.99, workers: 8}
	for _, m := range managers {
		s, err := openStore(m, x.rows)
		if err != nil {
			t.Fatal(err)
		}
		commits, err := x.drive(s, x.draw(), 1, func(attempts int) bool { return attempts < 200 })
		if err := cmp.Or(err, s.close()); err != nil || commits == 0 || s.added.Load() == 0 {
			t.Errorf("%s: %d commits added %d: %v", m.name, commits, s.added.Load(), err)
		}
	}
}

// A twice is an engine whose second commit reuses the timestamp of the first. Badger then sees no conflict.
type twice struct{ managed.Engine }

func (e twice) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) error {
	return e.Engine.CommitOrdered(func(ts uint64) error { return step(max(ts-1, 1)) }, apply)
}

func TestSumFindsALostUpdate(t *testing.T) {
	s, err := openStore(manager{start: func(uint64) managed.Engine { return twice{managed.Pipeline(0)} }}, 1)
	if err != nil {
		t.Fatal(err)
	}
	increment := []operation{{row: 0, update: true}}
	var inner error
	outer := s.run(increment, func() { inner = s.run(increment, nil) })
	if err := cmp.Or(inner, outer, s.close()); !errors.Is(err, errSum) {
		t.Errorf("two increments of one snapshot gave %v", err)
	}
}
