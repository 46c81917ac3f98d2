package command

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"context"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

//ci:skip fallbacks -- It mostly draws or plans.
func TestRunBeginsWithAnAnswer(t *testing.T) {
	dir := t.TempDir()
	out, log := succeed(t, brief(dir, "-threads", "1,2", "-slices", "1", "-variant", "rwmutex,epoch")...)
	contains(t, out, "speed-up over rwmutex", "ops/s", "Warning: The ranking uses microbenchmarks")
	answer := regexp.MustCompile(`^.*× (\(1 sample.*\) )?the throughput of rwmutex`) // epoch may lose a single sample
	if !answer.MatchString(out) || strings.Contains(out, workloads.BuiltinTrace) ||
		!strings.HasPrefix(log, "Expected duration: ") {
		t.Errorf("want the verdict first, and no details:\n%s%s", log, out)
	}
	if n := strings.Count(log+out, "\n"); n > 57 {
		t.Errorf("%d lines:\n%s%s", n, log, out)
	}

	first := resultFile(t, dir)
	damaged := filepath.Join(filepath.Dir(first), "20260101T000000Z-check.json")
	testfile.Write(t, damaged, "{")
	out, log = succeed(t, brief(dir, "-workload", "autocommit", "-variant", "rwmutex,epoch", "-plots")...)
	_, page, _ := strings.Cut(out, "\nreport   ")
	page, _, _ = strings.Cut(page, "\n")
	contains(t, testfile.Read(t, page), "<svg", "</html>")
	contains(t, out, "speed-up over rwmutex", "on autocommit at 1 thread")
	contains(t, out, "\nplot     "+strings.TrimSuffix(page, ".html")+"-scorecard.svg\n")
	contains(t, log, "left out of the report", damaged)
	if _, err := os.Stat(result.Stem(first) + ".html"); err == nil {
		t.Error("-plots=false wrote a report")
	}
}

func TestReleasedResult(t *testing.T) {
	archive, err := zip.OpenReader("../compat/testdata/8fed4c3.zip")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, archive), archive.Close()); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "result.json")
	succeed(t, "report", "-o", filepath.Join(dir, "report.html"), file)
	succeed(t, "plot", "-kind", "throughput", "-o", dir, file)
	_, out, _ := command(t, "compare", file, file)
	contains(t, out, "retain", "undecided")

	// The same run, interrupted after two rounds on this machine, which may not pin.
	here := t.TempDir()
	succeed(t, brief(here, "-workload", "txn", "-variant", "epoch")...)
	old := loadRun(t, file)
	old.Env, old.Command = loadRun(t, resultFile(t, here)).Env, append(old.Command, "-pinned=false", "-check=false")
	for i := range old.Rows {
		old.Rows[i].Slices = old.Rows[i].Slices[:2]
	}
	rec, err := result.Create(dir, *old)
	if err != nil {
		t.Fatal(err)
	}
	succeed(t, "run", "-resume", rec.JSONPath(), "-details")
	resumed := loadRun(t, rec.JSONPath())
	for i, before := range old.Rows {
		if row := resumed.Rows[i]; !reflect.DeepEqual(row.Slices[:2], before.Slices) || !row.Pinned && len(row.Slices) != 3 {
			t.Errorf("%s: samples %+v, before %+v", row.Name(), row.Slices, before.Slices)
		}
	}
}

// staged is a small run with every stage.
func staged(dir string, more ...string) []string {
	return append(brief(dir, strings.Fields("-slices 1 -workload txn -check -endure 100ms -goroutines 2 -store -rows 1000")...), more...)
}

// withShortCheck records only a few workloads in one mode.
func withShortCheck(inv *invocation) *invocation {
	whole := inv.Check
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		cfg.Loads, cfg.Workers, cfg.Pinned, cfg.Pressure = cfg.Loads[len(cfg.Loads)-4:], cfg.Workers[:1], nil, nil
		return whole(ctx, cfg)
	}
	return inv
}

// commitsRollbacks is wrong in a way that the workload txn cannot notice.
type commitsRollbacks struct{ core.Manager }

func (m commitsRollbacks) Rollback(x core.Xid) error { return m.Commit(x) }

func TestCheckExcludesAVariant(t *testing.T) {
	dir, inv := t.TempDir(), withShortCheck(testInvocation(nil, nil))
	inv.Variants = []variants.Variant{variants.All[0], {Name: "wrong", New: func() core.Manager { return commitsRollbacks{rwmutex.New()} }}}
	code, out, log := inv.capture(t.Context(), staged(dir, "-json")...)
	var r measured.Run
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exit.Failed || len(r.Measured()) != 2 || len(r.Endurance) != 1 {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, out, log)
	}
	contains(t, out, `"recommendation"`, "Only rwmutex is left")
	contains(t, log, "contract violation by wrong", "wrong-conformance.txt")
	saved, _ := filepath.Glob(filepath.Join(dir, "*", "*-violations", "*.history"))
	if len(saved) != 1 {
		t.Fatalf("counterexamples: %q", saved)
	}
	if code, _, _ := command(t, "check", "-o", t.TempDir(), saved[0]); code != exit.Failed {
		t.Errorf("the counterexample has exit code %d", code)
	}
	out, _ = succeed(t, "report", "-o", filepath.Join(dir, "report.md"), dir)
	contains(t, out, "Not recommended: wrong violates the contract")
}

func TestDefaultRunEndsWithFiveSlides(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	out := expect(oneSample+"-rows 1000 -endure 100ms -plots", exit.OK, "Further designs were not measured: add -variant all.", "-slides.pdf")
	file := resultFile(t, "results")
	stem := strings.TrimSuffix(file, ".json")
	files, _ := filepath.Glob(stem + "*")
	const want = "[-slide-1-choice.svg -slide-2-threads.svg -slide-3-time.svg -slide-4-padding.svg -slide-5-latency.svg -slides.pdf .bench .html .json]"
	if got := strings.ReplaceAll(fmt.Sprint(files), stem, ""); got != want || !slices.Equal(loadRun(t, file).Variants(), verdict.MainDesigns) {
		t.Errorf("the files are %s, and the output is\n%s", got, out)
	}
	pages := func(flags string) int {
		expect("plot -o review.pdf"+flags, exit.OK)
		return strings.Count(testfile.Read(t, "review.pdf"), "/Type /Page\n")
	}
	if pages("") != 5 || testfile.Read(t, "review.pdf") != testfile.Read(t, stem+"-slides.pdf") || pages(" -variant rwmutex,sharded") != 4 ||
		pages(" -variant all") != 5 {
		t.Error("plot draws other slides")
	}
	expect("plot -o review.pdf -variant all,typo", exit.Usage)
	expect("predict -machine lab -variant rwmutex,epoch -workload session-guarded/work=20us", exit.OK)
	if pages("") != 6 {
		t.Error("a saved prediction is no sixth slide")
	}
	saved, _ := filepath.Glob("results/*/*-prediction.json")
	for path, source := range map[string]string{file: "1", saved[0]: "2"} {
		testfile.Write(t, path, strings.Replace(testfile.Read(t, path), `"summary"`, `"source":"`+source+`","summary"`, 1))
	}
	if pages("") != 5 {
		t.Error("a prediction about other code is a slide")
	}
}

func TestWhichVariantsRun(t *testing.T) {
	mine := variants.Variant{Name: "mine", New: variants.All[0].New}
	stamps := variants.Variant{Name: "stamps", New: enginetest.Options{}.New}
	for _, c := range []struct {
		user        []variants.Variant
		flags, want string
		omitted     int
	}{
		{nil, "-baseline readview", "[rwmutex sharded epoch readview]", len(inspect.Own) - 4},
		{nil, "-variant epoch", "[epoch]", 0},
		{[]variants.Variant{mine}, "", "[rwmutex sharded epoch mine]", len(inspect.Own) - 3},
		{[]variants.Variant{stamps}, "", "[rwmutex sharded epoch pipeline stamps]", len(inspect.Own) - 4},
		{[]variants.Variant{mine}, "-variant all", "", 0},
	} {
		t.Chdir(t.TempDir())
		withRivals(t, c.user...)(oneSample+"-plots=false -workload session-txn "+c.flags, exit.OK)
		r := loadRun(t, resultFile(t, "results"))
		if got := r.Variants(); fmt.Sprint(got) != c.want && (c.want != "" || len(got) != len(inspect.Own)+1) || r.Facts.Omitted != c.omitted {
			t.Errorf("%q: %v, and %d omitted", c.flags, got, r.Facts.Omitted)
		}
	}
}
