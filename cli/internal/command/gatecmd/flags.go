package gatecmd

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/gate"
	"xidlab/internal/gotool"
)

// gateFlags are the flags of xbench gate. Most are fields of the job's config.
type gateFlags struct {
	gate.Config
	trials gate.Trials

	pkg, variant, workload, cpu, save string
	threshold, allocTolerance, slow   float64 // in per cent
	seed                              uint64
	selfTest                          bool
	pinned                            flagset.Pinned
	with                              base.WithFlag
}

func (f *gateFlags) define(fs *flag.FlagSet) {
	f.Config = gate.Defaults()
	f.with.Define(fs)
	fs.StringVar(&f.Base, "base", "", "compare with the merge base of HEAD and `REF`")
	fs.BoolVar(&f.Quick, "quick", false, "fewer benchmarks, shorter samples, and a budget of "+quickGateBudget.String())
	fs.DurationVar(&f.Budget, "budget", f.Budget, "approximate time limit, including calibration; undecided\n\tbenchmarks are INCONCLUSIVE")
	flagset.List(fs, &f.variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	flagset.List(fs, &f.workload, "workload", "only these workloads, `NAME,...` (see xbench list)")
	flagset.List(fs, &f.pkg, "pkg", "compare the Go benchmarks of these packages, `PATTERN,...`")
	fs.StringVar(&f.Bench, "bench", "", "with -pkg: only benchmarks that match `REGEXP`, as in go test\n\t(default: all)")
	flagset.List(fs, &f.cpu, "cpu", "GOMAXPROCS of the benchmarks, and how many CPUs they are pinned to,\n\t`N,...` (default: 1, and 2 for a few workloads and for benchmarks\n\tthat start goroutines)")
	fs.BoolVar(&f.AllowNew, "allow-new", false, "allow benchmarks that only the working tree has, or that it repairs")
	fs.BoolVar(&f.AllowRemoved, "allow-removed", false, "allow benchmarks that only the base has")
	fs.StringVar(&f.Skip, "skip", "", "leave out the benchmarks that match `REGEXP`, as go test -skip does")
	flagset.List(fs, &f.Tags, "tags", "build both sides with these tags, `TAG,...`")
	fs.StringVar(&f.Setup, "setup", "", "run this shell `COMMAND` on each side before building, such as\n\t'go generate ./...'")
	fs.DurationVar(&f.Timeout, "timeout", 0, "a benchmark that runs this long counts as hung (default: a tenth of\n\t-budget, at least 5s)")
	fs.Float64Var(&f.allocTolerance, "alloc-tolerance", 100*f.AllocTolerance, "B/op and allocs/op may grow by this `PERCENT`")
	fs.Float64Var(&f.threshold, "threshold", 100*f.Threshold, "smallest slowdown that can FAIL, in `PERCENT`; twice this\n\tslowdown passes at most one time in twenty")
	fs.Float64Var(&f.Alpha, "alpha", f.Alpha, "maximum probability of a false FAIL per run")
	fs.IntVar(&f.Blocks, "blocks", f.Blocks, "measure at most `N` blocks of 4 samples per benchmark,\n\tnot counting dropped blocks")
	fs.DurationVar(&f.Slice, "slice", f.Slice, "approximate duration of a short sample")
	fs.DurationVar(&f.Long, "long", f.Long, "duration of the samples that check each verdict; 0 takes none")
	fs.BoolVar(&f.MeasureIdentical, "measure-identical", false, "measure benchmarks in full even if their code is unchanged")
	fs.Func("accept", "list a regression of the benchmark `NAME`, but do not fail; also\n\taccepts a gap that an INCONCLUSIVE run names; repeatable", f.addAccepted)
	fs.Func("better", "judge custom metrics, `UNIT=DIRECTION,...`, such as\n\tMB/s=higher,queries/op=lower", f.addDirections)
	fs.Func("test-flags", "pass these `FLAGS` to the benchmarks, such as '-short -size=10'", f.addTestFlags)
	fs.StringVar(&f.Profiles, "profiles", "", "keep the profiles of each FAIL in `DIR` (default: below .git)")
	fs.StringVar(&f.Samples, "samples", "", "write base.txt and work.txt to `DIR`, for benchstat")
	fs.IntVar(&f.Layouts, "layouts", f.Layouts, "link each side in `N` random function orders, and in more for\n\ta benchmark that may be slower")
	fs.Uint64Var(&f.seed, "seed", 0, "seed for run order and link layout (default: random, printed)")
	fs.Var(&f.pinned, "pinned", "pin processes to CPUs: true or false (default: true where the system\n\tpermits it)")
	fs.BoolVar(&f.Disturbed, "disturbed", false, "include samples affected by external load, for busy machines;\n\tthreads that had to take turns still give no PASS")
	fs.BoolVar(&f.Fresh, "fresh", false, "do not resume an interrupted run")
	fs.BoolVar(&f.JSON, "json", false, "write the result as JSON to the standard output instead of a table")
	fs.StringVar(&f.JUnit, "junit", "", "write a JUnit report to `FILE`")
	fs.StringVar(&f.Summary, "summary", os.Getenv("GITHUB_STEP_SUMMARY"), "append a summary to the Markdown `FILE` (default: $GITHUB_STEP_SUMMARY)")
	fs.BoolVar(&f.Annotate, "annotate", os.Getenv("GITHUB_ACTIONS") == "true", "write GitHub annotations (default: true on GitHub Actions)")
	fs.BoolVar(&f.selfTest, "self-test", false, "measure the gate's error rates on unchanged and slowed copies\n\tof the working tree")
	fs.IntVar(&f.trials.Same, "runs", 3, "with -self-test: `N` unchanged runs")
	fs.IntVar(&f.trials.Slowed, "slowed", 3, "with -self-test: `N` runs with a third of the benchmarks slowed")
	fs.IntVar(&f.trials.Costs, "cost-runs", 0, "with -self-test: `N` runs with a periodic cost, and N with a one-time\n\tcost (default: 1, unless -runs or -slowed is given)")
	fs.Float64Var(&f.slow, "slowdown", 12, "with -self-test: the injected slowdown, in `PERCENT`")
	fs.StringVar(&f.trials.File, "o", "", "with -self-test: append each run to `FILE`, and resume from it")
	base.SaveFlag(fs, &f.save)
}

func (f *gateFlags) addAccepted(name string) error {
	if name != "" { // an unset variable of a CI job
		f.Accept = append(f.Accept, name)
	}
	return nil
}

func (f *gateFlags) addDirections(list string) error {
	if f.HigherIsBetter == nil {
		f.HigherIsBetter = map[string]bool{}
	}
	for _, item := range flagset.Split(list) {
		unit, better, _ := strings.Cut(item, "=")
		if f.HigherIsBetter[unit] = better == "higher"; unit == "" || better != "lower" && better != "higher" {
			return errors.New("want UNIT=lower or UNIT=higher, such as MB/s=higher")
		}
	}
	return nil
}

func (f *gateFlags) addTestFlags(text string) error {
	args, reserved := gotool.BinaryArgs(gotool.ParseFlags(text))
	switch {
	case reserved != "":
		return fmt.Errorf("the gate controls %s: leave it out, or use its own -bench, -skip, -cpu, -slice, -long or -timeout", reserved)
	case len(args) > 0 && !strings.HasPrefix(args[0], "-"):
		return errors.New("want flags that start with a dash, such as -short")
	}
	f.TestArgs = append(f.TestArgs, args...)
	return nil
}

// Most users need only the main flags, so the help has those first.
const mainFlags = "base pkg bench budget threshold allow-new accept setup json junit"

var flagGroups = []flagset.Group{
	{Title: "MORE ON YOUR BENCHMARKS",
		Flags: "skip allow-removed tags test-flags cpu timeout better alloc-tolerance"},
	{Title: "THE WORKLOADS OF XBENCH, WITHOUT -pkg", Flags: "variant workload with quick"},
	{Title: "MORE OUTPUT", Flags: "summary annotate samples profiles"},
	{Title: "MEASUREMENT",
		Flags: "disturbed pinned measure-identical long slice layouts blocks alpha seed fresh"},
	{Title: "SELF-TEST", Flags: "self-test runs slowed cost-runs slowdown o save"},
}
