package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

// recorded writes a result file: variants old and new with one row, of so many
// slices of so many nanoseconds.
func recorded(t *testing.T, governor string, slices int, oldNs, newNs float64) string {
	t.Helper()
	of := func(variant string, ns float64) measured.Row {
		r := measured.Row{Workload: "txn", Variant: variant, Threads: 1, Pinned: true, GC: "off"}
		for i := range slices {
			r.Slices = append(r.Slices, measured.Slice{Seconds: ns * (1 + float64(i%3)/1e4), Ops: 1e9, WorkerOps: []int64{1e9}, Contamination: measured.Contamination{CoRun: 1}})
		}
		return r
	}
	reference := of(measured.Reference, 5)
	reference.Workload = measured.FetchAdd
	rec, err := result.Create(t.TempDir(), measured.Run{
		Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Env: evidence.Env{Governor: governor},
		Rows: []measured.Row{reference, of(measured.Baseline, oldNs), of("old", oldNs), of("new", newNs)},
	})
	if err == nil {
		err = rec.Finish(time.Date(2026, 1, 2, 3, 5, 5, 0, time.UTC))
	}
	if err != nil {
		t.Fatal(err)
	}
	return rec.JSONPath()
}

func TestCompare(t *testing.T) {
	slow, fast := recorded(t, "performance", 20, 100, 130), recorded(t, "performance", 20, 100, 70)
	few, other := recorded(t, "performance", 3, 100, 70), recorded(t, "powersave", 20, 500, 350)
	future := filepath.Join(t.TempDir(), "future.json")
	testfile.Write(t, future, `{"schema":99}`)
	t.Chdir(t.TempDir())
	for _, name := range []string{"old", "new"} { // folders are no result files
		if err := os.Mkdir(name, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name      string
		args      []string
		code      int
		out, line string // parts of both; line is all of stderr
	}{
		{"slower", []string{"old", "new", "-in", slow}, exit.Failed, "  slower\n", "xbench compare: 1 of 1 benchmark cases are slower in B\n"},
		{"faster", []string{"old", "new", "-in", fast}, exit.OK, "  faster\n", ""},
		{"the same", []string{"rwmutex", "old", "-in", fast}, exit.OK, "  same\n", ""},
		{"too few slices", []string{"old", "new", "-in", few}, exit.Inconclusive, "need at least 6", "inconclusive: 1 of 1 benchmark cases are undecided, 0 are on one side only\n"},
		{"two files", []string{fast, slow}, exit.Failed, "1 slower, 0 faster, 2 the same", "1 of 3 benchmark cases are slower in B\n"},
		{"two files, one row", []string{slow, fast, "-row", "variant=new"}, exit.OK, "0 slower, 1 faster, 0 the same", ""},
		{"a file by its other name", []string{strings.TrimSuffix(slow, ".json") + ".bench", fast, "-margin=50"}, exit.OK, "0 slower, 1 faster, 2 the same within 50 %", ""},
		{"two machines", []string{fast, other}, exit.Usage, "", "measured on different machines: governor: performance, powersave; -across compares ratios to rwmutex only\n"},
		{"two machines, asked for", []string{fast, other, "-across"}, exit.OK, "÷rwmutex", ""},
		{"one side", []string{"old", "-in", slow}, exit.Usage, "", "got 1 arguments: name two variants, or two result files\n"},
		{"a file and a variant", []string{"old", slow}, exit.Usage, "", "name two variants, or two existing result files\n"},
		{"an unknown variant", []string{"old", "none", "-in", slow}, exit.Usage, "", "the run has no results for none; it has rwmutex, old, new\n"},
		{"no row matches", []string{"old", "new", "-in", slow, "-row", "nothing"}, exit.Usage, "", "old and new have no benchmark case in common that matches -row"},
		{"a bad pattern", []string{"old", "new", "-in", slow, "-row", "("}, exit.Usage, "", "-row: error parsing regexp: missing closing ): `(`\n"},
		{"a bad margin", []string{"old", "new", "-in", slow, "-margin", "-1"}, exit.Usage, "", "-margin -1: give a positive percentage, such as 5\n"},
		{"no such file", []string{"none.json", slow}, exit.Usage, "", "none.json"},
		{"another schema", []string{slow, future}, exit.Usage, "", "has schema 99, this xbench reads schema 1"},
		{"files and -in", []string{slow, fast, "-in", slow}, exit.Usage, "", "-in applies only when comparing two variants: leave it out\n"},
		{"variants and -across", []string{"old", "new", "-in", slow, "-across"}, exit.Usage, "", "-across applies only when comparing two result files: leave it out\n"},
	} {
		code, out, log := command(t, append([]string{"compare"}, c.args...)...)
		if code != c.code || !strings.Contains(out, c.out) || !strings.Contains(log, c.line) || (c.line == "") != (log == "") || strings.Count(log, "\n") > 1 {
			t.Errorf("%s: exit code %d, want %d with %q and %q; output:\n%s%s", c.name, code, c.code, c.out, c.line, out, log)
		}
	}
	code, out, _ := command(t, "compare", "-json", "old", "new", "-in", slow)
	var found compared
	if err := json.Unmarshal([]byte(out), &found); err != nil || code != exit.Failed || len(found.Lines) != 1 || found.Lines[0].Verdict != "slower" || found.A.File != slow {
		t.Errorf("exit code %d, %v, %+v", code, err, found)
	}
}

// compared has some keys of compare -json.
type compared struct {
	A      struct{ File string }
	GoTest bool `json:"go_test"`
	Paired bool
	Lines  []struct {
		Workload, Package, Verdict string
		N                          int
	}
	Store *compared
}
