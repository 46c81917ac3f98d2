package command

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testfile"
)

// storedThree stores a run of rwmutex, sharded and epoch after a change, and returns its JSON file.
func storedThree(t *testing.T, change func(*measured.Run)) string {
	t.Helper()
	r := scorecardtest.Run(scorecardtest.Three()...)
	change(r)
	rec, err := result.Create(t.TempDir(), *r)
	if err == nil {
		err = rec.Finish(time.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	return rec.JSONPath()
}

func csvOf(t *testing.T, args ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "table.csv")
	succeed(t, append([]string{"plot", "-o", file}, args...)...)
	return testfile.Read(t, file)
}

// Whichever stage finds that the baseline violates the contract, no output has its figures or divides by them.
func TestFiguresOfAViolatorCountNowhere(t *testing.T) {
	sound := storedThree(t, func(*measured.Run) {})
	for name, change := range map[string]func(*measured.Run){
		"check":     func(r *measured.Run) { r.Checks[0].Violation = "wrong" },
		"endurance": func(r *measured.Run) { r.Endurance[0].Violation = "wrong" },
		"workload": func(r *measured.Run) {
			r.Failures = []evidence.Failure{{Variant: "rwmutex", Workload: "scan", Error: "wrong"}}
		},
		"elsewhere": func(r *measured.Run) { r.Facts = measured.RunFacts{Excluded: []string{"rwmutex"}} },
	} {
		t.Run(name, func(t *testing.T) {
			file := storedThree(t, change)
			bench := testfile.Read(t, strings.TrimSuffix(file, ".json")+".bench")
			if contains(t, bench, `# "rwmutex" violated`, "variant=epoch"); strings.Contains(bench, "variant=rwmutex") {
				t.Errorf("the .bench file is\n%s", bench)
			}
			const cause = "rwmutex violated the contract"
			refuses(t, exit.Usage, cause, "compare", "rwmutex", "epoch", "-in", file)
			refuses(t, exit.Usage, cause, "compare", "epoch", "rwmutex", "-in", file)
			refuses(t, exit.Usage, cause, "compare", sound, file, "-row", "rwmutex")
			refuses(t, exit.Usage, "name exactly one of epoch, sharded", "plot", file, "-baseline=rwmutex", "-o", t.TempDir())
			succeed(t, "compare", "sharded", "epoch", "-in", file)
			for side, args := range map[string][]string{"A": {file, file}, "B": {sound, file}} {
				code, out, _ := command(t, "compare", "-margin=1000", "-row=Txn", args[0], args[1])
				if contains(t, out, side+": "+cause); code != exit.Inconclusive || strings.Contains(out, "2  rwmutex") {
					t.Errorf("exit code %d\n%s", code, out)
				}
			}
			if _, out, _ := command(t, "compare", "-row=epoch", file, file); strings.Contains(out, cause) {
				t.Errorf("-row leaves the variant out, but the output is\n%s", out)
			}
			table := csvOf(t, file)
			figure := regexp.MustCompile(`(?m)^(workloads|store|verdict),.*,rwmutex,|^endurance,,rwmutex,.*/s,\d`)
			if contains(t, table, "check,,rwmutex,", "the variant violated the contract", ",sharded,2,"); figure.MatchString(table) {
				t.Errorf("the table is\n%s", table)
			}
			if out, _ := succeed(t, "plot", file, "-o", t.TempDir()); regexp.MustCompile(`(?m)^ *rwmutex +\d|rwmutex +sharded`).MatchString(out) {
				t.Errorf("plot prints\n%s", out)
			}
		})
	}
}

func TestFilterOnlyLeavesOutRowsOfTheTable(t *testing.T) {
	file := storedThree(t, func(*measured.Run) {})
	whole, part := csvOf(t, file), csvOf(t, file, "-variant", "sharded", "-variant=epoch")
	contains(t, part, "verdict,,sharded,", "verdict,,epoch,")
	for line := range strings.Lines(part) {
		if !strings.Contains(whole, line) || strings.Split(line, ",")[2] == "rwmutex" {
			t.Errorf("the filtered table has the row %s", line)
		}
	}
}

func TestAViolatorIsNoDivisorOfTheTables(t *testing.T) {
	file := storedThree(t, func(r *measured.Run) {
		r.Facts, r.Checks[1].Violation = measured.RunFacts{Baseline: "sharded"}, "wrong"
	})
	out, _ := succeed(t, "plot", file, "-o", t.TempDir())
	contains(t, out, "÷rwmutex")
}
