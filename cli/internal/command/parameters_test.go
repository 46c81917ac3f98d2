package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

func TestParametersFromRunToSlide(t *testing.T) {
	dir := t.TempDir()
	const typed, stored = "epoch/padding=false/block=8", "epoch/block=8/padding=false"
	interrupted(t, brief(dir, "-slices", "4", "-gc", "off,100", "-workload", "txn",
		"-variant", "sharded/shards=4,sharded/shards=04,sharded/shards=64,"+typed)...)
	file := resultFile(t, dir)
	succeed(t, "run", "-resume", file)
	r := loadRun(t, file)
	if !slices.Equal(r.Variants(), []string{"sharded/shards=4", "sharded/shards=64", stored}) ||
		r.Designs.Of(stored).Summary == "" {
		t.Fatalf("the variants are %q, described as %v", r.Variants(), r.Designs)
	}
	if code, out, log := command(t, "compare", "-in", file, "sharded/shards=4", typed); code != exit.Inconclusive {
		t.Errorf("a comparison of four samples: exit code %d\n%s%s", code, out, log)
	}
	plotted := func(name string, flags ...string) string {
		path := filepath.Join(dir, name)
		succeed(t, append([]string{"plot", file, "-o", path}, flags...)...)
		return testfile.Read(t, path)
	}
	contains(t, plotted("slide.PDF", "-kind", "sweep-shards"), "/MediaBox [0 0 576.00 324.00]")
	for _, c := range []struct{ text, has, lacks string }{
		{plotted("a.svg", "-kind", "throughput", "-variant", "sharded"), "gc 100|sharded/shards=64|0 0 576 324",
			"gc off|epoch"},
		{plotted("a.svg", "-kind", "throughput", "-mode", "unpinned/gc=off"), "gc off|epoch", "gc 100"},
		{plotted("a.csv", "-variant", typed), "gc off|gc 100|workloads,txn," + stored, "txn,sharded"},
	} {
		contains(t, c.text, strings.Split(c.has, "|")...)
		for word := range strings.SplitSeq(c.lacks, "|") {
			if strings.Contains(c.text, word) {
				t.Errorf("the file with %q also has %q", c.has, word)
			}
		}
	}
	refuses(t, exit.Usage, "choose from headline, unpinned/gc=off, unpinned/gc=100", "plot", file, "-mode", "pinned")
	refuses(t, exit.Usage, "choose from "+stored, "plot", file, "-variant", "rwmutex")
	refuses(t, exit.Usage, "select more variants", "plot", file, "-kind", "sweep-shards", "-o", dir,
		"-variant", "sharded/shards=4")
	refuses(t, exit.Usage, "give -o", "plot", file, "-variant", "sharded")
	refuses(t, exit.Usage, "leave out -kind", "plot", file, "-kind", "sweep", "-o", filepath.Join(dir, "a.csv"))

	folder := filepath.Join(dir, "folder.pdf")
	if err := os.Mkdir(folder, 0o777); err != nil {
		t.Fatal(err)
	}
	out, _ := succeed(t, "plot", file, "-kind", "sweep-shards", "-o", folder)
	contains(t, out, "-sweep-shards.svg")
}

func TestWorkersReplaceThreads(t *testing.T) {
	dir := t.TempDir()
	out, _ := succeed(t, brief(dir, "-variant", "rwmutex", "-workload",
		"txn,tpc-b/rows=1000/workers=3,tpc-b/rows=1000/workers=5")...)
	contains(t, out, "1 THREAD", "3 THREADS", "5 THREADS")
	if rows := loadRun(t, resultFile(t, dir)).Measured(); len(rows) != 3 {
		t.Errorf("%d cases, want one for each workload", len(rows))
	}
}

func TestBadParameters(t *testing.T) {
	for name, want := range map[string]string{
		"sharded/shards=3": "sharded takes shards=N (a power of two from 1 to 1024)",
		"epoch/shards=4":   "epoch takes block=N (",
		"rwmutex/x=1":      "rwmutex takes no parameters", "shardde/shards=4": `did you mean "sharded"`,
		"sharded/shards=4,63": "must be a power of two", "/shards=4": "unknown variant",
	} {
		refuses(t, exit.Usage, want, brief(t.TempDir(), "-variant", name)...)
		refuses(t, exit.Usage, want, "check", "-variant", name)
	}
	for name, want := range map[string]string{
		"ycsb-a/reads=101": "reads=N (from 0 to 100)", "tpc-b/flush=1ms,2s": "flush is out of range",
		"ycsb-a/reads=0.8": "write reads=80% or reads=0.8%", "ycsb-a/rows=10,000": "a comma separates values",
		"ycsb-d": "the nearest mix is ycsb-b", "YCSB-E": "scans short ranges", "ycsb-f/ops=1": "use ycsb-a",
		"ssi/keys=hot": "choose ssi/keys=uniform, ", "ycsb/reads=1": `did you mean "ycsb-a"`,
	} {
		refuses(t, exit.Usage, want, brief(t.TempDir(), "-workload", name)...)
	}
	refuses(t, exit.Usage, "runs on the store", "check", "-workload", "ycsb-a/reads=70")
	inv := testInvocation(nil, nil)
	inv.Variants = []variants.Variant{{Name: "sharded", New: variants.All[0].New}}
	if _, err := inv.ChosenVariants("sharded/shards=4"); err == nil {
		t.Error("a parameter has replaced the user's variant by the built-in one of that name")
	}
	out, _ := succeed(t, "list")
	contains(t, strings.Join(strings.Fields(out), " "), "epoch/block default 64 a power of two from 1 to 4096",
		"reads default 50, 95, 100 and 0")
}

func TestWorkloadsAsPeopleTypeThem(t *testing.T) {
	loads, err := workloads.Loads(workloads.Run,
		flagset.Split("YCSB-C/Rows=1M,ycsb-a/reads=80%,99.5/rows=2k,Txn-Snapshot/ACTIVE=1k,2,SSI/Keys=Uniform"), "", workloads.PaceMax)
	var names []string
	for _, l := range loads {
		names = append(names, l.Name())
	}
	const want = "ycsb-c/rows=1000000 ycsb-a/rows=2000/reads=80 ycsb-a/rows=2000/reads=99.5 " +
		"txn-snapshot/active=1000 txn-snapshot/active=2 ssi/keys=uniform"
	if strings.Join(names, " ") != want {
		t.Errorf("%q, %v", names, err)
	}
}

func TestStoredNameNeedNotHaveValidParameters(t *testing.T) {
	if name, err := inspect.StoredName("epoch/mine", []string{"epoch/mine"}); name != "epoch/mine" || err != nil {
		t.Errorf("%q, %v", name, err)
	}
}

func TestLongReader(t *testing.T) {
	dir := t.TempDir()
	succeed(t, brief(dir, "-variant", "rwmutex,epoch", "-memory-cap", "500", "-workload",
		"ycsb-a/rows=1000,ycsb-a/rows=1000/hold=1ms")...)
	file := resultFile(t, dir)
	for _, row := range loadRun(t, file).Measured() {
		_, held := row.Param("hold")
		if _, retains := row.Metric("retained-versions"); retains != held || row.GC != "ballast" {
			t.Errorf("%s has the metrics %v", row.Name(), row.Metrics)
		}
	}
	out, _ := succeed(t, "plot", file, "-kind", "reader", "-o", filepath.Join(dir, "plots"))
	contains(t, out, "reader-throughput.svg", "reader-versions.svg")
	refuses(t, exit.Usage, "add a time such as /hold=3s", brief(dir, "-workload", "ycsb-a/scan=true")...)
}
