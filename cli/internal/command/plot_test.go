package command

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/report/plot"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// TestPlotKinds: pictures one by one, into a folder or a file, and what is refused.
//
//ci:skip fallbacks -- It mostly draws or plans.
func TestPlotKinds(t *testing.T) {
	dir := t.TempDir()
	succeed(t, brief(dir, "-workload", "txn-snapshot/active=0,txn-snapshot/active=16", "-variant", variants.All[0].Name)...)
	file := resultFile(t, dir)
	r := loadRun(t, file)
	one := filepath.Join(dir, "one.svg")
	for _, name := range []string{"cost", "throughput-txn-snapshot", "throughput-txn-snapshot-log"} {
		if code, out, log := command(t, "plot", "-kind", name, "-o", one, file); code != exit.OK || strings.TrimSpace(out) != one {
			t.Fatalf("%s: exit code %d, output %q, log %q", name, code, out, log)
		}
		charts, err := plot.Select(plot.Charts(r), name)
		if err != nil || len(charts) != 1 {
			t.Fatalf("%s: %d charts, %v", name, len(charts), err)
		}
		want, err := charts[0].Encode("svg")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(one); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: another picture, %v", name, err)
		}
	}

	folder := filepath.Join(dir, "some")
	kinds, want := "corun, cost", []string{"corun.png", "corun.svg", "cost-txn-snapshot.png", "cost-txn-snapshot.svg"}
	if pin.ProcessUsage().CPU == pin.Unknown { // only Linux reports the CPU time
		refuses(t, exit.Usage, "no data for a plot of corun", "plot", file, "-o", folder, "-kind", kinds)
		kinds, want = "throughput, cost", append(want[2:], "throughput-txn-snapshot.png", "throughput-txn-snapshot.svg")
	}
	succeed(t, "plot", file, "-o", folder, "-kind", kinds)
	var names []string
	files, err := filepath.Glob(filepath.Join(folder, "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		_, name, _ := strings.Cut(filepath.Base(f), "-")
		names = append(names, name)
	}
	if !slices.Equal(names, want) {
		t.Errorf("drew %q, want %q", names, want)
	}

	kept, err := os.ReadFile(one)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"-kind", "pie", "-o", one, file}, `unknown kind of plot "pie"; choose from slide, throughput, cost,`},
		{[]string{"-kind", "why", "-o", one, file}, "no data for a plot of why: measure them with xbench run -explain"},
		{[]string{"-kind", "throughput,cost", "-o", one, file}, "there are 2 plots: name a folder"},
		{[]string{"-o", one, file}, "select one plot with -kind"},
	} {
		refuses(t, exit.Usage, c.want, append([]string{"plot"}, c.args...)...)
	}
	if now, err := os.ReadFile(one); err != nil || !bytes.Equal(now, kept) {
		t.Errorf("what was refused has changed %s (%v)", one, err)
	}
}
