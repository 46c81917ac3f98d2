// Package managed runs Badger with the timestamps of xidlab's pipeline, in place of Badger's own oracle. Its
// transactions keep Badger's isolation: they are strictly serializable, except that iterators allow phantoms. Copy this
// file into your program.
package managed

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"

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
	discarded  uint64     // under discarding
	recording  sync.Mutex // see record
}

// Open opens or creates a database, as in Open(badger.DefaultOptions(dir), Pipeline).
func Open(o badger.Options, start func(recovered uint64) Engine) (*DB, error) {
	return Restore(o, start)
}

// Restore is like [Open], but first loads backups of a DB or of an ordinary Badger. Give it an empty directory, a full
// backup, and then the incremental ones. After an error, the directory may hold a part of the rows.
func Restore(o badger.Options, start func(recovered uint64) Engine, backups ...io.Reader) (*DB, error) {
	db, err := badger.OpenManaged(o)
	if err != nil {
		return nil, err
	}
	if len(backups) > 0 && db.MaxVersion() > 0 { // its rows could hide those of the backups
		return nil, errors.Join(fmt.Errorf("%s already has rows; restore into an empty directory", o.Dir), db.Close())
	}
	for i, backup := range backups {
		if err := load(db, backup, i == len(backups)-1); err != nil {
			return nil, errors.Join(fmt.Errorf("loading backup %d: %w", i+1, err), db.Close())
		}
	}
	// Badger has dropped any partly written commit from its log. An engine that began at 0 would show no row.
	recovered, err := record(db, db.MaxVersion())
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	db.SetDiscardTs(recovered)
	return &DB{badger: db, engine: start(recovered), discarded: recovered}, nil
}

// record raises the timestamp in the file TIMESTAMP to ts, and returns the result. A compaction can remove Badger's
// newest versions. Without the file, commits after a reopening could then repeat the timestamps of a backup.
func record(db *badger.DB, ts uint64) (uint64, error) {
	if db.Opts().InMemory {
		return ts, nil
	}
	name := filepath.Join(db.Opts().Dir, "TIMESTAMP")
	if old, err := os.ReadFile(name); len(old) == 8 {
		ts = max(ts, binary.BigEndian.Uint64(old))
	} else if err != nil && !errors.Is(err, os.ErrNotExist) {
		return 0, err
	}
	if db.Opts().ReadOnly {
		return ts, nil
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o666) // overwrites in place, so a crash leaves one value
	if err != nil {
		return 0, err
	}
	// The sync of Badger keeps a crash from losing commits that a backup has.
	return ts, errors.Join(binary.Write(file, binary.BigEndian, ts), file.Sync(), file.Close(), db.Sync())
}

func load(db *badger.DB, backup io.Reader, last bool) (err error) {
	defer func() {
		if p := recover(); p != nil { // Badger takes the first bytes of any file for a length
			err = fmt.Errorf("it is damaged, or no backup of Badger: %v", p)
		}
	}()
	r := bufio.NewReader(backup)
	if head, err := r.Peek(itemHead); err != nil && err != io.EOF {
		return err
	} else if last && len(head) == itemHead && bytes.HasSuffix(head, []byte(itemTag)) {
		if err := deleteUnlisted(db, r); err != nil {
			return err
		}
	}
	const pendingWrites = 16
	return db.Load(r, pendingWrites)
}

// An incremental backup starts with a list of items: its timestamp, the keys of all rows in order, and an empty item.
// The list reveals the deletes of which a compaction or a drop has left no record. Each item is a message of Badger's
// format with only the unknown protobuf field 2047, so Badger's Load skips it.
const (
	itemTag  = "\xfa\x7f"
	itemHead = 8 + len(itemTag) // the size of the message comes first
)

func writeKeys(w io.Writer, txn *badger.Txn) error {
	out := bufio.NewWriter(w) // keeps the first error for Flush
	write := func(item []byte) {
		message := append(binary.AppendUvarint([]byte(itemTag), uint64(len(item))), item...)
		_, _ = out.Write(append(binary.LittleEndian.AppendUint64(nil, uint64(len(message))), message...))
	}
	write(binary.BigEndian.AppendUint64(nil, txn.ReadTs()))
	rows := txn.NewIterator(badger.IteratorOptions{})
	defer rows.Close()
	for rows.Rewind(); rows.Valid(); rows.Next() {
		write(rows.Item().Key())
	}
	write(nil)
	return out.Flush()
}

func readItem(r *bufio.Reader) ([]byte, error) {
	_, headErr := r.Discard(itemHead)
	size, sizeErr := binary.ReadUvarint(r)
	item := make([]byte, uint16(size)) // no key of Badger is longer
	_, err := io.ReadFull(r, item)
	return item, cmp.Or(headErr, sizeErr, err)
}

// deleteUnlisted deletes the rows that are older than a list, and missing from it. Only the last backup's list may be
// used, because a later backup could have a row at the version of such a delete.
func deleteUnlisted(db *badger.DB, list *bufio.Reader) error {
	ts, err := readItem(list)
	if err != nil {
		return err
	}
	txn, deletes := db.NewTransactionAt(binary.BigEndian.Uint64(ts), false), db.NewManagedWriteBatch()
	defer txn.Discard()
	defer deletes.Cancel()
	rows := txn.NewIterator(badger.IteratorOptions{})
	defer rows.Close()
	for rows.Rewind(); ; {
		listed, err := readItem(list)
		for ; err == nil && rows.Valid(); rows.Next() {
			row := rows.Item()
			if order := bytes.Compare(row.Key(), listed); order > 0 && len(listed) > 0 {
				break
			} else if order != 0 {
				err = deletes.DeleteAt(row.KeyCopy(nil), row.Version()+1)
			}
		}
		if err != nil || len(listed) == 0 {
			return cmp.Or(err, deletes.Flush())
		}
	}
}

// Badger returns the database for maintenance, such as Sync, Flatten, DropPrefix or RunValueLogGC. The following
// methods are unsupported, because they panic or bypass the engine. All others work as in an ordinary Badger.
//
//   - View, NewTransaction, NewTransactionAt: use [DB.View] or [DB.Update].
//   - Update, NewWriteBatch, NewWriteBatchAt, NewManagedWriteBatch: use [DB.Update].
//   - GetSequence, GetMergeOperator: read and write the row in [DB.Update].
//   - Backup, StreamDB: use [DB.Backup].
//   - Load, NewKVLoader, NewStreamWriter: use [Restore].
//   - Subscribe: use [DB.Subscribe].
//   - NewStream, NewStreamAt, PrintHistogram: iterate in [DB.View].
//   - SetDiscardTs, Close: leave both to the DB, and call [DB.Close].
//
// Call Badger anew for each maintenance, because it also releases the versions that no reader needs. Otherwise only
// Close and every 32nd update do that. The result of Opts suits [Open], but not badger.Open.
func (db *DB) Badger() *badger.DB {
	db.discardNow()
	return db.badger
}

// Close closes the database. All transactions must have ended.
func (db *DB) Close() error {
	if e, ok := db.engine.(interface{ Close() }); ok {
		defer e.Close() // subscribers use the engine until Badger is closed
	}
	db.discardNow()
	return db.badger.Close()
}

// View runs body in a read-only transaction.
func (db *DB) View(body func(*badger.Txn) error) error { return db.transact(false, body) }

// Update runs body in a transaction, and commits it unless body returns an error. After [badger.ErrConflict], the
// caller may try again. Each commit takes a timestamp, even without a write, so the versions have more gaps than usual.
//
// If Badger fails before it has written a row, as with 4 GiB of values, Update returns the error. If it fails later,
// this and all later updates panic. End the process without Close then, because Close would store the written rows.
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

// Backup writes the versions above since from one snapshot, in Badger's format. Give 0 for a full backup. Give the
// result, without adding 1, for the next incremental one.
//
// An incremental backup also lists the keys of all rows, from which [Restore] learns of every delete and drop.
// Badger's own Load ignores that list.
func (db *DB) Backup(w io.Writer, since uint64) (next uint64, err error) {
	err = db.View(func(txn *badger.Txn) (err error) { // the reader keeps the snapshot's versions from being discarded
		if txn.ReadTs() < since {
			return fmt.Errorf("the database is at version %d, below %d; take a full backup", txn.ReadTs(), since)
		}
		db.recording.Lock()
		_, err = record(db.badger, txn.ReadTs())
		db.recording.Unlock()
		if err == nil && since > 0 {
			err = writeKeys(w, txn)
		}
		if err == nil && txn.ReadTs() > since { // a stream at 0 panics
			stream := db.badger.NewStreamAt(txn.ReadTs())
			stream.SinceTs = since
			next, err = stream.Backup(w, since)
		}
		return err
	})
	return max(next, since), err
}

// Subscribe is like [badger.DB.Subscribe]. It calls announce only when View sees the commits of those rows, or when
// Close has begun. BanNamespace writes at version 1, so a new database announces that only after its first update.
func (db *DB) Subscribe(ctx context.Context, announce func(*badger.KVList) error, matches []pb.Match) error {
	if announce == nil {
		return badger.ErrNilCallback
	}
	return db.badger.Subscribe(ctx, func(rows *badger.KVList) error {
		var newest uint64
		for _, row := range rows.Kv {
			newest = max(newest, row.Version)
		}
		// The rows are written, so their commits are about to end. An empty commit could wait without polling. But it
		// would also wait for later commits, which Badger blocks while a subscriber is behind.
		for !db.badger.IsClosed() && db.visible() < newest {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(50 * time.Microsecond):
			}
		}
		return announce(rows)
	}, matches)
}

// visible returns the timestamp of a new reader.
func (db *DB) visible() uint64 {
	ts := db.engine.StartRead()
	db.engine.EndRead(ts)
	return ts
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
	ended := txn.SetEntry(&noEntry) == badger.ErrDiscardedTxn // body may then have written rows at any timestamp
	written := make(chan error, 1)
	queue := func(ts uint64) error { return txn.CommitAt(ts, func(err error) { written <- err }) }
	wait := func(ts uint64) {
		if err = <-written; err != nil && !wroteNothing(err) && (ended || db.hasRows(ts)) {
			panic(fmt.Errorf("writing to Badger: %w", err)) // stops the engine, so that no reader sees half the rows
		}
	}
	if refusal := db.engine.CommitOrdered(queue, wait); refusal != nil {
		return refusal
	}
	return err
}

// Badger refuses noEntry without changing it or the transaction. Its error tells whether the transaction has ended.
var noEntry badger.Entry

// wroteNothing reports whether Badger has rejected a commit before it queued any row.
func wroteNothing(err error) bool {
	return errors.Is(err, badger.ErrConflict) || errors.Is(err, badger.ErrTxnTooBig) ||
		errors.Is(err, badger.ErrBlockedWrites)
}

// hasRows reports whether Badger holds a row of the commit ts. The size of a commit cannot decide that, because Badger
// fails all commits in the batch of one that is too large.
func (db *DB) hasRows(ts uint64) bool {
	txn := db.badger.NewTransactionAt(ts, false)
	defer txn.Discard()
	rows := txn.NewIterator(badger.IteratorOptions{AllVersions: true, SinceTs: ts - 1})
	defer rows.Close()
	rows.Rewind()
	return rows.Valid()
}

// Badger compares each commit with all commits above the discard timestamp, so that must advance often.
const discardEvery = 32

// discard follows each update, and now and then tells Badger which versions no reader needs.
func (db *DB) discard() {
	if db.updates.Add(1)%discardEvery == 0 {
		db.discardNow()
	}
}

func (db *DB) discardNow() {
	if db.badger.IsClosed() || !db.discarding.TryLock() {
		return
	}
	defer db.discarding.Unlock()
	db.discarded = max(db.discarded, db.engine.Discardable()) // Badger ends the process if it moves backwards
	db.badger.SetDiscardTs(db.discarded)
}
