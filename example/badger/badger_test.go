package badger

import (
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
