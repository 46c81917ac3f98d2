package gate

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"xidlab/internal/test/testsize"
)

// The first trace uses up the time for tracing, so the base is never traced.
func TestUntracedIsNotConcurrent(t *testing.T) {
	testsize.Compiles(t)
	traced := filepath.Join(t.TempDir(), "traced")
	t.Setenv("TRACED", traced)
	o := change(t, map[string]string{"p_test.go": testFile(`
func BenchmarkPlain(b *testing.B) { if tracing() { os.WriteFile(os.Getenv("TRACED"), nil, 0o666) }; takes(b, 1000) }
func BenchmarkWaits(b *testing.B) { b.Run("sub", func(b *testing.B) { wait(); takes(b, 1000) }) }
func BenchmarkParallel(b *testing.B) { b.RunParallel(func(p *testing.PB) { for p.Next() {} }); takes(b, 1000) }`),
		"p.go": `package p
import ("runtime"; "runtime/trace"; "sync")
var tracing = trace.IsEnabled
func wait() { for range 100 { var g sync.WaitGroup; g.Add(1); go func() { runtime.Gosched(); g.Done() }(); g.Wait() } }`})
	o.Identity, o.ContentionCPUs, o.Budget, o.Timeout = false, 2, 2*time.Hour, 2*time.Hour
	o.Now = func() (now time.Time) {
		if _, err := os.Stat(traced); err == nil {
			return now.Add(time.Hour)
		}
		return now
	}
	r := runGate(t, o)
	wantOutcomes(t, r, Pass, map[string]string{
		"Plain": "PASS", "Waits/sub": "PASS", "Waits/sub-2": "PASS", "Parallel": "PASS", "Parallel-2": "PASS"})
	matches(t, printed(t, r), `Plain +PASS .*contention may not have been measured`)
}
