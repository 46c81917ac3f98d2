package experiment

import (
	"context"
	"errors"
	"time"
)

// A Config specifies how to run the gate. [Run] does not modify it.
type Config struct {
	Rule   Rule
	Seed   uint64        // seeds the block orders and the order of benchmarks
	Budget time.Duration // approximate time limit, including the time spent before an interruption
	// Layouts are the seeds of the link orders (random code layouts) that the blocks of the first
	// phase use in turn. Confirm holds the seeds for the second phase, which retests each FAIL. The
	// two lists should differ, so that a slowdown caused only by a link order is not confirmed.
	Layouts, Confirm []uint64
	// Slice takes one sample of the benchmark in a new process, for the given side and link order. An
	// error ends the run, unless Slice has set b.Error.
	Slice func(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error)
	// Save, if it is not nil, is called periodically and at the end.
	Save func(*State) error
	// Progress, if it is not nil, is called after each block.
	Progress func(Progress)
	// Now is the clock for the budget, normally time.Now.
	Now func() time.Time

	// [Experiment.Config] sets these.
	longSlice     func(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error)
	calibrateLong func(ctx context.Context, b *Subject) error
	calibrate     func(ctx context.Context, b *Subject) error
	looked        func(Benchmark) (xs []float64, everyPair bool)
	amend         func(Report) Report // adds what the blocks cannot show
	tolerance     float64             // [Options.AllocTolerance]
	relink        bool                // see [Config.layout]
	accepted      []string            // see [Options.Accept]
}

// A State holds the progress of a run, so that it can resume after an interruption.
type State struct {
	Schema   int           `json:"schema"`
	Key      string        `json:"key"` // identifies the sources and settings; see [Experiment.Key]
	Seed     uint64        `json:"seed"`
	Spent    time.Duration `json:"spent_ns"`
	Subjects []*Subject    `json:"benchmarks"`
}

// StateSchema is the version of [State].
const StateSchema = 1

// A Subject is a benchmark with its calibration and the blocks measured so far.
type Subject struct {
	Benchmark
	Iterations int     `json:"iterations"` // iterations per process
	Usual      Usual   `json:"usual"`
	Untimed    string  `json:"untimed,omitempty"` // why the benchmark's time cannot be measured, or ""
	First      []Block `json:"first"`             // blocks of each phase, in the order of measurement
	Confirming []Block `json:"confirming,omitempty"`

	Error        string        `json:"error,omitempty"`        // why the benchmark cannot be compared, or ""
	Uncalibrated bool          `json:"uncalibrated,omitempty"` // the budget was too small to calibrate the benchmark
	Cost         time.Duration `json:"block_ns,omitempty"`     // expected duration of a block
	// ByTime lets package testing choose the iteration count of each process. Benchmarks that use
	// RunParallel need this, because package testing sizes their batches while it chooses the count.
	// Without it, contention on RunParallel's shared counter would dominate the time of a very short
	// loop body.
	ByTime bool `json:"by_time,omitempty"`
	// Gross is set if the working tree took at least three times as long as the base during
	// calibration. No block is dropped then, because external load cannot hide so large a difference.
	Gross bool `json:"gross,omitempty"`
	// Rounded is set if a profile has shown that allocation counts rise by one only because package
	// testing rounds them down.
	Rounded bool `json:"rounded,omitempty"`

	Long      LongSamples     `json:"long,omitzero"`
	Units     map[string]Unit `json:"units,omitempty"`     // the custom metrics that are judged
	Identical *[2]Slice       `json:"identical,omitempty"` // a sample of each side, if the benchmark passes by identity

	exposure exposure
	optional bool // see [Options.Optional]
}

// A Progress describes the latest block and how far the run has advanced.
type Progress struct {
	Report  Report // the current report for the benchmark
	Decided int    // number of benchmarks that have a verdict, and of all benchmarks
	Total   int
	Left    time.Duration // remaining budget
}

// mostDropped is how many of the blocks of a phase may be dropped for each that is
// allowed to count.
const mostDropped = 2

// saveEvery is how much work an interruption that gives no warning may cost.
const saveEvery = 2 * time.Second

// Run measures until every benchmark in the state has a verdict or the budget is spent. Benchmarks that
// look slower go first, and then the others are finished one by one. After an error, the state is as it
// was after the last complete block.
func Run(ctx context.Context, cfg *Config, s *State) error {
	began, before := cfg.Now(), s.Spent
	saved := began
	var unsaved error
	save := func() error {
		s.Spent = before + cfg.Now().Sub(began)
		if cfg.Save != nil {
			unsaved = cfg.Save(s)
		}
		return unsaved
	}
	err := cfg.rounds(ctx, s, func() (left time.Duration, err error) {
		now := cfg.Now()
		if now.Sub(saved) >= saveEvery {
			saved = now
			err = save()
		}
		return cfg.Budget - before - now.Sub(began), err
	})
	if unsaved != nil {
		return err // which says so; another try would say it twice
	}
	return errors.Join(err, save())
}

// rounds calls check before each block.
func (cfg *Config) rounds(ctx context.Context, s *State, check func() (time.Duration, error)) error {
	q := newQueue(cfg, s.Subjects)
	for {
		left, err := check()
		if err != nil || left <= 0 {
			return err
		}
		at := q.next(left)
		switch long := cfg.dueLong(s.Subjects, q.reports, left, at >= 0 && q.ranks[at].class < postponed); {
		case long >= 0:
			at, err = long, cfg.longBlock(ctx, s.Subjects[long], left)
		case at < 0:
			return nil
		case s.Subjects[at].Uncalibrated:
			if err = cfg.calibrate(ctx, s.Subjects[at]); s.Subjects[at].Uncalibrated {
				return err // the budget has ended
			}
		case !q.reports[at].needs.confirmation:
			err = cfg.block(ctx, s.Subjects[at], first)
		default:
			err = cfg.block(ctx, s.Subjects[at], confirmation)
		}
		if err != nil {
			return err
		}
		if q.update(at); cfg.Progress != nil {
			r := q.reports[at]
			if r.Verdict == Pass { // without long samples, allocations are judged only at the end
				r = cfg.Rule.final(s.Subjects[at], cfg.tolerance)
			}
			if cfg.amend != nil {
				r = cfg.amend(r)
			}
			cfg.Progress(Progress{Report: r, Decided: q.decided(), Total: len(s.Subjects), Left: left})
		}
	}
}

// longBlock adds a long block to b, unless calibration shows that it is needless or too long.
func (cfg *Config) longBlock(ctx context.Context, b *Subject, left time.Duration) error {
	if b.Long.Iterations == 0 {
		if err := cfg.calibrateLong(ctx, b); err != nil || b.Long.Needless || b.Long.Cost > left {
			return fatal(ctx, b, err)
		}
	}
	return cfg.block(ctx, b, longPhase)
}

// fatal returns the error of a sample if it ends the run, and not only the measurement of b.
func fatal(ctx context.Context, b *Subject, err error) error {
	if ctx.Err() != nil || b.Error != "" || errors.Is(err, errObstacle) {
		return ctx.Err()
	}
	return err
}

// block adds a block to b.
func (cfg *Config) block(ctx context.Context, b *Subject, phase phase) error {
	blocks, layouts, sample := &b.First, cfg.Layouts, cfg.Slice
	switch phase {
	case confirmation:
		blocks, layouts = &b.Confirming, cfg.Confirm
	case longPhase:
		blocks, sample = &b.Long.Blocks, cfg.longSlice
	}
	i := len(*blocks)
	block := Block{Swapped: coin(cfg.Seed, b.ID(), phase, i), Layout: cfg.layout(layouts, *blocks)}
	// External load does not change allocation counts, so a block that they need runs to its end.
	counting := phase == first && len(complete(*blocks)) < exactBlocks && allocatesMore(bySide(*blocks), cfg.tolerance)
	for k := range sliceCount {
		slice, err := sample(ctx, b, block.Side(k), block.Layout)
		if err != nil {
			return fatal(ctx, b, err)
		}
		block.Slices = append(block.Slices, slice)
		if slice.Disturbed != "" && !counting {
			break
		}
	}
	*blocks = append(*blocks, block)
	return nil
}
