package study

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"xidlab/internal/format"
	"xidlab/internal/machine/job"
)

// A Simulator runs jobs and returns their outcomes in the same order.
type Simulator func(context.Context, []job.Job) ([]job.Outcome, error)

// Processes returns a Simulator that runs the executable once for each job, n at a time. After each
// job it calls progress, from one goroutine at a time, with the share of the events that are done.
func Processes(exe string, n int, progress func(done float64, j job.Job)) Simulator {
	return func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		outcomes := make([]job.Outcome, len(jobs))
		var mu sync.Mutex
		var done, total float64
		for _, j := range jobs {
			total += weight(j)
		}
		g, ctx := errgroup.WithContext(ctx)
		g.SetLimit(n)
		for i, j := range jobs {
			g.Go(func() (err error) {
				if outcomes[i], err = runProcess(ctx, exe, j); err == nil {
					mu.Lock()
					defer mu.Unlock()
					done += weight(j)
					progress(done/total, j)
				}
				return err
			})
		}
		return outcomes, g.Wait()
	}
}

func weight(j job.Job) float64 { return float64(j.Limits.Events) }

// environment is that of a simulator. It knows objects by their addresses, which may lie just past
// an object. Only allocations that it does not see can reach the limit at which the collector runs.
var environment = []string{"GOGC=off", "GOMEMLIMIT=2GiB", "GOMAXPROCS=1", "GODEBUG=invalidptr=0", "GOTRACEBACK=none"}

var (
	crashLine   = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)
	outOfMemory = regexp.MustCompile(`out of memory|cannot allocate memory|failed to (create|reserve)`)
)

func runProcess(ctx context.Context, exe string, j job.Job) (o job.Outcome, err error) {
	text, err := json.Marshal(j)
	if err != nil {
		return o, err
	}
	var out, log tail
	cmd := exec.CommandContext(ctx, exe)
	cmd.Env = slices.Concat(cmd.Environ(), environment, []string{job.Variable + "=" + string(text)})
	cmd.Stdout, cmd.Stderr = &out, &log
	err = cmd.Run()
	// Package initializers may have printed before the outcome.
	last := out.text[bytes.LastIndexByte(bytes.TrimSuffix(out.text, []byte("\n")), '\n')+1:]
	switch crash := crashLine.Find(log.text); {
	case ctx.Err() != nil:
		return o, ctx.Err()
	case cmd.ProcessState == nil:
		return o, fmt.Errorf("start the simulator: %w; check that TMPDIR permits executables", err)
	case err == nil && json.Unmarshal(last, &o) == nil:
		return o, nil
	case outOfMemory.Match(log.text) || cmd.ProcessState.ExitCode() < 0:
		return o, fmt.Errorf("the simulation of %s on %s ended with %v: check the memory limit, or lower -processes or -length", j.Variant, j.Workload, err)
	case crash != nil:
		return job.Outcome{Failure: format.Line(string(crash))}, nil
	}
	return job.Outcome{Failure: fmt.Sprintf("the manager ended the process (%v)", cmd.ProcessState)}, nil
}

// A tail keeps the end of what is written to it.
type tail struct{ text []byte }

func (t *tail) Write(p []byte) (int, error) {
	const keep = 1 << 20
	if t.text = append(t.text, p...); len(t.text) > 2*keep {
		t.text = bytes.Clone(t.text[len(t.text)-keep:])
	}
	return len(p), nil
}
