//go:build !sim

package epoch

import (
	"sync/atomic"
	"testing"
	"time"

	"xidlab/core"
)

// TestPruneIsSeen checks on real hardware what the explorer checks with its store
// buffer: no snapshot at a prune's CSN finds an abort unmarked. One goroutine prunes. The
// other advances the clock and asks about the xid that is marked last, while the earlier
// stores wait for cache lines that it has read.
func TestPruneIsSeen(t *testing.T) {
	const aborts = 40 // in lines of their own, see commitlog.orderedStride
	m := With(Options{Block: 1})
	var last atomic.Uint64
	var stop atomic.Bool
	changed := make(chan int)
	go func() {
		n := 0
		var asked [64]struct {
			s   core.Snapshot
			x   core.Xid
			yes bool
		}
		for i := 0; !stop.Load(); i = (i + 1) % len(asked) {
			a := &asked[i]
			if a.s.Includes(a.x) != a.yes && a.x != core.None {
				n++
			}
			a.x = core.Xid(last.Load())
			for x := a.x; x > 0 && x+aborts > a.x; x-- {
				m.log.Load(x)
			}
			_ = m.Commit(m.Begin())
			a.s = m.Snapshot(core.None)
			a.yes = a.s.Includes(a.x)
		}
		changed <- n
	}()
	for end, i := time.Now().Add(*soak), 0; i < 10_000 || time.Now().Before(end); i++ {
		var x core.Xid
		for range aborts {
			x = m.Begin()
			_ = m.Rollback(x)
		}
		last.Store(uint64(x))
		for range 2000 + i*7%2000 { // let the other one ask
			last.Load()
		}
		m.PruneAborted(x + 1)
	}
	stop.Store(true)
	if n := <-changed; n > 0 {
		t.Errorf("%d snapshots changed their minds", n)
	}
}
