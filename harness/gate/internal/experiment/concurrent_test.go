package experiment

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func TestConcurrentBenchmarksGetTwoCPUs(t *testing.T) {
	testsize.Compiles(t)
	traced := filepath.Join(t.TempDir(), "traced")
	t.Setenv("TRACED", traced)
	o := change(t, map[string]string{"p_test.go": testFile(`
func BenchmarkPlain(b *testing.B) { if tracing() { os.WriteFile(os.Getenv("TRACED"), nil, 0o666) }; collect(); takes(b, 1000) }
func BenchmarkSome(b *testing.B) {
	b.Run("plain", func(b *testing.B) { takes(b, 1000) })
	b.Run("starts", func(b *testing.B) { start(); takes(b, 1000) })
}
func BenchmarkFormerly(b *testing.B) { «start();|» takes(b, 1000) }
func BenchmarkOnlyOnTwo(b *testing.B) { if procs(0) > 1 { start() }; takes(b, 1000) }
func BenchmarkPool(b *testing.B) { for range 100 { jobs <- 1; <-jobs }; takes(b, 1000) }
func BenchmarkPoolSelects(b *testing.B) { for range 100 { select { case jobs <- 1: case <-never: }; select { case <-jobs: case <-never: } }; takes(b, 1000) }
func BenchmarkOnce(b *testing.B) { once.Do(start); takes(b, 1000) }
func BenchmarkOnceAgain(b *testing.B) { once.Do(start); takes(b, 1000) }
func BenchmarkLate(b *testing.B) { if b.N > 1 { start() }; b.StopTimer(); b.ResetTimer(); takes(b, 1000) }
func BenchmarkTimer(b *testing.B) { timer(); takes(b, 1000) }
func BenchmarkFew(b *testing.B) { if takes(b, 1000); b.N > 1 && tracing() { panic("too many") } }
func BenchmarkPoolWaits(b *testing.B) { wait(); takes(b, 1000) }`),
		"p.go": `package p
import ("runtime"; "runtime/trace"; "sync"; "sync/atomic"; "time")
var tracing, collect, procs = trace.IsEnabled, runtime.GC, runtime.GOMAXPROCS
var jobs, group = make(chan int), make(chan *sync.WaitGroup, 1)
func init() {
	go func() { for { jobs <- <-jobs } }()
	go func() { for g := range group { time.Sleep(time.Microsecond); g.Done() } }()
}
var never, once = make(chan int), new(sync.Once)
func timer() { var done atomic.Bool; time.AfterFunc(0, func() { done.Store(true) }); for !done.Load() { runtime.Gosched() } }
func start() { go func() {}() }
func wait() { for range 20 { var g sync.WaitGroup; g.Add(1); group <- &g; g.Wait() } }`})
	o.Identity, o.ContentionCPUs, o.Budget, o.Timeout = false, 2, 2*time.Hour, 2*time.Hour
	want := map[string]string{"Plain": "PASS: $", "Some/plain": "PASS: $", "Few": "PASS: $"}
	for _, name := range []string{"Some/starts", "Formerly", "OnlyOnTwo", "Pool", "PoolSelects", "PoolWaits",
		"Once", "OnceAgain", "Late", "Timer"} {
		want[name], want[name+"-2"] = "PASS: $", "PASS: $"
	}
	wantOutcomes(t, runGate(t, o), Pass, want)

	// The first trace uses up the time for tracing, so the base is never traced.
	if err := os.Remove(traced); err != nil {
		t.Fatal(err)
	}
	o.Targets[0].Bench, o.Now = "Plain", func() (now time.Time) {
		if _, err := os.Stat(traced); err == nil {
			return now.Add(time.Hour)
		}
		return now
	}
	r := runGate(t, o)
	wantOutcomes(t, r, Pass, map[string]string{"Plain": "PASS", "Plain-2": "PASS"})
	testtext.Matches(t, printed(t, r), `count as concurrent where tracing failed`)
}

func TestChangedNestedModule(t *testing.T) {
	testsize.Compiles(t)
	bench := testFile("func BenchmarkF(b *testing.B) { takes(b, 1000) }")
	o := change(t, map[string]string{
		"p_test.go": testFile("func BenchmarkRoot(b *testing.B) { takes(b, 1000) }\nfunc BenchmarkSkips(b *testing.B) { b.Skip() }"),
		"db/go.mod": "module m/db", "db/p_test.go": bench, "db/inner/p.go": "package p // «a|b»",
		"db/p.go":    "package p\nimport _ \"m/db/inner\"",
		"db2/go.mod": "module m/db2", "db2/p_test.go": testFile("func BenchmarkOther(*testing.B) {}"), "db2/README.md": "«a|b»",
	})
	const gap = "INCONCLUSIVE: .* -accept ./db here"
	wantOutcomes(t, runGate(t, o), Inconclusive, map[string]string{"Root": "PASS", "Skips": "skipped", "F": gap})
	o.Accept = []string{"db/"}
	wantOutcomes(t, runGate(t, o), Pass, map[string]string{"Root": "PASS", "Skips": "skipped", "F": gap})
	o.Skip = "Root" // an accepted gap is no measurement
	wantOutcomes(t, runGate(t, o), Error, map[string]string{"Skips": "skipped", "F": gap})
	o.Accept, o.Skip = nil, "F|Skips"
	testfile.Write(t, filepath.Join(o.Dir, "db2/untracked.go"), "package p")
	wantOutcomes(t, runGate(t, o), Inconclusive, map[string]string{"Root": "PASS", "Other": "INCONCLUSIVE"})
}
