package command

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
)

func TestParseRates(t *testing.T) {
	for list, want := range map[string][]float64{"": nil, "50000": {50_000}, "1.5M,200k, 200k": {200_000, 1_500_000}, "1": {1}} {
		if got, err := parseRates(list); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v; want %v", list, got, err, want)
		}
	}
	for _, list := range []string{"x", "0", "-1k", "1G", "NaN", "Inf", "1k,,2k", "0.1", "1e11"} {
		if got, err := parseRates(list); err == nil || !strings.Contains(err.Error(), "want ops per second, such as") {
			t.Errorf("%q: %v, %v", list, got, err)
		}
	}
}

func TestRunRate(t *testing.T) {
	dir := t.TempDir()
	out, _ := succeed(t, brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch", "-rate", "1M,100k")...)
	contains(t, out, "txn, requests of 32 transactions, threads 1, unpinned, gc off\n", "\n  closed loop ", "\n  100000/s ", "\n  1 million/s ", " < ")
	if drawn, _ := filepath.Glob(filepath.Join(dir, "*", "*.[sp][vn]g")); drawn != nil || strings.Contains(out, "plots ") {
		t.Errorf("without plots, %q were drawn", drawn)
	}
	r := loadRun(t, resultFile(t, dir))
	for _, row := range r.Rows {
		if want := 3; row.Variant != result.Reference && len(row.Responses) != want {
			t.Errorf("%s: %d response times, want %d", row.Name(), len(row.Responses), want)
		}
	}
	for _, c := range []struct{ args, want string }{
		{"-rate 0", `-rate "0": want ops per second, such as 50000, 200k or 1.5M`},
		{"-rate 1k -workload pgbench-mixed -pace 1x", "-rate and -pace both set the request rate: leave one of them out"},
		{"-rate 1k -costs", "leave out -rate"},
	} {
		refuses(t, exitUsage, c.want, append([]string{"run", "-o", t.TempDir()}, strings.Fields(c.args)...)...)
	}
}
