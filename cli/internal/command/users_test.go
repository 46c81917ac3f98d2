package command

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// withEngines returns an invocation that has rwmutex, and a correct engine under each name.
func withEngines(t *testing.T, names ...string) *invocation {
	t.Chdir(t.TempDir())
	inv := testInvocation(nil, nil)
	inv.Variants = slices.Clone(variants.All[:1])
	for _, name := range names {
		inv.Variants = append(inv.Variants, variants.Variant{Name: name, Source: "1", New: enginetest.Options{}.New})
	}
	return inv
}

// says runs a command line. It ignores where the lines of the output break.
func (inv *invocation) says(t *testing.T, line string, code int, want ...string) (stdout string) {
	t.Helper()
	got, out, log := inv.capture(t.Context(), strings.Fields(line)...)
	if contains(t, strings.Join(strings.Fields(out+log), " "), want...); got != code {
		t.Errorf("%s: exit code %d\n%s%s", line, got, out, log)
	}
	return out
}

// finds returns checks that give these results for the first variant, with the workers that they were asked for.
func finds(e evidence.Checked, o check.Outcome) func(context.Context, check.Config) (*check.Report, error) {
	return func(_ context.Context, cfg check.Config) (*check.Report, error) {
		e.Subject, e.Workers, e.Violation = cfg.Variants[0].Name, cfg.ScaleWorkers, o.Violation
		r := &check.Report{Table: "table", Verdict: fmt.Sprintf("%d workers for %v", cfg.ScaleWorkers, cfg.Budget),
			Outcomes: []check.Outcome{o}, Evidence: &evidence.Check{Subjects: []evidence.Checked{e}}}
		if o.Violation != "" {
			r.Table, r.Err = "", exit.ErrBroken
		}
		return r, nil
	}
}

func TestScaleCheckInVerdicts(t *testing.T) {
	inv := withEngines(t)
	e := evidence.Checked{Operations: 1, Readers: 7, ReaderAge: 3, Ages: evidence.Ages{Writer: 5, Pin: 30}}
	inv.Variants, inv.Check = variants.All[:2], finds(e, check.Outcome{Warnings: []string{"WARNING: no room"}})
	const quick, run = "check -clock counter -quick ", oneSample + "-plots=false -check -workload "
	for flags, want := range map[string]string{"": "256 workers for 7.5s", "-threads 9,2": "9 workers", "-workload txn": "table 0 workers"} {
		inv.says(t, quick+flags, exit.OK, want)
	}
	inv.says(t, run+"ycsb-c/rows=1k/workers=300 -details", exit.OK, "WARNING: no room.",
		"nor with 300 workers and 7 young readers", "a reader (3), a writer (5), a pin (30)")
	for _, blocked := range []bool{false, true} {
		dir := fmt.Sprint(blocked)
		inv.Check = finds(e, check.Outcome{Violation: "wrong", Blocked: blocked})
		inv.says(t, run+"txn -variant rwmutex -o "+dir, exit.Failed, "violation by rwmutex: wrong")
		r, want := loadRun(t, resultFile(t, dir)), measured.Check{Variant: "rwmutex", Operations: 1, Workers: 256,
			Readers: 7, ReaderAge: 3, Ages: e.Ages, Violation: "wrong", Blocked: blocked}
		if r.Checks[0] != want || (len(r.Measured()) == 0) != blocked {
			t.Errorf("%+v, and %d cases", r.Checks, len(r.Measured()))
		}
	}
	inv.says(t, quick+"-variant sharded -save results", exit.Failed, "repeats the check")
	inv.says(t, "report", exit.OK, "sharded violates the contract")
}

func TestOwnParametersFromRunToPlot(t *testing.T) {
	inv := withEngines(t, "pipe", "pipe/workers=1", "pipe/workers=1000", "other/n=1", "other/n=2")
	inv.says(t, oneSample+"-plots=false -variant other,PIPE,pipe/Workers=1,1k "+
		"-workload ycsb-a/rows=1k/workers=2,3/flush=1us", exit.OK, "The flush waits before Commit")
	r := loadRun(t, resultFile(t, "results"))
	if len(r.Variants()) != 5 || r.Designs.Of("pipe/workers=1").Facts != r.Designs.Of("pipe").Facts {
		t.Errorf("%q, %+v", r.Variants(), r.Designs)
	}
	inv.says(t, "plot -o a.csv -variant pipe/workers=1,1K", exit.OK)
	contains(t, testfile.Read(t, "a.csv"), ",variant_workers", "pipe/workers=1000")
	inv.says(t, oneSample+"-plots=false -o one -variant pipe,pipe/workers=1,1k -workload ycsb-a/rows=1k -threads 2,3",
		exit.OK)
	sweeps := verdict.Sweeps(loadRun(t, resultFile(t, "one")), nil)
	if len(sweeps) != 2 || len(sweeps[0].Values()) != 2 || sweeps[0].Points[0].Line != "pipe (default)" {
		t.Errorf("%+v", sweeps)
	}
	inv.says(t, "check -variant pipe/workers=1 -workload session-txn -duration 1s -clock counter", exit.OK,
		"pipe/workers=1: conformance suite")
	inv.says(t, "check -variant other/n=3", exit.Usage, "choose one from xbench list")
	withEngines(t, "epoch/block=4").says(t, "list", exit.Usage, "reserved for the built-in epoch")
}

func TestSkippedEngineComesFirst(t *testing.T) {
	inv := withEngines(t, "pipe")
	inv.Variants = append(inv.Variants, variants.Variant{Name: "bare", New: func() core.Manager {
		return struct{ core.Manager }{variants.All[0].New()}
	}})
	out := inv.says(t, oneSample+"-plots=false -workload retain", exit.OK, "note: pipe is NOT MEASURED",
		"plain calls: try -workload ycsb-a.", "core.Retainer: try -workload session-txn")
	if !strings.HasPrefix(out, "pipe is NOT MEASURED") {
		t.Error(out)
	}
	if out := inv.says(t, oneSample+"-plots=false -workload retain,session-txn", exit.OK); strings.Contains(out, "NOT") {
		t.Error(out)
	}
}

func TestCheckRefusesSlowCommits(t *testing.T) {
	inv, now := withEngines(t, "pipe/flush=1ms"), time.Time{}
	inv.Now = func() time.Time { now = now.Add(20 * time.Millisecond); return now }
	inv.says(t, "check -variant pipe", exit.Usage, "shorten the wait")
}
