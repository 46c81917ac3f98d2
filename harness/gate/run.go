package gate

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"
)

// A Config says how a run is done. It is not changed.
type Config struct {
	Rule   Rule
	Seed   uint64        // of the coins, and of the order of benchmarks
	Budget time.Duration // about how long it may take, what it took before an interruption included
	// Layouts are the seeds of link orders that blocks of the first phase use in
	// turn; Confirm are those of confirmations, which should be others: a slowdown
	// that comes with a link order is none of the code's.
	Layouts, Confirm []uint64
	// Slice does the work of the benchmark once, in a process of its own, as that
	// side does it when it is linked in that order. An error ends the run,
	// unless Slice has set the Error of b.
	Slice func(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error)
	// Prepare, if it is not nil, is called before the first block of a
	// confirmation.
	Prepare func(ctx context.Context) error
	// Save, if it is not nil, is called now and then, and at the end.
	Save func(*State) error
	// Progress, if it is not nil, is called after each block.
	Progress func(Progress)
	// Now is the clock of the budget: time.Now.
	Now func() time.Time
}

// A State is all that a run has come to: enough to go on after an interruption.
type State struct {
	Schema   int           `json:"schema"`
	Key      string        `json:"key"` // of what is measured, and how
	Seed     uint64        `json:"seed"`
	Spent    time.Duration `json:"spent_ns"`
	Subjects []*Subject    `json:"benchmarks"`
}

// StateSchema is the version of [State].
const StateSchema = 1

// A Subject is a benchmark on its way to a verdict.
type Subject struct {
	Benchmark
	Iterations int     `json:"iterations"` // of each process
	Usual      Usual   `json:"usual"`
	Untimed    string  `json:"untimed,omitempty"` // why its time cannot be measured, or ""
	First      []Block `json:"first"`             // in the order of time
	Confirming []Block `json:"confirming,omitempty"`

	Error        string        `json:"error,omitempty"`        // why it cannot be compared, or ""
	Uncalibrated bool          `json:"uncalibrated,omitempty"` // the budget was too small for it
	Cost         time.Duration `json:"block_ns,omitempty"`     // expected duration of a block
	// ByTime lets package testing choose the iterations of each process. RunParallel
	// needs that to size its batches; otherwise its shared counter outweighs a tiny body.
	ByTime bool `json:"by_time,omitempty"`
	// Gross is set if the working tree took three times as long in calibration. No block
	// is dropped then: external load does not hide such a difference.
	Gross bool `json:"gross,omitempty"`
}

// A Progress is the last block, and how far the run has come.
type Progress struct {
	Subject *Subject
	Report  Report // of the subject
	Decided int    // subjects
	Total   int
	Left    time.Duration // of the budget
}

// mostDropped is how many of the blocks of a phase may be dropped for each that is
// allowed to count.
const mostDropped = 2

// saveEvery is how much work an interruption that gives no warning may cost.
const saveEvery = 2 * time.Second

// Run measures until every benchmark of the state has its verdict or the budget is
// spent. Blocks go round: who is decided drops out, and the time is spent on the
// others. An error leaves the state as it was after the last whole block.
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
	prepared := false
	decided := 0
	reports := make([]Report, len(s.Subjects))
	for i, b := range s.Subjects {
		reports[i] = cfg.Rule.Report(b)
		if reports[i].Verdict != Undecided {
			decided++
		}
	}
	for decided < len(s.Subjects) {
		left, err := check()
		due := cfg.due(s.Subjects, reports, left)
		if err != nil || !slices.Contains(due, true) {
			return err
		}
		blocks := 0
		for _, b := range s.Subjects {
			blocks += len(b.First) + len(b.Confirming)
		}
		rng := rand.New(rand.NewPCG(cfg.Seed, uint64(blocks)))
		for _, at := range rng.Perm(len(s.Subjects)) {
			b, r := s.Subjects[at], &reports[at]
			if !due[at] {
				continue
			}
			left, err := check()
			if err != nil || left <= 0 {
				return err
			}
			if b.Cost > left {
				continue
			}
			if r.Confirming && !prepared && cfg.Prepare != nil {
				if err := cfg.Prepare(ctx); err != nil {
					return err
				}
			}
			prepared = prepared || r.Confirming
			if err := cfg.block(ctx, b, r.Confirming); err != nil {
				return err
			}
			*r = cfg.Rule.Report(b)
			if r.Verdict != Undecided {
				decided++
			}
			if cfg.Progress != nil {
				cfg.Progress(Progress{Subject: b, Report: *r, Decided: decided, Total: len(s.Subjects), Left: left})
			}
		}
	}
	return nil
}

// block adds a block to b.
func (cfg *Config) block(ctx context.Context, b *Subject, confirming bool) error {
	phase, blocks, layouts := first, &b.First, cfg.Layouts
	if confirming {
		phase, blocks, layouts = confirmation, &b.Confirming, cfg.Confirm
	}
	i := len(*blocks)
	block := Block{Swapped: coin(cfg.Seed, b.ID(), phase, i), Layout: layouts[i%len(layouts)]}
	for k := range sliceCount {
		slice, err := cfg.Slice(ctx, b, block.Side(k), block.Layout)
		if err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if b.Error != "" {
				return nil
			}
			return err
		}
		block.Slices = append(block.Slices, slice)
		if slice.Disturbed != "" {
			break
		}
	}
	*blocks = append(*blocks, block)
	return nil
}
