package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/result"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// runFile writes a run into the folder of its machine.
func runFile(t *testing.T, dir string, run *measured.Run) string {
	t.Helper()
	rec, err := result.Create(dir, *run)
	if err == nil {
		err = rec.Finish(run.Finished)
	}
	if err != nil {
		t.Fatal(err)
	}
	return rec.JSONPath()
}

func TestReport(t *testing.T) {
	times := map[string]float64{"rwmutex": 40, "epoch": 20}
	run := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: times}, sample.Work{Workload: "txn", Threads: 2, Times: times})
	older := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: map[string]float64{"rwmutex": 20, "epoch": 40}})
	older.Started = older.Started.AddDate(0, 0, -1)
	elsewhere := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: times})
	elsewhere.Env.Kernel = "another"

	t.Chdir(t.TempDir())
	future := filepath.Join(t.TempDir(), "future.json")
	testfile.Write(t, future, `{"schema":99}`)
	if code, out, log := command(t, "report"); code != exit.Usage || out != "" || log != "xbench report: no result files in results: create some with xbench run\n" {
		t.Errorf("without results: %d, %q, %q", code, out, log)
	}
	paper := runFile(t, "results/paper", run)
	if code, out, log := command(t, "report"); code != exit.OK || !strings.Contains(out, "Choose epoch:") || log != "" {
		t.Errorf("only those of the paper: %d, %q, %q", code, out, log)
	}
	if err := os.RemoveAll(filepath.Dir(paper)); err != nil {
		t.Fatal(err)
	}
	runFile(t, base.ResultsDir, older)
	file := runFile(t, base.ResultsDir, run)
	costsFile := runFile(t, base.ResultsDir, sample.Costs(costs.Workloads()))
	foreign := runFile(t, t.TempDir(), elsewhere)
	evidence, err := result.SaveEvidence(sample.Evidence()[0], base.ResultsDir)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name  string
		args  []string
		code  int
		out   string // part of it
		line  string // part of stderr, which is one line
		files []string
		not   string // that the page does not speak of
	}{
		{"the newest of each kind", nil, exit.OK, "Choose epoch:", "", []string{file, costsFile, evidence}, "20260101T030405Z"},
		{"a folder", []string{filepath.Dir(file)}, exit.OK, "Choose epoch:", "", []string{file, costsFile, evidence}, "20260101T030405Z"},
		{"files in any mix", []string{evidence, file, strings.TrimSuffix(file, ".json") + ".bench"}, exit.OK, "Choose epoch:", "", []string{file, evidence}, filepath.Base(costsFile)},
		{"only costsFile", []string{costsFile}, exit.OK, "No recommendation", "", []string{costsFile}, ""},
		{"two machines", []string{file, foreign}, exit.Usage, "", "from different machines (kernel: 6.1.0, another): make a report for each", nil, ""},
		{"a future file", []string{file, future}, exit.Usage, "", "has schema 99", nil, ""},
		{"no file", []string{"none.json"}, exit.Usage, "", "none.json", nil, ""},
		{"an empty folder", []string{t.TempDir()}, exit.Usage, "", "create some with xbench run", nil, ""},
		{"no form", []string{"-o", "report.pdf", file}, exit.Usage, "", "-o report.pdf: want a name that ends in .html or .md", nil, ""},
		{"nowhere", []string{"-o", "no/such/report.html", file}, exit.Environment, "", "no/such", nil, ""},
	} {
		for _, name := range []string{"report.html", "report.md"} {
			os.Remove("report.html")
			args := append([]string{"report"}, c.args...)
			if c.code == exit.OK {
				args = append(args, "-o", name)
			}
			code, out, log := command(t, args...)
			if code != c.code || !strings.Contains(out, c.out) || !strings.Contains(log, c.line) || strings.Count(log, "\n") > 1 || (log == "") != (c.code == exit.OK) {
				t.Errorf("%s: %d, %q, %q", c.name, code, out, log)
			}
			page, err := os.ReadFile(name)
			if c.code != exit.OK {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range c.files {
				if !strings.Contains(string(page), filepath.Base(f)) {
					t.Errorf("%s: %s does not speak of %s", c.name, name, f)
				}
			}
			if c.not != "" && strings.Contains(string(page), c.not) {
				t.Errorf("%s: %s speaks of %s", c.name, name, c.not)
			}
		}
	}
}

// TestPrices: what is told of a design's order is what the design says.
func TestPrices(t *testing.T) {
	for _, v := range variants.All {
		p := v.Price
		if p == (variants.Price{}) {
			continue // it is optional
		}
		if p.Snapshot == "" || p.Blocks == "" || p.Memory == "" || p.Stale == "" {
			t.Errorf("%s: something is not told: %+v", v.Name, p)
		}
		if ordered := strings.HasPrefix(p.Order, "real time"); ordered != v.New().Ordered() {
			t.Errorf("%s: order %q, and Ordered is %v", v.Name, p.Order, !ordered)
		}
	}
}
