package runcmd

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/measure"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// runFlags are the flags of xbench run. Those that need no parsing are in cfg.
type runFlags struct {
	set  *flag.FlagSet
	cfg  measure.Config
	with base.WithFlag

	json, details, plots, check                bool
	variant, workload, threads, cpus, rate, gc string
	resume, baseline                           string
	pinned                                     flagset.Pinned
}

const leastEndurance, mostEndurance = 100 * time.Millisecond, 1000 * time.Hour

// newRunFlags returns the flags of xbench run, and their set.
func newRunFlags() (*runFlags, *flag.FlagSet) {
	fs := flagset.New("run")
	f := &runFlags{set: fs}
	f.with.Define(fs)
	usual, duration, endure, goroutines, rows := measure.Defaults()
	fs.StringVar(&f.resume, "resume", "", "continue the interrupted run in `FILE` with its original flags")
	fs.BoolVar(&f.cfg.Quick, "quick", false, "a first look: short stages, few samples and a smaller store;\n"+
		"\tnamed workloads run only pinned and with the Go GC off")
	fs.BoolVar(&f.details, "details", false, "also print the whole scorecard, and every workload, mode and metric")
	fs.BoolVar(&f.cfg.Costs, "costs", false, "check single operations of "+strings.Join(costs.Variants(), ", ")+"\n\tagainst their performance targets; -variant shows others")
	fs.BoolVar(&f.cfg.Explain, "explain", false, "record and print the variants' internal counters, such as retries")
	flagset.List(fs, &f.variant, "variant", "these variants, `NAME,...` (see xbench list), or all\n\t(default: rwmutex, sharded, epoch and your own)")
	base.DefineBaseline(fs, &f.baseline, "your xid engine, "+measured.Baseline+" or the first")
	flagset.List(fs, &f.workload, "workload", "only these workloads, `NAME,...` (see xbench list);\n\tall adds every microbenchmark to the default stages")
	fs.StringVar(&f.cfg.Trace, "trace", "", "replay the trace in `FILE` (see xbench import) instead of the\n\tdefault workloads")
	fs.StringVar(&f.cfg.Pace, "pace", workloads.PaceMax, "replay traces as fast as possible (max), or at a multiple of the\n\trecorded pace (1x), which implies -details")
	flagset.List(fs, &f.rate, "rate", "also measure response times in a closed loop and at these total\n\trates in ops per second, `N,...` (such as 200k,1.5M)")
	flagset.List(fs, &f.threads, "threads", "thread counts, `N,...` (default: about five from 1 to the number of\n"+
		"\tCPUs or the CPU quota; for selected workloads every power of two)")
	flagset.List(fs, &f.cpus, "cpus", "use only these CPUs, a `LIST` such as 0-3,8 (default: all allowed)")
	f.cfg.Duration = fs.Duration("duration", *usual.Duration,
		"time budget for the samples; exceeded if their minimum takes longer\n\t"+
			"(default: "+duration+")")
	fs.IntVar(&f.cfg.Slices, "slices", 0, "take `N` samples of every benchmark case (default: as many as fit)")
	fs.Uint64Var(&f.cfg.Seed, "seed", 1, "seed for the workloads and the order of samples")
	fs.BoolVar(&f.json, "json", false, "print the results as JSON instead of text")
	fs.StringVar(&f.cfg.Dir, "o", base.ResultsDir, "write the results into this machine's folder under `DIR`")
	fs.BoolVar(&f.plots, "plots", true, "write the report and the slides beside the results; named workloads\n\tget all their plots instead of slides")
	flagset.List(fs, &f.gc, "gc", "Go GC settings, `MODE,...`: ballast (on, with a live heap of 64 MiB),\n\toff, or a GOGC percentage (default: ballast; with -workload also off,\n\tand then only off with -quick, -costs or -pinned=false;\n\tonly ballast for usage patterns)")
	fs.Var(&f.pinned, "pinned", "pin workers to CPUs: true, false or both (default: true; both with\n\t-workload, unless -quick; false for usage patterns, or if the system\n\tdoes not permit pinning)")
	fs.BoolVar(&f.check, "check", true, "check each variant briefly first; -check=false skips that")
	f.cfg.Store = fs.Bool("store", true, "measure YCSB and TPC-B on an MVCC store; -store=false skips that")
	f.cfg.Rows = fs.Int("rows", *usual.Rows, "the store has `N` rows (default: "+rows+")")
	fs.Func("endure", "length of each variant's endurance run, a `DURATION` such as 10m;\n\t"+
		"0 skips it (default: "+endure+")", f.setEndure)
	f.cfg.Goroutines = fs.Int("goroutines", 0, "the endurance run has `N` goroutines\n\t(default: "+goroutines+")")
	f.cfg.MemoryCap = fs.Int("memory-cap", 0, "stop an endurance run, or a sample with the parameter hold, when the\n"+
		"\tlive heap has grown by `MIB` (default: 2 for each goroutine and at\n"+
		"\tleast 128, or 1024 with hold; within the memory limit)")
	return f, fs
}

func (f *runFlags) setEndure(s string) error {
	if s == "false" { // as for the other stages
		s = "0"
	}
	d, err := time.ParseDuration(s)
	if f.cfg.Endure = &d; err != nil || d != 0 && (d < leastEndurance || d > mostEndurance) {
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
	return rec, f, checkBeside(rec, f.plots)
}

// checkBeside refuses a run if a file of another kind has the name of one that the run would write.
func checkBeside(rec *result.Recorder, plots bool) error {
	if err := outfile.Bench.Check(rec.BenchPath()); err != nil || !plots {
		return err
	}
	stem := result.Stem(rec.JSONPath())
	return cmp.Or(outfile.ReportHTML.Check(stem+".html"), outfile.PDF.Check(stem+"-slides.pdf"))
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
