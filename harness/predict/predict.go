package predict

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"xidlab/harness/internal/workload"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/predict/internal/study"
	"xidlab/harness/predict/profile"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/machine/job"
)

// DefaultWorkloads are predicted if a config has neither workloads nor a trace.
const DefaultWorkloads = "txn-snapshot/active=0,txn-snapshot/active=256,read-mostly," + workloads.Guarded

// A Config says what to predict.
type Config struct {
	Machine     evidence.Profile
	AllMachines bool // a workload with work also runs on the other built-in machines
	Workloads   []string
	Trace       string // a file to replay, or ""
	Cores       []int  // ascending; nil stands for powers of two, as far as the model is validated

	Seed   uint64
	Seeds  int     // simulations of each point
	Length float64 // of a simulation, as a multiple of the default

	// Simulator is called once the config is known to be usable. work says whether a workload has work.
	Simulator func(work bool) (*Simulator, error)
	// Published, if set, replaces the fit to the published measurements.
	Published   func(ctx context.Context, seed uint64) ([]evidence.Trial, error)
	Stage, Note func(text string) // for Validate
}

// A Simulator runs variants on a simulated machine.
type Simulator struct {
	Run      func(context.Context, []job.Job) ([]job.Outcome, error)
	Variants []string         // that are chosen
	Known    evidence.Designs // all that could have been chosen
	Close    func()
}

// Build compiles a simulator with the designs, which runs so many processes at a time. It calls progress after each
// job, with the share of the batch that is done. It also returns the imports of each design that cost nothing in a
// simulation, by import path. The caller chooses the variants.
func Build(ctx context.Context, m *build.Module, designs []build.Design, processes int,
	progress func(done float64, what string)) (_ *Simulator, uncharged map[string][]string, err error) {
	exe, uncharged, err := m.Simulator(ctx, designs)
	return &Simulator{Close: func() { m.Close() }, Run: study.Processes(exe, processes, func(done float64, j job.Job) {
		progress(done, fmt.Sprintf("%s %s, %d cores", j.Workload, j.Variant, j.Cores))
	})}, uncharged, err
}

// Run predicts each variant on each workload. If a manager has failed, it returns both a prediction and an error.
func Run(ctx context.Context, c Config) (*evidence.Prediction, error) {
	if c.Workloads == nil && c.Trace == "" {
		c.Workloads = strings.Split(DefaultWorkloads, ",")
	}
	loads, err := choose(c.Workloads, c.Trace)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	withWork := slices.DeleteFunc(slices.Clone(loads), func(w study.Workload) bool { return w.Work == 0 })
	cores := c.cores(len(withWork) > 0)
	sim, err := c.Simulator(len(withWork) > 0)
	if err != nil {
		return nil, err
	}
	defer sim.Close()
	p, err := study.Sweep(ctx, sim.Run, c.settings(), sim.Variants, loads, cores)
	if err == nil && len(withWork) > 0 && c.AllMachines {
		err = addProfiles(ctx, p, sim, c.settings(), withWork, cores)
	}
	switch {
	case errors.Is(err, study.ErrTooShort):
		return nil, exit.UsageError(err)
	case err != nil:
		return nil, exit.EnvironmentError(err)
	case len(p.Curves)+len(p.Failures)+len(p.Withheld) == 0:
		return nil, exit.UsageError(fmt.Errorf("%s lacks %s, so every workload was skipped: choose others with -workload", p.Skipped[0].Variant, p.Skipped[0].Lacks))
	case len(p.Failures) > 0:
		first := p.Failures[0]
		return p, exit.WithCode(exit.Failed, fmt.Errorf("%s %w, on %s: %s; xbench check and explore find the cause", first.Variant, study.ErrFailed, first.Workload, format.Line(first.Error)))
	}
	return p, nil
}

func (c Config) settings() study.Settings {
	return study.Settings{Machine: c.Machine, Seed: c.Seed, Seeds: c.Seeds, Length: c.Length}
}

func (c Config) cores(work bool) []int {
	cores := slices.Clone(c.Cores)
	for n, most := 1, study.Validity(c.Machine).Cores; c.Cores == nil && n <= most; n++ {
		if most <= 4 || n&(n-1) == 0 || n == most {
			cores = append(cores, n)
		}
	}
	for work && cores[0] > 1 { // a design may stop scaling before the first of the chosen numbers
		cores = slices.Insert(cores, 0, 1<<(bits.Len(uint(cores[0]-1))-1))
	}
	return cores
}

// choose returns the workloads of the names and of a trace.
func choose(names []string, trace string) (chosen []study.Workload, err error) {
	loads, err := workloads.Loads(workloads.Predict, names, trace, workloads.PaceMax)
	for _, l := range loads {
		w := study.Workload{Name: l.Name(), Unit: "transaction", Trace: trace}
		if mix, ok := l.(*workload.Mix); ok {
			w.Unit, w.Trace, w.Work = mix.Unit(), "", mix.Work()
		} else if w.Name == workloads.BuiltinTrace {
			w.Trace = job.BuiltInTrace
		}
		chosen = append(chosen, w)
	}
	return chosen, err
}

// addProfiles predicts the workloads on each other built-in machine, as far as its model is validated.
func addProfiles(ctx context.Context, p *evidence.Prediction, sim *Simulator, s study.Settings,
	workloads []study.Workload, cores []int) (err error) {
	for _, name := range profile.Names() {
		if s.Machine, err = profile.Load(name); err == nil && name != p.Machine.Name {
			valid, _ := slices.BinarySearch(cores, study.Validity(s.Machine).Cores+1)
			err = study.AddMachine(ctx, p, sim.Run, s, sim.Variants, workloads, cores[:valid])
		}
		if err != nil {
			return err
		}
	}
	return nil
}
