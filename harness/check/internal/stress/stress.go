package stress

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/recorder"
	"xidlab/harness/check/internal/stamp"
	"xidlab/harness/check/script"
	"xidlab/harness/internal/workload"
	"xidlab/internal/format"
)

// A Config says what to stress, and for how long.
type Config struct {
	Name    string // the manager's display name
	Manager func() core.Manager
	Loads   []workload.Load
	Modes   []Mode
	Clocks  []*stamp.Clock // each recording picks one of these clocks at random
	Budget  time.Duration  // the time for recording and checking; it is extended if almost no operations have overlapped yet
	Seed    uint64

	// Recorded, if not nil, is called with each recording before the next one
	// begins. If it returns an error, the test ends.
	Recorded func(Cell, *history.History) error
	// Progress, if not nil, is called at the start of each recording.
	Progress func(done float64, what string)

	// Rounds, if positive, limits the run by the number of recordings instead of by
	// time, and Budget is ignored. Each load is recorded Rounds times in each mode. A
	// recording has two windows, and every worker takes Steps steps of the load in each
	// (at least one). A worker that needs more than a minute for them counts as blocked.
	Rounds, Steps int
	// Interleave runs all workers on one processor and switches between them at every
	// call and return. Operations then overlap on any machine, but never run in
	// parallel. Clocks, pinning and GC pressure are ignored. Use it with Rounds.
	Interleave bool
}

// A Cell is one recording: a load on a fresh manager, in one mode.
type Cell struct {
	Manager string
	Load    string
	Mode    Mode
	Clock   string // the clock's name
	Seed    uint64
}

// String describes c: "epoch, stress/guards, 2 workers, pinned, stamps by tsc, seed 7".
func (c Cell) String() string {
	return fmt.Sprintf("%s, %s, %v, stamps by %s, seed %d", c.Manager, c.Load, c.Mode, c.Clock, c.Seed)
}

// A Report is the result of a stress test.
type Report struct {
	Coverage
	Cells     int           // the number of recordings made
	Left      int           // combinations of load and mode skipped for lack of time
	Recording time.Duration // wall-clock time spent recording
	Judging   time.Duration
	Undecided int        // the number of results that the checker accepted without proof; see linear.Verdict
	Memory    int        // the most bytes preallocated for the logs of one recording
	Notes     []string   // deviations from the Config, with reasons
	Violation *Violation // the violation that ended the test, or nil
}

// A Violation is a breach of the contract, with the recording that shows it.
type Violation struct {
	Cell
	// Proof is the violation found in the history. If the history has no violation,
	// Proof describes another failure: a worker that blocked or panicked, a failed check
	// in the load itself, or an error that the contract does not allow. The name of the
	// history's manager then ends in ", which failed: " and the cause.
	Proof   *linear.Violation
	History *history.History // the whole recording, starting at the manager's first operation

	// Breach is set if the checker has found a wrong result during a call, and has ended that call. The history then
	// has a call without a return, although the manager has neither blocked nor panicked.
	Breach bool
}

// A recording is short, so that there are many, and ends on what can be kept in
// memory as one history.
const (
	mostOps  = 400_000                // of a recording
	mostTime = 400 * time.Millisecond // for a recording
	least    = 4 * time.Millisecond
	window   = 8 * time.Millisecond // at most, between two pauses of the workers
	patience = time.Minute          // with workers that do not come back: one may be starved
	grace    = time.Minute          // beyond the budget, if nothing would be proved

	setupPatience = time.Hour // a setup may make millions of calls
)

// limits of the logs, for each of so many workers.
func limits(workers int) recorder.Limits {
	ops := max(60_000/workers, 2_000) // a window for all
	return recorder.Limits{Ops: ops, Xids: 4 * ops}
}

// Run records and checks until the time is up or it finds a violation. Each
// round runs every load once in every mode. A violation is returned in the
// report, not as an error. An error means that ctx ended or that the environment
// does not support the configuration; the report then covers the work done so
// far.
//
// It changes GOMAXPROCS and the Go GC settings of the whole process while it
// runs.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	return runWith(ctx, cfg, linear.Check)
}

// runWith is Run with the given history checker. A test passes one that takes time on a fake clock.
func runWith(ctx context.Context, cfg Config, checker func(*history.History) *linear.Verdict) (*Report, error) {
	if cfg.Interleave {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
		cfg.Clocks = []*stamp.Clock{stamp.NewYieldingCounter()}
	}
	s := &stress{
		cfg: cfg, checker: checker, until: time.Now().Add(cfg.Budget), began: time.Now(),
		rep: &Report{}, unsupported: map[string]int{},
	}
	err := s.rounds(ctx)
	for _, m := range cfg.Modes {
		s.rep.Memory = max(s.rep.Memory, limits(m.Workers).Bytes(m.Workers+1))
	}
	for _, c := range cfg.Clocks {
		if err == nil {
			err = c.Verify()
		}
	}
	return s.rep, err
}

type stress struct {
	cfg          Config
	checker      func(*history.History) *linear.Verdict
	began, until time.Time
	rep          *Report
	unsupported  map[string]int // by load: the fewest workers with which it does not run
}

type pair struct {
	load workload.Load
	mode Mode
}

func (s *stress) counted() bool { return s.cfg.Rounds > 0 }

// done returns the share of the run that is over.
func (s *stress) done() float64 {
	if s.counted() {
		return float64(s.rep.Cells) / float64(s.cfg.Rounds*len(s.cfg.Loads)*len(s.cfg.Modes))
	}
	return min(1, time.Since(s.began).Seconds()/s.cfg.Budget.Seconds())
}

// left returns how much time there is. Where others have the CPUs, the workers may
// not have met: then there is some more.
func (s *stress) left() time.Duration {
	if s.counted() {
		return mostTime
	}
	if d := time.Until(s.until); d > 0 || !s.rep.Idle() {
		return d
	}
	return min(time.Until(s.until.Add(grace)), mostTime)
}

func (s *stress) rounds(ctx context.Context) error {
	rng := rand.New(rand.NewPCG(s.cfg.Seed, 0))
	unsupported := func(p pair) bool {
		least, ok := s.unsupported[p.load.Name()]
		return ok && p.mode.Workers >= least
	}
	for round := 0; s.left() > 0 && (!s.counted() || round < s.cfg.Rounds); round++ {
		pairs := slices.DeleteFunc(s.pairs(rng), unsupported)
		if len(pairs) == 0 {
			return nil
		}
		for i, p := range pairs {
			left := s.left()
			switch {
			case unsupported(p):
				continue
			case left <= 0:
				if round == 0 {
					s.rep.Left = len(pairs) - i
				}
				return nil
			}
			// In the first round all get their share; later ones may take longer.
			share := min(left, mostTime)
			if round == 0 && time.Now().Before(s.until) {
				share = min(share, max(s.recordingOf(left/time.Duration(len(pairs)-i)), least))
			}
			err := s.cell(ctx, p, s.cfg.Clocks[rng.IntN(len(s.cfg.Clocks))], rng.Uint64(), share)
			if errors.Is(err, workload.ErrUnsupported) {
				what := p.load.Name()
				if strings.HasPrefix(workload.Lacks(err), "room") {
					what += fmt.Sprintf(" with %d workers", p.mode.Workers)
				}
				if workload.Lacks(err) == format.PlainCalls {
					s.note("%s offers only sessions, so it skips the workloads that make plain calls; %s and %s make none",
						s.cfg.Name, script.SessionsOnly, script.SessionsVacuum)
				} else {
					s.note("%s does not run %s: %v", s.cfg.Name, what, err)
				}
				s.unsupported[p.load.Name()] = p.mode.Workers
				continue
			}
			if err != nil || s.rep.Violation != nil {
				return err
			}
		}
	}
	return nil
}

// pairs returns each load in each mode, in random order, but so that each load comes
// once before any comes twice.
func (s *stress) pairs(rng *rand.Rand) (pairs []pair) {
	modes := make([][]int, len(s.cfg.Loads))
	for i := range modes {
		modes[i] = rng.Perm(len(s.cfg.Modes))
	}
	for turn := range s.cfg.Modes {
		for _, i := range rng.Perm(len(s.cfg.Loads)) {
			pairs = append(pairs, pair{s.cfg.Loads[i], s.cfg.Modes[modes[i][turn]]})
		}
	}
	return pairs
}

// recordingOf returns how much of a time to record, so that what is recorded can be
// judged in the rest.
func (s *stress) recordingOf(d time.Duration) time.Duration {
	recording, all := s.rep.Recording, s.rep.Recording+s.rep.Judging
	if all == 0 {
		return d / 2
	}
	return time.Duration(float64(d) * float64(recording) / float64(all))
}

func (s *stress) note(format string, args ...any) {
	if n := fmt.Sprintf(format, args...); !slices.Contains(s.rep.Notes, n) {
		s.rep.Notes = append(s.rep.Notes, n)
	}
}

// cell makes one recording, and judges each of its windows before the next.
func (s *stress) cell(ctx context.Context, p pair, clock *stamp.Clock, seed uint64, share time.Duration) error {
	if s.cfg.Interleave {
		p.mode = Mode{Workers: p.mode.Workers}
	}
	at := Cell{s.cfg.Name, p.load.Name(), p.mode, clock.Name(), seed}
	if s.cfg.Progress != nil {
		s.cfg.Progress(s.done(), fmt.Sprintf("%s, %s, %v", at.Manager, at.Load, at.Mode))
	}
	all := &history.History{}
	cover := newCoverer()
	began := time.Now()
	c := &cell{
		load: p.load, mode: p.mode, clock: clock, manager: s.cfg.Manager, seed: seed,
		limits: limits(p.mode.Workers), interleave: s.cfg.Interleave,
	}
	if s.counted() {
		c.steps = max(s.cfg.Steps, 1)
		c.limits = recorder.Limits{} // the logs grow as needed
	}
	c.take = func(h *history.History) bool {
		all.Header = h.Header
		all.Manager = s.cfg.Name
		all.Ops = append(all.Ops, h.Ops...)
		cover.add(h)
		return len(all.Ops) < mostOps
	}
	err := c.record(ctx, share)
	if errors.Is(err, workload.ErrUnsupported) {
		return err
	}
	recorded := time.Now()
	verdict := s.checker(all)
	s.rep.Judging += time.Since(recorded)
	s.rep.Recording += recorded.Sub(began)
	s.rep.Cells++
	s.rep.Undecided += verdict.Undecided
	s.rep.Coverage.Add(cover.Coverage)
	var broke *brokenError
	proof := verdict.Violation
	if errors.As(err, &broke) && (proof == nil || c.garbled) {
		proof = noticed(broke, all, c.engine)
		all.Manager += format.FailedSuffix + format.Line(oneLine(broke))
	}
	if s.cfg.Recorded != nil {
		if err := s.cfg.Recorded(at, all); err != nil {
			return err
		}
	}
	if proof == nil {
		return err
	}
	s.rep.Violation = &Violation{at, proof, all, errors.Is(err, errBreach)}
	return nil
}

// noticed returns an error as a violation of the operations that have not
// returned. For an engine, the text names none of them, because they are its adapter's.
func noticed(err *brokenError, h *history.History, engine bool) *linear.Violation {
	v := &linear.Violation{Manager: h.Manager, Clock: h.Clock.String(), Text: oneLine(err)}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.IsPending() && !errors.Is(err, errBreach) {
			if len(v.Ops) == 0 && !engine {
				v.Text += fmt.Sprintf("; worker %d has not returned from %v", o.Worker, o)
			}
			v.Ops = append(v.Ops, linear.Operation{Index: i, Worker: int(o.Worker), Call: o.Call, Text: o.String()})
		}
	}
	v.Text += err.frames
	return v
}

// oneLine folds joined errors.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
