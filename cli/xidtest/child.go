package xidtest

import (
	"context"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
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
)

// Beside the report, the child keeps files with these suffixes up to date.
const (
	progressFile = ".progress"
	foundFile    = ".found" // the failures so far, in case that a later check ends the process
)

// tell ignores an error, because no verdict depends on these files.
func tell(file, text string) { _ = os.WriteFile(os.Getenv(reportVariable)+file, []byte(text), 0o666) }

func progress(done float64, what string) {
	tell(progressFile, fmt.Sprintf("%.0f %%: %s", 100*done, what))
}

// wrapped breaks a verdict into lines. What was not checked starts a new one.
func wrapped(verdict string) (lines string) {
	for line := range strings.Lines(strings.Replace(verdict, ". Not checked:", ".\nNot checked:", 1)) {
		lines += format.Paragraph("", 2, format.Line(line))
	}
	return lines
}

var wanted = os.Getenv(callVariable)

// A size limits the work.
type size struct {
	check.Counts
	executions int // of each search
}

var (
	usual = size{check.Counts{Rounds: 1, Steps: 50, Free: 12, Commits: 70_000}, 1000}
	short = size{check.Counts{Rounds: 1, Steps: 10, Free: 4, Commits: 5000}, 25}
)

// serve runs the check in the child, and ends that process.
func (c *call) serve(open func() core.Manager) {
	sched.StopOutsiders()
	pkg, _ := builtWith()
	work := usual
	if testing.Short() {
		work = short
	}
	v := variants.Variant{Name: build.VariantName(pkg, folder), New: open}
	if !inspect.ValidName(v.Name) || inspect.IsOwn(v.Name) {
		v.Name = "engine"
	}
	failedBefore := c.failures()
	c.serveIfWorker(v, failedBefore)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // until the parent has ended
		endGroup(os.Getpid())
		os.Exit(exit.Interrupted)
	}()
	report := os.Getenv(reportVariable)
	if err := os.WriteFile(report, nil, 0o666); err != nil {
		c.Fatal(err)
	}
	run := work.explore
	if c.command == checkCall {
		c.awaitFirst(open)
		run = work.check
	}
	var text, notes strings.Builder
	note := func(text string) { fmt.Fprintln(&notes, "note:", text) }
	mistakes, err := inspect.Try(v)
	for _, mistake := range mistakes {
		note(v.Name + " " + mistake)
	}
	if err != nil {
		err = exit.UsageError(err)
	} else {
		err = run(c, v, &text, note)
	}
	if c.failures() > failedBefore { // the engine's code has used t
		c.FailNow()
	} else if err != nil && exit.Code(err) != exit.Failed {
		text.Reset()
		text.WriteString("NO VERDICT: " + exit.Reason(err))
	}
	verdict := strings.TrimSpace(text.String()) + "\n" + notes.String()
	_ = os.WriteFile(report, []byte(strings.TrimSpace(verdict)), 0o666) // or else the parent fails
	tell(foundFile, "")
	flushLog()
	os.Exit(exit.Code(err))
}

// failures counts the failed ones among the test and its parents, since a constructor may capture any of them. Package
// testing has no method for a parent. The fixture "parent" notices if these fields change.
func (c *call) failures() (n int) {
	for t := reflect.ValueOf(c.T).Elem(); t.IsValid(); t = t.FieldByName("parent").Elem() {
		if t.FieldByName("failed").Bool() {
			n++
		}
	}
	return n
}

// check writes the report of [Check] to w. A pass comes first, and a failure last, below its calls.
func (s size) check(_ *call, v variants.Variant, w io.Writer, _ func(string)) error {
	var found strings.Builder
	r, err := check.Run(context.Background(), check.Config{
		Variants: []variants.Variant{v}, Suite: func(variants.Variant) bool { return true }, Workers: []int{2, 8},
		ScaleWorkers: check.StoreWorkers, Pressure: []bool{false, true}, Seed: 1, Counts: &s.Counts,
		Output: check.Output{Out: &found, Dir: os.Getenv(artifactsVariable), Self: "xbench"},
		Failed: func(_, _, unwritten string) { tell(foundFile, found.String()+unwritten) }, Progress: progress,
	})
	if r == nil {
		return err
	} else if err = exit.Join(r.Err, err); err == nil {
		fmt.Fprint(w, wrapped(r.Verdict), "\n", &found, r.Table)
		return nil
	}
	fmt.Fprintf(w, "%s%s repeats the check; with -artifacts, it saves any failed recording\n%s",
		&found, os.Getenv(rerunVariable), wrapped(r.Verdict))
	return err
}

// awaitFirst fails the test if the constructor blocks. The checks watch only later calls.
func (c *call) awaitFirst(open func() core.Manager) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = recover() }() // inspect.Try reports a panic
		lifecycle.Close(open())
	}()
	if blocked := stack.Await(c.Context(), done, check.Timeout, nil); blocked != "" {
		c.Fatal("in the constructor:", blocked)
	}
}
