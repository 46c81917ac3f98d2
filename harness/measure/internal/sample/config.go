package sample

import (
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A Config specifies what to measure. [Measure] does not modify it.
//
// A workload with a method Reusable() is set up once for all samples of a case. One with a method
// LongSamples() gets the longer samples of a case with more threads than CPUs. If a method FixedWorkers() int
// returns a positive number, that replaces Threads for its workload. If a method Hold() time.Duration does, each
// sample of its throughput lasts at least so long, unless it reaches MemoryCap. If a method Work() time.Duration gives
// the CPU time of a step, the samples of more workers than CPUs last for several steps of each.
type Config struct {
	Variants []variants.Variant // the variants to measure; results are in the same order
	Loads    []workload.Load    // a variant skips the workloads that it does not support
	Threads  []int              // numbers of workers, each at least 1
	CPUs     []int              // CPUs for pinned workers, best first; worker i runs on CPUs[i % len(CPUs)]
	Modes    []Mode             // reference cases run in the first mode; latencies are sampled in the first and in the headline mode (see Budget)
	Seed     uint64             // seeds the workloads and the order of samples

	// Budget is the approximate total time. It determines the number and length of the samples. Both
	// have limits, so a run with few benchmark cases may end early, and a run with very many may
	// exceed the budget. Most of the time goes to the lowest and highest thread counts in the headline
	// mode, which is the mode that best represents a server (see [measured.ModeRank]).
	Budget time.Duration
	// Wanted, if not nil, reports whether to measure a variant on a workload at a thread count. The
	// reference cases are always measured.
	Wanted func(variant, load string, threads int) bool
	// MinRounds, if not 0, is the minimum number of rounds, in place of what a confidence interval needs.
	MinRounds int
	// Into, if not nil, selects a list of the stages for the cases. Measure replaces that list, and adds no reference
	// cases. These cases get response times at each of Rates, but no closed loop and no latencies of calls. Each
	// quantile of these times is the median of that quantile in the samples.
	Into func(*measured.Stages) *[]measured.Row
	// Facts, if not nil, describes a workload for its rows.
	Facts func(workload.Load) measured.RowFacts
	// MemoryCap is the growth of the live heap, in bytes, that ends a sample of a workload with a hold. The default
	// is 1 GiB. The memory limit of the process can end such a sample earlier.
	MemoryCap int64

	// Untimed turns latency sampling off.
	Untimed bool
	// CheckPinning adds a caveat to the run if a pinned headline mode slows a variant that waits.
	CheckPinning bool
	// MayUnpin lets that check make the headline mode an unpinned one; see [measured.Stages.Unpinned].
	MayUnpin bool
	unpinned bool

	// ReadReferences adds the single-threaded reference cases that serve as the baseline for the cost
	// of read operations.
	ReadReferences bool
	// Explained makes Measure read a manager's internal counters, if it has any, before and after each
	// sample.
	Explained bool
	// Slices, if not 0, is the number of samples per benchmark case.
	Slices int
	// Paced means that the workloads follow a schedule instead of running at full speed. Samples are
	// then few and as long as the budget permits, to cover much of a trace, and latency sampling times
	// every call.
	Paced bool

	// Rates are target rates, in units of work per second over all workers. Response times are
	// measured in the first mode, at each rate and in a closed loop. See [measured.Response].
	Rates []float64
	// ResponseSamples, if not 0, adds response times in the headline mode at the highest thread count. These cases
	// get so many samples at each rate, and keep [measured.Response.Samples].
	ResponseSamples int

	Clock    pin.Clock      // the clock that times the measurement windows and latencies
	Counted  bool           // Clock counts steps, so a ballast would change no time, and there is none
	Progress func(Progress) // may be nil; called before each sample
	// WatchLoad, if not nil, returns a function that reports whether the machine has been busy since that call.
	// Its answers become [measured.Slice.Busy].
	WatchLoad func() (busy func() bool)
}

// A Mode specifies how workers run: pinned or not, and with which Go GC setting.
type Mode struct {
	Pinned bool // each worker has its own thread and CPU
	GC     GC
}

// Progress reports how far a measurement has advanced.
type Progress struct {
	Left time.Duration // estimated from the samples so far
	Row  string        // the benchmark case being measured
}
