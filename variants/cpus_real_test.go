//go:build !sim

// The limits hold for the shipped sizes and clock. The sim build has others, such as a cache of two segments.

package variants

import (
	"iter"
	"runtime"
	"testing"

	"xidlab/core"
)

// TestXidsAndBytesOnAnyMachine: many goroutines take turns, and so use all of a manager's
// cursors or shards. Coroutines make the order of the turns fixed.
//
//ci:skip race -- It only counts xids and bytes.
func TestXidsAndBytesOnAnyMachine(t *testing.T) {
	const goroutines, turns = 500, 128
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, v := range All {
		var m core.Manager
		var clients []func() (struct{}, bool)
		for i := range uint64(goroutines) {
			next, stop := iter.Pull(func(yield func(struct{}) bool) {
				for yield(struct{}{}) {
					if i%50 == 0 {
						updateRow(m, i)
					} else {
						must(m.Commit(m.Begin()))
					}
				}
			})
			defer stop()
			clients = append(clients, next)
		}
		run := func(vacuum bool) (xids, bytes float64) {
			var before, after runtime.MemStats
			from := m.PeekNext()
			runtime.ReadMemStats(&before)
			for i := range turns * goroutines {
				clients[i%goroutines]()
				if r, ok := m.(core.Retainer); ok && vacuum && i%1000 == 0 {
					r.OldestRequired()
				}
			}
			runtime.ReadMemStats(&after)
			return float64(m.PeekNext()-from) / (turns * goroutines), float64(after.TotalAlloc-before.TotalAlloc) / (turns * goroutines)
		}
		var baseline float64
		for i, c := range machines {
			m = c.open(v)
			run(false)
			xids, bytes := run(false)
			if vacuumed, _ := run(true); vacuumed > 2 {
				t.Errorf("%s, %v: %.2f xids per transaction beside a vacuum, want at most 2", v.Name, c, vacuumed)
			}
			if i == 0 {
				baseline = bytes
			}
			const segment = 24 // one of the largest segments, divided by the transactions
			if t.Logf("%s, %v: %.2f xids and %.1f bytes per transaction", v.Name, c, xids, bytes); xids > 1.5 || bytes > 2*baseline+segment {
				t.Errorf("%s, %v: want at most 1.5 xids and %.1f bytes", v.Name, c, 2*baseline+segment)
			}
		}
	}
}
