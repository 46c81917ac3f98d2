//go:build sim

package pipeline

import (
	"fmt"
	"slices"
	"testing"

	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
)

// A scene is an engine of the smallest sizes, with what its readers and scans have returned.
type scene struct {
	*Engine
	open      []uint64
	discarded uint64
}

func (s *scene) commit() { s.Commit(func(uint64) {}) }

func (s *scene) commitOrdered() { _ = s.CommitOrdered(accept, func(uint64) {}) }

func (s *scene) read() {
	ts := s.StartRead()
	s.open = append(s.open, ts)
	s.check()
}

func (s *scene) end() {
	ts := s.open[0]
	s.open = s.open[1:]
	s.EndRead(ts)
}

func (s *scene) scan() {
	ts := s.Discardable()
	s.discarded = max(s.discarded, ts)
	s.check()
}

func (s *scene) check() {
	if len(s.open) > 0 && slices.Min(s.open) < s.discarded {
		panic(fmt.Sprintf("Discardable returned %d beside the readers %v", s.discarded, s.open))
	}
}

// play returns a function that makes the calls which the letters name: commit, ordered commit, read, end and scan.
func (s *scene) play(calls string) func() {
	return func() {
		for _, call := range calls {
			map[rune]func(){'c': s.commit, 'o': s.commitOrdered, 'r': s.read, 'e': s.end, 's': s.scan}[call]()
		}
	}
}

// finish requires that the engine lists exactly the open readers.
func (s *scene) finish() {
	s.commit()
	if listed, _ := s.ListReaders(); !slices.Equal(listed, slices.Compact(slices.Sorted(slices.Values(s.open)))) {
		panic(fmt.Sprintf("the engine lists %v, but the readers are %v", listed, s.open))
	}
}

var (
	single  = Options{Shards: 1, Bucket: 1, Share: 1, Spins: 1}
	shared  = Options{Shards: 1, Bucket: 1, Share: 2, Spins: 1}
	roomy   = Options{Shards: 1, Bucket: 1, Share: 3, Spins: 1}
	sharded = Options{Shards: 2, Bucket: 1, Share: 1, Spins: 1}
)

func search(t *testing.T, cfg sched.Config, o Options, setup string, threads ...string) sched.Stats {
	var s *scene
	program := func() (bodies []func()) {
		s = &scene{Engine: With(o)}
		s.play(setup)()
		for _, calls := range threads {
			bodies = append(bodies, s.play(calls))
		}
		return bodies
	}
	return sched.Explore(t.Context(), cfg, program, func(e *sched.Execution) bool {
		failure := e.Failure()
		if failure == nil && cfg.Suspend == nil {
			failure = sched.Sequential(s.finish)
		}
		if failure != nil {
			t.Fatalf("%q, then %q, in the schedule %v: %v", setup, threads, e.Schedule(), failure)
		}
		return true
	})
}

func TestInterleavings(t *testing.T) {
	for _, c := range []struct {
		about   string
		sizes   Options
		setup   string
		threads []string
	}{
		{"three commits", single, "", []string{"c", "c", "c"}},
		{"two readers add a table", single, "rc", []string{"r", "cr"}},
		{"a reader enters a table that is being dropped", single, "rcre", []string{"r", "es"}},
		{"a reader enters a table that has been replaced", single, "rcree", []string{"r", "ss"}},
		{"a table is added beside a scan that drops one", single, "rcre", []string{"rr", "s"}},
		{"a slow scan beside a later one", single, "", []string{"r", "s", "cs"}},
		{"a reader meets a claimed word", shared, "", []string{"r", "r", "cs"}},
		{"readers of one timestamp swap their words", sharded, "r", []string{"e", "re"}},

		// Each CAS loses against each other writer of its word. The programs above cover the list of tables.
		{"two scans raise the floor", single, "c", []string{"r", "s", "cs"}},
		{"two readers claim one word", single, "", []string{"r", "cr"}},
		{"two readers join one word", roomy, "r", []string{"r", "r"}},
		{"a reader joins a word that its last reader leaves", shared, "r", []string{"r", "ecs"}},
		{"a reader leaves a word that another joins", roomy, "rr", []string{"e", "r"}},
		{"two readers leave one word", shared, "rr", []string{"e", "e"}},
		{"two scans seal one table", single, "rcre", []string{"s", "s", "r"}},
	} {
		if stats := search(t, sched.Config{}, c.sizes, c.setup, c.threads...); !stats.Complete || stats.Executions < 2 {
			t.Errorf("%s: %+v", c.about, stats)
		}
	}
}

// A reader and a scan finish, wherever the first thread stops for ever.
func TestReadersAreLockFree(t *testing.T) {
	for _, threads := range [][]string{{"r", "res"}, {"s", "res"}, {"c", "res"}, {"o", "res"}} {
		steps := search(t, sched.Config{}, single, "rcre", threads...).Longest
		for after := range steps {
			search(t, sched.Config{Suspend: &sched.Suspension{After: after}}, single, "rcre", threads...)
		}
	}
	holder := func() []func() { // as a commit that stalls on its way to sleep
		s := &scene{Engine: With(Options{Shards: 1})}
		return []func(){func() { s.mu.Lock(); defer s.mu.Unlock(); s.sleepers.Add(0) }, s.play("res")}
	}
	cfg := sched.Config{Suspend: &sched.Suspension{After: 1}}
	sched.Explore(t.Context(), cfg, holder, func(e *sched.Execution) bool {
		if e.Failure() != nil {
			t.Fatalf("beside a stalled holder of the mutex: %v", e.Failure())
		}
		return true
	})
}

// A reader that loses a CAS tries the same word again, so it adds no table while that word has room.
func TestLostCASAddsNoTable(t *testing.T) {
	var s *scene
	program := func() []func() {
		s = &scene{Engine: With(roomy)}
		s.read()
		return []func(){s.read, s.read}
	}
	sched.Explore(t.Context(), sched.Config{}, program, func(e *sched.Execution) bool {
		if n := words(s.Engine); e.Failure() != nil || n != 1 {
			t.Fatalf("in the schedule %v, three readers have %d words: %v", e.Schedule(), n, e.Failure())
		}
		return true
	})
}

// A goroutine that runs alone and stays on one processor takes the fast paths. Only a scan reads other shards.
func TestStepsOfFastPaths(t *testing.T) {
	const claim, join, leave, commit, lock, raise = 6, 4, 3, 4, 2, 3
	for _, shards := range []int{1, 64} {
		scan := raise + shards*(1+8) // the list of tables, and one bucket
		for calls, most := range map[string]int{
			"r": claim, "rr": claim + join, "re": claim + leave, "c": commit, "o": commit + lock, "cs": commit + scan,
		} {
			program := func() []func() { return []func(){(&scene{Engine: With(Options{Shards: shards})}).play(calls)} }
			for processor := range shards {
				steps := 0
				for _, d := range onProcessor(program, processor) {
					if !d.Choice {
						steps++
					}
				}
				if steps == 0 || steps > most {
					t.Fatalf("%q takes %d steps in shard %d of %d; want %d", calls, steps, processor, shards, most)
				}
			}
		}
	}
}

// onProcessor returns the schedule of a program with one thread, in which sync.Processor always has the given result.
func onProcessor(program sched.Program, processor int) (s sched.Schedule) {
	for {
		s = sched.Rerun(program, s).Schedule()
		other := slices.IndexFunc(s, func(d sched.Decision) bool { return d.Choice && d.N != processor })
		if other < 0 {
			return s
		}
		s = append(s[:other:other], sched.Decision{Choice: true, N: processor})
	}
}

func TestMutants(t *testing.T) {
	mutationtest.Mutate(t, ".", "pipeline.mutants", "sim").Kill(t,
		"TestInterleavings|TestReadersAreLockFree|TestLostCASAddsNoTable|TestStepsOfFastPaths|TestCommitInterleavings")
}
