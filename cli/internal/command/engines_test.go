package command

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/core/xids"
	"xidlab/example/mine"
	"xidlab/example/starter"
	"xidlab/harness/check"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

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

//ci:skip race,fallbacks -- It mostly draws.
func TestRunNamesItsOwnViolation(t *testing.T) {
	inv := withEngines(t, "mine")
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		violation := map[string]string{"mine": "wrong"}[cfg.Variants[0].Name]
		return finds(evidence.Checked{Operations: 1}, check.Outcome{Violation: violation})(ctx, cfg)
	}
	out := inv.says(t, oneSample+"-check -workload session-txn", exit.Failed, "mine violates the contract")
	file := resultFile(t, "results")
	page := testfile.Read(t, strings.TrimSuffix(file, filepath.Ext(file))+".html")
	if strings.Contains(out+page, "another file") || !slices.Contains(loadRun(t, file).Variants(), "mine") {
		t.Errorf("the run's own violation is from another file, or its rows are missing:\n%s", out)
	}
}

// A limited manager lets the suite skip its slowest check, that of 1100 sessions.
type limited struct{}

func (limited) MaxOpen() int { return 100 }

type limitedStarter struct {
	*starter.Engine
	limited
}

func ownVariant(open func() core.Manager) variants.Variant {
	return variants.Variant{Name: "mine", Source: "1", New: open}
}

// counted returns an invocation of v whose checks are short.
func counted(t *testing.T, v variants.Variant) *invocation {
	inv := withEngines(t)
	inv.Variants = append(inv.Variants, v)
	inv.Check = func(ctx context.Context, cfg check.Config) (*check.Report, error) {
		cfg.Loads, cfg.ScaleWorkers, cfg.Counts = nil, 4, &check.Counts{Rounds: 1, Steps: 100, Commits: 200}
		return check.Run(ctx, cfg)
	}
	return inv
}

const checkMine = "check -clock counter -gc calm -pinned=false -variant mine"

func TestRunTellsAFailureInTheEnginesCalls(t *testing.T) {
	inv := counted(t, ownVariant(enginetest.Xids{Bug: enginetest.ReusedXid}.New))
	_, _, log := inv.capture(t.Context(), strings.Fields(oneSample+"-plots=false -check -workload session-txn -variant mine")...)
	contains(t, log, "contract violation by mine: Begin() returned xid", "FAIL: Begin() returned xid", "conformance.txt")
}

type limitedMine struct {
	*mine.Manager
	limited
}

func TestRunSaysThatNoVacuumWasChecked(t *testing.T) {
	const vacuum = "whether the vacuum keeps the rows of open snapshots (add core.Retainer"
	for lacks, open := range map[bool]func() core.Manager{
		true:  func() core.Manager { return limitedMine{Manager: mine.New()} },
		false: enginetest.Xids{}.New,
	} {
		inv := withEngines(t)
		inv.Variants, inv.Check = append(inv.Variants, ownVariant(open)), finds(evidence.Checked{Operations: 1}, check.Outcome{})
		out := inv.says(t, oneSample+"-plots=false -check -workload session-txn -variant mine", exit.OK)
		if strings.Contains(strings.Join(strings.Fields(out), " "), vacuum) != lacks {
			t.Errorf("the manager lacks guards: %v\n%s", lacks, out)
		}
	}
}

func TestEngineWithXidsIsTheBaseline(t *testing.T) {
	const run = oneSample + "-plots=false -workload session-guarded -variant rwmutex,mine"
	for flags, want := range map[string]string{"": "over mine", " -baseline rwmutex": "over rwmutex"} {
		counted(t, ownVariant(enginetest.Xids{}.New)).says(t, run+flags, exit.OK, want)
	}
	counted(t, ownVariant(enginetest.Options{}.New)).says(t, run, exit.OK, "over rwmutex")
}

func TestReadersNeedRoomForTheirTransactions(t *testing.T) {
	limited := func(n int) variants.Variant { return ownVariant(enginetest.Xids{InBegin: true, Limit: n}.New) }
	counted(t, limited(8)).says(t, checkMine+" -threads 2,4", exit.OK, "PASS") // the default follows the CPUs
	for _, n := range []int{1, 7} {
		code, _, log := counted(t, limited(n)).capture(t.Context(), strings.Fields(checkMine)...)
		if code != exit.Usage || !strings.Contains(log, "a MaxOpen of at least 8") {
			t.Errorf("the limit %d: exit code %d\n%s", n, code, log)
		}
	}
}
