package gate

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"xidlab/internal/format"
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
	// side does it when it is linked in that order. An error ends the run.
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
		blocks := 0
		for _, b := range s.Subjects {
			blocks += len(b.First) + len(b.Confirming)
		}
		rng := rand.New(rand.NewPCG(cfg.Seed, uint64(blocks)))
		for _, at := range rng.Perm(len(s.Subjects)) {
			b, r := s.Subjects[at], &reports[at]
			if r.Verdict != Undecided {
				continue
			}
			left, err := check()
			if err != nil || left <= 0 {
				return err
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

// A Report is what the blocks of a subject say.
type Report struct {
	Benchmark  `json:"benchmark"`
	Verdict    Verdict    `json:"verdict"`
	Reason     string     `json:"reason,omitempty"`
	First      Tally      `json:"first"`
	Confirming bool       `json:"confirming,omitempty"` // there is a second phase
	Confirmed  Tally      `json:"confirmed,omitzero"`
	Nanos      [2]float64 `json:"ns"`            // medians of the sides, of undisturbed blocks
	Dropped    int        `json:"dropped"`       // blocks
	DroppedB   int        `json:"dropped_b"`     // of these, those where a slice of B was disturbed
	Why        string     `json:"why,omitempty"` // the last one was dropped
	Exact      []Exact    `json:"exact,omitempty"`
}

// Report judges the blocks of b as far as there are any. Undecided is what could
// still be decided; see [Rule.Final].
func (r Rule) Report(b *Subject) Report {
	out := Report{Benchmark: b.Benchmark}
	if b.Untimed != "" {
		out.Verdict, out.Reason = Inconclusive, b.Untimed
		return out
	}
	out.First = r.Tally(out.clean(b.First))
	out.Verdict = r.Judge(out.First)
	if len(b.First) >= r.Blocks*(1+mostDropped) && out.Verdict == Undecided {
		out.Verdict = Inconclusive
	}
	if out.Verdict == Inconclusive {
		out.Reason = fmt.Sprintf("neither conclusion after %d blocks", out.First.N) + r.disturbed(&out, b)
	}
	if out.Verdict != Fail {
		return out
	}
	out.Confirming = true
	out.Confirmed = r.Tally(out.clean(b.Confirming))
	switch v := r.Confirm(out.Confirmed); {
	case v == Fail:
		out.Reason = fmt.Sprintf("%s slower, confirmed: %s", format.Percent(out.First.Slowdown), format.Percent(out.Confirmed.Slowdown))
	case v == Pass:
		out.Verdict, out.Reason = Inconclusive, fmt.Sprintf("%s slower at first, but not in blocks of its own: %s", format.Percent(out.First.Slowdown), signed(out.Confirmed.Slowdown))
	case v == Inconclusive || len(b.Confirming) >= r.Blocks*(1+mostDropped):
		out.Reason = fmt.Sprintf("%s slower; %d more blocks neither confirm nor refute it", format.Percent(out.First.Slowdown), out.Confirmed.N)
	default:
		out.Verdict = Undecided
	}
	return out
}

// Final is Report when there will be no more blocks. What is undecided is
// inconclusive; a FAIL that was not confirmed in time stands, as the confirmation
// may only refute it. What allocates more fails, whatever its time.
func (r Rule) Final(b *Subject) Report {
	out := r.Report(b)
	switch {
	case out.Verdict != Undecided:
	case out.Confirming:
		out.Verdict, out.Reason = Fail, fmt.Sprintf("%s slower; no time was left to confirm it", format.Percent(out.First.Slowdown))
	default:
		out.Verdict = Inconclusive
		out.Reason = fmt.Sprintf("time up after %d blocks", out.First.N) + r.disturbed(&out, b)
	}
	out.Exact = Exacts(slices.Concat(b.First, b.Confirming))
	for _, e := range out.Exact {
		if e.Grew {
			if out.Verdict != Fail {
				out.Reason = ""
			} else if out.Reason != "" {
				out.Reason += "; "
			}
			out.Verdict = Fail
			out.Reason += e.String()
		}
	}
	return out
}

// disturbed says why there are so few blocks, if most were dropped. Other work
// disturbs both sides alike: which of them it was is a fair coin, thrown with that of
// the block. If it nearly always was B, what B does is what disturbs it.
func (r Rule) disturbed(out *Report, b *Subject) string {
	if 2*out.Dropped <= len(b.First) {
		return ""
	}
	text := fmt.Sprintf(", %d disturbed (%s)", out.Dropped, out.Why)
	if Evidence(out.DroppedB, out.Dropped) >= r.FailAt() {
		text += fmt.Sprintf(", %d of them in the working tree's turn: it may do so itself, look at it", out.DroppedB)
	}
	return text
}

// clean returns the x of undisturbed blocks, and notes what it sees.
func (r *Report) clean(blocks []Block) (xs []float64) {
	var times [2][]float64
	for i := range blocks {
		b := &blocks[i]
		if why := b.Disturbed(); why != "" {
			r.Dropped++
			r.Why = why
			if b.Side(slices.IndexFunc(b.Slices, func(s Slice) bool { return s.Disturbed != "" })) == B {
				r.DroppedB++
			}
			continue
		}
		xs = append(xs, b.X())
		for k, s := range b.Slices {
			times[b.Side(k)] = append(times[b.Side(k)], s.Nanoseconds)
		}
	}
	if len(xs) > 0 {
		r.Nanos = [2]float64{median(times[A]), median(times[B])}
	}
	return xs
}

func signed(share float64) string { return fmt.Sprintf("%+.1f %%", 100*share) }

// Overall is the verdict of a run: the worst of its benchmarks'.
func Overall(reports []Report) Verdict {
	worst := Pass
	for _, r := range reports {
		switch {
		case r.Verdict == Fail:
			return Fail
		case r.Verdict != Pass:
			worst = Inconclusive
		}
	}
	return worst
}
