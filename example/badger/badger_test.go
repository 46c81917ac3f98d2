package badger

import (
	"errors"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/timestamp"
)

func TestConformance(t *testing.T) {
	coretest.TestManager(t, func() core.Manager { return core.SessionsOnly{Design: timestamp.Adapt(New())} })
}

// BenchmarkEngine makes the calls of xbench's session workloads, without the adapter and the harness.
func BenchmarkEngine(b *testing.B) {
	apply := func(uint64) {}
	for _, w := range []struct {
		name string
		txn  func(*Engine)
	}{
		{"session-txn", func(e *Engine) { e.Commit(apply) }},
		{"session-guarded", func(e *Engine) { ts := e.StartRead(); e.Commit(apply); e.EndRead(ts) }},
		{"session-horizon", func(e *Engine) { e.Commit(apply); e.Discardable() }},
	} {
		b.Run(w.name, func(b *testing.B) {
			e := New()
			defer e.Close()
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					w.txn(e)
				}
			})
		})
	}
}

// A step holds the mutex under which its commit obtained the timestamp, so no later step can begin. An apply does not.
func TestCommitOrdered(t *testing.T) {
	e := restart(6)
	defer e.Close()
	var calls []uint64
	for _, refusal := range []error{errors.New("a conflict"), nil} {
		step := func(ts uint64) error {
			if calls = append(calls, ts); e.ordering.TryLock() {
				t.Fatal("another step could run")
			}
			return refusal
		}
		apply := func(ts uint64) {
			if calls = append(calls, ts); !e.ordering.TryLock() {
				t.Fatal("an apply delays the next step")
			}
			e.ordering.Unlock()
		}
		if err := e.CommitOrdered(step, apply); err != refusal {
			t.Errorf("CommitOrdered returns %v; want %v", err, refusal)
		}
	}
	if ts := e.StartRead(); ts != 8 || !slices.Equal(calls, []uint64{7, 8, 8}) {
		t.Errorf("a reader has %d after the calls %v", ts, calls)
	}
}
