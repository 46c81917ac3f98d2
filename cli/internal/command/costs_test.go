package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/testsize"
)

// briefCosts are flags for all lines, with too few slices for a verdict.
func briefCosts(dir string, more ...string) []string {
	slices := strconv.Itoa(testsize.Pick(1, 2))
	return append([]string{"run", "-costs", "-o", dir, "-duration", "1ms", "-slices", slices, "-pinned=false", "-check=false"}, more...)
}

func TestCosts(t *testing.T) {
	dir := t.TempDir()
	out, _ := succeed(t, briefCosts(dir)...)
	contains(t, out, "F1, fetch-add", "Begin, Snapshot, Commit, 4096 active", "1.25 x 0 active", " unknown ", "repetitions, but a verdict needs 5", "performance targets: ", resultFile(t, dir))
	for _, not := range []string{"÷rwmutex", "Latencies of single calls", "plots "} {
		if strings.Contains(out, not) {
			t.Errorf("the output has %q:\n%s", not, out)
		}
	}
	if pictures, err := filepath.Glob(filepath.Join(dir, "*", "*.svg")); err != nil || len(pictures) > 0 {
		t.Errorf("plots: %q, %v", pictures, err)
	}
	r := loadRun(t, resultFile(t, dir))
	for _, name := range []string{measured.InterfaceCall, measured.LoadCompare} {
		if !slices.ContainsFunc(r.Rows, func(row measured.Row) bool { return row.Workload == name }) {
			t.Errorf("no reference row %s", name)
		}
	}
	for _, row := range r.Rows {
		if row.Variant != measured.Reference && (!costs.Wanted(row.Variant, row.FullName(), row.Threads) || row.Sampled != nil) {
			t.Errorf("%s is of no line, or has latencies", row.Name())
		}
	}
	if bench, err := os.ReadFile(strings.TrimSuffix(resultFile(t, dir), ".json") + ".bench"); err != nil || !strings.Contains(string(bench), "BenchmarkIncludesLog/variant=epoch/threads=1") {
		t.Errorf("the file for benchstat lacks a line's row (%v)", err)
	}
}

func TestCostsOfAVariantWithoutAims(t *testing.T) {
	code, out, log := command(t, briefCosts(t.TempDir(), "-variant", "rwmutex", "-json")...)
	var r struct {
		measured.Run
		Costs []costs.Line
	}
	if err := json.Unmarshal([]byte(out), &r); code != exit.OK || err != nil {
		t.Fatalf("exit code %d, %v; log %s", code, err, log)
	}
	if len(r.Rows) == 0 || len(r.Costs) == 0 || r.Partial {
		t.Errorf("%d rows, %d lines, partial: %v", len(r.Rows), len(r.Costs), r.Partial)
	}
	for _, l := range r.Costs {
		if l.Variant != "rwmutex" || l.Aim != "" || l.Verdict == costs.Pass || l.Verdict == costs.Miss {
			t.Errorf("%+v: want a line of rwmutex without a judgement", l)
		}
	}
}
