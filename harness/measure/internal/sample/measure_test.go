package sample

import (
	"context"
	"errors"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/result"
	"xidlab/internal/affinity"
	"xidlab/internal/exit"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// A tickClock counts microseconds. It advances by perRead at each read and by what a
// test adds, so a window is a number of steps on any machine.
type tickClock struct {
	now     atomic.Int64
	perRead int64
}

func (c *tickClock) Name() string                    { return "ticks" }
func (c *tickClock) Now() int64                      { return c.now.Add(c.perRead) }
func (c *tickClock) Nanoseconds(ticks int64) float64 { return 1000 * float64(ticks) }
func (c *tickClock) Overhead() int64                 { return c.perRead }

func good() variants.Variant {
	return variants.Variant{Name: "rwmutex", New: func() core.Manager { return rwmutex.New() }}
}

func loads(t *testing.T, names ...string) (loads []workload.Load) {
	t.Helper()
	for _, n := range names {
		found, err := workload.Find(n)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range found {
			loads = append(loads, l)
		}
	}
	return loads
}

// setProcs sets GOMAXPROCS for the rest of the test.
func setProcs(t *testing.T, n int) {
	was := runtime.GOMAXPROCS(n)
	t.Cleanup(func() { runtime.GOMAXPROCS(was) })
}

// small is a configuration that takes a fraction of a second. In quick runs its workers
// share a processor: on two, each would spin while the other waits for a CPU.
func small(t *testing.T, of []variants.Variant, names ...string) Config {
	setProcs(t, testsize.Pick(1, 2))
	return Config{
		Variants: of, Loads: loads(t, names...), Threads: []int{1, 2}, Modes: []Mode{{GC: GCOff}},
		Seed: 1, Budget: time.Millisecond, Slices: 3, Clock: &tickClock{perRead: 250},
	}
}

func measure(t *testing.T, ctx context.Context, cfg Config) (*measured.Run, []string, error) {
	t.Helper()
	rec := newRecorder(t, t.TempDir(), cfg)
	notes, err := Measure(ctx, cfg, rec)
	saved, loadErr := result.Load(rec.JSONPath())
	if loadErr != nil {
		t.Fatalf("the file that Measure left cannot be read: %v", loadErr)
	}
	if !saved.Partial {
		t.Error("Measure finished the file; that is its caller's to do")
	}
	return saved, notes, err
}

func mustMeasure(t *testing.T, cfg Config) *measured.Run {
	t.Helper()
	r, _, err := measure(t, t.Context(), cfg)
	if cfg.CPUs != nil && (errors.Is(err, errors.ErrUnsupported) || errors.Is(err, os.ErrPermission)) {
		t.Skipf("this system does not pin: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func newRecorder(t *testing.T, dir string, cfg Config) *result.Recorder {
	t.Helper()
	rec, err := result.Create(dir, measured.Run{Env: host.ReadEnv(pin.ReadTopology(), cfg.Clock)})
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

func rowOf(r *measured.Run, workload, variant string, threads int) *measured.Row {
	for i := range r.Rows {
		if row := &r.Rows[i]; row.Workload == workload && row.Variant == variant && row.Threads == threads {
			return row
		}
	}
	return nil
}

func TestMeasure(t *testing.T) {
	second := good()
	second.Name = "second"
	cfg := small(t, []variants.Variant{good(), second}, "txn", "txn-snapshot/active=3", "retain")
	cfg.Progress = func(p Progress) {
		if p.Left <= 0 || p.Row == "" {
			t.Errorf("the progress is %+v", p)
		}
	}
	r, notes, err := measure(t, t.Context(), cfg)
	if err != nil || len(notes) > 0 {
		t.Fatalf("%v, notes %q", err, notes)
	}
	for _, threads := range cfg.Threads {
		for _, want := range [][2]string{
			{"txn", "rwmutex"}, {"txn", "second"}, {"txn-snapshot", "rwmutex"}, {"txn-snapshot", "second"}, {"retain", "rwmutex"}, {"retain", "second"},
			{measured.EmptyLoop, measured.Reference}, {measured.FetchAdd, measured.Reference}, {measured.FetchAddPadded, measured.Reference},
		} {
			row := rowOf(r, want[0], want[1], threads)
			if row == nil {
				t.Errorf("no row for %v, %d threads", want, threads)
				continue
			}
			if len(row.Slices) != 3 {
				t.Errorf("%s: %d slices, want 3", row.Name(), len(row.Slices))
			}
			if row.Unit == "" || row.GC != "off" {
				t.Errorf("%s: unit %q, gc %q", row.Name(), row.Unit, row.GC)
			}
			switch sampled := len(row.Latencies) > 0; {
			case (row.Sampled != nil) != (row.Variant != measured.Reference):
				t.Errorf("%s: the slice of the latencies is %+v", row.Name(), row.Sampled)
			case row.Sampled == nil && sampled:
				t.Errorf("%s: latencies of no slice: %v", row.Name(), row.Latencies)
			case row.Sampled != nil && !sampled:
				t.Errorf("%s: no latencies of %d operations", row.Name(), row.Sampled.Ops)
			}
		}
	}
	if (rowOf(r, measured.PingPong, measured.Reference, 2) == nil) != (rowOf(r, measured.PingPong, measured.Reference, 1) != nil) {
		t.Error("ping-pong is for two threads")
	}
	if row := rowOf(r, "txn-snapshot", "rwmutex", 1); row != nil {
		if v, ok := row.Param("active"); !ok || v != "3" {
			t.Errorf("params %v, want active=3", row.Params)
		}
	}
	row := rowOf(r, "retain", "rwmutex", 2)
	for _, name := range []string{"horizon-lag-xids", retainedMetric} {
		if !slices.ContainsFunc(row.Metrics, func(m measured.Metric) bool { return m.Name == name }) {
			t.Errorf("%s: no metric %s in %v", row.Name(), name, row.Metrics)
		}
	}
}

// TestAllocations: what the harness does itself is not charged to a manager.
func TestAllocations(t *testing.T) {
	cfg := small(t, []variants.Variant{good(), {Name: "leaky", New: func() core.Manager { return &leaky{Manager: rwmutex.New()} }}}, "txn")
	cfg.Threads, cfg.Clock = []int{1}, &tickClock{perRead: 20}
	r := mustMeasure(t, cfg)
	if row := rowOf(r, "txn", "rwmutex", 1); row.AllocsPerOp > 0.01 {
		t.Errorf("a transaction of rwmutex allocates %v times", row.AllocsPerOp)
	}
	if row := rowOf(r, "txn", "leaky", 1); row.AllocsPerOp < 0.99 || row.BytesPerOp < 64 {
		t.Errorf("one allocation of 64 bytes a transaction is reported as %v, %v bytes", row.AllocsPerOp, row.BytesPerOp)
	}
}

type leaky struct {
	*rwmutex.Manager
	last atomic.Pointer[[64]byte]
}

func (m *leaky) Begin() core.Xid {
	m.last.Store(new([64]byte))
	return m.Manager.Begin()
}

func TestPinnedSlices(t *testing.T) {
	top := pin.ReadTopology()
	cfg := small(t, []variants.Variant{good()}, "txn")
	setProcs(t, 2)
	cfg.CPUs, cfg.Modes = top.Order(), []Mode{{Pinned: true, GC: GCBallast}, {GC: "50"}}
	r := mustMeasure(t, cfg)
	seen := map[string]int{}
	for _, row := range r.Rows {
		seen[row.Mode()] += len(row.Slices)
		for _, s := range row.Slices {
			if row.Pinned && s.Contamination.Moved {
				t.Errorf("%s: a worker left its CPU", row.Name())
			}
		}
	}
	if seen["pinned, gc ballast"] == 0 || seen["unpinned, gc 50"] == 0 || len(seen) != 2 {
		t.Errorf("slices by mode: %v", seen)
	}
}

// wandering moves who calls it to another CPU.
type wandering struct {
	core.Manager
	to int
}

func (m wandering) Begin() core.Xid {
	if _, err := affinity.Thread(m.to); err != nil {
		panic(err)
	}
	return m.Manager.Begin()
}

// TestMoved: a worker that is found elsewhere at the end spoils its slice.
func TestMoved(t *testing.T) {
	cfg := small(t, nil, "txn")
	cfg.CPUs, cfg.Threads, cfg.Modes = pin.ReadTopology().Order(), []int{1}, []Mode{{Pinned: true, GC: GCOff}}
	if len(cfg.CPUs) < 2 {
		t.Skip("there is no other CPU")
	}
	cfg.Variants = []variants.Variant{{Name: "wandering", New: func() core.Manager { return wandering{rwmutex.New(), cfg.CPUs[1]} }}}
	r := mustMeasure(t, cfg)
	for _, row := range r.Rows {
		for _, s := range row.Slices {
			if moved := row.Variant == "wandering"; s.Contamination.Moved != moved || moved && s.Contaminated() == "" {
				t.Errorf("%s: moved %v, %q", row.Name(), s.Contamination.Moved, s.Contaminated())
			}
		}
	}
}

// hasty commits nothing.
type hasty struct{ *rwmutex.Manager }

func (hasty) Commit(core.Xid) error { return nil }

// moody panics once, in a call that every run of its slices comes to, however slow.
type moody struct {
	*rwmutex.Manager
	n *atomic.Int64
}

func (m moody) Begin() core.Xid {
	if m.n.Add(1) == 100 {
		panic("moody")
	}
	return m.Manager.Begin()
}

// bare offers no capability.
type bare struct{ core.Manager }

func TestBrokenPromises(t *testing.T) {
	n := new(atomic.Int64)
	r, notes, err := measure(t, t.Context(), small(t, []variants.Variant{
		good(),
		{Name: "hasty", New: func() core.Manager { return hasty{rwmutex.New()} }},
		{Name: "moody", New: func() core.Manager { return moody{rwmutex.New(), n} }},
		{Name: "bare", New: func() core.Manager { return bare{rwmutex.New()} }},
	}, "txn", "rollback"))
	if !errors.Is(err, exit.ErrBroken) {
		t.Fatalf("got %v, want exit.ErrBroken", err)
	}
	testtext.Contains(t, err.Error(), "Txn/variant=hasty/threads=1/", "Txn/variant=hasty/threads=2/", "does not include xid", "moody", "panic: moody")
	if !slices.ContainsFunc(notes, func(n string) bool {
		return strings.Contains(n, "bare does not run rollback: workload rollback: core.Pruner")
	}) {
		t.Errorf("notes %q do not say what bare lacks", notes)
	}
	if row := rowOf(r, "txn", "hasty", 1); row != nil {
		t.Errorf("%s is in the results though its answers are wrong", row.Name())
	}
	for _, v := range []string{"rwmutex", "bare"} {
		if row := rowOf(r, "txn", v, 2); row == nil || len(row.Slices) != 3 {
			t.Errorf("the row of %s, which is right, was lost", v)
		}
	}
}

// TestBrokenLater: a row that was saved before its variant broke a promise keeps
// no slices.
func TestBrokenLater(t *testing.T) {
	saved := false
	late := variants.Variant{Name: "late", New: func() core.Manager {
		if saved {
			return hasty{rwmutex.New()}
		}
		return rwmutex.New()
	}}
	cfg := small(t, []variants.Variant{late}, "txn")
	cfg.Threads = []int{1}
	perRound := len(references(1)) + 1
	begun := 0
	cfg.Progress = func(Progress) { begun++; saved = begun > perRound } // after each round
	r, _, err := measure(t, t.Context(), cfg)
	if !errors.Is(err, exit.ErrBroken) {
		t.Fatalf("got %v, want exit.ErrBroken", err)
	}
	if row := rowOf(r, "txn", "late", 1); row == nil || len(row.Slices) != 0 {
		t.Errorf("row %+v, want one without slices", row)
	}
}

// TestSharedCPUs: workers that take turns on a CPU do no more, together, than the CPU
// can. Only their steps advance the clock.
func TestSharedCPUs(t *testing.T) {
	setProcs(t, 1)
	rate := func(threads int) float64 {
		clock := new(tickClock)
		load := &reference{start: func(n int) (all []workload.Worker) {
			for range n {
				all = append(all, &stalling{clock: clock})
			}
			return all
		}}
		r := &sliceRun{load: load, threads: threads, clock: clock, ramp: time.Millisecond, window: time.Second}
		out, err := r.do(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return out.slice.Rate()
	}
	if one, many := rate(1), rate(16); one <= 0 || math.Abs(many-one) > one/100 {
		t.Errorf("16 workers on one CPU do %.0f units per second, one alone does %.0f", many, one)
	}
}

// TestTurnsEnd: a worker that has left its window makes way for those that wait
// for a CPU, or a slice would last until each has had its turn among spinners.
func TestTurnsEnd(t *testing.T) {
	r := &sliceRun{load: references(1)[0], threads: 8 * runtime.GOMAXPROCS(0), clock: &tickClock{perRead: 250}, window: 5 * time.Millisecond}
	out, err := r.do(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if out.units != out.slice.Ops {
		t.Errorf("%d iterations outside of the windows, without a ramp", out.units-out.slice.Ops)
	}
}

// TestUnsaved: where the results folder has vanished, Measure says so once, and
// what was measured is still in the recorder.
func TestUnsaved(t *testing.T) {
	dir := t.TempDir()
	cfg := small(t, []variants.Variant{good()}, "txn")
	rec := newRecorder(t, dir, cfg)
	cfg.Progress = func(Progress) { os.RemoveAll(dir) }
	_, err := Measure(t.Context(), cfg, rec)
	if err == nil || strings.Count(err.Error(), "unchanged") != 1 {
		t.Errorf("got %v, want one complaint", err)
	}
	if len(rec.Run().Rows) == 0 {
		t.Error("what was measured is lost")
	}
}

// impatient interrupts the measurement in the middle of a slice.
type impatient struct {
	*rwmutex.Manager
	n      *atomic.Int64
	cancel func()
}

func (m impatient) Commit(x core.Xid) error {
	if m.n.Add(1) == 20 {
		m.cancel()
	}
	return m.Manager.Commit(x)
}

func TestInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	n := new(atomic.Int64)
	cfg := small(t, []variants.Variant{{Name: "impatient", New: func() core.Manager { return impatient{rwmutex.New(), n, cancel} }}}, "txn")
	cfg.Slices, cfg.Budget = 1000, time.Hour // windows of 250 ms
	begun := 0
	cfg.Progress = func(Progress) { begun++ }
	r, _, err := measure(t, ctx, cfg)
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want context.Canceled", err)
	}
	if begun < 2 || len(r.Rows) != begun-1 {
		t.Errorf("%d rows, interrupted in slice %d: want those that were measured", len(r.Rows), begun)
	}
}

// stuck does not return from Commit until the test ends.
type stuck struct {
	*rwmutex.Manager
	end <-chan struct{}
}

func (m stuck) Commit(core.Xid) error { <-m.end; return nil }

func TestStuckWorkers(t *testing.T) {
	var err error
	synctest.Test(t, func(t *testing.T) {
		open := func() core.Manager { return stuck{rwmutex.New(), t.Context().Done()} }
		_, _, err = measure(t, t.Context(), small(t, []variants.Variant{{Name: "stuck", New: open}}, "txn"))
	})
	if !errors.Is(err, exit.ErrBroken) || !errors.Is(err, ErrStuck) || !strings.Contains(err.Error(), "variant=stuck") {
		t.Errorf("got %v, want that workers of the variant make no progress", err)
	}
}

// idle finishes no unit of work.
type idle struct{}

func (idle) Name() string { return "idle" }
func (idle) Start(core.Manager, int, uint64) (workload.Run, error) {
	return referenceRun{idle{}, idle{}}, nil
}
func (idle) Step(*workload.Sampler) int { return 0 }

func TestNothingFinished(t *testing.T) {
	cfg := small(t, []variants.Variant{good()})
	cfg.Loads = []workload.Load{idle{}}
	r, notes, err := measure(t, t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if rowOf(r, "idle", "rwmutex", 1) != nil || len(notes) != 2 || !strings.Contains(notes[0], "finished no transaction") {
		t.Errorf("notes %q; want one for each number of threads, and no row", notes)
	}
}

type idleStore struct{ idle }

func (idleStore) LongSamples() {}

func TestStoreWithoutCommitsIsListed(t *testing.T) {
	cfg := small(t, []variants.Variant{good()})
	cfg.Loads, cfg.Threads, cfg.Paced, cfg.Budget = []workload.Load{idleStore{}}, []int{1}, true, 1 // short windows
	if r, _, err := measure(t, t.Context(), cfg); err != nil || len(r.Skipped) != 1 {
		t.Errorf("skipped: %v, %v", r.Skipped, err)
	}
}

func TestPaced(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Threads, cfg.Slices, cfg.Paced = []int{1}, 0, true
	r := mustMeasure(t, cfg)
	row := rowOf(r, "txn", "rwmutex", 1)
	if len(row.Slices) != minSlices {
		t.Errorf("%d slices, want %d", len(row.Slices), minSlices)
	}
	timed := map[string]int64{}
	for _, l := range row.Latencies {
		timed[l.Op] = l.Count
	}
	if timed["begin"] == 0 || timed["begin"]%32 != 0 || timed["commit"] != timed["begin"] {
		t.Errorf("timed calls %v; want all of every step, which has 32 of each", timed)
	}

	now := time.Unix(0, 0)
	cfg.Budget = time.Hour
	s := newSchedule(&cfg, plan(&cfg), now)
	if window := s.window(s.tasks[1], kind{}); window < time.Minute {
		t.Errorf("a window of %v: a pace needs all there is", window)
	}
	if window := s.window(s.tasks[0], kind{}); window != maxWindow {
		t.Errorf("a window of %v for a reference, want %v", window, maxWindow)
	}
}

type sharedLoad struct{ workload.Load }

func (sharedLoad) Reusable() {}

type weighty struct {
	core.Manager
	weight []byte
	closed *int
}

func (w weighty) Close() { *w.closed++ }

func TestOnlySmallManagersAreKept(t *testing.T) {
	for _, bytes := range []int{0, 2 * mostKept} {
		opened, closed := 0, 0
		cfg := small(t, []variants.Variant{{Name: "weighty", New: func() core.Manager {
			opened++
			return weighty{rwmutex.New(), make([]byte, bytes), &closed}
		}}}, "txn")
		cfg.Loads[0], cfg.Threads = sharedLoad{cfg.Loads[0]}, []int{1}
		if mustMeasure(t, cfg); (opened == 1) != (bytes == 0) || closed != opened {
			t.Errorf("%d bytes: %d opened, %d closed", bytes, opened, closed)
		}
	}
}

// A timed sample keeps no metric, so it needs only the collection before its window.
func TestATimedSampleForcesOneCollection(t *testing.T) {
	for sample, want := range map[int]uint32{0: 2, sampleEvery: 1} {
		r := &sliceRun{load: references(1)[0], threads: 1, clock: &tickClock{perRead: 250}, sample: sample,
			window: time.Millisecond}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := r.do(t.Context())
		if runtime.ReadMemStats(&after); err != nil || after.NumForcedGC-before.NumForcedGC != want {
			t.Errorf("timing every %d calls: %d collections, %v", sample, after.NumForcedGC-before.NumForcedGC, err)
		}
	}
}

// The unsafe manager of the store may confuse it. That is no violation, and costs no other variant its figures.
func TestAFailingReferenceIsLeftOut(t *testing.T) {
	unsafe := variants.Variant{Name: measured.Reference, New: func() core.Manager { return hasty{rwmutex.New()} }}
	cfg := small(t, []variants.Variant{good(), unsafe}, "txn")
	cfg.Threads, cfg.Into = []int{1}, intoStore
	r, notes, err := measure(t, t.Context(), cfg)
	if err != nil || len(r.Failures) > 0 || len(r.Store) != 1 || len(notes) != 1 {
		t.Errorf("%v; the notes are %q, and the cases %+v", err, notes, r.Store)
	}
}
