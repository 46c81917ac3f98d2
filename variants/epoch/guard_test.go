package epoch

import (
	"fmt"
	"runtime"
	"sync"
	"testing"

	"xidlab/core"
)

// BenchmarkGuards is Retain and Release beside guards that are held: by one
// goroutine that has them all, and by as many goroutines, each of which holds one
// while it gives way.
func BenchmarkGuards(b *testing.B) {
	for _, held := range []int{2, 64, 10_000} {
		b.Run(fmt.Sprintf("beside=%d", held), func(b *testing.B) {
			m := New()
			for range held {
				m.Retain(core.None)
			}
			b.ResetTimer()
			for b.Loop() {
				m.Retain(core.None).Release()
			}
		})
		b.Run(fmt.Sprintf("goroutines=%d", held), func(b *testing.B) {
			m := New()
			var wg sync.WaitGroup
			for i := range held {
				turns := b.N / held
				if i < b.N%held {
					turns++
				}
				wg.Go(func() {
					for range turns {
						g := m.Retain(core.None)
						runtime.Gosched()
						g.Release()
					}
				})
			}
			wg.Wait()
		})
		b.Run(fmt.Sprintf("commits-beside=%d", held), func(b *testing.B) {
			m := New()
			for range held {
				m.Retain(core.None)
			}
			b.ResetTimer()
			for b.Loop() {
				if m.Commit(m.Begin()) != nil {
					b.Fatal("it is not active")
				}
			}
		})
	}
}
