//go:build sim

package search

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"time"

	"xidlab/core/coretest"
	"xidlab/harness/check"
	"xidlab/harness/explore"
	"xidlab/internal/exit"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
	"xidlab/variants"
)

// A worker executes jobs in a process that a [workerPool] has started.
type worker struct {
	Variants []variants.Variant
	quick    func(seed uint64) (check.Config, error) // see Serve
}

// isWorker says that this process is to do jobs.
const isWorker = "XBENCH_WORKER"

// greeting precedes a worker's outcomes. An init function or a TestMain may have printed something before it.
const greeting = "\x00xbench worker\x00"

// maxStack ends an endless recursion sooner than the default of a gigabyte.
const maxStack = 16 << 20

// Serve does not return if a search has started this process as a worker. quick returns the config of xbench check
// -quick, which only the run of the mutants needs.
func Serve(stdout io.Writer, list []variants.Variant, quick func(seed uint64) (check.Config, error)) {
	if os.Getenv(isWorker) == "" {
		return
	}
	signal.Ignore(os.Interrupt) // the parent handles it
	lifecycle.EndWithParent()
	stderr := os.Stderr // serve replaces it
	fmt.Fprintln(stderr, "xbench:", (&worker{list, quick}).serve(os.Stdin, stdout))
	os.Exit(exit.Environment)
}

// serve does the jobs that it reads. When there are no more to come it ends the
// process, whatever it is at: nobody waits for that any more.
func (w *worker) serve(in io.Reader, out io.Writer) error {
	fmt.Fprint(out, greeting)
	jobs, outcomes := make(chan searchJob), json.NewEncoder(out)
	// What a manager prints must not mix with the outcomes.
	discard, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	os.Stdout, os.Stderr = discard, discard
	log.SetOutput(discard)
	debug.SetMaxStack(maxStack)
	defer func() {
		if stack.Exiting() { // t.FailNow has come from a thread of the search
			_ = outcomes.Encode(outcome{EndsTest: true}) // or else nobody waits for it
		}
	}()
	failed := make(chan error)
	go func() {
		for in := json.NewDecoder(in); ; {
			var j searchJob
			if err := in.Decode(&j); err == io.EOF {
				os.Exit(0)
			} else if err != nil {
				failed <- err
			}
			jobs <- j
		}
	}()
	for {
		var j searchJob
		select {
		case err := <-failed:
			return err
		case j = <-jobs:
		}
		began := time.Now()
		o := w.do(&j)
		o.Took, o.Sizes, o.Unchecked = time.Since(began), sched.Sizes(), sched.Unchecked()
		if err := outcomes.Encode(o); err != nil {
			return err
		}
	}
}

func (w *worker) do(j *searchJob) (o outcome) {
	ctx, cancel := context.WithTimeout(context.Background(), j.Limit)
	defer cancel()
	if j.Layer == layerProgress && j.Any {
		return anyBlocks(ctx, j.Mutant)
	}
	open, off, err := j.open(w.Variants)
	if err != nil {
		return outcomeOf(err)
	}
	defer off()
	switch j.Layer {
	case layerKit:
		for f := range coretest.Check(open) {
			return outcome{Kit: &f}
		}
		return outcome{}
	case layerStress:
		return w.stressLong(ctx, j.Mutant, open)
	case layerProgress:
		p, err := explore.Progress(ctx, open, j.Program, explore.ProgressExecutions)
		if err != nil && ctx.Err() == nil {
			return outcomeOf(err)
		}
		return outcome{Progress: p, Late: err != nil}
	}
	if j.Any {
		return anyProgram(ctx, j.Mutant)
	}
	switch {
	case j.isFamily():
		o = searchFamily(ctx, open, j)
	case j.Deepen:
		o = deepen(ctx, open, j)
	default:
		o = search(ctx, open, j.Program, j.Config)
	}
	o.Late = ctx.Err() != nil && !o.Stats.Complete && !o.ended()
	if o.Violation != nil {
		deadline, _ := ctx.Deadline()
		ctx, cancel := context.WithDeadline(context.Background(), deadline.Add(j.Spare))
		defer cancel()
		o.Violation.Minimise(ctx, open, o.Config)
	}
	o.Config.Seed = j.Config.Seed // which a family derives its own from
	return o
}

func search(ctx context.Context, open opener, p explore.Program, cfg sched.Config) outcome {
	r, err := explore.Search(ctx, open, p, cfg)
	if err != nil {
		return outcomeOf(err)
	}
	return outcome{Config: cfg, Stats: r.Stats, Lacks: r.Lacks, Violation: r.Violation, SkipsCatchUp: r.SkipsCatchUp}
}

// highestCountedBound ends the deepening of a search that no time limit ends.
const highestCountedBound = 3

// deepen searches a large program: for a quarter of the time in the hope to
// complete it, then with a bound that grows.
func deepen(ctx context.Context, open opener, j *searchJob) (o outcome) {
	hope, cancel := context.WithTimeout(ctx, j.Limit/4)
	o = search(hope, open, j.Program, sched.Config{MaxExecutions: j.Config.MaxExecutions})
	cancel()
	for cfg := j.Config; !o.ended() && !o.Stats.Complete && ctx.Err() == nil; cfg.Bound++ {
		next := search(ctx, open, j.Program, cfg)
		if !next.ended() && !next.Stats.Exhausted && o.Stats.Exhausted {
			break // the last bound is what can be said
		}
		if o = next; cfg.MaxExecutions > 0 && (!o.Stats.Exhausted || cfg.Bound == highestCountedBound) {
			break
		}
	}
	return o
}
