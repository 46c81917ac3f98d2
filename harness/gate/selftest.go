package gate

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
)

// Trials are the runs of a self-test.
type Trials struct {
	Same, Slowed, Costs int     // Costs counts both the runs with a periodic cost and those with a one-time cost
	Slowdown            float64 // a fraction
	File                string  // gets each run, and a later self-test goes on where it ends; or ""
	// Reuse takes the result from File if that has all runs. Nothing is built then, so the sources may have changed.
	Reuse bool
}

// SelfTest runs the gate on unchanged and slowed copies of the working tree, and writes the rates of its verdicts to
// c.Out. The caller gives origin the command and the machine. SelfTest returns a copy with the rates, or nil if no run
// has ended. The error also says if the rates are too bad.
func SelfTest(ctx context.Context, c Config, t Trials, origin evidence.File) (*evidence.File, error) {
	h, records, err := experiment.ReadSelfTest(t.File)
	if err != nil {
		return nil, coded(err)
	}
	if c.selfTest = true; c.Seed == nil && h.Key != "" {
		c.Seed = new(h.Seed)
	}
	o, _, err := c.options(ctx)
	if err != nil {
		return nil, err
	}
	if t.Reuse && len(records) > 0 && h.Long == 0 { // recorded without long samples, which those runs need
		t.Costs = 0
	}
	wanted := t.Same + t.Slowed + 2*t.Costs
	here := origin.Env.Fingerprint()
	if !t.Reuse || len(records) < wanted {
		test := experiment.SelfTest{
			Same: t.Same, Slowed: t.Slowed, Costs: t.Costs, Slowdown: t.Slowdown, Budget: c.Budget, File: t.File,
			Header: experiment.Header{Xbench: origin.Xbench, Command: origin.Command, Began: time.Now(), Machine: here},
		}
		records, err = c.try(ctx, *o, &test)
		h = test.Header
	} else if h.Machine != here {
		return nil, exit.UsageError(fmt.Errorf("%s was recorded on %s, but this machine is %s: save it on the original machine", t.File, h.Machine, here))
	}
	rates := experiment.Count(h, records)
	if err == nil {
		err = ratesError(experiment.Verdict(rates.Verdict))
	}
	if len(records) == 0 {
		return nil, err
	}
	if err := experiment.WriteRates(c.Out, rates); err != nil {
		return nil, exit.EnvironmentError(err)
	}
	origin.SelfTest, origin.Partial, rates.Wanted = rates, len(records) < wanted, wanted
	if t.File != "" {
		rates.Records, origin.Xbench, origin.Command, origin.Started = filepath.Base(t.File), h.Xbench, h.Command, h.Began
		if info, err := os.Stat(t.File); err == nil && !origin.Partial {
			origin.Finished = info.ModTime() // when the last run was appended
		}
	}
	return &origin, err
}

// try does the runs that the test still lacks, and returns all that have ended.
func (c *Config) try(ctx context.Context, o experiment.Options, t *experiment.SelfTest) (_ []experiment.Record, err error) {
	c.Stage("building")
	e, err := experiment.Open(ctx, o)
	if err != nil {
		return nil, coded(err)
	}
	defer func() { err = exit.Join(err, coded(e.Close(false))) }()
	t.Progress = func(done, total int, r *experiment.Record) {
		fmt.Fprintf(c.Log, "%*d of %d  %s\n", len(strconv.Itoa(total)), done, total, r)
	}
	records, err := t.Run(ctx, e)
	if err == nil || ctx.Err() == nil {
		return records, coded(err)
	}
	hint := ""
	if t.File != "" {
		hint = ": run the same command to resume"
	}
	return records, exit.WithCode(exit.Interrupted, fmt.Errorf("interrupted after %d runs%s", len(records), hint))
}

// ratesError is the exit code of a self-test.
func ratesError(v experiment.Verdict) error {
	if v == experiment.Fail {
		return verdictError(v, "the gate's error rates exceed their limits")
	}
	return verdictError(v, "most runs are inconclusive: this machine is too noisy, or the budget too small")
}
