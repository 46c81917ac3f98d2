package command

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"xidlab/cli/internal/endure"
	"xidlab/harness"
	"xidlab/harness/gate"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/harness/survey"
	"xidlab/internal/test/testsize"
)

// A stepClock advances by 250 µs on every read, so a slice is a fixed number of steps.
type stepClock struct{ ns atomic.Int64 }

func (*stepClock) Name() string                    { return "monotonic" }
func (c *stepClock) Now() int64                    { return c.ns.Add(250_000) }
func (*stepClock) Nanoseconds(ticks int64) float64 { return float64(ticks) }
func (*stepClock) Overhead() int64                 { return 0 }

// testSystem is a machine with two CPUs on which the real runs end by count. They
// call midway once they have done some work; a test can interrupt them there.
func testSystem(midway func(context.Context)) system {
	host := realSystem()
	return system{
		topology: func() pin.Topology { return pin.Topology{CPUs: []pin.CPU{{ID: 0}, {ID: 1, Core: 1}}} },
		tryPins:  func([]int) error { return nil },
		clock:    func() pin.Clock { return new(stepClock) },
		now:      func() time.Time { return time.Time{} },
		sleep:    func(time.Duration) {},

		hardwareClock: func() error { return nil },

		measure: func(ctx context.Context, cfg harness.Config, rec *result.Recorder) ([]string, error) {
			show := cfg.Progress
			cfg.Progress = func(at harness.Progress) {
				show(at)
				if at.Done == at.Total/2 {
					midway(ctx)
				}
			}
			// Quick runs use one P. Each sample forces collections, and with two Ps runtime.GC
			// spins whenever the kernel has descheduled the sweeper.
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(testsize.Pick(1, 2)))
			return host.measure(ctx, cfg, rec)
		},
		watchLoad: func() func() bool { return func() bool { return false } },
		endure: func(ctx context.Context, cfg endure.Config) (result.Endurance, error) {
			midway(ctx)
			return host.endure(ctx, cfg)
		},
		simulator: formulaSimulator(midway),
		published: publishedTrials,
		// One round for each second of the budget.
		stress: func(ctx context.Context, cfg stress.Config) (*stress.Report, error) {
			cfg.Rounds, cfg.Steps, cfg.Interleave = max(int(cfg.Budget/time.Second), 1), 2, true
			recordings := 0
			cfg.Progress = func(float64, string) {
				if recordings++; recordings == 2 {
					midway(ctx)
				}
			}
			return host.stress(ctx, cfg)
		},
		// One run for each 100 ms of the budget.
		survey: func(ctx context.Context, cfg survey.Config) (*survey.Report, error) {
			counted, stop := context.WithCancel(ctx)
			defer stop()
			runs := cfg.Budget / (100 * time.Millisecond)
			cfg.Budget = runs * time.Hour
			cfg.Progress = func(float64, string) {
				midway(ctx)
				if runs--; runs == 0 {
					stop()
				}
			}
			r, _ := host.survey(counted, cfg) // its only error is the context's
			return r, ctx.Err()
		},
		// A slice takes a minute, and so the state is saved before every block.
		gate: func(ctx context.Context, cfg *gate.Config, s *gate.State) error {
			slice, done := cfg.Slice, int64(0)
			cfg.Now = func() time.Time { return time.Unix(60*done, 0) }
			cfg.Slice = func(ctx context.Context, b *gate.Subject, side gate.Side, layout uint64) (gate.Slice, error) {
				if done++; done == 5 { // in the second block
					midway(ctx)
				}
				return slice(ctx, b, side, layout)
			}
			return host.gate(ctx, cfg, s)
		},
	}
}
