// Package simulator is the main program of the processes that xbench predict builds. It is
// exported only so that a generated main package in another module can import it.
package simulator

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"

	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/harness/workload"
	"xidlab/internal/machine/job"
	"xidlab/internal/machine/live"
	"xidlab/variants"
)

// lastResort is the heap size at which the garbage collector runs although a simulation is under
// way. Only allocations that the instrumentation does not see get there.
const lastResort = 2 << 30

// capability finds the interface in an error that wraps [workload.ErrUnsupported].
var capability = regexp.MustCompile(`core\.\w+`)

// Main answers each job on standard input with an outcome on standard output.
func Main(list []variants.Variant) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // for a manager's prints
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(lastResort)
	for {
		var j job.Job
		err := in.Decode(&j)
		if err == io.EOF {
			return
		}
		if err == nil {
			err = out.Encode(simulate(list, j))
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

func simulate(list []variants.Variant, j job.Job) (o job.Outcome) {
	defer func() {
		if p := recover(); p != nil {
			o = job.Outcome{Failure: fmt.Sprint("panic: ", p)}
		}
	}()
	err := run(list, j, &o)
	switch {
	case errors.Is(err, workload.ErrUnsupported):
		return job.Outcome{Lacks: cmp.Or(capability.FindString(err.Error()), "a capability")}
	case err != nil:
		return job.Outcome{Failure: err.Error()}
	}
	return o
}

func run(list []variants.Variant, j job.Job, o *job.Outcome) error {
	load, err := loadOf(j)
	if err != nil {
		return err
	}
	variant := list[slices.IndexFunc(list, func(v variants.Variant) bool { return v.Name == j.Variant })]
	s := live.Begin(j.Machine, j.Cores, j.Seed)
	runtime.GC() // of the previous simulation
	r, err := load.Start(variant.New(), j.Cores, j.Seed)
	if err != nil {
		return err
	}
	o.Result, err = s.Run(j.Limits, func(core int) int { return r.Worker(core).Step(nil) })
	if err != nil {
		return err
	}
	o.Stalls = s.Stalls()
	_, err = r.Finish()
	return err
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
