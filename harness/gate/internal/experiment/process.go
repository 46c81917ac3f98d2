package experiment

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"time"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

// A runner starts processes of one test binary.
type runner struct {
	path    string // of the binary, as built by go test -c
	dir     string // the package's directory, in which it runs
	cpus    []int  // to pin to; none: unpinned
	procs   int    // GOMAXPROCS
	timeout time.Duration
	now     func() time.Time
	flags   []string // the user's test flags
	env     []string // nil: that of this process
	wrapper []string // the command that runs the binary, if any

	startsProcesses bool // it may have children, which do not end with the gate as it does itself
}

// A failedError is a failure of the code under test, as opposed to the gate or the machine.
type failedError struct {
	why     string
	printed foreign.Text  // the benchmark's own output
	hung    time.Duration // the timeout, if it was killed for that
}

func (e *failedError) Error() string { return e.why }

// failed returns a failure whose reason points to the log, if the benchmark has printed something.
func failed(why string, printed foreign.Text) *failedError {
	if !printed.Empty() {
		why += ", and the log has its output"
	}
	return &failedError{why: why, printed: printed}
}

// entry returns the listing's entry for a benchmark that has ended in this way.
func (e *failedError) entry(name string, s status) entry {
	return entry{name: name, status: s, reason: e.why, printed: e.printed, hung: e.hung > 0}
}

func timedOut(what string, limit time.Duration) error {
	return &failedError{why: fmt.Sprintf("%s did not end within %v; if it is only slow, raise -timeout", what, limit.Round(time.Second/10)), hung: limit}
}

// A footprint is what one process used.
type footprint struct {
	Usage
	wall time.Duration
	load load
}

// watchEvery is longer than most samples, so that watching does not disturb them.
const watchEvery = 200 * time.Millisecond

// run runs the benchmarks that args select. It calls watch periodically, on another
// goroutine; an error from it kills the process and is returned.
func (r runner) run(ctx context.Context, out *benchout.Transcript, watch func() error, args ...string) (used footprint, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	procs := strconv.Itoa(r.procs)
	stdout, stderr, flush := out.Writers()
	args = slices.Concat(r.wrapper, []string{r.path, "-test.run=^$", "-test.benchmem", "-test.cpu=" + procs, "-test.timeout=0"}, args, r.flags)
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = r.dir, r.env, stdout, stderr
	// -test.cpu alone takes effect after package initialization and TestMain.
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS="+procs)
	cmd.WaitDelay = time.Second
	host.Detach(cmd)
	var group *host.Group // only where it is needed, because it costs a process
	if r.startsProcesses || runtime.GOOS != "linux" {
		if group, err = host.NewGroup(cmd); err != nil {
			return used, err
		}
		defer group.Kill()
	}
	runtime.LockOSThread() // on Linux, the process ends with the thread that has started it
	defer runtime.UnlockOSThread()
	before, began := readCounters(r.cpus), r.now()
	if err := start(cmd, r.cpus); err != nil {
		return used, err
	}
	go func() {
		for tick := time.Tick(watchEvery); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick:
				if err := watch(); err != nil {
					cancel(err)
				}
			}
		}
	}()
	used.RunDelay, used.CoRun = await(cmd.Process.Pid), Unknown
	if runtime.GOOS == "linux" { // the process has ended, and its children would keep its pipes open
		group.Kill()
	}
	err = cmd.Wait()
	if cmd.ProcessState == nil {
		return used, &host.Error{Err: err}
	}
	used.wall = r.now().Sub(began)
	own := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	used.Steal, used.load = readCounters(r.cpus).since(before, used.wall, own)
	flush()
	switch {
	case ctx.Err() != nil:
		return used, context.Cause(ctx)
	case err != nil && !errors.Is(err, exec.ErrWaitDelay): // a child of the benchmark may keep the pipes open
		return used, failed("it ended with "+err.Error(), out.Cause(cmd.ProcessState.ExitCode()))
	}
	return used, nil
}

// A measurement is the result of one process that ran one benchmark.
type measurement struct {
	Slice
	footprint
}

const noTime = "printed no time: the gate needs a result in ns/op"

var (
	errNoTime   = &failedError{why: noTime}
	errNoResult = &failedError{why: "it printed no result when run alone: it must not skip, exit, or change its name between runs"}
)

// iterations is the -test.benchtime of n iterations.
func iterations(n int) string { return strconv.Itoa(n) + "x" }

// sample runs one benchmark.
func (r runner) sample(ctx context.Context, b Benchmark, benchtime string, args ...string) (measurement, error) {
	var out benchout.Transcript
	began := r.now()
	watch := func() error {
		if r.now().Sub(began) > r.timeout {
			return timedOut("it", r.timeout)
		}
		return nil
	}
	// The pattern for X/users also matches its sibling X/users/1, which -test.skip excludes.
	used, err := r.run(ctx, &out, watch, append(args, "-test.bench="+b.pattern(), "-test.skip="+b.pattern()+"/^", "-test.benchtime="+benchtime)...)
	switch {
	case err != nil:
		return measurement{}, err
	case out.Result == nil:
		return measurement{}, errNoResult
	case !(out.Result["ns/op"] > 0) || math.IsInf(out.Result["ns/op"], 0):
		return measurement{sliceOf(out.Result), used}, errNoTime
	}
	if share, ok := out.Result["co-run"]; ok && share >= 0 && share <= 1 {
		used.CoRun = share
	}
	return measurement{sliceOf(out.Result), used}, nil
}
