// Package predictcmd implements xbench predict.
package predictcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/bits"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/predict"
	"xidlab/cli/internal/render"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/report/plot"
	"xidlab/harness/result"
	"xidlab/harness/workload"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/machine/job"
)

// predictFlags are the flags of xbench predict, as typed.
type predictFlags struct {
	set *flag.FlagSet
	base.SimulatorFlags

	workload, trace, machine, cores string
	quick, json, validate, plots    bool
	seed                            uint64
	seeds                           int
	length                          float64
	save, fit                       string
}

const (
	predictedWorkloads = "txn-snapshot/active=0,txn-snapshot/active=256,read-mostly," + predictedSessions
	predictedSessions  = workloads.Guarded
	predictSeeds       = 3
	maxSeeds           = 100
	minLength          = 0.01
	maxLength          = 100
	// predictProcesses keeps the default sweep within a gigabyte.
	predictProcesses = 2
)

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("predict")
	f := &predictFlags{set: fs}
	f.With.Define(fs)
	flagset.List(fs, &f.Variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	flagset.List(fs, &f.workload, "workload", "the workloads, `NAME,...` (see xbench list; default:\n\t"+predictedWorkloads+")")
	fs.StringVar(&f.trace, "trace", "", "replay the trace in `FILE` instead of the default workloads")
	fs.StringVar(&f.machine, "machine", predict.DefaultProfile, "the machine: "+strings.Join(predict.Profiles(), ", ")+
		", or a profile `FILE`;\n\twithout this flag, a workload with work runs on all of them")
	flagset.List(fs, &f.cores, "cores", "core counts, `N,...` (default: powers of two, as far as the model is validated)")
	fs.BoolVar(&f.quick, "quick", false, "a first look: -seeds 1 -length 0.5")
	fs.Uint64Var(&f.seed, "seed", 1, "the first random seed; the same flags always give the same predictions")
	fs.IntVar(&f.seeds, "seeds", predictSeeds, "simulate each point `N` times")
	fs.Float64Var(&f.length, "length", 1, "multiply the length of a simulation, and its memory, by `X`")
	fs.IntVar(&f.Processes, "processes", min(inv.Limits().Threads(runtime.NumCPU()), predictProcesses),
		"simulate in `N` processes")
	fs.BoolVar(&f.validate, "validate", false, "print the model's error on published measurements, and on a result file\n\tif one is named")
	fs.StringVar(&f.fit, "fit", "", "with -validate and a result file, write the calibrated profile to `FILE`")
	fs.BoolVar(&f.json, "json", false, "print the result as JSON instead of text")
	fs.StringVar(&f.save, "save", base.ResultsDir, "write the result, for xbench report, into this machine's folder under\n\t`DIR`; -save= writes nothing")
	fs.BoolVar(&f.plots, "plots", true, "write the plots beside the result")
	return &flagset.Command{
		Name: "predict", ShortUsage: "xbench predict [flags] [-validate [RESULT]]", ShortHelp: "Predict throughput on a simulated machine with many cores.",
		LongHelp: `Runs the variants' unchanged code on a simulated cache-coherent machine, and names the
field whose cache line limits each. The figures are predictions: compare and gate refuse
them. A curve ends where no measurement validates the model. xbench compiles the
simulator first, so it needs the go command. The manual's page
on predicting has the model, its errors and its limits.

EXAMPLES
  xbench predict -variant rwmutex,epoch -workload session-guarded/work=20us
                                                     where each stops scaling, at 20 µs a transaction
  xbench predict                                     all variants, 1 to 64 cores, in two minutes
  xbench predict -quick -with ./mine                 a first look, with your own manager
  xbench predict -machine graviton2 -workload mixed  another machine and workload
  xbench predict -validate                           the error on published measurements
  xbench predict -validate RUN.json -fit my.json     also on a run's result; save the fitted profile
  xbench predict -machine my.json                    predict with that profile

EXIT CODES
  0    the prediction or the validation is complete
  1    a manager failed in the simulation, or -validate missed an accuracy target
  2    invalid arguments or input file, or code that cannot be simulated
  4    the go command is missing, or a file could not be written
  130  interrupted; nothing was saved`,
		FlagSet: fs,
		Main:    "machine variant with workload quick",
		Groups: []flagset.Group{
			{Title: "SIMULATION", Flags: "cores trace length seeds seed processes"},
			{Title: "VALIDATION", Flags: "validate fit"},
			{Title: "FILES", Flags: "save plots json"},
		},
		Exec: func(ctx context.Context, args []string) error {
			files, err := flagset.Interleaved(fs, args)
			if err != nil {
				return err
			}
			settings, err := f.settings(files)
			if err != nil {
				return exit.UsageError(err)
			}
			if f.validate {
				err = validate(ctx, inv, f, settings, files)
			} else {
				err = sweep(ctx, inv, f, settings)
			}
			if err != nil && ctx.Err() != nil {
				return exit.WithCode(exit.Interrupted, errors.New("interrupted: nothing was saved, and the same command gives the same result"))
			}
			return err
		},
	}
}

// settings checks the flags that need no build.
func (f *predictFlags) settings(files []string) (s predict.Settings, err error) {
	s = predict.Settings{Seed: f.seed, Seeds: f.seeds, Length: f.length}
	if f.quick && !flagset.IsSet(f.set, "seeds") {
		s.Seeds = 1
	}
	if f.quick && !flagset.IsSet(f.set, "length") {
		s.Length = 0.5
	}
	ofFile := flagset.FirstChanged(f.set, "fit", "with", "variant", "workload", "trace", "machine", "seeds", "length", "quick")
	switch {
	case len(files) > 0 && !f.validate:
		return s, fmt.Errorf("unexpected %q: a result file needs -validate, and a machine profile is given with -machine", files[0])
	case len(files) > 1:
		return s, errors.New("-validate reads one result file: run the command once for each file")
	case f.fit != "" && !f.validate, f.validate && len(files) == 0 && ofFile != "":
		return s, fmt.Errorf("-%s needs a result file: use -validate RUN.json, with a file from xbench run", ofFile)
	case f.validate && f.cores != "":
		return s, errors.New("-validate uses the thread counts that were measured: leave out -cores")
	case s.Seeds < 1 || s.Seeds > maxSeeds:
		return s, fmt.Errorf("-seeds %d: give a number from 1 to %d", s.Seeds, maxSeeds)
	case !(s.Length >= minLength && s.Length <= maxLength):
		return s, fmt.Errorf("-length %v: give a factor from %v to %v", s.Length, minLength, maxLength)
	case f.Processes < 1:
		return s, fmt.Errorf("-processes %d: give a positive number", f.Processes)
	}
	s.Machine, err = predict.LoadProfile(f.machine)
	return s, err
}

// chosenCores returns the numbers of -cores, ascending.
func (f *predictFlags) chosenCores(p *evidence.Profile) ([]int, error) {
	for _, s := range flagset.Split(f.cores) {
		if n, err := strconv.Atoi(s); err != nil || n < 1 || n > p.Cores() {
			return nil, fmt.Errorf("-cores %s: the machine %s has %s; give numbers from 1 to that core count, or another -machine", f.cores, p.Name, format.Plural(p.Cores(), "core"))
		}
	}
	return base.ChosenThreads(f.cores, predict.Validity(*p).Cores)
}

// chosenWorkloads returns the workloads of a list of names and of -trace.
func (f *predictFlags) chosenWorkloads(list string) (chosen []predict.Workload, err error) {
	loads, err := workloads.Loads(workloads.Predict, flagset.Split(list), f.trace, workloads.PaceMax)
	for _, l := range loads {
		w := predict.Workload{Name: l.Name(), Unit: "transaction", Trace: f.trace}
		if mix, ok := l.(*workload.Mix); ok {
			w.Unit, w.Trace, w.Work = mix.Unit(), "", mix.Work()
		} else if w.Name == workloads.BuiltinTrace {
			w.Trace = job.BuiltInTrace
		}
		chosen = append(chosen, w)
	}
	return chosen, err
}

func sweep(ctx context.Context, inv *base.Invocation, f *predictFlags, s predict.Settings) error {
	cores, err := f.chosenCores(&s.Machine)
	if err != nil {
		return exit.UsageError(err)
	}
	list := f.workload
	if list == "" && f.trace == "" {
		list = predictedWorkloads
	}
	workloads, err := f.chosenWorkloads(list)
	if err != nil {
		return exit.UsageError(err)
	}
	withWork := slices.DeleteFunc(slices.Clone(workloads), func(w predict.Workload) bool { return w.Work == 0 })
	f.Work = len(withWork) > 0
	for f.Work && cores[0] > 1 { // a design may stop scaling before the first of -cores
		cores = slices.Insert(cores, 0, 1<<(bits.Len(uint(cores[0]-1))-1))
	}
	file, err := newPrediction(inv, f, evidence.KindPrediction)
	if err != nil {
		return err
	}
	sim, err := inv.Simulator(ctx, inv, &f.SimulatorFlags)
	if err != nil {
		return err
	}
	defer sim.Close()
	p, err := predict.Sweep(ctx, sim.Run, s, sim.Variants, workloads, cores)
	if err == nil && f.Work && !flagset.IsSet(f.set, "machine") {
		err = addProfiles(ctx, p, sim, s, withWork, cores)
	}
	if errors.Is(err, predict.ErrTooShort) {
		return exit.UsageError(err)
	}
	if err != nil {
		return exit.EnvironmentError(err)
	}
	if len(p.Curves)+len(p.Failures)+len(p.Withheld) == 0 {
		return exit.UsageError(fmt.Errorf("%s lacks %s, so every workload was skipped: choose others with -workload", p.Skipped[0].Variant, p.Skipped[0].Lacks))
	}
	file.Prediction, file.Designs = p, base.DesignsOf(inv.Known())
	err = presentPrediction(inv, f, file, func(w io.Writer) { render.Prediction(w, file) })
	if len(p.Failures) > 0 {
		first := p.Failures[0]
		return exit.Join(exit.WithCode(exit.Failed, fmt.Errorf("%s %w, on %s: %s; xbench check and explore find the cause", first.Variant, predict.ErrFailed, first.Workload, format.Line(first.Error))), err)
	}
	return err
}

// addProfiles predicts the workloads on each other built-in machine, as far as its model is validated.
func addProfiles(ctx context.Context, p *evidence.Prediction, sim *base.Simulator, s predict.Settings,
	workloads []predict.Workload, cores []int) (err error) {
	for _, name := range predict.Profiles() {
		if s.Machine, err = predict.LoadProfile(name); err == nil && name != p.Machine.Name {
			valid, _ := slices.BinarySearch(cores, predict.Validity(s.Machine).Cores+1)
			err = predict.AddMachine(ctx, p, sim.Run, s, sim.Variants, workloads, cores[:valid])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// newPrediction begins a file of that kind, and makes sure that it can be saved.
func newPrediction(inv *base.Invocation, f *predictFlags, kind string) (*evidence.File, error) {
	file := &evidence.File{
		Schema: evidence.Schema, Kind: kind, Xbench: build.Version(), Command: slices.Concat([]string{"xbench"}, inv.Args),
		Started: time.Now(), Env: inv.ThisMachine(),
	}
	if f.save != "" {
		if err := result.Prepare(f.save, file.Env); err != nil {
			return nil, exit.EnvironmentError(err)
		}
	}
	return file, nil
}

// presentPrediction saves a file with its plots, and prints it even if that fails.
func presentPrediction(inv *base.Invocation, f *predictFlags, file *evidence.File, text func(io.Writer)) (err error) {
	file.Finished = time.Now()
	paths := ""
	if f.save != "" {
		var path string
		var plots []string
		if path, err = result.SaveEvidence(file, f.save); err == nil {
			paths = "\nsaved    " + path + "\n"
		}
		if err == nil && f.plots {
			slides := plot.Predicted(file, nil)
			for i, c := range slides {
				slides[i], _ = c.Slide()
			}
			plots, err = plot.Write(slides, base.PlotBase(path))
		}
		if len(plots) > 0 {
			paths += fmt.Sprintf("plots    %s-*.svg and .png, %d files\n", base.PlotBase(path), len(plots))
		}
	}
	if f.json {
		err = errors.Join(err, inv.JsonEncoder().Encode(file))
		fmt.Fprint(inv.Log, paths)
	} else {
		text(inv.Out)
		fmt.Fprint(inv.Out, paths)
	}
	if err != nil {
		return exit.EnvironmentError(err)
	}
	return nil
}
