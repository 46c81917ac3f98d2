package scale

import (
	"cmp"
	"math"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/internal/calllog"
	"xidlab/internal/evidence"
	"xidlab/internal/horizon"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
	"xidlab/variants/commitcache"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
)

// A mutant describes the bug of a pipeline. The zero value has none.
type mutant struct {
	ring, maxAge             uint64 // the commit slots; the commits after which the horizon passes a reader
	counted                  int    // it forgets any further readers
	listed, table, limit     int    // the readers that ListReaders returns; those that fit; the result of MaxOpen
	early, hasty, ahead      bool   // it publishes before apply; Commit returns too soon; readers see the next commit
	lags, declares, offByOne bool
}

// A pipeline applies commits concurrently, and publishes them in order.
type pipeline struct {
	mutant
	mu            sync.Mutex
	published     sync.Cond
	next, visible uint64
	done          map[uint64]bool
	readers       []uint64
}

func (m mutant) New() core.Manager {
	e := &pipeline{mutant: m, done: map[uint64]bool{}}
	e.published.L, e.ring = &e.mu, cmp.Or(m.ring, math.MaxUint64)
	return core.SessionsOnly{Design: timestamp.Adapt(e)}
}

func (e *pipeline) HorizonLags() bool { return e.declares }
func (e *pipeline) MaxOpen() int      { return e.limit }

func (e *pipeline) Commit(apply func(uint64)) {
	e.mu.Lock()
	e.next++
	ts := e.next
	e.mu.Unlock()
	if e.early {
		defer apply(ts)
	} else {
		apply(ts)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for e.done[ts%e.ring] = true; e.done[(e.visible+1)%e.ring]; e.visible++ {
		delete(e.done, (e.visible+1)%e.ring)
		e.published.Broadcast()
	}
	for e.visible < ts && !e.hasty {
		e.published.Wait()
	}
}

func (e *pipeline) StartRead() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.table > 0 && len(e.readers) == e.table {
		panic("the table is full")
	}
	ts := e.visible
	if e.ahead && ts == inARow && e.next == inARow && len(e.readers) == 0 { // only the old reader
		ts++
	}
	if e.counted == 0 || len(e.readers) < e.counted {
		e.readers = append(e.readers, ts)
	}
	return ts
}

func (e *pipeline) EndRead(ts uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if i := slices.Index(e.readers, ts); i >= 0 {
		e.readers = slices.Delete(e.readers, i, i+1)
	}
}

func (e *pipeline) Discardable() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	low := slices.Min(append(e.readers, e.visible))
	switch {
	case e.maxAge > 0 && e.visible-low > e.maxAge, e.offByOne && len(e.readers) > 200 && low < e.visible:
		return low + 1
	case e.lags:
		return max(low, 1) - 1
	}
	return low
}

func (e *pipeline) ListReaders() ([]uint64, uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.readers[max(len(e.readers)-cmp.Or(e.listed, math.MaxInt), 0):]), e.visible
}

// check uses one processor, so that each yield lets the other workers run, whatever the machine's load.
func check(t *testing.T, open func() core.Manager, workers, commits int) Result {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	return Run(t.Context(), Config{
		New: open, Workers: workers, Commits: commits, Patience: time.Hour, Heap: func() int64 { return 0 },
	})
}

func TestCorrectManagersReachTheFullSize(t *testing.T) {
	all := slices.Concat(variants.All, variants.SessionsOnly, []variants.Variant{
		{Name: "pipeline", New: mutant{}.New}, {Name: "large ring", New: mutant{ring: 256, limit: 256}.New},
		{Name: "lagging", New: mutant{lags: true, declares: true}.New},
		{Name: "one writer", New: enginetest.Options{OneWriter: true}.New},
		{Name: "no guards", New: func() core.Manager {
			return struct{ core.Manager }{commitcache.With(commitcache.Options{Entries: 4})}
		}},
	})
	ages := map[string]evidence.Ages{
		"osic": {Writer: 1500}, "hekaton": {Writer: 1500, Commit: 2048}, "pipeline": {Commit: 2048},
		"large ring": {Commit: 254}, "lagging": {Commit: 2048}, "one writer": {},
		"no guards": {Writer: 1500, Abort: 1500},
	}
	for _, v := range all {
		got := check(t, v.New, 256, 1500)
		want, ok := ages[v.Name]
		if _, only := core.AsSessionsOnly(v.New()); !ok && only {
			t.Logf("%s reaches %+v; add that to ages, because its design decides which phases apply", v.Name, got.Ages)
			want = got.Ages
		} else if !ok {
			want = evidence.Ages{Writer: 1500, Abort: 1500}
			if _, pins := v.New().(core.Pinner); pins {
				want.Pin = 1500
			}
		}
		want.Crowds = [3]evidence.Crowd{{Readers: 4, Age: 1500}, {}, {Readers: min(core.MaxOpen(v.New())-3, 1500), Age: 1500}}
		if want.Writer > 0 {
			want.Crowds[0].Writers, want.Crowds[2].Writers = 4, 1500
			want.Crowds[1] = evidence.Crowd{Readers: 64, Writers: 1500, Age: 1500}
		} else if v.Name == "one writer" {
			want.Crowds[2].Readers = 1500
		}
		if got != (Result{Workers: 256, Readers: 256, Age: 1500, Ages: want}) {
			t.Errorf("%s: %+v", v.Name, got)
		}
	}
}

func TestMutantsWithManyWorkers(t *testing.T) {
	for m, want := range map[mutant]string{
		{ring: 64}: "with 256 workers: ", {early: true}: "answer for a row has changed",
		{hasty: true}: "misses the commit",
		{listed: 16}:  "GuardCSNs lacks", {offByOne: true}: "too high", {lags: true}: "too low",
		{ahead: true}: "whose commit was not called", {table: 200}: "panic: the table is full\n  in scale.(*pipeline)",
	} {
		got := check(t, m.New, 256, 8000)
		if !strings.Contains(got.Violation, want) || m.ring == 0 && got.Blocked {
			t.Errorf("%+v: %+v", m, got)
		}
	}
}

func TestLagDoesNotHideAPassedReader(t *testing.T) {
	got := check(t, mutant{maxAge: 5000, lags: true}.New, 2, 6000)
	if !strings.HasPrefix(got.Violation, "after a reader was open for 5056 commits: the horizon 6 is above 5") {
		t.Errorf("%+v", got)
	}
}

// A wrongVacuum ignores the guards in OldestCSN or in OldestRequired.
type wrongVacuum struct {
	*epoch.Manager
	byCSN bool
}

func (m wrongVacuum) Sequences(core.Sequencer) bool { return m.byCSN }
func (m wrongVacuum) OldestCSN() uint64             { return math.MaxUint64 }

func (m wrongVacuum) OldestRequired() (core.Xid, bool) {
	if m.byCSN {
		return m.Manager.OldestRequired()
	}
	return m.PeekNext(), false
}

// The snapshots of a disowning manager have owners, but are not protected.
type disowning struct{ *rwmutex.Manager }

func (m disowning) Snapshot(x core.Xid) core.Snapshot {
	return m.Manager.Snapshot(core.None).WithOwner(x)
}

func TestUnprotectedSnapshotOfATransaction(t *testing.T) {
	got := check(t, func() core.Manager { return disowning{rwmutex.New()} }, 2, 100)
	if !strings.Contains(got.Violation, "too high") || !strings.Contains(got.Violation, horizon.Owner) {
		t.Errorf("%+v", got)
	}
	cfg := Config{Commits: 100, Patience: time.Hour, Heap: func() int64 { return 0 }}
	cfg.New = func() core.Manager { return disowning{rwmutex.New()} }
	if _, found := perform(t.Context(), cfg, oldOwner); !strings.Contains(found.text, horizon.Owner) {
		t.Errorf("beside an old snapshot: %+v", found)
	}
}

func TestMutantsWithPlainCalls(t *testing.T) {
	for byCSN, want := range map[bool]string{
		true:  "OldestCSN is above",
		false: "which is (invisible to an open reader|active); too high", // the workers may meet either row first
	} {
		got := check(t, func() core.Manager { return wrongVacuum{epoch.New(), byCSN} }, 2, 100)
		if !regexp.MustCompile("^with 2 workers: .*" + want).MatchString(got.Violation) {
			t.Errorf("%+v", got)
		}
	}
	cfg := Config{Commits: 100, Patience: time.Hour, Heap: func() int64 { return 0 }}
	cfg.New = func() core.Manager { return wrongVacuum{Manager: epoch.New()} }
	if _, found := perform(t.Context(), cfg, oldReader); !strings.Contains(found.text, "invisible to an open reader") {
		t.Errorf("beside an old reader: %+v", found)
	}
}

func TestLimits(t *testing.T) {
	const warning = "it has no room for 256 workers (the table is full)"
	for m, want := range map[mutant]Result{
		{table: 20, limit: 20}: {Workers: 20, Readers: 20, Age: 10, Ages: evidence.Ages{Commit: 16}},
		{table: 100, limit: 1}: {Workers: 64, Readers: 64, Age: 10, Warning: warning},
	} {
		want.Ages.Crowds = [3]evidence.Crowd{{Readers: 4, Age: 10}, {}, {Readers: 10, Age: 10}}
		if got := check(t, m.New, 256, 10); got != want {
			t.Errorf("%+v: %+v", m, got)
		}
	}
	if got := check(t, mutant{table: 50, limit: 1}.New, 256, 10); got.Violation == "" {
		t.Errorf("a table below the required size: %+v", got)
	}
}

func TestOldReaderEndsWhenTheHeapHasGrown(t *testing.T) {
	readings := []int64{5 * mostGrowth, 0, mostGrowth, mostGrowth + 1}
	heap := func() (n int64) { n, readings = readings[0], readings[1:]; return n }
	cfg := Config{New: mutant{}.New, Budget: 24 * time.Hour, Patience: time.Hour, Heap: heap}
	p, found := perform(t.Context(), cfg, oldReader)
	if found.kind != nothing || p.age.Load() != 3*heapEvery {
		t.Errorf("%+v after %d commits", found, p.age.Load())
	}
}

func TestBlockedCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		never, opened := make(chan struct{}), 0
		defer close(never)
		got := Run(t.Context(), Config{Workers: 2, Commits: 1, Patience: time.Second, New: func() core.Manager {
			if opened++; opened > 1 {
				<-never
			}
			return mutant{}.New()
		}})
		if !got.Blocked || !strings.Contains(got.Violation, "no result after 1s") {
			t.Errorf("%+v", got)
		}
	})
}

func TestSlowQueueTakesNoMoreCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &workers{phase: new(phase), began: time.Now()}
		for range 2 {
			w.enqueue()
			w.called.Add(1)
			time.Sleep(longestQueue * 3 / 4)
		}
		var got []bool
		for _, step := range []func(){
			func() {}, func() { w.returned.Add(1) }, func() { w.stop.Store(true) }, func() { w.returned.Add(1) },
		} {
			step()
			got = append(got, w.congested())
		}
		if !slices.Equal(got, []bool{true, false, true, false}) {
			t.Error(got)
		}
	})
}

func TestEachWorkerCommitsWithoutTime(t *testing.T) {
	p, found := perform(t.Context(), Config{New: mutant{}.New, Workers: 9, Patience: time.Hour}, (*phase).manyWorkers)
	if found.kind != nothing || p.returned.Load() < 8 {
		t.Errorf("%+v after %d commits", found, p.returned.Load())
	}
}

func TestFailuresHaveTheEnginesValues(t *testing.T) {
	for _, c := range []struct {
		mutant
		workers int
		promise calllog.Promise
		holds   func(f *calllog.Failure) bool
	}{
		{mutant{maxAge: 100}, 2, calllog.KeepsOpenReader, func(f *calllog.Failure) bool { return f.Got == f.Other+1 }},
		{mutant{counted: 1024}, 2, calllog.ListsOpenReader, func(f *calllog.Failure) bool { return f.Other > 500 }},
		{mutant{lags: true}, 2, calllog.ReachesLatest, func(f *calllog.Failure) bool { return f.Got == f.Other-1 }},
		{mutant{ahead: true}, 2, calllog.SeesOnlyCalled, func(f *calllog.Failure) bool { return f.Got == 5 && f.Other == 5 }},
		{mutant{hasty: true}, 256, calllog.SeesReturned, func(f *calllog.Failure) bool { return f.Got < f.Other }},
		{mutant{early: true}, 256, calllog.SeesOnlyApplied, func(f *calllog.Failure) bool { return f.Got >= f.Other }},
		{mutant{listed: 16}, 256, calllog.ListsOpenReader, func(f *calllog.Failure) bool {
			return len(f.List) == 16 && f.Other < f.Got && !slices.Contains(f.List, f.Other)
		}},
	} {
		if f := check(t, c.New, c.workers, 8000).Failure; f == nil || f.Promise != c.promise || !c.holds(f) {
			t.Errorf("%+v: %v", c.mutant, f)
		}
	}
}
