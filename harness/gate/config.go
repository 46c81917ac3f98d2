package gate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"time"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/foreign"
	"xidlab/internal/format"
	"xidlab/variants"
)

// A Config says what to compare, and how. Start from [Defaults]. The help of xbench gate explains the fields that have
// the name of a flag.
type Config struct {
	Base string // the commit; a self-test has none
	Dir  string // a folder of the module; "" is the working directory

	// Packages have the benchmarks. Without them, the gate runs the workloads of xbench.
	Packages                 []string
	Bench, Skip, Tags, Setup string
	TestArgs                 []string

	Workloads []string           // nil stands for the default ones
	Variants  []variants.Variant // that run the workloads
	Named     bool               // the user has chosen the variants, so none is left out to save time
	Designs   []build.Design     // these run the workloads instead of Variants
	// Verify, if set, completes the entries of Designs once Setup has completed their sources.
	Verify func(context.Context) error
	Remedy string // the advice for a workload that fails
	Quick  bool   // fewer workloads and variants

	AllowNew, AllowRemoved           bool
	Accept                           []string
	HigherIsBetter                   map[string]bool // has the units of the custom metrics that are judged
	Threshold, AllocTolerance, Alpha float64         // fractions

	Budget, Slice, Long, Timeout       time.Duration
	Blocks, Layouts                    int
	Seed                               *uint64 // nil takes that of an interrupted run, or draws one
	Fresh, Disturbed, MeasureIdentical bool

	Threads []int // the values of GOMAXPROCS; nil stands for 1, and 2 where contention matters
	CPUs    int   // how many the machine has
	// Pin, if set, returns the CPUs for benchmarks of up to so many threads, the best last, and notes on them.
	Pin func(threads int) (cpus []int, notes []string, err error)

	Out, Log                          io.Writer // Out gets the result, and Log everything else
	JSON, Annotate                    bool
	JUnit, Summary, Samples, Profiles string // files and folders, or ""
	Stage                             func(what string)
	Progress                          func(line string, decided bool) // is called after each block

	Now func() time.Time
	// Pace, if set, replaces the clock of the blocks. It is called before each short sample, and returns its duration.
	Pace func() time.Duration

	selfTest bool
}

// Defaults returns the usual settings, and shows no progress.
func Defaults() Config {
	return Config{
		Threshold: experiment.DefaultThreshold, Alpha: experiment.DefaultAlpha, Blocks: experiment.DefaultBlocks,
		AllocTolerance: 0.01, Budget: 5 * time.Minute, Slice: 30 * time.Millisecond, Long: time.Second,
		Layouts: 4, // with fewer, over a twentieth of the slowdowns can pass
		CPUs:    1, Out: io.Discard, Log: io.Discard, Stage: func(string) {}, Progress: func(string, bool) {}, Now: time.Now,
	}
}

// options checks the config, and returns the experiment that it describes. It logs the notes.
func (c *Config) options(ctx context.Context) (o *experiment.Options, notes []string, err error) {
	o = &experiment.Options{
		Base: c.Base, Skip: c.Skip, Tags: c.Tags, Setup: c.Setup, TestArgs: c.TestArgs, Tests: map[string][]byte{},
		AllowNew: c.AllowNew, AllowRemoved: c.AllowRemoved, Accept: c.Accept, AllocTolerance: c.AllocTolerance,
		Rule:  experiment.Rule{Threshold: c.Threshold, Alpha: c.Alpha, Blocks: c.Blocks, Benchmarks: 1},
		Slice: c.Slice, Long: c.Long, Timeout: cmp.Or(c.Timeout, max(c.Budget/10, 5*time.Second)), Now: c.Now,
		Layouts: c.Layouts, Seed: *cmp.Or(c.Seed, new(rand.Uint64()>>1)), Disturbed: c.Disturbed,
		Identity: !c.MeasureIdentical, Reach: true, Better: map[string]experiment.Direction{},
		OnNote: c.note, Log: foreign.NewLog(c.Log),
	}
	if o.Dir = c.Dir; o.Dir == "" {
		if o.Dir, err = os.Getwd(); err != nil {
			return nil, nil, exit.EnvironmentError(err)
		}
	}
	for unit, higher := range c.HigherIsBetter {
		if o.Better[unit] = experiment.Lower; higher {
			o.Better[unit] = experiment.Higher
		}
	}
	if err := cmp.Or(o.Rule.Check(), c.chooseBenchmarks(ctx, o)); err != nil {
		return nil, nil, exit.UsageError(err)
	}
	if c.Skip != "" {
		if _, err := regexp.Compile(c.Skip); err != nil {
			return nil, nil, exit.UsageError(fmt.Errorf("-skip: %w", err))
		}
		notes = append(notes, fmt.Sprintf("benchmarks that match -skip %s are left out", c.Skip))
	}
	if c.Packages == nil && c.CPUs == 1 && c.Threads == nil {
		notes = append(notes, "only one CPU is available: benchmarks with two threads are left out, and the others share the CPU with xbench and all other processes")
	}
	if c.Pin != nil {
		most := o.ContentionCPUs
		for _, t := range o.Targets {
			most = max(most, t.CPUs)
		}
		cpus, onCPUs, err := c.Pin(most)
		if err != nil {
			return nil, nil, err
		}
		o.CPUs, notes = cpus, slices.Concat(notes, onCPUs)
	}
	for _, text := range notes {
		c.note(text)
	}
	return o, notes, nil
}

func (c *Config) note(text string) { fmt.Fprintln(c.Log, "note:", format.Line(text)) }
