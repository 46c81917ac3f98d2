package scale

import (
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/core/xids"
	"xidlab/internal/calllog"
	"xidlab/variants/rwmutex"
)

// window is the age at which the managers of this file go wrong. It is no power of two, and so is not an age at which
// the check does more than usual.
const window = 600

// A forgetful engine has xids, and keeps its aborted rows in place. Without a bug it is correct.
type forgetful struct {
	bug     string
	ring    uint64 // the size of a ring of outcomes
	mu      sync.Mutex
	next    uint64
	active  map[uint64]bool
	aborted map[uint64]bool
	aborts  []uint64
	late    map[uint64]uint64 // when each old transaction committed
	views   map[*view]bool
	lookups int
	ended   sync.Cond
	blocked bool
}

type view struct {
	xmin, xmax uint64
	active     map[uint64]bool
	crowded    bool
}

func newForgetful(bug string) *forgetful {
	e := &forgetful{bug: bug, next: 1, active: map[uint64]bool{}, aborted: map[uint64]bool{},
		late: map[uint64]uint64{}, views: map[*view]bool{}}
	e.ended.L = &e.mu
	return e
}

func (e *forgetful) manager() core.Manager { return core.SessionsOnly{Design: xids.Adapt(e)} }

func (e *forgetful) loses(bug string, x uint64) bool { return e.bug == bug && x+window < e.next }

func (e *forgetful) Begin() (txn, xid uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for e.bug == "back-pressure" && e.horizon()+window < e.next ||
		e.bug == "blocks" && e.next > window && len(e.active) > 1 || e.blocked {
		e.blocked = e.bug == "blocks"
		e.ended.Wait()
	}
	if e.bug == "table" && len(e.active) > leastRoom {
		panic("no slot")
	} else if e.bug == "Goexit" && e.oldest("-")+window < e.next {
		runtime.Goexit()
	}
	xid, e.next = e.next, e.next+1
	if e.active[xid] = true; e.bug == "ring of writers" {
		delete(e.active, xid-window)
	}
	return xid, xid
}

func (e *forgetful) Commit(x uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended.Broadcast()
	if !e.loses("late commit", x) {
		delete(e.active, x)
	}
	if e.loses("evicted late commit", x) {
		e.late[x] = e.next
	}
	if e.bug == "commit overwrites" {
		delete(e.aborted, x-e.ring)
	}
}

func (e *forgetful) Abort(x uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended.Broadcast()
	delete(e.active, x)
	e.aborted[x], e.aborts = !e.loses("late abort", x), append(e.aborts, x)
	switch {
	case e.bug == "abort overwrites":
		delete(e.aborted, x-e.ring)
	case e.bug == "abort overwrites a commit" && x > e.ring:
		e.aborted[x-e.ring] = true
	case e.bug == "queue of aborts" && len(e.aborts) > window:
		delete(e.aborted, e.aborts[len(e.aborts)-window-1])
	}
}

func (e *forgetful) ForgetAborted(below uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.aborted, func(x uint64, _ bool) bool { return x < below })
}

func (e *forgetful) oldest(bug string) uint64 {
	low := e.next
	for x := range e.active {
		if !e.loses(bug, x) {
			low = min(low, x)
		}
	}
	return low
}

func (e *forgetful) Snapshot() *view {
	e.mu.Lock()
	defer e.mu.Unlock()
	v := &view{xmin: e.oldest("-"), xmax: e.next, active: maps.Clone(e.active)}
	if e.bug == "short list" && len(v.active) > window {
		delete(v.active, slices.Sorted(maps.Keys(v.active))[window])
	}
	e.views[v] = true
	v.crowded = len(e.views) > 3 && len(e.active) > 3 && len(e.active) < 8
	return v
}

func (e *forgetful) Release(v *view) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.views, v)
	e.ended.Broadcast()
}

func (e *forgetful) Sees(v *view, x uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch e.lookups++; {
	case e.bug == "narrow counter" && (v.xmax-x)%(2*window) >= window && x < v.xmax:
		return false
	case v.crowded && e.bug == "second old reader" && v.xmax+window < e.next && x == v.xmax-1:
		return true
	case e.bug == "narrow offsets" && x >= v.xmin+window && x < v.xmax && !e.aborted[x]:
		return true
	case e.late[x] > 0 && e.late[x]+window < e.next, v.active[x] && !e.active[x] && !e.aborted[x] &&
		e.loses("evicted commit", x) && v.xmax < x+window:
		return true
	}
	return x < v.xmax && !v.active[x] && !e.aborted[x]
}

func (e *forgetful) horizon() uint64 {
	low := e.oldest("horizon skips a writer")
	for v := range e.views {
		low = min(low, v.xmin)
	}
	return low
}

func (e *forgetful) Horizon() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	low := e.horizon()
	if e.bug == "horizon trims aborts" {
		maps.DeleteFunc(e.aborted, func(x uint64, _ bool) bool { return e.loses(e.bug, x) })
	}
	return low
}

func callsOf(f *calllog.Failure) string {
	var texts []string
	byStart := func(a, b calllog.Call) int { return int(a.Called - b.Called) }
	for _, c := range slices.SortedFunc(slices.Values(f.Calls), byStart) {
		texts = append(texts, strings.TrimSuffix(c.Text()+" = "+c.Result(), " = "))
		if f.Blames(c) {
			texts[len(texts)-1] += "!"
		}
	}
	return strings.Join(texts, "; ")
}

func TestForgetfulEngines(t *testing.T) {
	const reader, writer, abort = "after a reader was open", "after a writer was open", "without a vacuum"
	const read = "Snapshot() = s1; Sees(s1, xid "
	for _, c := range []struct {
		bug, where string
		promise    calllog.Promise
		calls      string
	}{
		{"ring of writers", writer, calllog.SeesOnlyCalled, "Begin() = xid 5!; " + read + "5) = true!"},
		{"horizon skips a writer", writer, calllog.KeepsActive, "Begin() = xid 5!; Horizon() = 1036!"},
		{"late commit", writer, calllog.SeesReturned, "Begin() = xid 5; Commit(xid 5)!; " + read + "5) = false!"},
		{"late abort", writer, calllog.HidesAborted, "Begin() = xid 6; Abort(xid 6)!; " + read + "6) = true!"},
		{"evicted late commit", writer, calllog.SeesOnlyCalled,
			"Begin() = xid 5; Snapshot() = s1; Commit(xid 5)!; Sees(s1, xid 5) = true!"},
		{"evicted commit", reader, calllog.SeesOnlyCalled,
			"Begin() = xid 5; Snapshot() = s1; Commit(xid 5)!; Sees(s1, xid 5) = true!"},
		{"narrow counter", reader, calllog.SeesReturned, "Begin() = xid 1; Commit(xid 1)!; " + read + "1) = false!"},
		{"narrow offsets", writer, calllog.SeesOnlyCalled,
			"Begin() = xid 5; Begin() = xid 651!; " + read + "651) = true!"},
		{"horizon trims aborts", reader, calllog.HidesAborted, ""},
		{"queue of aborts", abort, calllog.HidesAborted, ""},
		{"short list", "beside 64 readers with 1800 writers", calllog.SeesOnlyCalled, ""},
		{"second old reader", "beside 4 readers with 4 writers", calllog.SeesOnlyCalled, ""},
		{"Goexit", writer, calllog.Returns, ""},
	} {
		got := ages(t, func() core.Manager { return newForgetful(c.bug).manager() })
		f := got.Failure
		if f == nil || f.Promise != c.promise || !strings.Contains(got.Where, c.where) {
			t.Errorf("%s: %+v", c.bug, got)
		} else if calls := callsOf(f); c.calls != "" && calls != c.calls {
			t.Errorf("%s: got %s, want %s", c.bug, calls, c.calls)
		}
	}
}

//ci:skip race -- It has one goroutine.
func TestRingsOfOutcomesOfAnySize(t *testing.T) {
	for _, bug := range []string{"commit overwrites", "abort overwrites", "abort overwrites a commit"} {
		for ring := uint64(window); ring < window+checkEvery; ring++ {
			e := newForgetful(bug)
			e.ring = ring
			cfg := Config{New: e.manager, Commits: 2 * window, Patience: time.Hour, Heap: func() int64 { return 0 }}
			p, found := perform(t.Context(), cfg, oldAborts)
			if found.kind != unsafe || p.age.Load() > int64(ring)+checkEvery {
				t.Errorf("%s in a ring of %d: %+v after %d transactions", bug, ring, found, p.age.Load())
			}
		}
	}
}

func ages(t *testing.T, open func() core.Manager) Result { return check(t, open, 2, 3*window) }

func TestHeldBackCallIsNoDeadlock(t *testing.T) {
	for i, body := range []func(*phase){oldReader, oldWriters, crowd{4, 4, false}.run, oldWriters} {
		synctest.Test(t, func(t *testing.T) {
			e, want := newForgetful("back-pressure"), nothing
			if i == 3 {
				e.bug, want = "blocks", stuck
			}
			cfg := Config{New: e.manager, Commits: 2 * window, Patience: time.Minute, Heap: func() int64 { return 0 }}
			p, found := perform(t.Context(), cfg, body)
			if age := p.age.Load(); found.kind != want || age < window-16 || age > window {
				t.Errorf("phase %d: %+v after %d transactions", i, found, age)
			}
			e.mu.Lock()
			defer e.mu.Unlock()
			e.bug, e.blocked = "", false
			e.ended.Broadcast()
		})
	}
}

// A slow manager takes a millisecond for each transaction.
type slow struct{ *rwmutex.Manager }

func (m slow) Begin() core.Xid { time.Sleep(time.Millisecond); return m.Manager.Begin() }

// A reader must sleep too, or else the fake clock would stand still beside it.
func (m slow) Snapshot(self core.Xid) core.Snapshot {
	time.Sleep(100 * time.Microsecond)
	return m.Manager.Snapshot(self)
}

func (m slow) Retain(self core.Xid) core.Guard {
	time.Sleep(100 * time.Microsecond)
	return m.Manager.Retain(self)
}

func TestFurtherAgesTakeHalfOfTheBudget(t *testing.T) {
	for _, open := range []func() core.Manager{
		func() core.Manager { return slow{rwmutex.New()} },
		func() core.Manager { return struct{ core.Manager }{slow{rwmutex.New()}} },
	} {
		synctest.Test(t, func(t *testing.T) {
			began, cfg := time.Now(), Config{New: open, Workers: 1, Budget: 2 * time.Second, Patience: time.Hour}
			cfg.Heap = func() int64 { return 0 }
			got := Run(t.Context(), cfg)
			if took := time.Since(began); got.Violation != "" || (took-3*time.Second).Abs() > time.Second/10 {
				t.Errorf("%+v after %v", got, took)
			}
		})
	}
}

func TestFailureHasTheAgesBetweenItsCalls(t *testing.T) {
	calls := ages(t, func() core.Manager { return newForgetful("ring of writers").manager() }).Failure.Calls
	sees, begin := calls[0], calls[1]
	if sees.Begun-begin.Begun < window || sees.Begun-begin.Begun >= window+checkEvery {
		t.Errorf("the ring of %d wraps after %d transactions", window, sees.Begun-begin.Begun)
	}
}

// The ages that a check reaches in its time depend on how little it does beside the short transactions.
func TestFewLookupsForEachTransaction(t *testing.T) {
	const commits = 1 << 14
	for i, body := range []func(*phase){oldReader, oldWriters, oldAborts} {
		e, heaps := newForgetful(""), 0
		cfg := Config{New: e.manager, Commits: commits, Patience: time.Hour, Heap: func() int64 { heaps++; return 0 }}
		_, found := perform(t.Context(), cfg, body)
		most := map[bool]uint64{false: commits, true: 2 * commits}[i == 1] + 16
		if found.kind != nothing || e.lookups > int(e.next) || e.next > most || len(e.views) > 0 || heaps > 4 {
			t.Errorf("phase %d: %+v, %d lookups, %d xids, %d heap readings", i, found, e.lookups, e.next, heaps)
		}
	}
}

//ci:skip race -- It has one goroutine.
func TestWritersEndAfterALimitedTime(t *testing.T) {
	e := newForgetful("")
	cfg := Config{New: e.manager, Commits: mostAfterwards + 1000, Patience: time.Hour, Heap: func() int64 { return 0 }}
	p, _ := perform(t.Context(), cfg, oldWriters)
	afterwards := int(e.next) - cfg.Commits
	if p.age.Load() != int64(cfg.Commits) || afterwards/100 != mostAfterwards/100 {
		t.Errorf("the age is %d, and %d transactions follow", p.age.Load(), afterwards)
	}
}

// A plain manager has every interface of rwmutex, and one bug.
type plain struct {
	*rwmutex.Manager
	bug string
}

func (m plain) expire(bug string) {
	if x, ok := m.OldestPinned(); ok && m.bug == bug && x+window < m.PeekNext() {
		m.Unpin(x)
	}
}

func (m plain) OldestRequired() (core.Xid, bool) {
	m.expire("horizon drops a pin")
	return m.Manager.OldestRequired()
}

func (m plain) PruneAborted(below core.Xid) int {
	if x, ok := m.OldestPinned(); ok && m.bug == "prune skips a pin" && x+window < m.PeekNext() {
		m.Unpin(x)
		defer func() { _ = m.Pin(x) }()
	}
	return m.Manager.PruneAborted(below)
}

func (m plain) Rollback(x core.Xid) error {
	if m.bug == "prunes by itself" && x > window {
		m.Manager.PruneAborted(x - window)
	}
	return m.Manager.Rollback(x)
}

func TestPinsAndAbortsWithPlainCalls(t *testing.T) {
	for bug, want := range map[string]string{
		"horizon drops a pin": "pinned for 640 transactions: the horizon 523 is above 9, which is pinned",
		"prune skips a pin":   "after an xid was pinned for 1024 transactions: a reader sees 9, although no prune",
		"prunes by itself":    "although no prune may have forgotten its abort",
	} {
		got := ages(t, func() core.Manager { return plain{rwmutex.New(), bug} })
		if !strings.Contains(got.Violation, want) {
			t.Errorf("%s: %+v", bug, got)
		}
	}
}

// A waiting engine is a pipeline that panics beyond so many commits at once.
type waiting struct {
	*pipeline
	slots chan struct{}
}

func (e waiting) Commit(apply func(uint64)) {
	select {
	case e.slots <- struct{}{}:
		defer func() { <-e.slots }()
	default:
		panic("no slot")
	}
	e.pipeline.Commit(apply)
}

func TestUnfinishedCommits(t *testing.T) {
	got := ages(t, mutant{ring: window}.New)
	if want := "after a commit was unfinished during 1024 later ones"; got.Where != want ||
		got.Failure.Promise != calllog.SeesOnlyApplied {
		t.Fatalf("%+v", got)
	}
	read, commit := got.Failure.Calls[0], got.Failure.Calls[1]
	if commit.Returned != calllog.Never || read.TS < commit.TS || read.Begun-commit.Begun != 1024 {
		t.Errorf("%s: %+v", callsOf(got.Failure), got.Failure.Calls)
	}
	if got := ages(t, mutant{ring: window, limit: window}.New); got.Violation != "" || got.Ages.Commit != window-2 {
		t.Errorf("with a declared limit: %+v", got)
	}
	if got := check(t, mutant{}.New, 2, 4*mostWaiting); got.Violation != "" || got.Ages.Commit != mostWaiting {
		t.Errorf("without a limit: %+v", got)
	}
}

func newWaiting() core.Manager {
	e := calllog.Of(mutant{}.New()).Value.Interface().(*pipeline)
	return core.SessionsOnly{Design: timestamp.Adapt(waiting{e, make(chan struct{}, window)})}
}

func TestRefusedCommitsAreAWarning(t *testing.T) {
	got := ages(t, newWaiting)
	if got.Violation != "" || got.Warning != "it has no room for over 512 commits (no slot)" {
		t.Errorf("%+v", got)
	}
}

// A finding ends the wait for a phase, but not its goroutines. So Run may read the age at any later time.
func TestRefusedRoundAddsNoAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := Config{New: newWaiting, Workers: 2, Commits: 3 * window, Patience: time.Hour}
		cfg.Heap = func() int64 { return 0 }
		p, found := perform(t.Context(), cfg, (*phase).unfinishedCommits)
		time.Sleep(time.Minute) // until all of them have ended
		if found.kind != noRoom || p.age.Load() != 512 {
			t.Errorf("%+v at the age %d", found, p.age.Load())
		}
	})
}

func TestRefusedCrowdIsHalved(t *testing.T) {
	got := ages(t, func() core.Manager { return newForgetful("table").manager() })
	if c := got.Ages.Crowds[1]; got.Violation != "" || c.Writers < leastRoom/3 || !strings.Contains(got.Warning, "(no slot)") {
		t.Errorf("%+v", got)
	}
}

// A pressed manager holds a transaction back while its last horizon is too old.
type pressed struct {
	*rwmutex.Manager
	horizon *atomic.Uint64
}

func (m pressed) Begin() core.Xid {
	for uint64(m.PeekNext()) > m.horizon.Load()+window {
		time.Sleep(time.Millisecond)
	}
	return m.Manager.Begin()
}

func (m pressed) OldestRequired() (core.Xid, bool) {
	h, held := m.Manager.OldestRequired()
	m.horizon.Store(uint64(h))
	return h, held
}

func TestWatchdogUnpinsAndVacuums(t *testing.T) {
	for _, body := range []func(*phase){oldPin, oldAborts} {
		synctest.Test(t, func(t *testing.T) {
			m := pressed{rwmutex.New(), new(atomic.Uint64)}
			defer m.horizon.Store(1 << 40) // ends a call that is still held
			cfg := Config{New: func() core.Manager { return m }, Commits: 2 * window, Patience: 3 * time.Second}
			cfg.Heap = func() int64 { return 0 }
			if p, found := perform(t.Context(), cfg, body); found.kind != nothing || p.age.Load() > window+checkEvery {
				t.Errorf("%+v after %d transactions", found, p.age.Load())
			}
		})
	}
}

func TestCrowdOfReadersAgesByCommits(t *testing.T) {
	cfg := Config{New: mutant{}.New, Commits: window, Patience: time.Hour, Heap: func() int64 { return 0 }}
	p, _ := perform(t.Context(), cfg, crowd{readers: 4}.run)
	if commits := p.engine.Value.Interface().(*pipeline).visible; commits < window {
		t.Errorf("the age is %d after %d commits", p.age.Load(), commits)
	}
}
