package store

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"xidlab/core"
)

var (
	errRolledBack = errors.New("it was rolled back")
	errCommitted  = errors.New("its Commit was called")
)

// A Txn is a transaction. It is safe for concurrent use, so any goroutine may roll it back at any time. Once it has
// ended, its methods return an error that wraps [core.ErrNotActive] and the reason, such as the error of its context.
//
// The manager lets any goroutine abort an xid, but that alone is not safe. Suppose that a Put has found its xid active,
// and waits for a latch. A timeout aborts the xid, and a vacuum finds no version of it and prunes it. The Put then adds
// its version, which counts as committed. So mu fences the transaction: a call holds it from the test of ended until it
// has left the row, and a rollback needs it too. That also keeps the snapshot protected during a read.
type Txn struct {
	s     *Store
	ctx   context.Context
	waits bool // A write waits for an active writer of its key.
	xid   core.Xid
	snap  core.Snapshot

	mu      sync.Mutex // It protects the fields below, and is locked before any latch.
	ended   error      // It is set once, by Commit or by a rollback. The one that sets it decides the outcome.
	writes  []write
	entry   entry
	unwatch func() bool        // It stops the rollback at the end of ctx.
	waiting context.Context    // The first wait creates it. It ends with ctx or with the transaction.
	wake    context.CancelFunc // It ends waiting.
}

// Begin starts a transaction that never waits: a write returns [ErrConflict] at once if another transaction is writing
// its key. The vacuum keeps what the transaction can see until it commits or rolls back.
func (s *Store) Begin() *Txn { return s.begin(context.Background(), false) }

// BeginContext starts a transaction whose writes wait for an active writer of their key. A write goes on if that writer
// aborts, and returns [ErrConflict] if it commits. The transaction rolls back when ctx ends, unless Commit has taken it
// over by then. Nothing else resolves a deadlock, so give ctx a deadline.
func (s *Store) BeginContext(ctx context.Context) *Txn { return s.begin(ctx, true) }

func (s *Store) begin(ctx context.Context, waits bool) *Txn {
	since := time.Now()
	x := s.m.Begin()
	t := &Txn{s: s, ctx: ctx, waits: waits, xid: x, snap: s.m.Snapshot(x)}
	t.mu.Lock() // The next two calls let other goroutines end t.
	defer t.mu.Unlock()
	t.entry = s.holders.add(Holder{Kind: KindTxn, Xid: x, Since: since, Context: ctx, end: t.rollback})
	t.unwatch = context.AfterFunc(ctx, func() { t.rollback(reason(ctx)) })
	return t
}

// reason returns an error that wraps the error and the cause of a context that has ended.
func reason(ctx context.Context) error {
	cause := context.Cause(ctx)
	if errors.Is(cause, ctx.Err()) {
		return cause
	}
	return fmt.Errorf("%w: %w", ctx.Err(), cause)
}

// Get returns the value of key, and reports whether the key exists.
func (t *Txn) Get(key string) (value string, ok bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.check(); err != nil {
		return "", false, err
	}
	return t.s.get(t.snap, key)
}

// Put sets the value of key. It changes nothing if it returns an error, such as [ErrConflict].
func (t *Txn) Put(key, value string) error {
	return t.write(write{Key: []byte(key), Value: []byte(value)})
}

// Delete removes key if it exists. It returns the same errors as Put.
func (t *Txn) Delete(key string) error { return t.write(write{Key: []byte(key), Deleted: true}) }

func (t *Txn) write(w write) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for {
		if err := t.check(); err != nil {
			return err
		}
		changed, blocker, err := t.s.write(t.snap, t.xid, w)
		if changed {
			t.writes = append(t.writes, w)
		}
		if blocker == core.None || !t.waits {
			return err
		}
		// The next round learns the outcome from the row. The status of blocker cannot tell it, because a prune may
		// have forgotten an abort.
		t.wait(blocker)
	}
}

// wait returns once blocker has finished, or t or its context has ended. It unlocks mu meanwhile.
func (t *Txn) wait(blocker core.Xid) {
	if t.waiting == nil {
		t.waiting, t.wake = context.WithCancel(t.ctx)
	}
	ctx := t.waiting
	t.mu.Unlock()
	defer t.mu.Lock()
	core.Wait(ctx, t.s.m, blocker) // It fails only if ctx has ended, and then check says why.
}

// Rollback aborts the transaction, and wakes a write that waits. If it returns nil, nobody ever sees the writes. It
// fails if the transaction has ended, or if Commit has taken it over. The result of that Commit is then the outcome.
func (t *Txn) Rollback() error { return t.rollback(errRolledBack) }

func (t *Txn) rollback(why error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.check(); err != nil {
		return err
	}
	return t.abort(why)
}

// check returns nil if the transaction may go on. It and the methods below need mu.
func (t *Txn) check() error {
	if t.ended == nil && t.ctx.Err() != nil { // The goroutine of AfterFunc may not have run yet.
		if err := t.abort(reason(t.ctx)); err != nil {
			return err
		}
	}
	if t.ended != nil {
		return fmt.Errorf("the transaction is %w: %w", core.ErrNotActive, t.ended)
	}
	return nil
}

// abort leaves the xid in the rows until the next vacuum.
func (t *Txn) abort(why error) error {
	t.end(why)
	defer t.entry.remove()
	return t.s.m.Rollback(t.xid)
}

// end makes all later calls fail. The caller must then finish the xid, and remove the entry.
func (t *Txn) end(why error) {
	t.ended = why
	t.writes = nil
	t.unwatch()
	if t.wake != nil {
		t.wake()
	}
}
