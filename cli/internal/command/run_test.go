package command

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xidlab/cli/internal/endure"
	"xidlab/harness"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/internal/test/testfile"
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

// machineOf has the given number of CPUs, and that many siblings on each core.
func machineOf(cpus, siblings int) (top pin.Topology) {
	for id := range cpus {
		top.CPUs = append(top.CPUs, pin.CPU{ID: id, Core: id % (cpus / siblings)})
	}
	return top
}

func planOn(t *testing.T, top pin.Topology, f *runFlags) *runPlan {
	t.Helper()
	return planAfter(t, top, f, new(result.Run))
}

func planAfter(t *testing.T, top pin.Topology, f *runFlags, begun *result.Run) *runPlan {
	t.Helper()
	inv := testInvocation(io.Discard, io.Discard)
	inv.variants = ownVariants
	plan, err := configure(inv, f, top, begun)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// scheduled returns how long the harness expects cfg to take before its first sample. That
// exceeds the budget if the fewest samples do not fit in it.
func scheduled(t *testing.T, cfg harness.Config) (left time.Duration) {
	t.Helper()
	rec, err := result.Create(t.TempDir(), result.Run{})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Clock = new(stepClock)
	cfg.Progress = func(at harness.Progress) {
		left = at.Left
		runtime.Goexit() // this machine may lack the CPUs for the sample
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		_, err := harness.Measure(t.Context(), cfg, rec)
		t.Errorf("no sample was begun: %v", err)
	})
	wg.Wait()
	return left
}

// The budgets are those with which package harness tests its schedule, less the stages of the variants with only sessions.
func TestDefaultRunOnTopologies(t *testing.T) {
	for _, c := range []struct {
		cpus, siblings, goroutines int
		threads                    []int
		budget                     time.Duration
	}{
		{1, 1, 64, []int{1}, 150 * time.Second},
		{2, 1, 64, []int{1, 2}, 150 * time.Second},
		{4, 2, 128, []int{1, 2, 3, 4}, 208 * time.Second},
		{8, 1, 256, []int{1, 2, 4, 8}, 208 * time.Second},
		{16, 1, 512, []int{1, 2, 4, 8, 16}, 208 * time.Second},
		{16, 2, 512, []int{1, 2, 4, 8, 16}, 208 * time.Second},
		{64, 1, 2048, []int{1, 2, 4, 8, 64}, 208 * time.Second},
		{64, 2, 2048, []int{1, 2, 4, 8, 64}, 208 * time.Second},
		{128, 2, 4096, []int{1, 8, 128}, 208 * time.Second},
		{192, 1, 6144, []int{1, 192}, 138 * time.Second},
		{256, 1, 8192, []int{1, 256}, 138 * time.Second},
		{256, 2, 8192, []int{1, 256}, 138 * time.Second},
	} {
		t.Run(fmt.Sprintf("cpus=%d/siblings=%d", c.cpus, c.siblings), func(t *testing.T) {
			top := machineOf(c.cpus, c.siblings)
			f, _ := newRunFlags(io.Discard)
			plan := planOn(t, top, f)
			cfg, final := *plan.workloads, *plan.final
			final.Budget = 1 // it gets what the others leave, but at least its fewest samples
			final.Variants = cfg.Variants[:4]
			samples := scheduled(t, final)
			for _, stage := range []harness.Config{cfg, *plan.store, *plan.clients} {
				stage.Variants = cfg.Variants
				samples += max(scheduled(t, stage), stage.Budget)
			}
			announced := plan.expected(&result.Run{})
			total := announced + max(samples-plan.sampling(), 0)
			t.Logf("announces %v, and schedules %v", announced, total)
			if total >= 5*time.Minute {
				t.Errorf("the run takes %v, want less than five minutes", total)
			}

			cfg.Budget = plan.sampling()
			modes := []harness.Mode{{Pinned: true, GC: harness.GCOff}, {GC: harness.GCOff}, {Pinned: true, GC: harness.GCBallast}}
			if cfg.Budget > c.budget || cfg.Budget < min(c.budget, harness.FullBudget(cfg)) || !slices.Equal(cfg.Threads, c.threads) || !slices.Equal(cfg.Modes, modes) {
				t.Errorf("budget %v, threads %v, modes %v", cfg.Budget, cfg.Threads, cfg.Modes)
			}

			e := plan.endurance
			if e.Goroutines != c.goroutines || e.Cap != int64(c.goroutines)*(2<<20) {
				t.Errorf("the endurance run has %d goroutines and a cap of %d MiB", e.Goroutines, e.Cap>>20)
			}
			if limit := endure.StallLimit(e.Goroutines, c.cpus); c.cpus > 1 && limit >= e.Length {
				t.Errorf("a run of %v has no verdict with a stall limit of %v", e.Length, limit)
			}

			// The logs of the check are preallocated for each worker.
			check, _, err := testInvocation(io.Discard, io.Discard).configureCheck(&checkFlags{duration: plan.check, clock: "counter", pressure: "both"}, top)
			if err != nil {
				t.Fatal(err)
			}
			if len(check.Modes) > 8 || slices.ContainsFunc(check.Modes, func(m stress.Mode) bool { return m.Workers > 64 }) {
				t.Errorf("the check has the modes %v, want at most 8, with at most 64 workers", check.Modes)
			}
		})
	}
}

func TestFlagsOnABigMachine(t *testing.T) {
	for args, want := range map[string]struct {
		threads    []int
		goroutines int
	}{
		"-threads 1,2,3,64 -goroutines 5": {[]int{1, 2, 3, 64}, 5},
		"-workload txn":                   {[]int{1, 2, 4, 8, 16, 32, 64}, 2048},
		"-cpus 0-15":                      {[]int{1, 2, 4, 8, 16}, 2048},
		"-quick":                          {[]int{1, 8, 64}, 2048},
	} {
		f, fs := newRunFlags(io.Discard)
		if err := fs.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		if p := planOn(t, machineOf(64, 2), f); !slices.Equal(p.workloads.Threads, want.threads) || p.endurance.Goroutines != want.goroutines {
			t.Errorf("%s: threads %v and %d goroutines, want %v", args, p.workloads.Threads, p.endurance.Goroutines, want)
		}
	}
}

func TestResumeKeepsEarlierDefaults(t *testing.T) {
	rec, err := result.Create(t.TempDir(), result.Run{Command: []string{"xbench", "run"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Put(result.Row{Workload: "txn", Variant: "epoch", Threads: 16}); err != nil {
		t.Fatal(err)
	}
	rec.Update(func(st *result.Stages) {
		st.Endurance = []result.Endurance{{Variant: "epoch", Goroutines: 64, Planned: 5}}
	})
	if err := rec.Save(); err != nil {
		t.Fatal(err)
	}
	f, _ := newRunFlags(io.Discard)
	f.resume = rec.JSONPath()
	if rec, f, err = resumed(f); err != nil {
		t.Fatal(err)
	}
	p := planAfter(t, machineOf(64, 1), f, rec.Run())
	if !slices.Equal(p.workloads.Threads, []int{1, 2, 4, 8, 16, 64}) || p.endurance.Goroutines != 64 {
		t.Errorf("threads %v and %d goroutines", p.workloads.Threads, p.endurance.Goroutines)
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
