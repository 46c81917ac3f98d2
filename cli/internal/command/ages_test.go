package command

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/cli/internal/scale"
	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/core/xids"
	"xidlab/example/starter"
	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// A ringStarter takes a transaction for committed once 5000 later ones have begun.
type ringStarter struct{ limitedStarter }

func (e ringStarter) Sees(s starter.Snapshot, xid uint64) bool {
	return e.Engine.Sees(s, xid) || xid+5000 < s[len(s)-1] && s[0] == xid
}

func TestOldWriterIsToldInItsCalls(t *testing.T) {
	inv := counted(t, ownVariant(func() core.Manager {
		return core.SessionsOnly{Design: xids.Adapt(ringStarter{limitedStarter{Engine: starter.New()}})}
	}))
	inv.Scale = func(ctx context.Context, cfg scale.Config) scale.Result {
		cfg.Workers, cfg.Commits, cfg.Budget = 2, 5100, 0
		return scale.Run(ctx, cfg)
	}
	inv.Stress = func(context.Context, stress.Config) (*stress.Report, error) { return new(stress.Report), nil }
	const sentence = `A snapshot sees xid 5, whose Commit was not called before it was taken.`
	out := inv.says(t, checkMine+" -save results", exit.Failed)
	want := `^FAIL: ` + sentence + `\n  Found in mine by the scale check after .* 5056 .*\n\ncall +line\n` +
		`Begin\(\) = xid 5 .*engine.go:\d+\n(.*\n)?\(50\d\d later transactions\) *\n(.*\n)?` +
		`Sees\(s1, xid 5\) = true  \(!\) +ages_test.go:\d+\n\nnext +look for a ring`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
	contains(t, testfile.Read(t, resultFile(t, "results")), sentence)
}

func TestVerdictHasTheLowestOfEachAge(t *testing.T) {
	inv := withEngines(t)
	inv.Variants = variants.All[:3]
	ages, n := []scale.Ages{{Writer: 7, Abort: 20}, {Writer: 5, Pin: 30, Commit: 40}, {Writer: 6, Abort: 21}}, 0
	inv.Stress = func(context.Context, stress.Config) (*stress.Report, error) {
		return &stress.Report{Cells: 1, Coverage: stress.Coverage{Ops: 1, Overlapped: 1}}, nil
	}
	inv.Scale = func(context.Context, scale.Config) scale.Result {
		n++
		return scale.Result{Workers: 2, Readers: 2, Age: 9, Ages: ages[n%3]}
	}
	const want = "a reader 9 commits old, nor with a writer 5, an abort 20, a pin 30 and an unfinished commit 40 " +
		"transactions old"
	inv.says(t, "check -clock counter -quick -save saved", exit.OK, want)
	contains(t, strings.Join(strings.Fields(testfile.Read(t, resultFile(t, "saved"))), ""),
		`"ages":{"writer":5,"pin":30,"commit":40}`)
	inv.says(t, oneSample+"-plots=false -check -workload txn -details", exit.OK, want)
}

// A clock is an engine with commit timestamps that keeps no readers.
type clock struct {
	limited
	mu     sync.Mutex
	latest uint64
}

func (*clock) EndRead(uint64) {}

func (c *clock) StartRead() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest
}

func (c *clock) Commit(apply func(uint64)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest++
	apply(c.latest)
}

func TestEngineWithoutAVacuum(t *testing.T) {
	for method, adapt := range map[string]func() core.SessionManager{
		"Horizon": func() core.SessionManager {
			return xids.AdaptWithoutVacuum(limitedStarter{Engine: starter.New()})
		},
		"Discardable": func() core.SessionManager { return timestamp.AdaptWithoutVacuum(new(clock)) },
	} {
		inv := counted(t, ownVariant(func() core.Manager { return core.SessionsOnly{Design: adapt()} }))
		out := inv.says(t, checkMine, exit.OK, "a vacuum (2)", "PASS", "any vacuum (add "+method+" if it has one)")
		if strings.Contains(out, "exact horizon") {
			t.Errorf("got:\n%s", out)
		}
		inv.says(t, "check -isolation -variant mine -level snapshot-isolation -duration 500ms", exit.OK,
			"mine: any vacuum")
		inv.says(t, oneSample+"-plots=false -workload ycsb-a/rows=1k,session-horizon", exit.OK,
			"mine has no vacuum, so none was checked, and its store grows with every write",
			"mine does not run session-horizon")
		var ran []string
		for _, row := range loadRun(t, resultFile(t, "results")).Rows {
			ran = append(ran, row.Variant+" "+row.Workload)
		}
		if !slices.Contains(ran, "mine ycsb-a") || slices.Contains(ran, "mine session-horizon") {
			t.Errorf("%s: the run has %q", method, ran)
		}
	}
}

func TestLimitedEngineGetsAVerdictOnManyCPUs(t *testing.T) {
	counted(t, ownVariant(enginetest.Xids{Limit: 8}.New)).says(t, checkMine+" -threads 16,64", exit.OK,
		"PASS", "mine runs with at most 8 workers, because of its MaxOpen")
}

//ci:skip race,fallbacks -- It mostly draws.
func TestFailedVariantIsMeasuredLast(t *testing.T) {
	inv := counted(t, ownVariant(enginetest.Xids{Bug: enginetest.OldestActive}.New))
	inv.Stress = func(context.Context, stress.Config) (*stress.Report, error) { return new(stress.Report), nil }
	measure, stages := inv.Measure, []string(nil)
	inv.Measure = func(ctx context.Context, cfg harness.Config, rec *result.Recorder) ([]string, error) {
		for _, v := range cfg.Variants {
			stages = append(stages, fmt.Sprint(v.Name, " ", cfg.Budget, " ", len(cfg.Variants)))
		}
		return measure(ctx, cfg, rec)
	}
	out := inv.says(t, oneSample+"-check -workload session-txn", exit.Failed, "mine violates the contract")
	if want := []string{"rwmutex 500µs 1", "mine 500µs 1"}; !slices.Equal(stages, want) {
		t.Errorf("got the samples %q, want %q", stages, want)
	}
	file := resultFile(t, "results")
	page := testfile.Read(t, strings.TrimSuffix(file, filepath.Ext(file))+".html")
	if strings.Contains(out+page, "another file") || !slices.Contains(loadRun(t, file).Variants(), "mine") {
		t.Errorf("the run's own violation is from another file, or its rows are missing:\n%s", out)
	}
}
