package predict

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"sync"

	"golang.org/x/sync/errgroup"

	"xidlab/internal/format"
	"xidlab/internal/machine/job"
)

// A Simulator runs jobs and returns their outcomes in the same order.
type Simulator func(context.Context, []job.Job) ([]job.Outcome, error)

// Processes returns a Simulator that runs n copies of the executable. It calls progress, from
// one goroutine at a time, after each job, with the share of the events that are done.
func Processes(exe string, n int, progress func(done float64, j job.Job)) Simulator {
	return func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		outcomes, indices := make([]job.Outcome, len(jobs)), make(chan int, len(jobs))
		var mu sync.Mutex
		var done, total float64
		for i, j := range jobs {
			indices <- i
			total += weight(j)
		}
		close(indices)
		g, ctx := errgroup.WithContext(ctx)
		for range min(n, len(jobs)) {
			g.Go(func() (err error) {
				p := &process{exe: exe}
				defer p.end()
				for i := range indices {
					if outcomes[i], err = p.run(ctx, jobs[i]); err != nil {
						return err
					}
					mu.Lock()
					done += weight(jobs[i])
					progress(done/total, jobs[i])
					mu.Unlock()
				}
				return nil
			})
		}
		return outcomes, g.Wait()
	}
}

func weight(j job.Job) float64 { return float64(j.Limits.Events) }

// A process is a simulator that is started when it is needed.
type process struct {
	exe  string
	cmd  *exec.Cmd // nil unless it runs
	in   *json.Encoder
	out  *json.Decoder
	tail tail // of its standard error
}

func (p *process) start(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, p.exe)
	p.tail.text = nil
	cmd.Stderr = &p.tail
	// The simulator looks up addresses that may lie just past an object.
	cmd.Env = append(cmd.Environ(), "GODEBUG=invalidptr=0", "GOTRACEBACK=none")
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the simulator: %w; check that TMPDIR permits executables", err)
	}
	p.cmd, p.in, p.out = cmd, json.NewEncoder(in), json.NewDecoder(out)
	return nil
}

// end stops the process, and returns how it had ended if it had.
func (p *process) end() error {
	cmd := p.cmd
	if p.cmd = nil; cmd == nil {
		return nil
	}
	_ = cmd.Process.Kill() // it may have ended
	return cmd.Wait()
}

var (
	crashLine   = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)
	outOfMemory = regexp.MustCompile(`out of memory|cannot allocate memory|failed to (create|reserve)`)
)

func (p *process) run(ctx context.Context, j job.Job) (o job.Outcome, err error) {
	if p.cmd == nil {
		if err := p.start(ctx); err != nil {
			return o, cmp.Or(ctx.Err(), err)
		}
	}
	if err = p.in.Encode(j); err == nil {
		err = p.out.Decode(&o)
	}
	if err == nil {
		if o.Failure != "" {
			p.end() // its unfinished threads keep their memory
		}
		return o, nil
	}
	ended := p.end()
	exit, _ := errors.AsType[*exec.ExitError](ended)
	switch crash := crashLine.Find(p.tail.text); {
	case ctx.Err() != nil:
		return o, ctx.Err()
	case outOfMemory.Match(p.tail.text) || exit != nil && exit.ExitCode() < 0:
		return o, fmt.Errorf("the simulation of %s on %s ended with %v: check the memory limit, or lower -processes or -length", j.Variant, j.Workload, ended)
	case crash != nil:
		return job.Outcome{Failure: format.Line(string(crash))}, nil
	}
	return job.Outcome{Failure: fmt.Sprintf("the manager ended the process (%v)", cmp.Or(ended, err))}, nil
}

// A tail keeps the end of what is written to it.
type tail struct{ text []byte }

func (t *tail) Write(p []byte) (int, error) {
	const keep = 1 << 16
	if t.text = append(t.text, p...); len(t.text) > 2*keep {
		t.text = bytes.Clone(t.text[len(t.text)-keep:])
	}
	return len(p), nil
}
