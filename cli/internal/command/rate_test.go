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
	code, out, log := command(t, brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch", "-rate", "1M,100k", "-plots=false")...)
	if code != exitOK {
		t.Fatalf("exit code %d: %s", code, log)
	}
	for _, want := range []string{"txn, requests of 32 transactions, threads 1, unpinned, gc off\n", "\n  closed loop ", "\n  100000/s ", "\n  1 million/s ", " < "} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
	if drawn, _ := filepath.Glob(filepath.Join(dir, "*", "*.[sp][vn]g")); drawn != nil || strings.Contains(out, "plots ") {
		t.Errorf("without plots, %q were drawn", drawn)
	}
	r, err := result.Load(resultFile(t, dir))
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range r.Rows {
		if want := 3; row.Variant != result.Reference && len(row.Responses) != want {
			t.Errorf("%s: %d response times, want %d", row.Name(), len(row.Responses), want)
		}
	}
	for _, c := range []struct{ args, want string }{
		{"-rate 0", `-rate "0": want ops per second, such as 50000, 200k or 1.5M`},
		{"-rate 1k -workload pgbench-mixed -pace 1x", "-rate and -pace: a trace at its own pace has no other rate; leave out one of them"},
		{"-rate 1k -costs", "leave out -rate"},
	} {
		code, _, log := command(t, append([]string{"run", "-o", t.TempDir()}, strings.Fields(c.args)...)...)
		if code != exitUsage || !strings.Contains(log, c.want) || strings.Count(log, "\n") != 1 {
			t.Errorf("%s: exit code %d, %q", c.args, code, log)
		}
	}
}
