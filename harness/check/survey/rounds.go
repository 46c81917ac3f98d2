package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stack"
)

// allLevels lists the store's isolation levels, weakest first.
var allLevels = []mvcc.Level{mvcc.ReadCommitted, mvcc.Snapshot, mvcc.Serializable}

// judged returns the level of package isolation that corresponds to a level of the store.
func judged(l mvcc.Level) isolation.Level {
	return [...]isolation.Level{isolation.ReadCommitted, isolation.SnapshotIsolation, isolation.Serializable}[l]
}

// shows returns the phenomenon that a level allows and the stronger levels forbid. A survey of the
// level is vacuous (it proves nothing) unless that phenomenon occurs. Shows returns false for the
// strongest level.
func shows(l mvcc.Level) (isolation.Phenomenon, bool) {
	switch l {
	case mvcc.ReadCommitted:
		return isolation.LostUpdate, true
	case mvcc.Snapshot:
		return isolation.G2, true
	}
	return 0, false
}

// A subject says what to survey.
type subject struct {
	Name      string
	Managers  []func() core.Manager // configurations of one design; the seed selects one for each run
	Levels    []mvcc.Level
	Workloads []levels.Workload
	Seed      uint64        // seed of the first round; later rounds increment it
	Budget    time.Duration // time limit; extended while a level has not shown its expected anomaly
	Runs      int           // if positive, it is the limit instead

	// Progress, if not nil, is called for each run with the fraction of the budget spent and a
	// description of the run.
	Progress func(done float64, what string)
}

// txns is how many attempts of transactions a run has. It is part of what a seed
// means.
const txns = 1000

// grace is how much longer a survey takes that would prove nothing, as where others have
// the CPUs.
const grace = time.Minute

// A tally holds the results of one isolation level.
type tally struct {
	Level     mvcc.Level
	Runs      int
	Committed int // committed transactions
	Conflicts int // transactions aborted by a write conflict or a duplicate key
	Refused   int // transactions aborted by a serialization failure
	Ops       int // operations of all transactions, committed or not

	// Shown has one example of each kind of anomaly, in the order of the phenomena. Its Count is the
	// number of runs that showed that kind.
	Shown []isolation.Anomaly

	Skipped     []string // the workloads that need a capability which the manager lacks
	Unsupported bool     // every workload that was tried was skipped
}

// show counts an anomaly that a run showed.
func (t *tally) show(a isolation.Anomaly) {
	a.Count = 1
	i, found := slices.BinarySearchFunc(t.Shown, a, func(x, y isolation.Anomaly) int {
		return cmp.Or(cmp.Compare(x.Phenomenon, y.Phenomenon), cmp.Compare(x.Name(), y.Name()))
	})
	if found {
		t.Shown[i].Count++
		return
	}
	t.Shown = slices.Insert(t.Shown, i, a)
}

// A violation describes a failed run. Either the run showed an anomaly that its isolation level
// forbids, or the manager or store broke its contract in a way that was detected without checking
// the history.
type violation struct {
	Name     string // the variant's name
	Level    mvcc.Level
	Workload string
	Seed     uint64
	Small    bool // the run used a manager other than the first of subject.Managers
	Parallel bool // workers ran as goroutines, so the seed may not reproduce the violation
	Hints    bool // the store used the manager's CSNs; see [mvcc.Options]

	Verdict   *isolation.Verdict  // nil if the violation is an error rather than an anomaly
	Forbidden []isolation.Anomaly // the forbidden anomalies in Verdict
	Err       error
}

// findings are the result of a survey.
type findings struct {
	Name      string
	Tallies   []tally
	Violation *violation // nil if no violation was found
	Left      int        // runs that were skipped because time ran out during the first round
}

// Blind returns the supported levels whose check was vacuous: they did not run, or their expected anomaly did not occur.
func (r *findings) Blind() (blind []mvcc.Level) {
	for i := range r.Tallies {
		t := &r.Tallies[i]
		p, has := shows(t.Level)
		if !t.Unsupported && t.Runs == 0 || has && !t.Unsupported && !slices.ContainsFunc(t.Shown, func(a isolation.Anomaly) bool { return a.Phenomenon == p && !a.RealTime }) {
			blind = append(blind, t.Level)
		}
	}
	return blind
}

// Unsupported reports whether nothing could be run, because every combination of level and
// workload needs a capability that the manager lacks.
func (r *findings) Unsupported() bool {
	return r.Left == 0 && !slices.ContainsFunc(r.Tallies, func(t tally) bool { return !t.Unsupported })
}

// survey repeats rounds until the budget is spent or a violation is found. A round runs every combination
// of level, workload and mode. On a [core.Sequencer] or a [core.GuardLister], it
// repeats one of the two modes with hints.
// If the context ends, survey returns its error and the report so far.
func survey(ctx context.Context, cfg subject) (*findings, error) {
	r := &findings{Name: cfg.Name}
	for _, l := range cfg.Levels {
		r.Tallies = append(r.Tallies, tally{Level: l})
	}
	began := time.Now()
	perRound := 2 * len(cfg.Levels) * len(cfg.Workloads)
	for round := 0; ; round++ {
		n := 0
		for _, w := range cfg.Workloads {
			for i := range r.Tallies {
				for _, parallel := range []bool{false, true} {
					took := time.Since(began)
					spent := min(float64(took)/float64(cfg.Budget), 1)
					begun := round > 0 || n > 0
					if cfg.Runs > 0 && round*perRound+n == cfg.Runs {
						return r, ctx.Err()
					}
					late := cfg.Budget <= 0 || spent == 1 && !(begun && took < cfg.Budget+grace && r.Blind() != nil)
					if late && cfg.Runs == 0 {
						if round == 0 {
							r.Left = perRound - n
						}
						return r, nil
					}
					n++
					if err := ctx.Err(); err != nil {
						return r, err
					}
					seed := cfg.Seed + uint64(round)
					size := sizeOf(seed, len(cfg.Managers))
					v := &violation{Name: cfg.Name, Level: cfg.Levels[i], Workload: w.Name, Seed: seed, Small: size != 0, Parallel: parallel}
					if cfg.Progress != nil {
						cfg.Progress(spent, fmt.Sprintf("%s, %s at %v", cfg.Name, w.Name, v.Level))
					}
					if v.fails(cfg.Managers[size], w, &r.Tallies[i]) {
						r.Violation = v
						return r, nil
					}
				}
			}
		}
		if r.Unsupported() {
			return r, nil
		}
	}
}

// sizeOf returns which of n managers a run has. The seed decides, and nothing else,
// so that a survey which begins with that seed runs it again.
func sizeOf(seed uint64, n int) int { return int((seed + 1) % uint64(n)) }

// patience is how long one run may take.
const patience = 10 * time.Minute

// fails runs one combination without hints, and then perhaps with them. Two seeds in a row give hints to the same
// mode, so that each mode gets them on both sizes of a variant.
func (v *violation) fails(open func() core.Manager, w levels.Workload, t *tally) bool {
	m := open()
	again := (core.SequencerOf(m) != nil || core.GuardListerOf(m) != nil) && v.Parallel == (v.Seed/2%2 == 1)
	if v.run(m, w, t); again && v.Err == nil && v.Forbidden == nil {
		v.Hints, v.Verdict = true, nil
		v.run(open(), w, t)
	}
	return v.Err != nil || v.Forbidden != nil
}

// run makes one run, judges it, and counts what it showed.
func (v *violation) run(m core.Manager, w levels.Workload, t *tally) {
	defer lifecycle.Close(m)
	_, retains := m.(core.Retainer) // only a handover needs it, not the level
	var res *levels.Result
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		res, err = levels.Run(m, levels.Config{Workload: w, Level: v.Level, Txns: txns, Seed: v.Seed,
			Parallel: v.Parallel, Handover: retains, Hints: v.Hints})
	}()
	if blocked := stack.Await(context.Background(), done, patience, nil); blocked != "" {
		v.Err = errors.New(blocked)
		return
	}
	skipped := errors.Is(err, errors.ErrUnsupported)
	t.Unsupported = skipped && t.Runs == 0
	if skipped {
		if !slices.Contains(t.Skipped, w.Name) {
			t.Skipped = append(t.Skipped, w.Name)
		}
		return
	}
	if err != nil {
		v.Err = err
		return
	}
	v.Verdict, v.Err = isolation.Check(&res.History)
	if v.Err != nil {
		return
	}
	t.Runs++
	t.Committed += res.Committed
	t.Conflicts += res.Conflicts + res.Duplicates
	t.Refused += len(res.Refused)
	t.Ops += v.Verdict.Ops
	for _, a := range v.Verdict.Anomalies {
		t.show(a)
	}
	v.Forbidden = v.Verdict.Forbidden(true)
}
