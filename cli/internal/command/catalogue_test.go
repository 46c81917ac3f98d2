package command

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/check"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
)

// usable checks that a command refuses each workload that it cannot use with the reason, and returns the others.
func usable(t *testing.T, by workloads.Command, flags ...string) (names []string) {
	t.Helper()
	for _, e := range workloads.All() {
		if why := e.Refusal(by); why == "" {
			names = append(names, e.Name)
		} else {
			refuses(t, exit.Usage, why, slices.Concat([]string{string(by), "-workload", e.Name}, flags)...)
		}
	}
	return names
}

// small lets a workload on the store fill it quickly.
func small(names []string) []string {
	return strings.Split(strings.ReplaceAll(strings.Join(names, ","), "rows=100000", "rows=1000"), ",")
}

//ci:skip fallbacks -- Other tests use the same files with fewer workloads.
func TestCatalogueInRunAndCompare(t *testing.T) {
	dir := t.TempDir()
	names := small(usable(t, workloads.Run, "-o", dir))
	succeed(t, brief(dir, "-slices", "1", "-variant", "rwmutex,epoch", "-workload", strings.Join(names, ","))...)
	r := loadRun(t, resultFile(t, dir))
	_, out, _ := command(t, "compare", "rwmutex", "epoch", "-json", "-in", resultFile(t, dir))
	var c compared
	if err := json.Unmarshal([]byte(out), &c); err != nil || len(c.Lines) != len(names) {
		t.Fatalf("%d lines for %d workloads, %v", len(c.Lines), len(names), err)
	}
	for i, row := range r.Measured() {
		if name := names[i/2]; row.FullName() != name || c.Lines[i/2].Workload != name || row.Facts.Kind == "" {
			t.Errorf("%s: the row is %s with the facts %+v", name, row.Name(), row.Facts)
		}
	}
}

//ci:skip fallbacks -- Other tests use the same files with fewer workloads.
func TestCatalogueInCheck(t *testing.T) {
	t.Chdir(t.TempDir())
	names, inv := usable(t, workloads.Check), testInvocation(nil, nil)
	var checked []string
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		for _, l := range cfg.Loads {
			checked = append(checked, l.Name())
		}
		return finds(evidence.Checked{}, check.Outcome{})(ctx, cfg)
	}
	inv.capture(t.Context(), "check", "-variant", "epoch", "-duration", "1s", "-workload", strings.Join(names, ","))
	if !slices.Equal(slices.Sorted(slices.Values(checked)), slices.Sorted(slices.Values(names))) {
		t.Errorf("check has taken %v, want %v", checked, names)
	}
}

// Package gate tests the benchmarks that the gate selects.
func TestCatalogueInListPredictAndGate(t *testing.T) {
	usable(t, workloads.Gate, "-base", "HEAD")
	t.Chdir(t.TempDir())
	listed, _ := succeed(t, "list")
	for _, e := range workloads.All() {
		contains(t, strings.Join(strings.Fields(listed), " "), e.Name+" "+e.Summary)
	}
	names := slices.DeleteFunc(usable(t, workloads.Predict), func(name string) bool {
		return name == workloads.BuiltinTrace // on the test system, no unit of the trace ends
	})
	predicted, _ := succeed(t, "predict", "-variant", "epoch", "-cores", "1", "-save=", "-workload",
		strings.Join(names, ","))
	contains(t, predicted, names...)
}

func TestWorkloadsThatNoCommandHas(t *testing.T) {
	for line, want := range map[string]string{
		"gate -base HEAD -workload txn-snapshot/active=7": "choose txn-snapshot/active=0, ",
		"gate -base HEAD -workload ycsb-a/reads=80":       "use xbench compare",
		"gate -base HEAD -workload ycsb-a/hints=maybe":    "has an invalid parameter; the gate takes only the parameters rows=10000 and workers=256",
		"check -workload ycsb-a/reads=101":                "check -isolation checks the store if you leave out -workload",
		"gate -base HEAD -workload patterns":              "use xbench compare",
		"check -workload in-progress":                     "only times usage patterns: measure it with xbench run",
		"predict -workload patterns":                      "predict cannot simulate: measure it with xbench run",
		"run -workload in-progres":                        `did you mean "in-progress"`,
		"run -workload pattern":                           `did you mean "patterns"`,
		"run -workload in-progress/long=7":                "choose in-progress/long=10 or in-progress/long=100",
		"run -workload replay-dense -rate 1000":           "leave out -rate",
		"run -workload ycbs-a":                            `did you mean "ycsb-a"`,
		"run -workload txn/reads=3":                       "choose txn; only ycsb-a",
		"check -workload stress/guard":                    `did you mean "stress/guards"`,
	} {
		refuses(t, exit.Usage, want, strings.Fields(line)...)
	}
}
