package sync_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	realsync "sync"
	realatomic "sync/atomic"
	"testing"

	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/sim/hook"
	"xidlab/sim/sync"
	"xidlab/sim/sync/atomic"
)

// state is the memory of a litmus test.
type state struct {
	mu    sync.Mutex
	rw    sync.RWMutex
	cond  sync.Cond
	once  sync.Once
	group sync.WaitGroup
	pool  sync.Pool
	m     sync.Map
	value atomic.Value
	word  uint32
	data  int
	out   string
}

func (s *state) write() { *hook.Write(&s.data, "data")++ }
func (s *state) read()  { s.out += fmt.Sprint(*hook.Read(&s.data, "data")) }
func (s *state) readIf(ok bool) {
	if ok {
		s.read()
	}
}

// steps are the words of a litmus test.
var steps = map[string]func(*state){
	"write":     (*state).write,
	"read":      (*state).read,
	"lock":      func(s *state) { s.mu.Lock() },
	"unlock":    func(s *state) { s.mu.Unlock() },
	"try":       func(s *state) { s.out += fmt.Sprint(s.mu.TryLock()) },
	"wlock":     func(s *state) { s.rw.Lock() },
	"wunlock":   func(s *state) { s.rw.Unlock() },
	"rlock":     func(s *state) { s.rw.RLocker().Lock() },
	"runlock":   func(s *state) { s.rw.RLocker().Unlock() },
	"wait":      func(s *state) { s.cond.Wait() },
	"signal":    func(s *state) { s.cond.Signal() },
	"broadcast": func(s *state) { s.cond.Broadcast() },
	"await": func(s *state) {
		for s.data == 0 {
			s.cond.Wait()
		}
	},
	"copy":    func(s *state) { new(reflect.ValueOf(&s.cond).Elem().Interface().(sync.Cond)).Signal() },
	"once":    func(s *state) { s.once.Do(s.write) },
	"add":     func(s *state) { s.group.Add(1) },
	"done":    func(s *state) { s.group.Done() },
	"join":    func(s *state) { s.group.Wait() },
	"go":      func(s *state) { s.group.Go(s.write) },
	"put":     func(s *state) { s.pool.Put(s) },
	"get?":    func(s *state) { s.readIf(s.pool.Get() != nil) },
	"store1":  func(s *state) { s.m.Store(1, 1) },
	"store2":  func(s *state) { s.m.Store(2, 2) },
	"delete1": func(s *state) { s.m.Delete(1) },
	"load1?":  func(s *state) { _, ok := s.m.Load(1); s.readIf(ok) },
	"range":   func(s *state) { s.m.Range(func(k, _ any) bool { s.out += fmt.Sprint(k); return true }) },
	"publish": func(s *state) { s.value.Store(1) },
	"value?":  func(s *state) { s.readIf(s.value.Load() != nil) },
	"or":      func(s *state) { atomic.OrUint32(&s.word, 1) },
	"word?":   func(s *state) { s.readIf(atomic.LoadUint32(&s.word) == 1) },
	"peek":    func(s *state) { hook.Read(&s.word, "word") },
}

// outcomes returns what the executions of "setup; thread | thread" print, or how they fail.
func outcomes(t *testing.T, text string, cfg sched.Config) string {
	var s *state
	run := func(words string) {
		for word := range strings.FieldsSeq(words) {
			steps[word](s)
		}
	}
	setup, threads, _ := strings.Cut(text, ";")
	seen := map[string]bool{}
	sched.Explore(t.Context(), cfg, func() (bodies []func()) {
		s = new(state)
		s.cond.L = &s.mu
		run(setup)
		for words := range strings.SplitSeq(threads, "|") {
			bodies = append(bodies, func() { run(words) })
		}
		return bodies
	}, func(x *sched.Execution) bool {
		if f := x.Failure(); f != nil {
			s.out = f.Kind.String()
		} else if sched.LocksHeld() {
			s.out += "held"
		}
		seen[s.out] = true
		return true
	})
	return strings.Join(slices.Sorted(maps.Keys(seen)), ",")
}

func hasOutcomes(t *testing.T, text, want string) {
	t.Helper()
	for _, cfg := range []sched.Config{{}, {Strategy: sched.DFS, Bound: 3}} {
		if got := outcomes(t, text, cfg); got != want {
			t.Errorf("%s, by %v: got %q, want %q", text, cfg.Strategy, got, want)
		}
	}
}

func TestLitmus(t *testing.T) {
	const waiters = "; lock await unlock | lock await unlock | lock write unlock "
	for text, want := range map[string]string{
		"; read | read":  "00",
		"; read | write": "data race",
		"; lock write unlock write | lock read unlock": "0,data race",
		"; wlock write wunlock | rlock read runlock":   "0,1",
		"; rlock write runlock | rlock read runlock":   "data race",
		"lock; write unlock | lock read unlock":        "1",
		"rlock; read runlock | wlock write wunlock":    "0",
		"lock; try":                              "falseheld",
		"lock lock; read":                        "deadlock",
		"lock unlock; lock":                      "held",
		"unlock; read":                           "panic",
		waiters + "broadcast":                    "",
		waiters + "signal":                       ",deadlock",
		"; lock wait unlock read | write signal": "1,deadlock",
		"; once read | once read":                "11",
		"add add; write done | done | join read": "1",
		"add add; write done | done read":        "data race",
		"; done":                                 "panic",
		"add; done add done | join":              ",panic",
		"add; done | join add":                   "",
		"; copy":                                 "",
		"signal; copy":                           "panic",
		"; write go":                             "",
		"; go write":                             "data race",
		"; write put | get?":                     ",1",
		"put; get?":                              ",0",
		"; write store1 | load1?":                ",1",
		"store1; write store2 | load1?":          "data race",
		"store1; store2 delete1 | range":         ",1,12,2,21",
		"; write publish | value?":               ",1",
		"; write or | word?":                     ",1",
		"; or write | word?":                     ",data race",
		"; or | peek":                            "data race",
	} {
		hasOutcomes(t, text, want)
	}
}

// TestSameResults makes the same random calls on a standard value and on its substitute.
func TestSameResults(t *testing.T) {
	sameResults[realsync.Map, sync.Map](t)
	sameResults[realatomic.Value, atomic.Value](t)
	sameResults[realatomic.Int32, atomic.Int32](t)
	sameResults[realatomic.Uintptr, atomic.Uintptr](t)
}

func sameResults[Standard, Substitute any](t *testing.T) {
	want, got := reflect.ValueOf(new(Standard)), reflect.ValueOf(new(Substitute))
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range 1000 {
		m := got.Type().Method(rng.IntN(got.NumMethod())) // TestStandardAPI says which methods it must have
		if m.Name == "Range" {
			continue // its order is unspecified; see TestLitmus
		}
		var args []reflect.Value
		for in := range got.Method(m.Index).Type().Ins() {
			args = append(args, reflect.ValueOf(rng.IntN(3)).Convert(in))
		}
		if !slices.EqualFunc(want.MethodByName(m.Name).Call(args), got.Method(m.Index).Call(args), reflect.Value.Equal) {
			t.Fatalf("call %d: %v.%s differs", i, want.Type(), m.Name)
		}
	}
}

func TestRealThreads(t *testing.T) {
	var s state
	count := sync.OnceFunc(s.write)
	for range 4 {
		s.group.Go(func() {
			count()
			s.mu.Lock()
			s.write()
			s.mu.Unlock()
			atomic.AddUint32(&s.word, 1)
		})
	}
	if s.group.Wait(); s.data != 5 || s.word != 4 {
		t.Errorf("got %d and %d, want 5 and 4", s.data, s.word)
	}
}

var runMutants = flag.Bool("mutants", false, "run the litmus tests against each mutant")

// TestMutants checks that every edit applies and, with -mutants, that TestLitmus kills it.
func TestMutants(t *testing.T) {
	for edits, dir := range map[string]string{"sync.mutants": ".", "sched.mutants": "../../internal/sched"} {
		if p := mutationtest.Mutate(t, dir, edits); *runMutants {
			p.Kill(t, "TestLitmus")
		}
	}
}

// A goroutine that outlives the search is unwound. Its deferred Unlock must not reach the real lock.
func TestGoroutineEndsWithALock(t *testing.T) {
	unwound := 0
	stats := sched.Explore(t.Context(), sched.Config{}, func() []func() {
		var mu sync.Mutex
		hook.Go(func() {
			defer func() { unwound++ }()
			mu.Lock()
			defer mu.Unlock()
			hook.Receive(make(chan int))
		})
		return []func(){func() {}}
	}, func(x *sched.Execution) bool { return x.Failure() == nil })
	if !stats.Complete || unwound != stats.Executions+stats.Repeated {
		t.Errorf("%d unwound: %+v", unwound, stats)
	}
}
