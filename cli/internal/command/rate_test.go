package command

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/measured"
)

func TestRunRate(t *testing.T) {
	dir := t.TempDir()
	out, _ := succeed(t, brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch", "-rate", "1M,100k")...)
	contains(t, out, "txn, requests of 32 transactions, threads 1, unpinned, gc ballast\n", "\n  closed loop ",
		"\n  100000/s ", "\n  1 million/s ", " < ", "\nAt 100k transactions/s, ", "\nAt 1.00M transactions/s, ",
		" p99  check\n")
	if drawn, _ := filepath.Glob(filepath.Join(dir, "*", "*.[sp][vn]g")); drawn != nil || strings.Contains(out, "plots ") {
		t.Errorf("without plots, %q were drawn", drawn)
	}
	r := loadRun(t, resultFile(t, dir))
	for _, row := range r.Rows {
		if want := 3; row.Variant != measured.Reference && len(row.Responses) != want {
			t.Errorf("%s: %d response times, want %d", row.Name(), len(row.Responses), want)
		}
		for _, response := range row.Responses {
			if want := map[string]int{"ballast": 9}[row.GC]; len(response.Samples) != want {
				t.Errorf("%s: %d samples for an interval, want %d", row.Name(), len(response.Samples), want)
			}
		}
	}
	out, _ = succeed(t, brief(t.TempDir(), "-workload", "txn", "-variant", "epoch", "-rate", "100k", "-details")...)
	const table = "requests of 32 transactions, threads 1, unpinned, gc "
	contains(t, out, table+"off\n", table+"ballast\n")
}
