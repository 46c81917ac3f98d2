//go:build sim

package search

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"xidlab/internal/sched"
	"xidlab/internal/stack"
)

// A workerPool executes jobs in worker processes.
type workerPool struct {
	Processes int
	Budget    time.Duration // for all jobs together
	Least     time.Duration // the smallest time limit that a job gets; unless it is 0, the jobs may overrun the budget
	Args      []string      // of the workers

	grace time.Duration // for tests; 0: the constant
}

// grace is what a worker may take beyond the limit of its job before it is taken
// to hang: long, as that of a variant is a failure, and a machine may be busy.
const grace = 2 * time.Minute

// leastGrace is the least for a user's manager. Its hang is no failure, so the wait ends with the budget.
const leastGrace = 10 * time.Second

const hangs = "no verdict: the search hangs, in an endless or slow loop or on uninstrumented " +
	"synchronization: test the variant with xbench check"

// Run does the jobs, in order as far as there are processes, and calls done for
// each when it has ended, one at a time. The outcome of a job that has not ended is nil.
func (p workerPool) Run(ctx context.Context, jobs []searchJob, done func(*searchJob, *outcome)) ([]*outcome, error) {
	deadline := time.Now().Add(p.Budget)
	outcomes := make([]*outcome, len(jobs))
	var mu sync.Mutex
	times := newTimetable(p, jobs)
	take := func() int {
		mu.Lock()
		defer mu.Unlock()
		if ctx.Err() != nil {
			return -1
		}
		return times.take(time.Until(deadline))
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	var failed error
	for range min(p.Processes, len(jobs)) {
		wg.Go(func() {
			var w *process
			defer func() { w.end() }()
			for i := take(); i >= 0; i = take() {
				if w == nil {
					var err error
					if w, err = startWorker(p.Args); err != nil {
						mu.Lock()
						failed = fmt.Errorf("cannot start a process for the search: %w", err)
						mu.Unlock()
						cancel()
						return
					}
				}
				wait := grace
				if jobs[i].isUsers() {
					wait = min(max(time.Until(deadline)-jobs[i].Limit-jobs[i].Spare, leastGrace), grace)
				}
				o, alive := w.do(ctx, &jobs[i], cmp.Or(p.grace, wait))
				if !alive || jobs[i].Layer == layerStress { // which may leave threads behind
					w.end()
					w = nil
				}
				if ctx.Err() != nil {
					return
				}
				mu.Lock()
				outcomes[i] = &o
				times.ended(&jobs[i], &o)
				done(&jobs[i], &o)
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return outcomes, cmp.Or(failed, ctx.Err())
}

// A process is the parent's handle on a [worker].
type process struct {
	cmd     *exec.Cmd
	in      io.WriteCloser
	printed *bufio.Reader
	out     *json.Decoder // reads printed; nil until the greeting
	stderr  bytes.Buffer
}

func startWorker(args []string) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := &process{cmd: exec.Command(self, args...)}
	w.cmd.Env = append(os.Environ(), isWorker+"=1")
	w.cmd.Stderr, w.cmd.WaitDelay = &w.stderr, time.Second // a server of a TestMain may keep the pipe open
	out, err := w.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if w.in, err = w.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	w.printed = bufio.NewReader(out)
	return w, w.cmd.Start()
}

// do hands w a job, and reports whether w can do another.
func (w *process) do(ctx context.Context, j *searchJob, grace time.Duration) (o outcome, alive bool) {
	answer := make(chan error, 1)
	go func() {
		err := json.NewEncoder(w.in).Encode(j)
		for part := ""; err == nil && w.out == nil; {
			if part, err = w.printed.ReadString(0); part == greeting[1:] {
				w.out = json.NewDecoder(w.printed)
			}
		}
		if err == nil {
			err = w.out.Decode(&o)
		}
		if o.EndsTest {
			printed, _ := io.ReadAll(io.MultiReader(w.out.Buffered(), w.printed)) // until the process has ended
			o.Error = "the engine has failed the test: " + strings.TrimSuffix(strings.TrimSpace(string(printed)), "\nFAIL")
		}
		answer <- err
	}()
	select {
	case err := <-answer:
		if err == nil {
			return o, !o.EndsTest
		}
		if _, garbled := errors.AsType[*json.SyntaxError](err); garbled {
			return outcome{NoVerdict: "no verdict: a package prints to standard output through a copy of os.Stdout: print to standard error"}, false
		}
		w.cmd.Wait() // so that all of stderr is there
		return outcomeOfCrash(w.stderr.String(), w.cmd.ProcessState), false
	case <-time.After(j.Limit + j.Spare + grace):
		w.cmd.Process.Kill()
		<-answer
		// A built-in variant is fully instrumented, so its hang is a failure.
		if j.isUsers() {
			return outcome{NoVerdict: hangs}, false
		}
		return outcome{Error: "it hangs"}, false
	case <-ctx.Done():
		w.cmd.Process.Kill()
		<-answer
		return outcome{}, false
	}
}

// outcomeOfCrash blames the manager only for what its own code has done. The searches recover its panics,
// so that leaves an endless recursion, a panic in an uninstrumented goroutine, and a call of os.Exit.
func outcomeOfCrash(stderr string, state *os.ProcessState) outcome {
	why, _, _ := strings.Cut(strings.TrimSpace(stderr), "\n")
	crashed := stack.Parse(stderr)
	switch {
	case len(crashed) == 0 && state.ExitCode() >= 0 && why == "":
		return outcome{Error: "the manager ended the process: " + state.String()}
	case state.ExitCode() < 0 || strings.Contains(stderr, "out of memory") || strings.Contains(stderr, "cannot allocate memory"):
		return outcome{NoVerdict: fmt.Sprintf("no verdict: the search's process ended (%s): allow it more memory, or use fewer -processes", cmp.Or(why, state.String()))}
	case len(crashed) > 0:
		at, own := crashed[0].Innermost()
		if frames := crashed[0].Own(); own || len(frames) > 0 && strings.Contains(stderr, "stack overflow") {
			return outcome{Error: fmt.Sprintf("the process ended: %s, in %v", why, frames[0])}
		}
		why += ", in " + at.String()
	}
	return outcome{NoVerdict: "no verdict: " + sched.OwnFault + why}
}

func (w *process) end() {
	if w != nil {
		w.in.Close()
		w.cmd.Process.Kill()
		w.cmd.Wait()
	}
}
