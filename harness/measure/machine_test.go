package measure

import (
	"fmt"
	"strings"
	"testing"

	"xidlab/internal/host"
	"xidlab/internal/test/hosttest"
	"xidlab/internal/test/testtext"
)

// wantCaveat checks that a plan has no caveat if want is empty, and otherwise one with this text, also as a note.
func wantCaveat(t *testing.T, p *plan, want string) {
	t.Helper()
	if len(p.caveats) != min(len(want), 1) {
		t.Errorf("caveats %q, want %q", p.caveats, want)
	}
	testtext.Contains(t, strings.Join(p.caveats, " "), want)
	testtext.Contains(t, strings.Join(p.notes, " "), want)
}

func TestPlanFitsQuota(t *testing.T) {
	for _, c := range []struct {
		quota         float64
		args, threads string
		procs         int
		caveat        string
	}{
		{8, "", "[1 2 4 8]", 8, "quota of 8, so the run uses 8 of 64 CPUs"},
		{2.9, "", "[1 2]", 2, "uses 2 of 64"},
		{1, "", "[1]", 1, "uses 1 of 64"},
		{0.5, "", "[1]", 1, "even one thread is throttled"},
		{100, "-threads 64", "[64]", 64, ""},
		{4, "-cpus 8-9", "[1 2]", 2, ""},
		{4, "-threads 2,64", "[2 64]", 64, "64 threads are throttled"},
		{4, "-threads 2,256", "[2 256]", 4, "uses 4 of 64"},
		{4, "-threads 256 -pinned", "[256]", 64, "64 threads are throttled"},
	} {
		p := planWithin(t, hosttest.Machine(64, 2), host.Limits{CPUs: c.quota}, "-workload txn "+c.args)
		if fmt.Sprint(p.workloads.Threads) != c.threads || p.facts.Procs != c.procs ||
			len(p.workloads.CPUs) != c.procs || p.endurance.Goroutines != max(32*c.procs, 64) {
			t.Errorf("%+v: threads %v on %v, %+v, %+v", c, p.workloads.Threads, p.workloads.CPUs, p.facts, p.endurance)
		}
		wantCaveat(t, p, c.caveat)
	}
	p := planWithin(t, hosttest.Machine(4, 1), host.Limits{CPUs: 1}, "-costs")
	wantCaveat(t, p, "2 threads are throttled")
}

func TestPlanFitsMemory(t *testing.T) {
	for _, c := range []struct {
		mib, cap     int64
		goroutines   int
		lowered      bool
		args, caveat string
	}{
		{16384, 4096, 2048, false, "", ""},
		{2048, 512, 256, false, "", "allows 2048 MiB, so the endurance run has 256 goroutines"},
		{256, 64, 64, true, "", "cap of 64 MiB"},
		{256, 64, 64, true, "-endure 0", ""},
		{2048, 512, 1000, true, "-goroutines 1000", "cap of 512 MiB"},
		{2048, 200, 100, false, "-goroutines 100", ""},
		{2048, 513, 256, false, "-memory-cap 513", "lower -memory-cap to 512"},
	} {
		args := "-workload txn -endure 5s " + c.args
		p := planWithin(t, hosttest.Machine(64, 1), host.Limits{Memory: c.mib << 20}, args)
		if e := p.endurance; e.Goroutines != c.goroutines || e.Cap != c.cap<<20 || e.CapLowered != c.lowered {
			t.Errorf("%+v: %+v", c, e)
		}
		wantCaveat(t, p, c.caveat)
	}
}

func TestPlanNamesMixedCores(t *testing.T) {
	top := hosttest.Machine(6, 1).Topology()
	top.CPUs[5].Core, top.CoreTypes = 4, [][]int{{3, 4, 5}, {0, 1, 2}}
	for args, want := range map[string]string{
		"-threads 3":                "those with over 2 threads mix fast and slow cores; -cpus 3-5 selects",
		"-threads 2":                "Unpinned figures mix",
		"-threads 2 -pinned -store": "Unpinned figures mix",
		"-threads 2 -pinned":        "",
		"-cpus 3-5":                 "",
		"-cpus 0-2":                 "",
	} {
		wantCaveat(t, planWithin(t, withTopology(top), host.Limits{}, "-workload txn "+args), want)
	}
	p := planWithin(t, hosttest.Machine(12, 1), host.Limits{FastCPUs: 8}, "-workload txn")
	wantCaveat(t, p, "over 8 threads mix")
}
