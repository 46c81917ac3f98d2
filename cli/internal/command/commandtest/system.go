package commandtest

import (
	"context"
	"runtime"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/harness/gate"
	"xidlab/harness/measure"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/predict"
	"xidlab/harness/predict/profile"
	"xidlab/internal/evidence"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
	"xidlab/internal/test/hosttest"
	"xidlab/internal/test/testsize"
)

// System is a machine with two CPUs on which the real runs end by count. They
// call midway once they have done some work; a test can interrupt them there.
func System(midway func(context.Context)) base.System {
	host := base.RealSystem()
	return base.System{
		Machine:       hosttest.Machine(2, 1),
		HardwareClock: func() error { return nil },

		Measure: func(ctx context.Context, cfg measure.Config) (*measure.Report, error) {
			cfg.Display = halfway{cfg.Display, func() { midway(ctx) }, map[string]bool{}}
			return host.Measure(ctx, cfg)
		},
		Simulator: formulaSimulator(midway),
		Published: publishedTrials,
		// One round for each second of the check.
		Check: func(ctx context.Context, cfg check.Config) (*check.Report, error) {
			cfg.Counts = &check.Counts{Rounds: max(int(cfg.Budget/time.Second), 1), Steps: 2, Commits: 100}
			steps := 0
			cfg.Progress = func(float64, string) {
				if steps++; steps == 2 {
					midway(ctx)
				}
			}
			return host.Check(ctx, cfg)
		},
		// One run for each 100 ms of the budget.
		Survey: func(ctx context.Context, cfg survey.Config) (*survey.Report, error) {
			if cfg.Runs = int(cfg.Budget/(100*time.Millisecond)) / len(cfg.Variants); cfg.Runs == 0 {
				cfg.Budget = 0
			}
			cfg.Progress = func(float64, string) { midway(ctx) }
			return host.Survey(ctx, cfg)
		},
		// A slice takes a minute, and so the state is saved before every block.
		Gate: func(ctx context.Context, cfg gate.Config) (*gate.Report, error) {
			done := 0
			cfg.Pace = func() time.Duration {
				if done++; done == 5 { // in the second block
					midway(ctx)
				}
				return time.Minute
			}
			return host.Gate(ctx, cfg)
		},
	}
}

// halfway calls midway before each sample of a case but its first.
type halfway struct {
	measure.Display
	midway func()
	begun  map[string]bool
}

func (h halfway) Left(left time.Duration, doing string) {
	if h.Display.Left(left, doing); !strings.Contains(doing, "/variant=") {
		return
	}
	// Quick runs use one P, until the run restores the setting. Each sample forces collections, and with two Ps
	// runtime.GC spins whenever the kernel has descheduled the sweeper.
	runtime.GOMAXPROCS(testsize.Pick(1, 2))
	if h.begun[doing] {
		h.midway()
	}
	h.begun[doing] = true
}

// formulaSimulator builds nothing. rwmutex is limited by its lock, sharded loses a commit on the
// workload rollback, no unit of the trace ends, readview has a busy lock above two cores,
// and the others scale from half the speed of rwmutex.
func formulaSimulator(midway func(context.Context)) func(context.Context, *base.Invocation, *base.SimulatorFlags) (*predict.Simulator, error) {
	run := func(ctx context.Context, jobs []job.Job) (outcomes []job.Outcome, _ error) {
		midway(ctx)
		for _, j := range jobs {
			o := job.Outcome{Result: machine.Result{Units: float64(j.Cores), Time: 100, Late: 1, Work: evidence.Work{Op: 1000}}}
			switch {
			case j.Variant == "epoch-tsc":
				o.Units, o.Readings = 2*o.Units, 2
			case j.Variant == "rwmutex":
				o.Units, o.Stalls = 1.9, []job.Stall{{Field: "<b>.mu", Transfers: 3.8, Time: 90 * float64(j.Cores)}}
			case j.Variant == "readview" && j.Cores > 2:
				o.Units, o.Blocked, o.Exclusive = 77.7, 0.9, 1e7
			case j.Workload == workloads.BuiltinTrace:
				o.Units = 0
			case j.Variant == "sharded" && j.Workload == "rollback":
				o.Failure = "lost a commit"
			}
			outcomes = append(outcomes, o)
		}
		return outcomes, ctx.Err()
	}
	return func(_ context.Context, inv *base.Invocation, f *base.SimulatorFlags) (*predict.Simulator, error) {
		return &predict.Simulator{Run: run, Known: base.DesignsOf(inv.Variants), Variants: flagset.Split(f.Variant), Close: func() {}}, nil
	}
}

// publishedTrials meets the targets with seed 1 only.
func publishedTrials(_ context.Context, seed uint64) ([]evidence.Trial, error) {
	p, err := profile.Load(evidence.TargetChip)
	return []evidence.Trial{{Machine: p, Cases: []evidence.Case{{Workload: "w", Threads: 8, Measured: 1e6, Predicted: 1.1e6 * float64(seed)}}}}, err
}
