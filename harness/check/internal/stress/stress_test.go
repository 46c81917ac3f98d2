package stress

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/stamp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/internal/affinity"
	"xidlab/internal/pin"
	"xidlab/internal/test/testsize"
	"xidlab/variants/rwmutex"
)

func sound() core.Manager { return rwmutex.New() }

// modes are all kinds of modes that this machine has.
var modes = sync.OnceValue(func() []Mode {
	modes := []Mode{{Workers: 2}, {Workers: 2, Pressure: true}, {Workers: 8}}
	cpus := pin.ReadTopology().Order()
	if len(cpus) < 2 {
		return modes
	}
	pinned := make(chan bool)
	go func() {
		_, err := affinity.Thread(cpus[0])
		pinned <- err == nil
	}()
	if <-pinned {
		modes = append(modes, Mode{Workers: 2, CPUs: cpus})
	}
	return modes
})

var clocks = sync.OnceValue(func() []*stamp.Clock {
	clocks := []*stamp.Clock{stamp.NewCounter()}
	if tsc, err := stamp.NewTSC(pin.ReadTopology().Order(), pin.NewClock()); err == nil {
		clocks = append(clocks, tsc)
	}
	return clocks
})

func scripts() (loads []workload.Load) {
	for _, s := range Scripts() {
		loads = append(loads, s)
	}
	return loads
}

// allLoads returns the scripts and the workloads.
func allLoads() []workload.Load {
	loads := scripts()
	for _, m := range workload.All() {
		loads = append(loads, m)
	}
	return loads
}

// interleaved configures one counted round of two workers that take turns.
func interleaved(open func() core.Manager, loads ...workload.Load) Config {
	return Config{Name: "subject", Manager: open, Loads: loads, Modes: []Mode{{Workers: 2}}, Rounds: 1, Steps: 50, Interleave: true}
}

// parallel changes cfg to real threads, in every mode and with every clock.
func parallel(cfg Config, steps int) Config {
	cfg.Modes, cfg.Clocks, cfg.Steps, cfg.Interleave = modes(), clocks(), steps, false
	return cfg
}

func run(t *testing.T, cfg Config) *Report {
	t.Helper()
	rep, err := Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return rep
}

// runSound requires valid histories and no violation. It counts operations by kind.
func runSound(t *testing.T, cfg Config) (*Report, map[history.Kind]int) {
	t.Helper()
	kinds, progress := map[history.Kind]int{}, 0.0
	cfg.Recorded = func(_ Cell, h *history.History) error {
		if h.Manager != cfg.Name || h.Ordered != cfg.Manager().Ordered() {
			t.Errorf("a history with the header %+v", h.Header)
		}
		for _, o := range h.Ops {
			kinds[o.Kind]++
		}
		return h.Validate()
	}
	cfg.Progress = func(done float64, _ string) {
		if done < progress || done > 1 {
			t.Errorf("progress goes from %v to %v", progress, done)
		}
		progress = done
	}
	rep := run(t, cfg)
	if v := rep.Violation; v != nil {
		t.Fatalf("%v: %s", v.Cell, v.Proof)
	}
	return rep, kinds
}

// TestEveryKind: one script alone makes every kind of operation, and interleaved
// operations overlap.
func TestEveryKind(t *testing.T) {
	all := scripts()
	rep, kinds := runSound(t, interleaved(sound, all[len(all)-1]))
	for k := history.Begin; k <= history.ReservesUniqueKey; k++ {
		if kinds[k] == 0 && k != history.IsActive { // which is Status
			t.Errorf("never recorded: %v", k)
		}
	}
	if rep.Overlapped < rep.Ops/4 {
		t.Errorf("%d of %d operations overlapped", rep.Overlapped, rep.Ops)
	}
}

// TestEverything: scripts, workloads and a trace, in all modes, give valid
// histories and no violation.
func TestEverything(t *testing.T) {
	tr, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	l, err := replay.NewLoad("trace", tr, 0)
	if err != nil {
		t.Fatal(err)
	}
	cfg := parallel(interleaved(sound, append(allLoads(), l)...), testsize.Pick(1, 20))
	rep, _ := runSound(t, cfg)
	if rep.Ops == 0 || rep.Answers == 0 || rep.Left != 0 || rep.Memory <= 0 ||
		rep.Cells+len(rep.Notes)*len(cfg.Modes) != len(cfg.Loads)*len(cfg.Modes) {
		t.Errorf("report %+v", rep)
	}
}

// A slow manager takes a millisecond to begin a transaction.
type slow struct{ core.Manager }

func (s slow) Begin() core.Xid {
	time.Sleep(time.Millisecond)
	return s.Manager.Begin()
}

// TestBudget: on a fake clock, a run ends with its budget and counts the loads that
// got no time. It goes on for the grace period if nothing overlaps.
func TestBudget(t *testing.T) {
	for _, c := range []struct {
		workers, left int
		budget, took  time.Duration
	}{{2, 0, 40 * least, 40 * least}, {2, 2, least, least}, {1, 0, least, least + grace}} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			rep, _ := runSound(t, Config{
				Manager: func() core.Manager { return slow{sound()} }, Loads: []workload.Load{noticing{}, noticing{}, noticing{}},
				Modes: []Mode{{Workers: c.workers}}, Budget: c.budget, Interleave: true,
			})
			if took := time.Since(began); took != c.took || rep.Left != c.left || rep.Idle() != (c.workers == 1) {
				t.Errorf("%+v: took %v, %+v", c, took, rep)
			}
		})
	}
}

// TestTimes: on a fake clock, the report adds up the time of all recordings and, separately, of all checks.
func TestTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		cfg := interleaved(func() core.Manager { return slow{sound()} }, noticing{}, noticing{}, noticing{})
		rep, err := runWith(t.Context(), cfg, func(h *history.History) *linear.Verdict {
			time.Sleep(time.Hour)
			return linear.Check(h)
		})
		took := time.Since(began)
		if err != nil || rep.Judging != 3*time.Hour || rep.Recording == 0 || rep.Recording+rep.Judging != took {
			t.Errorf("took %v, %+v, error %v", took, rep, err)
		}
	})
}

// A failing manager calls fail in its hundredth Commit.
type failing struct {
	core.Manager
	commits atomic.Int32
	fail    func()
}

func (f *failing) Commit(x core.Xid) error {
	if f.commits.Add(1) == 100 {
		f.fail()
	}
	return f.Manager.Commit(x)
}

func runFailing(t *testing.T, fail func()) *Violation {
	t.Helper()
	return run(t, interleaved(func() core.Manager { return &failing{Manager: sound(), fail: fail} }, scripts()[0])).Violation
}

// TestBlocks: a worker that does not come back is a violation, which names the
// operation; the history has it as one that never returned.
func TestBlocks(t *testing.T) {
	var v *Violation
	synctest.Test(t, func(t *testing.T) { v = runFailing(t, func() { <-t.Context().Done() }) })
	if v == nil || len(v.Proof.Ops) == 0 || !strings.Contains(v.Proof.Text, "deadlock: a call is blocked") || !strings.Contains(v.Proof.Text, "has not returned from Commit(") {
		t.Fatalf("got %+v", v)
	}
	if err := v.History.Validate(); err != nil {
		t.Error(err)
	}
}

// verySlow is a manager whose commits take a tenth of the patience each.
type verySlow struct{ core.Manager }

func (m verySlow) Commit(x core.Xid) error {
	time.Sleep(patience / 10)
	return m.Manager.Commit(x)
}

// TestSlowIsNotBlocked: a window of counted steps may take longer than the patience.
func TestSlowIsNotBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rep := run(t, interleaved(func() core.Manager { return verySlow{sound()} }, noticing{}))
		if rep.Violation != nil {
			t.Errorf("got %s", rep.Violation.Proof.Text)
		}
	})
}

func TestPanics(t *testing.T) {
	v := runFailing(t, func() { panic("out of luck") })
	if v == nil || !strings.Contains(v.Proof.Text, "panicked: out of luck") || !strings.Contains(v.Proof.Text, "stress_test.go") || !strings.Contains(v.Proof.Text, "has not returned from Commit(") {
		t.Fatalf("got %+v", v)
	}
}

// A noticing load commits transactions, and reports err at the end.
type noticing struct {
	m   core.Manager
	err error
}

func (noticing) Name() string { return "noticing" }
func (n noticing) Start(m core.Manager, _ int, _ uint64) (workload.Run, error) {
	return noticing{m, n.err}, nil
}
func (n noticing) Worker(i int) workload.Worker       { return noticingWorker{workload.For(n.m, i)} }
func (n noticing) Finish() ([]workload.Metric, error) { return nil, n.err }

type noticingWorker struct{ core.Manager }

func (w noticingWorker) Step(*workload.Sampler) int {
	_ = w.Commit(w.Begin())
	return 1
}

// TestLoadNotices: what a load notices itself is a violation, though the history
// shows none.
func TestLoadNotices(t *testing.T) {
	rep := run(t, interleaved(sound, noticing{err: errors.New("a row was lost\nand another one")}))
	if v := rep.Violation; v == nil || v.Proof.Text != "a row was lost; and another one" || rep.Ops != 2*2*50*2 { // windows, workers, steps, calls
		t.Errorf("got %+v, %+v", v, rep.Coverage)
	}
}

// TestInterrupt: an end of the context ends the stress within a moment, and what
// was done is reported.
func TestInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	recordings := 0
	rep, err := Run(ctx, Config{
		Manager: sound, Loads: scripts(), Modes: modes()[:1], Clocks: clocks()[:1], Rounds: 1,
		Recorded: func(Cell, *history.History) error {
			if recordings++; recordings == 2 {
				cancel()
			}
			return nil
		},
	})
	if !errors.Is(err, context.Canceled) || rep == nil || rep.Ops == 0 || recordings > 3 { // one may have begun
		t.Errorf("after %d recordings: %v, %+v", recordings, err, rep)
	}
}

// TestSaveFails: an error of who keeps recordings ends the stress.
func TestSaveFails(t *testing.T) {
	full := errors.New("the disk is full")
	_, err := Run(context.Background(), Config{
		Manager: sound, Loads: scripts(), Modes: modes()[:1], Clocks: clocks()[:1], Rounds: 1,
		Recorded: func(Cell, *history.History) error { return full },
	})
	if !errors.Is(err, full) {
		t.Errorf("got %v", err)
	}
}

// TestCapabilitiesMissing: a manager without capabilities is stressed with what it
// has, and the rest is named.
func TestCapabilitiesMissing(t *testing.T) {
	plain := func(names ...string) Config {
		loads := slices.DeleteFunc(allLoads(), func(l workload.Load) bool { return !slices.Contains(names, l.Name()) })
		if len(loads) != len(names) {
			t.Fatalf("%d loads for %q", len(loads), names)
		}
		return interleaved(func() core.Manager { return struct{ core.Manager }{sound()} }, loads...)
	}
	lack := []string{"retain", "stress/pins", "stress/keys"}
	cfg := plain(lack...)
	cfg.Rounds, cfg.Budget = 0, time.Hour // it ends when nothing is left to do
	rep, _ := runSound(t, cfg)
	notes := strings.Join(rep.Notes, "\n")
	for _, name := range lack {
		if !strings.Contains(notes, "subject does not run "+name+": ") {
			t.Errorf("notes\n%s\nnot about %s", notes, name)
		}
	}
	if rep, kinds := runSound(t, plain("txn", "stress/everything")); len(rep.Notes) > 0 || kinds[history.Begin] == 0 || kinds[history.Retain] > 0 {
		t.Errorf("notes %q, recorded %v", rep.Notes, kinds)
	}
}

func TestScriptNeedsRecorder(t *testing.T) {
	if _, err := Scripts()[0].Start(sound(), 2, 1); !errors.Is(err, errNotRecorded) {
		t.Errorf("got %v", err)
	}
}
