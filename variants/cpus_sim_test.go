//go:build sim

package variants

import (
	"runtime"
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// TestStepsOnAnyMachine counts the atomic and lock operations of a transaction on a warm manager.
func TestStepsOnAnyMachine(t *testing.T) {
	const warmUp, transactions = 4096, 256
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for name, transaction := range map[string]func(core.Manager, uint64){
		"plain":        func(m core.Manager, _ uint64) { must(m.Commit(m.Begin())) },
		"serializable": updateRow,
	} {
		for _, v := range All {
			var baseline float64
			for i, c := range machines {
				var m core.Manager
				stats := sched.Explore(t.Context(), sched.Config{MaxSteps: 1 << 20, MaxExecutions: 1}, func() []func() {
					m = c.open(v)
					for id := range uint64(warmUp) {
						transaction(m, id)
					}
					return []func(){func() {
						for id := range uint64(transactions) {
							transaction(m, warmUp+id)
						}
					}}
				}, func(e *sched.Execution) bool {
					if f := e.Failure(); f != nil {
						t.Error(f)
					}
					return false
				})
				steps := float64(stats.Steps) / transactions
				if i == 0 {
					baseline = steps
				}
				most := 1.5 * baseline
				if v.Name == "sharded" && name == "serializable" {
					most = baseline * float64(min(c.atNew, 16)) / 2 // its snapshot and its commit read every shard
				}
				if t.Logf("%s, %s, %v: %.1f steps", v.Name, name, c, steps); steps > most {
					t.Errorf("%s, %s, %v: want at most %.1f steps", v.Name, name, c, most)
				}
			}
		}
	}
}
