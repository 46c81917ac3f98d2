// Package badger hands out timestamps with two of Badger's watermarks.
package badger

import (
	"context"
	"sync"

	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"
)

// An Engine has the four methods of xidlab/core/timestamp.Engine. Each watermark has a goroutine
// that tracks the timestamp up to which everything is done.
type Engine struct {
	mu             sync.Mutex // makes timestamps reach each watermark in ascending order
	latest         uint64
	reads, commits y.WaterMark
	closer         *z.Closer
}

// New returns an engine without any commit.
func New() *Engine {
	e := &Engine{closer: z.NewCloser(2)}
	e.reads.Init(e.closer)
	e.commits.Init(e.closer)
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

func (e *Engine) Commit(apply func(ts uint64)) {
	e.mu.Lock()
	e.advanceReads()
	e.latest++
	ts := e.latest
	e.commits.Begin(ts)
	e.mu.Unlock()
	apply(ts)
	e.commits.Done(ts)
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
