package store

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"xidlab/core"
)

var errReaderClosed = errors.New("it was closed")

// A Reader reads one snapshot, and needs no xid. It is safe for concurrent use. It holds back the vacuum until Close,
// [Holder.End] or the end of its context. Its methods then return an error that wraps [core.ErrTooOld] and the reason.
//
// Nothing fences a reader, so its guard can be released during a read. The vacuum may then remove a version that the
// read is about to visit, and no lookup reports that. So each read asks the guard afterwards whether it is still live.
type Reader struct {
	e     *engine
	ctx   context.Context
	guard core.Guard
	time  time.Time

	mu      sync.Mutex // It protects the fields below.
	ended   error
	entry   entry
	unwatch func() bool // It stops the release at the end of ctx.
}

// Read starts a reader that sees all commits so far.
func (s *Store) Read(ctx context.Context) *Reader { return s.read(ctx, KindReader) }

func (e *engine) read(ctx context.Context, kind Kind) *Reader {
	guard := e.m.Retain(core.None)
	return e.newReader(ctx, kind, guard, time.Now()) // The clock is read last, so the reader sees no later commit.
}

func (e *engine) newReader(ctx context.Context, kind Kind, guard core.Guard, taken time.Time) *Reader {
	r := &Reader{e: e, ctx: ctx, guard: guard, time: taken}
	r.mu.Lock() // The next two calls let other goroutines end r.
	defer r.mu.Unlock()
	r.entry = e.holders.add(Holder{Kind: kind, Since: taken, Context: ctx, end: r.end})
	r.unwatch = context.AfterFunc(ctx, func() { r.end(reason(ctx)) })
	return r
}

// Share starts another reader with the same snapshot. Each of the two ends independently of the other.
func (r *Reader) Share(ctx context.Context) (*Reader, error) {
	guard, err := r.e.m.RetainSnapshot(r.guard.Snapshot) // This succeeds if r.guard is live.
	if err := r.check(err); err != nil {
		guard.Release()
		return nil, err
	}
	return r.e.newReader(ctx, KindReader, guard, r.time), nil
}

// Time returns when the snapshot was taken.
func (r *Reader) Time() time.Time { return r.time }

// Get returns the value of key, and reports whether the key exists.
func (r *Reader) Get(key string) (value string, ok bool, err error) {
	value, ok, err = r.e.get(r.guard.Snapshot, key)
	if err := r.check(err); err != nil {
		return "", false, err
	}
	return value, ok, nil
}

// Scan calls visit for each row, in no particular order, and stops at the first error. It has visited all rows only if
// it returns nil. No latch is held during visit, so visit may be slow, and may use the store.
func (r *Reader) Scan(visit func(key, value string) error) error {
	return r.scan(func(key string, v version) error { return visit(key, v.value) })
}

func (r *Reader) scan(visit func(key string, v version) error) error {
	for i := range r.e.shards {
		found, err := r.e.shards[i].collect(r.guard.Snapshot)
		if err := r.check(err); err != nil {
			return err
		}
		for key, v := range found {
			if err := visit(key, v); err != nil {
				return err
			}
		}
	}
	return nil
}

// check must follow each read. It returns the error of that read if the guard is still live.
func (r *Reader) check(readErr error) error {
	if r.ctx.Err() != nil { // The goroutine of AfterFunc may not have run yet.
		r.end(reason(r.ctx))
	}
	if r.guard.Err() == nil {
		return readErr
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.endedError()
}

// Close ends the reader. It does nothing if the reader has ended.
func (r *Reader) Close() { r.end(errReaderClosed) }

func (r *Reader) end(why error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended != nil {
		return r.endedError()
	}
	r.ended = why
	r.guard.Release()
	r.unwatch()
	r.entry.remove()
	return nil
}

func (r *Reader) endedError() error {
	return fmt.Errorf("%w: the reader has ended: %w", core.ErrTooOld, r.ended)
}
