package command

import (
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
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
	if _, err := os.Stat(base.PlotBase(first) + ".html"); err == nil {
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

func TestLengthRefusals(t *testing.T) {
	for list, want := range map[string]string{
		"ycsb-a/ops=1,4k": "ops is out of range", "txn/ops=10": "only ycsb-a, ycsb-b, ycsb-c and tpc-b take",
		"ycsb-a/ops=0": "from 1 to 1024",
	} {
		refuses(t, exit.Usage, want, "run", "-workload", list)
	}
}
