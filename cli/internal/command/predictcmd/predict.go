// Package predictcmd implements xbench predict.
package predictcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/predict"
	"xidlab/harness/predict/profile"
	"xidlab/harness/report/plot"
	"xidlab/harness/result"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// predictFlags are the flags of xbench predict, as typed.
type predictFlags struct {
	set *flag.FlagSet
	base.SimulatorFlags

	predict.Config

	workload, machine, cores, save, fit string
	quick, json, validate, plots        bool
}

const (
	predictSeeds = 3
	maxSeeds     = 100
	minLength    = 0.01
	maxLength    = 100
	// predictProcesses keeps the default sweep within a gigabyte.
	predictProcesses = 2
)

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("predict")
	f := &predictFlags{set: fs}
	f.With.Define(fs)
	flagset.List(fs, &f.Variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	flagset.List(fs, &f.workload, "workload", "the workloads, `NAME,...` (see xbench list; default:\n\t"+predict.DefaultWorkloads+")")
	fs.StringVar(&f.Trace, "trace", "", "replay the trace in `FILE` instead of the default workloads")
	fs.StringVar(&f.machine, "machine", profile.Default, "the machine: "+strings.Join(profile.Names(), ", ")+
		", or a profile `FILE`;\n\twithout this flag, a workload with work runs on all of them")
	flagset.List(fs, &f.cores, "cores", "core counts, `N,...` (default: powers of two, as far as the model is validated)")
	fs.BoolVar(&f.quick, "quick", false, "a first look: -seeds 1 -length 0.5")
	fs.Uint64Var(&f.Seed, "seed", 1, "the first random seed; the same flags always give the same predictions")
	fs.IntVar(&f.Seeds, "seeds", predictSeeds, "simulate each point `N` times")
	fs.Float64Var(&f.Length, "length", 1, "multiply the length of a simulation, and its memory, by `X`")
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
			if err := f.complete(files); err != nil {
				return exit.UsageError(err)
			}
			f.Simulator = func(work bool) (*predict.Simulator, error) {
				f.Work = work
				return inv.Simulator(ctx, inv, &f.SimulatorFlags)
			}
			if f.validate {
				err = validate(ctx, inv, f, append(files, "")[0])
			} else {
				err = sweep(ctx, inv, f)
			}
			if err != nil && ctx.Err() != nil {
				return exit.WithCode(exit.Interrupted, errors.New("interrupted: nothing was saved, and the same command gives the same result"))
			}
			return err
		},
	}
}

// complete checks the flags that need no build, and sets the fields of the config that are not flags themselves.
func (f *predictFlags) complete(files []string) (err error) {
	if f.quick && !flagset.IsSet(f.set, "seeds") {
		f.Seeds = 1
	}
	if f.quick && !flagset.IsSet(f.set, "length") {
		f.Length = 0.5
	}
	ofFile := flagset.FirstChanged(f.set, "fit", "with", "variant", "workload", "trace", "machine", "seeds", "length", "quick")
	switch {
	case len(files) > 0 && !f.validate:
		return fmt.Errorf("unexpected %q: a result file needs -validate, and a machine profile is given with -machine", files[0])
	case len(files) > 1:
		return errors.New("-validate reads one result file: run the command once for each file")
	case f.fit != "" && !f.validate, f.validate && len(files) == 0 && ofFile != "":
		return fmt.Errorf("-%s needs a result file: use -validate RUN.json, with a file from xbench run", ofFile)
	case f.validate && f.cores != "":
		return errors.New("-validate uses the thread counts that were measured: leave out -cores")
	case f.Seeds < 1 || f.Seeds > maxSeeds:
		return fmt.Errorf("-seeds %d: give a number from 1 to %d", f.Seeds, maxSeeds)
	case !(f.Length >= minLength && f.Length <= maxLength):
		return fmt.Errorf("-length %v: give a factor from %v to %v", f.Length, minLength, maxLength)
	case f.Processes < 1:
		return fmt.Errorf("-processes %d: give a positive number", f.Processes)
	}
	f.Workloads, f.AllMachines = flagset.Split(f.workload), !flagset.IsSet(f.set, "machine")
	if f.Machine, err = profile.Load(f.machine); err != nil {
		return err
	}
	for _, s := range flagset.Split(f.cores) {
		n, err := strconv.Atoi(s)
		if p := &f.Machine; err != nil || n < 1 || n > p.Cores() {
			return fmt.Errorf("-cores %s: the machine %s has %s; give numbers from 1 to that core count, or another -machine", f.cores, p.Name, format.Plural(p.Cores(), "core"))
		}
		f.Cores = append(f.Cores, n)
	}
	slices.Sort(f.Cores)
	f.Cores = slices.Compact(f.Cores)
	return nil
}

func sweep(ctx context.Context, inv *base.Invocation, f *predictFlags) error {
	var file *evidence.File
	simulator := f.Simulator
	f.Simulator = func(work bool) (_ *predict.Simulator, err error) { // an unusable workload leaves no folder behind
		if file, err = newPrediction(inv, f, evidence.KindPrediction); err != nil {
			return nil, err
		}
		return simulator(work)
	}
	p, err := predict.Run(ctx, f.Config)
	if p == nil {
		return err
	}
	file.Prediction, file.Designs = p, base.DesignsOf(inv.Known())
	return exit.Join(err, presentPrediction(inv, f, file, func(w io.Writer) { render.Prediction(w, file) }))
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
			plots, err = plot.Write(slides, result.Stem(path))
		}
		if len(plots) > 0 {
			paths += fmt.Sprintf("plots    %s-*.svg and .png, %d files\n", result.Stem(path), len(plots))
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
