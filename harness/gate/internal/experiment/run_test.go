package experiment

import (
	"context"
	"errors"
	"math"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/test/testfile"
)

// steady is a run on a quiet machine: cost says what a slice of that benchmark,
// side and link order takes.
func steady(names []string, cost func(b *Subject, side Side, layout uint64) float64) (*Config, *State) {
	m := newMachine(1, 0.01, 0.5, 0)
	s := &State{Schema: StateSchema}
	for _, n := range names {
		s.Subjects = append(s.Subjects, &Subject{Benchmark: Benchmark{Package: "p", Bench: "Benchmark" + n, CPUs: 1}, Iterations: 1})
	}
	return &Config{
		Rule: defaultRule(len(names)), Seed: 1, Budget: ample, Layouts: []uint64{1, 2}, Confirm: []uint64{3, 4},
		Now: func() time.Time { return m.now },
		Slice: func(_ context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
			return Slice{Nanoseconds: m.slice(0) * cost(b, side, layout), Allocs: Unknown, Bytes: Unknown}, nil
		},
	}, s
}

func reports(cfg *Config, s *State) map[string]Report {
	out := map[string]Report{}
	for _, b := range s.Subjects {
		out[b.Benchmark.String()] = cfg.Rule.final(b, 0)
	}
	return out
}

func TestRun(t *testing.T) {
	cfg, s := steady([]string{"Same", "Slower", "Layout", "Little", "Faster"}, func(b *Subject, side Side, layout uint64) float64 {
		switch {
		case side == A:
			return 1
		case b.Bench == "BenchmarkSlower":
			return 1.15
		case b.Bench == "BenchmarkLayout" && layout <= 2: // the first link orders only
			return 1.15
		case b.Bench == "BenchmarkLittle":
			return 1.03
		case b.Bench == "BenchmarkFaster":
			return 0.5
		}
		return 1
	})
	var layouts []uint64 // of each slice
	inner := cfg.Slice
	cfg.Slice = func(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
		layouts = append(layouts, layout)
		return inner(ctx, b, side, layout)
	}
	finish(t, cfg, s)
	got := reports(cfg, s)
	for name, want := range map[string]Verdict{"Same": Pass, "Slower": Fail, "Layout": Inconclusive, "Little": Pass, "Faster": Pass} {
		if got[name].Verdict != want {
			t.Errorf("%v; want %s", got[name], want)
		}
	}
	if n := got["Same"].First.N; n != 7 {
		t.Errorf("%d blocks to pass, want 7", n)
	}
	if r := got["Slower"]; r.First.N != 12 || r.Confirmed.N != 7 || !strings.Contains(r.Reason, "confirmed") {
		t.Errorf("%v (%s); want 12 blocks, and 7 to confirm", r, r.Reason)
	}
	if r := got["Layout"]; !strings.Contains(r.Reason, "not when measured again") {
		t.Errorf("what is slower in some link orders only: %s", r.Reason)
	}
	for _, b := range s.Subjects { // all link orders have their turn, and each phase its own coins
		for i, block := range b.First {
			if block.Layout != cfg.Layouts[i%2] || block.Swapped != coin(cfg.Seed, b.ID(), first, i) {
				t.Errorf("%v: block %d is %+v", b.Benchmark, i, block)
			}
		}
		for i, block := range b.Confirming {
			if block.Layout != cfg.Confirm[i%2] || block.Swapped != coin(cfg.Seed, b.ID(), confirmation, i) {
				t.Errorf("%v: block %d of the confirmation is %+v", b.Benchmark, i, block)
			}
		}
	}
	for i, layout := range layouts { // no slice was disturbed: blocks are whole
		if layout != layouts[i-i%sliceCount] {
			t.Fatalf("slice %d has another link order than those it is compared with", i)
		}
	}
}

// TestBudget: what is undecided when the time is up is inconclusive, and a FAIL
// that is not confirmed yet stands.
func TestBudget(t *testing.T) {
	for _, c := range []struct {
		blocks int
		want   Verdict
		reason string
	}{{5, Inconclusive, "out of time after 5 blocks of 4 samples"}, {12, Fail, "no time was left to confirm it"}, {400, Fail, "confirmed"}} {
		cfg, s := steady([]string{"Slower"}, func(_ *Subject, side Side, _ uint64) float64 { return 1 + 0.2*float64(side) })
		cfg.Rule.Benchmarks = 5
		cfg.Budget = time.Duration(c.blocks) * 4 * 45 * time.Millisecond
		finish(t, cfg, s)
		r := reports(cfg, s)["Slower"]
		if r.Verdict != c.want || !strings.Contains(r.Reason, c.reason) {
			t.Errorf("time for %d blocks: %v (%s); want %s, %s", c.blocks, r, r.Reason, c.want, c.reason)
		}
		if s.Spent > cfg.Budget {
			t.Errorf("it took %v of %v", s.Spent, cfg.Budget)
		}
	}
}

// TestBudgetOfTwo: what an interrupted run took is taken from the budget too.
func TestBudgetOfTwo(t *testing.T) {
	cfg, s := steady([]string{"X"}, func(*Subject, Side, uint64) float64 { return 1 })
	cfg.Budget = 8 * 4 * 45 * time.Millisecond
	s.Spent = cfg.Budget / 2
	finish(t, cfg, s)
	if n := len(s.Subjects[0].First); n != 4 || s.Spent != cfg.Budget {
		t.Errorf("%d blocks in the other half of a budget for 8, and %v of %v", n, s.Spent, cfg.Budget)
	}
}

// TestJudge: a FAIL takes evidence and size, and a PASS evidence of its own.
func TestJudge(t *testing.T) {
	r := defaultRule(30)
	for _, c := range []struct {
		t             Tally
		judge, second Verdict
	}{
		{Tally{N: 40, ForFail: 3000, ForPass: 1, Slowdown: 0.05}, Fail, Fail},
		{Tally{N: 40, ForFail: 1e9, ForPass: 1, Slowdown: 0.049}, Undecided, Undecided}, // surely slower, by little
		{Tally{N: 40, ForFail: 1e9, ForPass: 20, Slowdown: 0.049}, Pass, Pass},
		{Tally{N: 40, ForFail: 3000, ForPass: 20, Slowdown: 0.05}, Fail, Fail}, // slower by 5 %, not by 10: both are true
		{Tally{N: 40, ForFail: 2999, ForPass: 19, Slowdown: 0.5}, Undecided, Fail},
		{Tally{N: 40, ForFail: 19, ForPass: 19, Slowdown: 0.5}, Undecided, Undecided},
		{Tally{N: 200, ForFail: 19, ForPass: 19, Slowdown: 0.5}, Inconclusive, Inconclusive},
	} {
		if first, second := r.Judge(c.t), r.Confirm(c.t); first != c.judge || second != c.second {
			t.Errorf("%+v: %s, and to confirm %s; want %s and %s", c.t, first, second, c.judge, c.second)
		}
	}
}

// TestNoisyMachine: where every block is disturbed the run ends all the same, and
// says why it is inconclusive.
func TestNoisyMachine(t *testing.T) {
	cfg, s := steady([]string{"X"}, func(*Subject, Side, uint64) float64 { return 1 })
	slices := 0
	cfg.Slice = func(context.Context, *Subject, Side, uint64) (Slice, error) {
		slices++
		return Slice{Nanoseconds: 1, Disturbed: "others"}, nil
	}
	cfg.Rule.Blocks = 10
	finish(t, cfg, s)
	r := reports(cfg, s)["X"]
	if r.Verdict != Inconclusive || r.Dropped != 30 || slices != 30 {
		t.Errorf("%v, %d slices; want 30 blocks, each given up after a slice", r, slices)
	}
	// The same where a FAIL cannot be confirmed: it stands.
	slices = 0
	s.Subjects[0].First = nil
	for range 8 {
		s.Subjects[0].First = append(s.Subjects[0].First, blockOf(false, 1, 2, 2, 1))
	}
	cfg.Rule.Alpha = 0.1
	finish(t, cfg, s)
	if r := reports(cfg, s)["X"]; r.Verdict != Fail || slices != 30 || !strings.Contains(r.Reason, "neither confirm nor refute") {
		t.Errorf("%v (%s), %d slices; want a FAIL after 30 more", r, r.Reason, slices)
	}
}

// TestTies: results are printed with four digits, so sides may be equal. Such a block
// is evidence for nothing, or what never differs would be found slower.
func TestTies(t *testing.T) {
	r := defaultRule(1)
	limit := math.Log1p(2 * r.Threshold)
	if got := r.Tally([]float64{0, limit}); got.Slower != 1 || got.Tolerant != 1 {
		t.Errorf("%+v; want one block slower, one not slower by 10 %%", got)
	}
	if got := r.Tally([]float64{math.Log1p(1.9 * r.Threshold)}); got.Slower != 1 || got.Tolerant != 1 {
		t.Errorf("%+v; slower by 9.5 %% is slower, and not by 10 %%", got)
	}
}

// TestEstimate: one block that went wrong does not make a benchmark slower.
func TestEstimate(t *testing.T) {
	if got := defaultRule(1).Tally([]float64{0.01, 3, 0.02, 0.01, 0.02}).Slowdown; math.Abs(got-math.Expm1(0.02)) > 1e-12 {
		t.Errorf("slower by %v, want 0.02", got)
	}
}

// TestUnsaved: where nothing can be saved the run ends, and says so once.
func TestUnsaved(t *testing.T) {
	cfg, s := steady([]string{"X"}, func(*Subject, Side, uint64) float64 { return 1 })
	full := errors.New("no space left")
	cfg.Save = func(*State) error { return full }
	cfg.Rule.Alpha = 1e-9 // it goes on for longer than saveEvery
	cfg.Rule.Threshold = 1e-9
	if err := Run(t.Context(), cfg, s); !errors.Is(err, full) || err.Error() != full.Error() {
		t.Errorf("got %v", err)
	}
}

// TestOneSidedDisturbance: others disturb both sides alike. If it nearly always is B,
// the reason says so.
func TestOneSidedDisturbance(t *testing.T) {
	for _, of := range []Side{A, B} {
		cfg, s := steady([]string{"X"}, func(*Subject, Side, uint64) float64 { return 1 })
		cfg.Slice = func(_ context.Context, _ *Subject, side Side, _ uint64) (Slice, error) {
			slice := Slice{Nanoseconds: 1}
			if side == of {
				slice.Disturbed = "threads"
			}
			return slice, nil
		}
		cfg.Rule.Blocks = 10
		finish(t, cfg, s)
		r := reports(cfg, s)["X"]
		if r.Verdict != Inconclusive || strings.Contains(r.Reason, "30 of them while the working tree ran") != (of == B) {
			t.Errorf("all of side %d: %v (%s)", of, r, r.Reason)
		}
	}
}

// TestResume: a run that is interrupted, in the middle of a block, and goes on from
// its file comes to what an undisturbed one does.
func TestResume(t *testing.T) {
	names := []string{"Same", "Slower", "Other"}
	effect := func(b *Subject, side Side, _ uint64) float64 {
		if side == B && b.Bench == "BenchmarkSlower" {
			return 1.15
		}
		return 1
	}
	cfg, s := steady(names, effect)
	file := filepath.Join(t.TempDir(), "state.json")
	cfg.Save = func(s *State) error { return s.Save(file) }
	ctx, cancel := context.WithCancel(t.Context())
	inner, slices := cfg.Slice, 0
	cfg.Slice = func(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
		if slices++; slices == 42 {
			cancel()
			return Slice{}, ctx.Err()
		}
		return inner(ctx, b, side, layout)
	}
	if err := Run(ctx, cfg, s); !errors.Is(err, context.Canceled) {
		t.Fatalf("interrupted: %v", err)
	}
	again, err := LoadState(file)
	if err != nil || again == nil {
		t.Fatalf("%v, %v", again, err)
	}
	if !reflect.DeepEqual(again, s) {
		t.Errorf("what was saved differs:\n%+v\n%+v", again, s)
	}
	blocks := 0
	for _, b := range again.Subjects {
		blocks += len(b.First)
	}
	if blocks != 10 || again.Spent <= 0 {
		t.Errorf("%d blocks and %v after 41 slices, want 10", blocks, again.Spent)
	}
	finish(t, cfg, again)
	got := reports(cfg, again)
	if got["Same"].Verdict != Pass || got["Other"].Verdict != Pass || got["Slower"].Verdict != Fail {
		t.Errorf("%v", got)
	}
	for _, b := range again.Subjects { // no coin was thrown twice
		for i := range b.First {
			if b.First[i].Swapped != coin(cfg.Seed, b.ID(), first, i) {
				t.Errorf("%v: block %d has the coin of another", b.Benchmark, i)
			}
		}
	}
}

func TestLoadState(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{"cut.json": `{"schema": 1, "benchm`, "later.json": `{"schema": 99, "benchmarks": [{}]}`, "empty.json": `{"schema": 1}`} {
		testfile.Write(t, filepath.Join(dir, name), content)
		if s, err := LoadState(filepath.Join(dir, name)); s != nil || err != nil {
			t.Errorf("%s: %+v, %v; want a fresh start", name, s, err)
		}
	}
	if s, err := LoadState(filepath.Join(dir, "missing")); s != nil || err != nil {
		t.Errorf("no file: %+v, %v", s, err)
	}
	var refused *host.Error
	if err := (&State{}).Save(filepath.Join(dir, "cut.json", "x")); !errors.As(err, &refused) {
		t.Errorf("saved below a file: %v", err)
	}
}

func TestRuleCheck(t *testing.T) {
	for _, bad := range []Rule{
		{0, 0.01, 1, 200}, {1.5, 0.01, 1, 200}, {0.05, 0, 1, 200}, {0.05, 0.9, 1, 200}, {0.05, 0.01, 0, 200}, {0.05, 0.01, 1, 0}, {0.05, 0.01, 1, MostBlocks + 1},
		{0.05, 0.01, 30, 14}, {0.05, 0.5, 1, 6}, // nothing could be decided
	} {
		if bad.Check() == nil {
			t.Errorf("%+v is accepted", bad)
		}
	}
	for _, good := range []Rule{defaultRule(30), {0.05, 0.01, 30, 15}, {0.05, 0.5, 1, 7}} {
		if err := good.Check(); err != nil {
			t.Error(err)
		}
	}
	if defaultRule(30).FailAt() != 3000 {
		t.Errorf("a FAIL of 30 benchmarks takes %v, want 3000", defaultRule(30).FailAt())
	}
}
