package measure

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"xidlab/harness/check"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/fitness"
	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A Config says what to measure. Each option has the meaning of its flag of xbench run, which errors name. An option
// that is nil gets its default.
type Config struct {
	Variants    []variants.Variant
	OwnVariants bool             // the user has selected them
	Omitted     int              // the built-in variants that the default selection leaves out
	Designs     evidence.Designs // describes at least the Variants
	Baseline    string           // one of the Variants, or ""

	Workloads      []string
	Trace, Pace    string
	Rates          []float64 // ascending
	Costs, Explain bool      // Costs chooses the workloads and the threads itself

	Quick    bool
	Duration *time.Duration
	Slices   int
	Seed     uint64
	Threads  []int  // ascending
	CPUs     []int  // some of those that the Machine allows
	Pinned   []bool // each is a mode
	GC       []string

	Endure                      *time.Duration // 0 skips the stage
	Goroutines, MemoryCap, Rows *int
	Store                       *bool

	Dir     string           // gets a folder for the machine, with the result file
	Command []string         // for that file
	Resume  *result.Recorder // an interrupted run of the same options, or nil

	Machine host.Machine
	// Recording returns how to check the variants of the run in a file. If it is nil, they are not checked.
	Recording func(top pin.Topology, file string) (check.Config, error)
	Check     func(context.Context, check.Config) (*check.Report, error)
	// Judge returns the run with the exclusions that the evidence beside its file demands.
	Judge   func(r *measured.Run, file string) *measured.Run
	Display Display
}

// A Display shows how far a run has come. Notes and violations are written to it.
type Display interface {
	io.Writer
	// Left says how long the whole run will still take, and what it is doing.
	Left(left time.Duration, doing string)
	Clear()
}

// A Report is the result of [Run].
type Report struct {
	File       *result.Recorder
	Unmeasured []string // a sentence for each of the user's variants that has skipped every case
}

// Run measures the variants. It returns a report as soon as there is a result file, also beside an error. The error
// wraps [exit.ErrBroken] if a variant has violated the contract, and that of ctx after an interruption.
//
// It changes GOMAXPROCS, the CPUs and the settings of the Go GC for the whole process while it runs.
func Run(ctx context.Context, c Config) (*Report, error) {
	p, err := configure(&c)
	if err != nil {
		return nil, err
	}
	s := &stagedRun{Config: &c, plan: p, rec: c.Resume, measure: sample.Measure, endure: endure.Run}
	return s.run(ctx)
}

// Defaults returns the Duration and the Rows of a full run. For their help, it also describes the defaults of the four
// options that depend on others.
func Defaults() (usual Config, duration, endure, goroutines, rows string) {
	usual = Config{Duration: new(time.Duration), Rows: new(oltp.DefaultRows)}
	return usual, fmt.Sprintf("what keeps a default run within a minute, and more with -variant;\n\tup to %v for selected "+
			"workloads, plus %v per -threads entry\n\tafter the second, or %v with -quick; with -costs %v, with both %v,\n\twith -pace %v",
			usualDuration, threadCountDuration, quickDuration, costsDuration, quickCostsDuration, pacedDuration),
		fmt.Sprintf("%v; with -quick %v", endurance, quickEndurance),
		fmt.Sprintf("%d for each CPU, at least %d", goroutinesPerCPU, leastGoroutines),
		fmt.Sprintf("%d; with -quick %d", oltp.DefaultRows, quickRows)
}

// Fitness finds the problems of a machine for benchmarking. It watches the load for a second.
func Fitness(m host.Machine) fitness.Findings {
	top := m.Topology()
	return fitness.Check(fitness.Machine{Root: os.DirFS("/"), Topology: top, PinErr: m.TryPins(top.Order()),
		Env: host.ReadEnv(top, m.Clock()), Pause: func() { m.Sleep(time.Second) }})
}

// named reports whether the user has selected the workloads.
func (c *Config) named() bool {
	return c.Workloads != nil && !slices.Equal(c.Workloads, []string{workloads.Every}) || c.Trace != ""
}

// full reports whether the run has all stages unless an option skips one.
func (c *Config) full() bool {
	return !c.named() && !c.Costs && cmp.Or(c.Pace, workloads.PaceMax) == workloads.PaceMax
}

// brief reports whether such a run has only the microbenchmarks of its slides.
func (c *Config) brief() bool { return c.full() && c.Workloads == nil }

// asks reports whether the user has asked for the mode with or without pinning.
func (c *Config) asks(pinned bool) bool { return slices.Contains(c.Pinned, pinned) }

// or returns the value of an option, or its default.
func or[T any](option *T, otherwise T) T {
	if option != nil {
		return *option
	}
	return otherwise
}
