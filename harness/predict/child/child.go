// Package child runs one job in a simulator process. Package xidlab/sim/simulator is its only caller.
package child

import (
	"errors"
	"slices"
	"strings"

	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/internal/machine/job"
	"xidlab/internal/machine/live"
	"xidlab/variants"
)

// Run simulates the job on one of the variants. It defers catch in each step of a core.
func Run(list []variants.Variant, j job.Job, catch func()) job.Outcome {
	o, err := run(list, j, func(w workload.Worker) int {
		defer catch()
		return w.Step(nil)
	})
	switch {
	case errors.Is(err, workload.ErrUnsupported):
		o = job.Outcome{Lacks: workload.Lacks(err)}
	case err != nil:
		first, _, more := strings.Cut(strings.TrimPrefix(err.Error(), "workload "+j.Workload+": "), "\n")
		if o = (job.Outcome{Failure: first}); more {
			o.Failure += ", among other violations"
		}
	}
	return o
}

func run(list []variants.Variant, j job.Job, step func(workload.Worker) int) (o job.Outcome, err error) {
	load, err := loadOf(j)
	if err != nil {
		return o, err
	}
	variant, err := variants.Find(j.Variant) // the list lacks the parameters of built-in variants
	if i := slices.IndexFunc(list, func(v variants.Variant) bool { return v.Name == j.Variant }); i >= 0 {
		variant = list[i]
	} else if err != nil {
		return o, err
	}
	r, err := load.Start(variant.New(), j.Cores, j.Seed)
	if err != nil {
		return o, err
	}
	if o.Result, err = live.Run(func(core int) int { return step(r.Worker(core)) }); err != nil {
		return o, err
	}
	o.Stalls = live.Stalls()
	_, err = r.Finish()
	return o, err
}

func loadOf(j job.Job) (workload.Load, error) {
	if j.Trace == "" {
		mixes, err := workload.Find(j.Workload)
		if err != nil {
			return nil, err
		}
		return mixes[slices.IndexFunc(mixes, func(m *workload.Mix) bool { return m.Name() == j.Workload })], nil
	}
	read := trace.Pgbench
	if j.Trace != job.BuiltInTrace {
		read = func() (*trace.Trace, error) { return trace.ReadFile(j.Trace) }
	}
	t, err := read()
	if err != nil {
		return nil, err
	}
	load, err := replay.NewLoad(j.Workload, t, 0)
	if err != nil {
		return nil, err
	}
	return load.WithoutHeapGrowth(), nil
}
