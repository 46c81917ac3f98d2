package command

import (
	"context"
	"encoding/json"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"xidlab/cli/internal/endure"
	"xidlab/core"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/harness/result"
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

//ci:skip fallbacks -- It mostly draws or plans.
func TestResumeKeepsFinishedStages(t *testing.T) {
	dir, inv := t.TempDir(), withShortCheck(testInvocation(nil, nil))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	whole := inv.Endure
	inv.Endure = func(ctx context.Context, cfg endure.Config) (measured.Endurance, error) {
		e, err := whole(ctx, cfg)
		if e.Grows, e.BytesPerTxn = cfg.Name == "epoch", 16; e.Grows {
			cancel()
			err = ctx.Err()
		}
		return e, err
	}
	if code, out, log := inv.capture(ctx, staged(dir, "-variant", "rwmutex,epoch")...); code != exit.Interrupted {
		t.Fatalf("exit code %d\n%s%s", code, out, log)
	}
	file := resultFile(t, dir)
	before := loadRun(t, file)
	code, out, log := inv.capture(t.Context(), "run", "-resume", file)
	after := loadRun(t, file)
	if code != exit.OK || after.Partial || len(after.Endurance) != 2 || len(after.Store) != 3*2*2 || len(after.Lengths) != 3*2 || len(after.Measured()) != 2 || len(before.Checks) != 2 ||
		!reflect.DeepEqual(after.Checks, before.Checks) || !reflect.DeepEqual(after.Endurance[:1], before.Endurance) {
		t.Fatalf("exit code %d, stages %+v\n%s", code, after.Stages, log)
	}
	contains(t, out, "Not recommended: epoch grows by 16 bytes", "Only rwmutex is left")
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

func TestResumeInTheFinal(t *testing.T) {
	dir, inv := t.TempDir(), testInvocation(nil, nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	whole := inv.Measure
	inv.Measure = func(ctx context.Context, cfg harness.Config, rec *result.Recorder) ([]string, error) {
		cfg.Threads = cfg.Threads[:1]
		cfg.Progress = func(harness.Progress) {
			if len(rec.Run().Final) > 0 {
				cancel()
			}
		}
		return whole(ctx, cfg, rec)
	}
	args := strings.Fields("-slices 0 -duration 1ms -workload txn -store -rows 1000 -variant rwmutex,epoch -rate 2k")
	if code, out, log := inv.capture(ctx, brief(dir, args...)...); code != exit.Interrupted {
		t.Fatalf("exit code %d\n%s%s", code, out, log)
	}
	file := resultFile(t, dir)
	before := loadRun(t, file)
	code, out, log := inv.capture(t.Context(), "run", "-resume", file, "-details")
	after := loadRun(t, file)
	if code != exit.OK || len(after.Final) != 3*2 || !reflect.DeepEqual(after.Store, before.Store) {
		t.Fatalf("exit code %d, %d cases in the final\n%s", code, len(after.Final), log)
	}
	for i, row := range after.Final {
		if len(row.Slices) != 6 || !reflect.DeepEqual(row.Slices[0], before.Final[i].Slices[0]) {
			t.Errorf("%s has %d samples, or has lost its first", row.Name(), len(row.Slices))
		}
	}
	for _, row := range after.Clients {
		if len(row.Responses) != 1 || row.Responses[0].Ops() != 1 {
			t.Errorf("%s: want single commits at one rate, got %+v", row.Name(), row.Responses)
		}
	}
	contains(t, strings.Join(strings.Fields(out), " "), "THE FINAL", "speed-up over rwmutex", "64 clients, 2000 commits/s")
	if !regexp.MustCompile(`\nepoch +\??[\d.]+±\d+% `).MatchString(out) || strings.Contains(out, "A ranking needs") {
		t.Errorf("the verdict has no interval:\n%s", out)
	}
}
