package badger

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	badgerdb "github.com/dgraph-io/badger/v4"

	"xidlab/core/timestamp"
	"xidlab/variants/pipeline"
)

// A manager supplies the timestamps of a real Badger. open returns nil for Badger's own oracle.
type manager struct {
	name string
	open func() timestamp.Engine
}

var managers = [...]manager{
	{"oracle", func() timestamp.Engine { return nil }},
	{"badger", func() timestamp.Engine { return New() }},
	{"pipeline", func() timestamp.Engine { return pipeline.New() }},
}

// Badger compares each commit with all commits above the discard timestamp, so that must advance often.
const discardEvery = 32

// A store is a Badger in memory, whose rows are counters. With an engine, it runs in Badger's managed mode.
type store struct {
	db     *badgerdb.DB
	engine timestamp.Engine // or nil
	rows   int

	added, writers atomic.Uint64 // by committed transactions; the transactions that have tried to commit
	discarding     sync.Mutex
	discarded      uint64
}

func openStore(m manager, rows int) (s *store, err error) {
	s = &store{engine: m.open(), rows: rows}
	open := badgerdb.OpenManaged
	if s.engine == nil {
		open = badgerdb.Open
	}
	s.db, err = open(badgerdb.DefaultOptions("").WithInMemory(true).WithLogger(nil).WithMetricsEnabled(false))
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
func (s *store) transact(writes bool, body func(*badgerdb.Txn) error) (err error) {
	switch {
	case s.engine == nil && writes:
		return s.db.Update(body)
	case s.engine == nil:
		return s.db.View(body)
	}
	ts := s.engine.StartRead()
	txn := s.db.NewTransactionAt(ts, writes)
	if err = body(txn); err == nil && writes {
		s.engine.Commit(func(ts uint64) { err = txn.CommitAt(ts, nil) })
	}
	txn.Discard()
	s.engine.EndRead(ts)
	if writes && s.writers.Add(1)%discardEvery == 0 && s.discarding.TryLock() {
		s.discarded = max(s.discarded, s.engine.Discardable()) // Badger ends the process if it moves backwards
		s.db.SetDiscardTs(s.discarded)
		s.discarding.Unlock()
	}
	return err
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
	err = cmp.Or(err, s.db.Close())
	if e, ok := s.engine.(*Engine); ok {
		e.Close()
	}
	return err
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
type twice struct{ *pipeline.Engine }

func (e twice) Commit(apply func(ts uint64)) {
	e.Engine.Commit(func(ts uint64) { apply(max(ts-1, 1)) })
}

func TestSumFindsALostUpdate(t *testing.T) {
	s, err := openStore(manager{open: func() timestamp.Engine { return twice{pipeline.New()} }}, 1)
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
