package command

import (
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

//ci:skip fallbacks -- It mostly draws or plans.
func TestOneBaselineEverywhere(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	const run = oneSample + "-plots=false -workload txn "
	out := expect(run+"-details -variant rwmutex,epoch -baseline sharded/shards=02", exit.OK,
		" the throughput of sharded/shards=2", "speed-up over sharded/shards=2", "÷sharded/shards=2")
	if strings.Contains(out, "over rwmutex") || strings.Contains(out, "÷rwmutex") {
		t.Errorf("a second baseline in\n%s", out)
	}
	file := resultFile(t, "results")
	if r := loadRun(t, file); len(r.Choices) == 0 || len(r.Choices[0].Ranked) != 3 {
		t.Errorf("the run has stored the choices %+v", r.Choices)
	}
	_, first, _ := strings.Cut(testfile.Read(t, strings.TrimSuffix(file, ".json")+".bench"), "variant=")
	if !strings.HasPrefix(first, "sharded") {
		t.Errorf("benchstat's base is %.20s", first)
	}
	stored := testfile.Read(t, file)
	for flag, base := range map[string]string{"": "sharded/shards=2", " -baseline epoch": "epoch"} {
		expect("report -o r.md"+flag, exit.OK, " the throughput of "+base)
		expect("plot -kind scorecard -o p.svg"+flag, exit.OK)
		expect("plot -o t.csv"+flag, exit.OK)
		contains(t, testfile.Read(t, "r.md"), "speed-up over "+base)
		contains(t, testfile.Read(t, "p.svg"), "speed-up over "+base)
		contains(t, testfile.Read(t, "t.csv"), ","+base+",1,")
	}
	if testfile.Read(t, file) != stored {
		t.Error("-baseline has changed the result file")
	}
	expect("report -baseline osic", exit.Usage, `-baseline "osic": name exactly one of epoch, rwmutex, sharded/shards=2`)
	expect("plot -baseline osic -o p", exit.Usage, "name exactly one of")
	expect("plot -baseline epoch", exit.Usage, "would overwrite")
	expect(run+"-baseline sharded/shards=4", exit.OK, "speed-up over sharded/shards=4", "epoch", "add -variant all")
	expect(run+"-baseline nobody", exit.Usage, `unknown variant "nobody"`)
	expect(run+"-variant epoch -baseline rwmutex,sharded", exit.Usage, "name exactly one of")
	expect("run -costs -baseline epoch", exit.Usage, "leave out -baseline")
}

func TestLongReaderComesFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	out := expect(oneSample+"-plots=false -variant rwmutex,epoch -workload ycsb-a/rows=1000/hold=10ms", exit.OK,
		"heap growth old versions")
	expect("plot -o t.csv", exit.OK)
	rows := strings.Split(testfile.Read(t, "t.csv"), "\n")
	if first, _, _ := strings.Cut(out, "\n"); !strings.Contains(first, "grows the heap by") ||
		!strings.HasPrefix(rows[1], "memory,ycsb-a,rwmutex,") || !strings.Contains(rows[2], ",old versions,") {
		t.Errorf("memory does not lead in\n%s%q", out, rows)
	}
}

func TestHelpBeginsWithTheMainFlags(t *testing.T) {
	for name, title := range map[string]string{
		"run": "MAIN FLAGS", "check": "MAIN FLAGS", "explore": "MAIN FLAGS", "predict": "MAIN FLAGS", "gate": "MAIN FLAGS",
		"plot": "FLAGS", "report": "FLAGS", "compare": "FLAGS", "import": "FLAGS",
	} {
		help, _ := succeed(t, "help", name)
		again, _ := succeed(t, name, "-h")
		sections := strings.Split(help, "\n\n")
		if !strings.HasPrefix(sections[2], title+"\n") || strings.Count(sections[2], "\n  -") > 10 ||
			strings.Contains(help, "OTHER FLAGS") || strings.TrimSpace(again) != strings.TrimSpace(help) {
			t.Errorf("%s does not begin with a few flags, or has one in no group:\n%s", name, help)
		}
	}
}
