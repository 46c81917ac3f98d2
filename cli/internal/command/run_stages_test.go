package command

import (
	"context"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// staged is a small run with every stage.
func staged(dir string, more ...string) []string {
	return append(brief(dir, strings.Fields("-slices 1 -workload txn -check -endure 100ms -goroutines 2 -store -rows 1000")...), more...)
}

// withShortCheck records only a few workloads in one mode.
func withShortCheck(inv *invocation) *invocation {
	whole := inv.Check
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		cfg.Loads, cfg.Workers, cfg.Pinned, cfg.Pressure = cfg.Loads[len(cfg.Loads)-4:], cfg.Workers[:1], nil, nil
		return whole(ctx, cfg)
	}
	return inv
}

func TestBadStageFlags(t *testing.T) {
	for args, want := range map[string]string{
		"-endure 5": "want a duration", "-goroutines 0": "from 1 to", "-memory-cap -1": "MiB", "-rows 5": "from 1000",
		"-costs -endure 1s": "no scorecard", "-workload txn -goroutines 9": "give -endure", "-store=false -rows 5000": "give -store",
		"-workload tpc-b/rows=1": "rows=N",
	} {
		refuses(t, exit.Usage, want, append([]string{"run", "-o", t.TempDir()}, strings.Fields(args)...)...)
	}
}

// commitsRollbacks is wrong in a way that the workload txn cannot notice.
type commitsRollbacks struct{ core.Manager }

func (m commitsRollbacks) Rollback(x core.Xid) error { return m.Commit(x) }

func TestCheckExcludesAVariant(t *testing.T) {
	dir, inv := t.TempDir(), withShortCheck(testInvocation(nil, nil))
	inv.Variants = []variants.Variant{variants.All[0], {Name: "wrong", New: func() core.Manager { return commitsRollbacks{rwmutex.New()} }}}
	code, out, log := inv.capture(t.Context(), staged(dir, "-json")...)
	var r measured.Run
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exit.Failed || len(r.Measured()) != 2 || len(r.Endurance) != 1 {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, out, log)
	}
	contains(t, out, `"recommendation"`, "Only rwmutex is left")
	contains(t, log, "contract violation by wrong", "wrong-conformance.txt")
	saved, _ := filepath.Glob(filepath.Join(dir, "*", "*-violations", "*.history"))
	if len(saved) != 1 {
		t.Fatalf("counterexamples: %q", saved)
	}
	if code, _, _ := command(t, "check", "-o", t.TempDir(), saved[0]); code != exit.Failed {
		t.Errorf("the counterexample has exit code %d", code)
	}
	out, _ = succeed(t, "report", "-o", filepath.Join(dir, "report.md"), dir)
	contains(t, out, "Not recommended: wrong violates the contract")
}
