// Package badger hands out timestamps with two of Badger's watermarks. The package internal/managed puts such an
// engine into a real Badger.
package badger

import (
	"context"
	"sync"

	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"
)

// An Engine has the four methods of xidlab/core/timestamp.Engine. Each watermark has a goroutine
// that tracks the timestamp up to which everything is done. As in Badger, readers wait for ever after a commit
// has panicked.
type Engine struct {
	ordering       sync.Mutex // of CommitOrdered; it is locked before mu
	mu             sync.Mutex // makes timestamps reach each watermark in ascending order
	latest         uint64
	reads, commits y.WaterMark
	closer         *z.Closer
}

// New returns an engine without any commit.
func New() *Engine { return restart(0) }

// restart returns an engine whose commits follow the timestamp recovered.
func restart(recovered uint64) *Engine {
	e := &Engine{latest: recovered, closer: z.NewCloser(2)}
	e.reads.Init(e.closer)
	e.commits.Init(e.closer)
	e.commits.SetDoneUntil(recovered)
	return e
}

// StartRead takes the latest timestamp, and waits until all commits up to it are applied.
func (e *Engine) StartRead() uint64 {
	e.mu.Lock()
	ts := e.latest
	e.reads.Begin(ts)
	e.mu.Unlock()
	y.Check(e.commits.WaitForMark(context.Background(), ts))
	return ts
}

func (e *Engine) EndRead(ts uint64) { e.reads.Done(ts) }

// Commit does not order the calls of apply.
func (e *Engine) Commit(apply func(ts uint64)) {
	ts := e.obtain()
	apply(ts)
	e.commits.Done(ts)
}

// CommitOrdered first runs step, in the order of the timestamps. If that returns an error, apply does not run.
func (e *Engine) CommitOrdered(step func(ts uint64) error, apply func(ts uint64)) error {
	e.ordering.Lock()
	ts := e.obtain()
	refusal := step(ts)
	e.ordering.Unlock()
	if refusal == nil {
		apply(ts)
	}
	e.commits.Done(ts)
	return refusal
}

func (e *Engine) obtain() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.advanceReads()
	e.latest++
	e.commits.Begin(e.latest)
	return e.latest
}

func (e *Engine) Discardable() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.advanceReads()
	return e.reads.DoneUntil()
}

// advanceReads registers an empty read, because a watermark stops only at timestamps that it has seen.
// In Badger every transaction reads, but xbench also runs some that do not. The caller holds mu.
func (e *Engine) advanceReads() {
	if e.reads.LastIndex() < e.latest {
		e.reads.Begin(e.latest)
		e.reads.Done(e.latest)
	}
}

func (e *Engine) HorizonLags() bool { return true } // a watermark advances in the background
func (e *Engine) Close()            { e.closer.SignalAndWait() }
