package report

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
)

var three = map[string]float64{"rwmutex": 90, "sharded": 50, "epoch": 20}

func TestRecommendation(t *testing.T) {
	for _, c := range []struct {
		name         string
		work         sample.Work
		alter        func(*measured.Run)
		start, later string
	}{
		{"a clear winner", sample.Work{Times: three}, nil, "Choose epoch:", "4.58× the throughput of rwmutex"},
		{"the baseline wins", sample.Work{Times: two(20, 40)}, nil, "Choose rwmutex:", "of rwmutex"},
		{"two tie", sample.Work{Times: map[string]float64{"rwmutex": 60, "epoch": 20, "sharded": 20}}, nil, "Choose epoch or sharded:", "tie"},
		{"noise", sample.Work{Times: two(40, 40), Noise: 0.2}, nil, "No winner", "cannot tell"},
		{"within the margin", sample.Work{Times: two(41.6, 40), Noise: 0.02, Slices: 60}, nil, "No winner", "tie"},
		{"too few samples", sample.Work{Times: three, Slices: 3}, nil, "epoch leads", "needs 6 samples, not 3"},
		{"external load", sample.Work{Times: three, Disturbed: 20}, nil, "Choose epoch:", "unreliable"},
		{"no overlap", sample.Work{Times: three, Apart: 20}, nil, "Choose epoch:", "unreliable"},
		{"one variant", sample.Work{Times: two(0, 20)}, nil, "No comparison", "epoch"},
		{"partial", sample.Work{Times: three}, func(r *measured.Run) { r.Partial = true }, "No recommendation", "incomplete"},
		{"paced", sample.Work{Times: three}, func(r *measured.Run) { r.Facts.Paced = true }, "No recommendation", "pace"},
		{"one CPU", sample.Work{Times: three}, func(r *measured.Run) { r.Env.Allowed, r.Env.Online, r.Env.GOMAXPROCS = "0", "0", 1 }, "Choose epoch:", "The threads shared CPUs"},
		{"an exception", sample.Work{Times: two(40, 20)}, func(r *measured.Run) {
			sample.Add(r, sample.Work{Workload: "txn", Threads: 1, Times: two(20, 30)})
		}, "Choose epoch:", "0.67× (±3%) that of rwmutex (txn, 1 thread)"},
	} {
		c.work.Workload, c.work.Threads = "txn", 2
		run := sample.Run(c.work)
		if c.alter != nil {
			c.alter(run)
		}
		r := of(t, run)
		if got := fmt.Sprint(all(r), r.Caveats); !strings.HasPrefix(got, c.start) || !strings.Contains(got, c.later) {
			t.Errorf("%s: want %q and %q in\n%s", c.name, c.start, c.later, got)
		}
	}
}

func TestEqualVariantsRarelyDiffer(t *testing.T) {
	const runs = 150
	wrong := 0
	pool := sample.Run() // its number of rows seeds the samples
	for range runs {
		first := len(pool.Rows)
		for _, name := range []string{"autocommit", "txn", "read-mostly", "rollback", "retain", "mixed"} {
			for threads := 1; threads <= 2; threads++ {
				sample.Add(pool, sample.Work{Workload: name, Threads: threads, Slices: 18, Noise: 0.15, Times: map[string]float64{"rwmutex": 50, "sharded": 50, "epoch": 50}})
			}
		}
		run := sample.Run()
		run.Rows = pool.Rows[first:]
		if !strings.HasPrefix(scorecard.Headline(verdict.Decide(run)), "No winner") {
			wrong++
		}
	}
	if wrong > runs/10 {
		t.Errorf("%d of %d runs find a difference between equal variants; 1 in 20 may", wrong, runs)
	}
}

func evidenceOf(kind string) *evidence.File {
	files := sample.Evidence()
	return files[slices.IndexFunc(files, func(f *evidence.File) bool { return f.Kind == kind })]
}

// checked reports on a run that epoch wins, together with files.
func checked(t *testing.T, files ...File) (r *Report, markdown string) {
	t.Helper()
	run := sample.Run(sample.Work{Workload: "txn", Threads: 2, Times: three})
	r = mustNew(t, append(files, File{Run: run}), Options{})
	return r, written(t, WriteMarkdown, r)
}

func TestViolationIsNeverRecommended(t *testing.T) {
	const epoch = 2 // in sample.Variants
	for _, c := range []struct {
		kind string
		fail func(*evidence.File)
	}{
		{evidence.KindExplore, func(f *evidence.File) { f.Explore.Find("p0", "epoch").State = evidence.Wrong }},
		{evidence.KindCheck, func(f *evidence.File) { f.Check.Subjects[epoch].Violation = "lost commit" }},
		{evidence.KindIsolation, func(f *evidence.File) { f.Isolation.Subjects[epoch].Violation = "G1c" }},
		{evidence.KindIsolation, func(f *evidence.File) { f.Isolation.Subjects[epoch].Levels[0].Anomalies[0].Forbidden = true }},
	} {
		f := evidenceOf(c.kind)
		c.fail(f)
		r, page := checked(t, File{Evidence: evidenceOf(c.kind)}, File{Evidence: f})
		if !strings.HasPrefix(all(r), "Choose sharded:") || !strings.Contains(all(r), "epoch violates the contract") ||
			len(r.Answer) > 3 || strings.Contains(r.Overview.Chart.Alt(), "epoch") || !strings.Contains(page, "**violation: ") {
			t.Errorf("%s:\n%s", c.kind, page)
		}
	}
	f := evidenceOf(evidence.KindCheck)
	for i := range f.Check.Subjects {
		f.Check.Subjects[i].Violation = "lost commit"
	}
	if r, _ := checked(t, File{Evidence: f}); !strings.Contains(all(r), "No recommendation") {
		t.Errorf("all failed: %s", all(r))
	}
}

func TestViolationStaysUntilTheVariantPasses(t *testing.T) {
	dir := t.TempDir()
	for i, c := range []struct{ subject, violation, want string }{
		{"epoch", "lost commit", "Choose sharded"},
		{"rwmutex", "", "Choose sharded"},
		{"epoch", "", "Choose epoch"},
		{"rwmutex", "", "Choose epoch"},
	} {
		f := evidenceOf(evidence.KindCheck)
		f.Started = f.Started.Add(time.Duration(i) * time.Second)
		f.Check.Subjects = f.Check.Subjects[:1]
		f.Check.Subjects[0].Subject, f.Check.Subjects[0].Violation = c.subject, c.violation
		path, err := result.SaveEvidence(f, dir)
		if err != nil {
			t.Fatal(err)
		}
		files, err := folder(filepath.Dir(path))
		if err != nil {
			t.Fatal(err)
		}
		if r, _ := checked(t, files...); !strings.Contains(all(r), c.want) {
			t.Errorf("after check %d: %s", i, all(r))
		}
	}
}

func TestUncheckedIsShown(t *testing.T) {
	if _, page := checked(t); strings.Count(page, "| not checked ") != 9 || !strings.Contains(page, "Correctness was not checked: run `xbench check -save results`") {
		t.Errorf("without evidence:\n%s", page)
	}
	f := evidenceOf(evidence.KindCheck)
	f.Check.Subjects = f.Check.Subjects[:2]
	f.Check.Subjects[1].Idle = true
	if r, _ := checked(t, File{Evidence: f}); !strings.Contains(fmt.Sprint(r.Caveats), "of `sharded` and `epoch` was not checked") {
		t.Errorf("with a vacuous and a missing check: %q", r.Caveats)
	}
}

func TestOnlyTheSameProgramClearsAViolation(t *testing.T) {
	old, passed, other := evidenceOf(evidence.KindExplore), evidenceOf(evidence.KindExplore), evidenceOf(evidence.KindExplore)
	old.Explore.Find("p0", "epoch").State = evidence.Wrong
	passed.Explore.Find("p0", "epoch").State = evidence.Complete
	other.Explore.Find("p0", "epoch").Program = "another"
	for newer, want := range map[*evidence.File]string{passed: "Choose epoch", other: "Choose sharded"} {
		if r, _ := checked(t, current([]File{{Evidence: newer}, {Evidence: old}})...); !strings.Contains(all(r), want) {
			t.Errorf("want %q in %s", want, all(r))
		}
	}
}

func TestWhichRunDecides(t *testing.T) {
	run := func(times map[string]float64) *measured.Run {
		return sample.Run(sample.Work{Workload: "txn", Threads: 2, Times: times})
	}
	full, interrupted, failed := run(three), run(three), run(three)
	interrupted.Partial, failed.Partial = true, true
	failed.Failures = []evidence.Failure{{Variant: "epoch", Workload: "txn", Threads: 2, Error: "lost commit"}}
	for name, c := range map[string]struct {
		newer, older *measured.Run
		want         string
	}{
		"repeated":    {run(map[string]float64{"rwmutex": 10, "sharded": 50, "epoch": 50}), full, "Choose rwmutex"},
		"a subset":    {run(map[string]float64{"rwmutex": 90, "sharded": 50}), full, "Choose epoch"},
		"interrupted": {interrupted, full, "Choose epoch"},
		"failed":      {failed, full, "Choose sharded: it has 1.81× the throughput of rwmutex when measured alone on 2 CPUs.\nNot recommended: epoch violates"},
		"fixed":       {full, failed, "Choose epoch"},
	} {
		r := mustNew(t, current([]File{{Run: c.newer}, {Run: c.older}}), Options{})
		if !strings.Contains(all(r), c.want) {
			t.Errorf("%s: %s", name, all(r))
		}
	}
}
