package xidtest

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/explorecmd"
	"xidlab/cli/internal/scale"
	"xidlab/core"
	"xidlab/harness/stress"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
	"xidlab/variants"
)

// The parent gives these environment variables to the child.
const (
	callVariable      = "XIDTEST_CALL"
	reportVariable    = "XIDTEST_REPORT" // a file, which stays empty until there is a verdict
	rerunVariable     = "XIDTEST_RERUN"
	artifactsVariable = "XIDTEST_ARTIFACTS"
	uncheckedVariable = "XIDTEST_UNCHECKED"
)

var wanted = os.Getenv(callVariable)

// A size limits the work.
type size struct {
	recordings, steps int // of real threads; see stress.Config
	commits           int // in each phase of the scale check
	executions        int // of each search
}

var usual, short = size{12, 50, 70_000, 1000}, size{4, 10, 5000, 25}

// mostWorkers limits the processes of the model checker, since each repeats TestMain.
const mostWorkers = 8

// serve runs the command in the child, and ends that process.
func (c *call) serve(open func() core.Manager) {
	sched.StopOutsiders()
	pkg, _ := builtWith()
	work := usual
	if testing.Short() {
		work = short
	}
	v := variants.Variant{Name: build.VariantName(pkg, folder), New: open, Uninstrumented: os.Getenv(uncheckedVariable)}
	if base.ValidateVariants(append(slices.Clip(base.OwnVariants), v)) != nil {
		v.Name = "engine"
	}
	inv := &base.Invocation{System: base.RealSystem(), Variants: []variants.Variant{v}, Out: os.Stdout, Log: os.Stderr}
	explorecmd.ServeIfWorker(inv)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // until the parent has ended
		endGroup(os.Getpid())
		os.Exit(exit.Interrupted)
	}()
	var out, notes strings.Builder
	inv.Out, inv.Log, inv.Stress, inv.Scale = &out, &notes, work.record, work.scale
	isLog := func(arg string) bool { return strings.HasPrefix(arg, logFlag) }
	inv.Test = &base.Test{Rerun: os.Getenv(rerunVariable), Executions: work.executions,
		Args: slices.DeleteFunc(arguments, isLog)}
	report := os.Getenv(reportVariable)
	if err := os.WriteFile(report, nil, 0o666); err != nil {
		c.Fatal(err)
	}
	command := checkcmd.Command(inv)
	args := []string{"-threads=2,8", "-pinned=false", "-clock=counter", "-o", os.Getenv(artifactsVariable)}
	if c.command == check {
		c.awaitFirst(open)
	} else {
		_ = os.Chdir(folder) // the parent has just started this process there
		command, args = explorecmd.Command(inv), []string{"-budget=10000h", "-variant", v.Name, "-o", c.kept(),
			fmt.Sprint("-processes=", min(runtime.GOMAXPROCS(0), mostWorkers)), fmt.Sprint("-progress=", work == usual)}
	}
	err := command.ParseAndRun(context.Background(), args)
	text := out.String() + inv.Verdict
	switch {
	case c.Failed(): // the engine's code has used t
		c.FailNow()
	case err != nil && exit.Code(err) != exit.Failed:
		text = "NO VERDICT: " + strings.Replace(exit.OneLine(err), "no verdict: ", "", 1)
	case err == nil && c.command == check:
		text = inv.Verdict + "\n\n" + out.String()
	case err == nil:
		text = inv.Verdict // the table of the searches has hundreds of lines
	}
	_ = os.WriteFile(report, []byte(strings.TrimSpace(text+"\n"+notes.String())), 0o666) // or else the parent fails
	flushLog()
	os.Exit(exit.Code(err))
}

// awaitFirst fails the test if the constructor blocks. The checks watch only later calls.
func (c *call) awaitFirst(open func() core.Manager) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = recover() }() // the command reports a panic
		lifecycle.Close(open())
	}()
	if blocked := stack.Await(c.Context(), done, checkcmd.ConformanceTimeout, nil); blocked != "" {
		c.Fatal("in the constructor:", blocked)
	}
}

// record first lets the workers take turns at every call, so that calls overlap on any machine. Then they run freely.
func (s size) record(ctx context.Context, cfg stress.Config) (*stress.Report, error) {
	cfg.Loads = nil
	for _, script := range stress.Scripts() {
		cfg.Loads = append(cfg.Loads, script)
	}
	cfg.Rounds, cfg.Steps, cfg.Interleave = 1, s.steps, true
	turns, err := stress.Run(ctx, cfg)
	if err != nil || turns.Violation != nil {
		return turns, err
	}
	cfg.Rounds, cfg.Steps, cfg.Interleave = max(s.recordings/max(turns.Cells, 1), 1), s.steps, false
	free, err := stress.Run(ctx, cfg)
	free.Coverage.Add(turns.Coverage)
	free.Cells, free.Undecided = free.Cells+turns.Cells, free.Undecided+turns.Undecided
	return free, err
}

func (s size) scale(ctx context.Context, cfg scale.Config) scale.Result {
	cfg.Workers, cfg.Commits = checkcmd.StoreWorkers, s.commits
	return scale.Run(ctx, cfg)
}
