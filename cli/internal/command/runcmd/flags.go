package runcmd

import (
	"flag"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/measure/oltp"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/measured"
)

// runFlags are the flags of xbench run, as typed. Only [configure] and its helpers read them.
type runFlags struct {
	set  *flag.FlagSet
	with base.WithFlag
	stageFlags

	quick, json, costs, explain, details, plots   bool
	variant, workload, trace, pace, threads, cpus string
	rate, resume, baseline                        string
	duration                                      time.Duration
	slices                                        int
	seed                                          uint64
	out, gc                                       string
	pinned                                        flagset.Pinned
}

// newRunFlags returns the flags of xbench run, and their set.
func newRunFlags() (*runFlags, *flag.FlagSet) {
	fs := flagset.New("run")
	f := &runFlags{set: fs}
	f.with.Define(fs)
	f.stageFlags.define(fs)
	fs.StringVar(&f.resume, "resume", "", "continue the interrupted run in `FILE` with its original flags")
	fs.BoolVar(&f.quick, "quick", false, "a first look: short stages, few samples and a smaller store;\n"+
		"\tthe microbenchmarks run only pinned and with the Go GC off")
	fs.BoolVar(&f.details, "details", false, "also print the whole scorecard, and every workload, mode and metric")
	fs.BoolVar(&f.costs, "costs", false, "check single operations of "+strings.Join(costs.Variants(), ", ")+"\n\tagainst their performance targets; -variant shows others")
	fs.BoolVar(&f.explain, "explain", false, "record and print the variants' internal counters, such as retries")
	flagset.List(fs, &f.variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	base.DefineBaseline(fs, &f.baseline, "your xid engine, "+measured.Baseline+" or the first")
	flagset.List(fs, &f.workload, "workload", "only these workloads, `NAME,...` (see xbench list)")
	fs.StringVar(&f.trace, "trace", "", "replay the trace in `FILE` (see xbench import) instead of the\n\tdefault workloads")
	fs.StringVar(&f.pace, "pace", workloads.PaceMax, "replay traces as fast as possible (max), or at a multiple of the\n\trecorded pace (1x), which implies -details")
	flagset.List(fs, &f.rate, "rate", "also measure response times in a closed loop and at these total\n\trates in ops per second, `N,...` (such as 200k,1.5M); the scorecard's\n"+
		"\tp99 is that at the lowest rate, or else at 100k")
	flagset.List(fs, &f.threads, "threads", "thread counts, `N,...` (default: about five from 1 to the number of\n"+
		"\tCPUs or the CPU quota; for selected workloads every power of two)")
	flagset.List(fs, &f.cpus, "cpus", "use only these CPUs, a `LIST` such as 0-3,8 (default: all allowed)")
	fs.DurationVar(&f.duration, "duration", usualDuration, "time budget for the samples; exceeded if their minimum takes longer\n\t(default: about "+usualDuration.String()+", plus "+threadCountDuration.String()+" per -threads entry after the second;\n\twith -quick "+quickFullDuration.String()+", or "+quickDuration.String()+" for selected workloads;\n\twith -costs "+costsDuration.String()+", with both "+quickCostsDuration.String()+", with -pace "+pacedDuration.String()+")")
	fs.IntVar(&f.slices, "slices", 0, "take `N` samples of every benchmark case (default: as many as fit)")
	fs.Uint64Var(&f.seed, "seed", 1, "seed for the workloads and the order of samples")
	fs.BoolVar(&f.json, "json", false, "print the results as JSON instead of text")
	fs.StringVar(&f.out, "o", base.ResultsDir, "write the results into this machine's folder under `DIR`")
	fs.BoolVar(&f.plots, "plots", true, "write the report and the plots beside the results")
	flagset.List(fs, &f.gc, "gc", "Go GC settings, `MODE,...`: ballast (on, with a live heap of 64 MiB),\n\toff, or a GOGC percentage (default: off and ballast; only off\n\twith -quick, -costs or -pinned=false)")
	fs.Var(&f.pinned, "pinned", "pin workers to CPUs: true, false or both (default: both; true with\n\t-quick; false if the system does not permit pinning)")
	return f, fs
}

// stageFlags are the flags of xbench run for the check, the endurance run and the store.
type stageFlags struct {
	check, store                bool
	endure                      time.Duration
	goroutines, memoryCap, rows int
}

func (f *stageFlags) define(fs *flag.FlagSet) {
	fs.BoolVar(&f.check, "check", true, "check each variant briefly first; -check=false skips that")
	fs.BoolVar(&f.store, "store", true, "measure YCSB and TPC-B on an MVCC store; -store=false skips that")
	fs.IntVar(&f.rows, "rows", oltp.DefaultRows, fmt.Sprintf("the store has `N` rows (default: %d; with -quick %d)", oltp.DefaultRows, quickRows))
	fs.Func("endure", fmt.Sprintf("length of each variant's endurance run, a `DURATION` such as 10m;\n\t0 skips it (default: %v; with -quick %v)", endurance, quickEndurance), f.setEndure)
	fs.IntVar(&f.goroutines, "goroutines", 0, fmt.Sprintf("the endurance run has `N` goroutines\n\t(default: %d for each CPU, at least %d)", goroutinesPerCPU, leastGoroutines))
	fs.IntVar(&f.memoryCap, "memory-cap", 0, "stop an endurance run, or a sample with the parameter hold, when the\n"+
		"\tlive heap has grown by `MIB` (default: 2 for each goroutine and at\n"+
		"\tleast 128, or 1024 with hold; within the memory limit)")
}

func (f *stageFlags) setEndure(s string) (err error) {
	if s == "false" { // as for the other stages
		s = "0"
	}
	if f.endure, err = time.ParseDuration(s); err != nil || f.endure != 0 && (f.endure < leastEndurance || f.endure > mostEndurance) {
		return fmt.Errorf("want a duration from %v to %.0fh, or 0 to skip the endurance run", leastEndurance, mostEndurance.Hours())
	}
	return nil
}

// resumed returns the recorder of a partial run, and the flags that it was begun
// with.
func resumed(now *runFlags) (*result.Recorder, *runFlags, error) {
	path, others := now.resume, ""
	now.set.Visit(func(set *flag.Flag) {
		if set.Name != "resume" && set.Name != "details" {
			others += " -" + set.Name
		}
	})
	if others != "" {
		return nil, nil, fmt.Errorf("-resume uses the run's original flags: leave out%s", others)
	}
	rec, err := result.Resume(path)
	if err != nil {
		return nil, nil, err
	}
	line := rec.Run().Command
	f, began := newRunFlags()
	if len(line) < 2 || line[0] != "xbench" || line[1] != "run" || began.Parse(line[2:]) != nil || f.resume != "" {
		return nil, nil, fmt.Errorf("resume: %s was started with %q, which is not an xbench run command: start a new run", path, strings.Join(line, " "))
	}
	f.details = f.details || now.details
	return rec, f, nil
}

// parseRates reads a list of ops per second, such as "50000,200k,1.5M"; ascending,
// each once.
func parseRates(list string) (rates []float64, err error) {
	for _, s := range flagset.Split(list) {
		number, unit := s, 1.0
		switch {
		case strings.HasSuffix(s, "k"):
			number, unit = strings.TrimSuffix(s, "k"), 1e3
		case strings.HasSuffix(s, "M"):
			number, unit = strings.TrimSuffix(s, "M"), 1e6
		}
		n, err := strconv.ParseFloat(number, 64)
		if err != nil || !(n > 0) || n*unit < 1 || n*unit > 1e10 {
			return nil, fmt.Errorf("-rate %q: want ops per second, such as 50000, 200k or 1.5M", s)
		}
		rates = append(rates, math.Round(n*unit))
	}
	slices.Sort(rates)
	return slices.Compact(rates), nil
}
