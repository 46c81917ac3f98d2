//go:build sim

package xidtest

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/explore/search"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// mostWorkers limits the processes of the model checker, since each repeats TestMain.
const mostWorkers = 8

// serveIfWorker ends the test at the next execution if the engine's code has failed it, as t.Error does.
func (c *call) serveIfWorker(v variants.Variant, failedBefore int) {
	open := v.New
	v.New = func() core.Manager {
		if c.failures() > failedBefore {
			c.FailNow()
		}
		return open()
	}
	search.Serve(os.Stdout, []variants.Variant{v}, nil)
}

// explore writes the report of [Explore] to w.
func (s size) explore(c *call, v variants.Variant, w io.Writer, note func(string)) error {
	_ = os.Chdir(folder) // the parent has just started this process there
	isLog := func(arg string) bool { return strings.HasPrefix(arg, logFlag) }
	r, err := search.Run(context.Background(), search.Config{
		Variants: []variants.Variant{v}, Programs: search.Programs(), Deepen: true, Stalls: s == usual, Seed: 1,
		Small: sched.Config{Seed: 1}, Large: sched.Config{Seed: 1, Strategy: sched.DFS, Bound: 2},
		Budget: 10_000 * time.Hour, Executions: s.executions, Processes: min(runtime.GOMAXPROCS(0), mostWorkers),
		Args: slices.DeleteFunc(arguments, isLog), Dir: c.kept(), Command: os.Getenv(rerunVariable), Test: true,
		Note: note, Progress: progress,
	})
	if err != nil {
		return err
	}
	if r.Unwritten != nil {
		note(fmt.Sprintf("a violation could not be written: %v; the schedule is above", r.Unwritten))
	}
	if r.Err != nil { // the table of the searches has hundreds of lines
		fmt.Fprint(w, r.Text)
	}
	fmt.Fprint(w, wrapped(r.Verdict))
	return r.Err
}

// kept returns the folder of the failing schedules.
func (c *call) kept() string {
	return filepath.Join("testdata", "xidtest", regexp.MustCompile(`[^\pL\d_/=-]`).ReplaceAllString(c.Name(), "_"))
}
