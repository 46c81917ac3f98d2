// Package managed runs Badger with the timestamps of xidlab's pipeline, in place of Badger's own oracle. Its
// transactions keep Badger's isolation: they are strictly serializable, except that iterators allow phantoms. Copy this
// file into your program.
package managed

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/dgraph-io/badger/v4"

	"xidlab/variants/pipeline"
)

// An Engine hands out timestamps. [pipeline.Engine] describes the methods. It may also have a method Close().
type Engine interface {
	StartRead() uint64
	EndRead(ts uint64)
	CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) error
	Discardable() uint64
}

// Pipeline returns an engine whose commits follow the timestamp recovered.
func Pipeline(recovered uint64) Engine { return pipeline.With(pipeline.Options{Recovered: recovered}) }

// A DB is a Badger in its managed mode. Its methods are safe for concurrent use, except for Close.
type DB struct {
	badger *badger.DB
	engine Engine

	updates    atomic.Uint64
	discarding sync.Mutex
	discarded  uint64 // under discarding
}

// Open opens or creates a database, as in Open(badger.DefaultOptions(dir), Pipeline).
func Open(o badger.Options, start func(recovered uint64) Engine) (*DB, error) {
	db, err := badger.OpenManaged(o)
	if err != nil {
		return nil, err
	}
	// Badger has dropped any partly written commit from its log. An engine that began at 0 would show no row.
	return &DB{badger: db, engine: start(db.MaxVersion())}, nil
}

// Badger returns the database for maintenance, such as Sync or RunValueLogGC. Use only View and Update for the rows.
func (db *DB) Badger() *badger.DB { return db.badger }

// Close closes the database. All transactions must have ended.
func (db *DB) Close() error {
	if e, ok := db.engine.(interface{ Close() }); ok {
		e.Close()
	}
	return db.badger.Close()
}

// View runs body in a read-only transaction.
func (db *DB) View(body func(*badger.Txn) error) error { return db.transact(false, body) }

// Update runs body in a transaction, and commits it unless body returns an error. After [badger.ErrConflict], the
// caller may try again.
//
// If Badger fails to write, this and all later updates panic. End the process without Close then, because Close would
// store the rows that were written so far.
//
// body must close its iterators, and must not commit or discard the transaction. Badger reports those mistakes only
// inside the commit, so they stop all later updates too.
func (db *DB) Update(body func(*badger.Txn) error) error {
	err := db.transact(true, func(txn *badger.Txn) error {
		if err := body(txn); err != nil {
			return err
		}
		return db.commit(txn)
	})
	db.discard()
	return err
}

func (db *DB) transact(update bool, body func(*badger.Txn) error) error {
	if db.badger.IsClosed() {
		return badger.ErrDBClosed
	}
	ts := db.engine.StartRead()
	defer db.engine.EndRead(ts) // only after the commit, or Badger could forget a write that conflicts with it
	txn := db.badger.NewTransactionAt(ts, update)
	defer txn.Discard()
	return body(txn)
}

// commit lets Badger check for conflicts and queue the rows in the ordered step. In apply, the check could miss a
// commit with a lower timestamp, and so undo its write.
//
// Badger reports a conflict only to the callback, so the step refuses nothing. Such a commit is published without rows.
func (db *DB) commit(txn *badger.Txn) (err error) {
	written := make(chan error, 1)
	queue := func(ts uint64) error { return txn.CommitAt(ts, func(err error) { written <- err }) }
	wait := func(uint64) {
		if err = <-written; err != nil && !wroteNothing(err) {
			panic(fmt.Errorf("writing to Badger: %w", err)) // stops the engine, so that no reader sees half the rows
		}
	}
	if refusal := db.engine.CommitOrdered(queue, wait); refusal != nil {
		return refusal
	}
	return err
}

// wroteNothing reports whether Badger has rejected a commit before it queued any row.
func wroteNothing(err error) bool {
	return errors.Is(err, badger.ErrConflict) || errors.Is(err, badger.ErrTxnTooBig) ||
		errors.Is(err, badger.ErrBlockedWrites)
}

// Badger compares each commit with all commits above the discard timestamp, so that must advance often.
const discardEvery = 32

// discard follows each update, and now and then tells Badger which versions no reader needs.
func (db *DB) discard() {
	if db.updates.Add(1)%discardEvery != 0 || db.badger.IsClosed() || !db.discarding.TryLock() {
		return
	}
	defer db.discarding.Unlock()
	db.discarded = max(db.discarded, db.engine.Discardable()) // Badger ends the process if it moves backwards
	db.badger.SetDiscardTs(db.discarded)
}
