package command

import (
	"archive/zip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/internal/testfile"
)

func TestRunEndsInAnAnswer(t *testing.T) {
	dir := t.TempDir()
	out, log := succeed(t, brief(dir, "-threads", "1,2", "-slices", "1", "-variant", "rwmutex,epoch")...)
	contains(t, out, "SPEED-UP over rwmutex", "geometric mean of 11", builtinTrace, "Limits:")
	if n := strings.Count(log+out, "\n"); n > 60-len([]string{"plots", "report"}) || !strings.HasPrefix(log, "Expected duration: ") {
		t.Errorf("%d lines:\n%s%s", n, log, out)
	}

	first := resultFile(t, dir)
	damaged := filepath.Join(filepath.Dir(first), "20260101T000000Z-check.json")
	testfile.Write(t, damaged, "{")
	out, log = succeed(t, brief(dir, "-workload", "autocommit", "-variant", "rwmutex,epoch", "-plots")...)
	_, page, _ := strings.Cut(out, "\nreport   ")
	contains(t, testfile.Read(t, strings.TrimSpace(page)), "<svg", "</html>")
	contains(t, out, "Speed-up over rwmutex", "1 THREAD")
	contains(t, log, "left out of the report", damaged)
	if _, err := os.Stat(plotBase(first) + ".html"); err == nil {
		t.Error("-plots=false wrote a report")
	}
}

// The budgets are those with which package harness tests its schedule.
func TestDefaultRunOnTopologies(t *testing.T) {
	for cpus, seconds := range map[int]time.Duration{1: 150, 2: 150, 8: 290, 64: 500, 192: 640} {
		var top pin.Topology
		for id := range cpus {
			top.CPUs = append(top.CPUs, pin.CPU{ID: id, Core: id})
		}
		f, _ := newRunFlags(io.Discard)
		plan, _, err := configure(testInvocation(io.Discard, io.Discard), f, top)
		if err != nil {
			t.Fatal(err)
		}
		cfg := plan.workloads
		cfg.Budget += plan.store.Budget
		modes := []harness.Mode{{Pinned: true, GC: harness.GCOff}, {GC: harness.GCOff}, {Pinned: true, GC: harness.GCBallast}}
		most := seconds * time.Second
		if cfg.Budget > most || cfg.Budget < min(most, harness.FullBudget(*cfg)) || slices.Max(cfg.Threads) != cpus || !slices.Equal(cfg.Modes, modes) {
			t.Errorf("%d CPUs: budget %v, threads %v, modes %v", cpus, cfg.Budget, cfg.Threads, cfg.Modes)
		}
	}
}

func TestReleasedResult(t *testing.T) {
	archive, err := zip.OpenReader("../../../internal/compat/testdata/8fed4c3.zip")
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

func TestPathLineFits(t *testing.T) {
	short, long := "results  a.bench", "results  results/intel-xeon-platinum-8375c-2cpu-0123456789/20260102T030405Z.bench"
	const remark = "(for benchstat -col /variant)"
	if got := pathLine(short, "  ", remark) + pathLine(long, "  ", remark); got != short+"  "+remark+"\n"+long+"\n         "+remark+"\n" {
		t.Errorf("got\n%s", got)
	}
}

func TestLengthRefusals(t *testing.T) {
	for list, want := range map[string]string{
		"ycsb-a/ops=1,4": "repeat the name for each value", "txn/ops=10": "only ycsb-a, ycsb-b and tpc-b take", "ycsb-a/ops=0": "from 1 to 1024",
	} {
		refuses(t, exitUsage, want, "run", "-workload", list)
	}
}
