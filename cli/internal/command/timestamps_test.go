package command

import (
	"path/filepath"
	"regexp"
	"testing"

	"xidlab/core"
	"xidlab/harness/history"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/spectest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
	"xidlab/variants/hekaton"
	"xidlab/variants/rwmutex"
)

func limitedTo(name string, sessions int) variants.Variant {
	return variants.Variant{Name: name, New: func() core.Manager {
		return &spectest.Engine{Full: rwmutex.New(), Sessions: sessions, Declared: true}
	}}
}

func TestOneWriter(t *testing.T) {
	t.Chdir(t.TempDir())
	one := variants.Variant{Name: "one", New: enginetest.Options{OneWriter: true}.New}
	expect := withRivals(t, one, limitedTo("plain", 1))
	expect("check -variant one,plain -duration 2s -threads 3 -gc calm -workload stress/sessions-only,session-guarded",
		exitOK, "one: conformance suite: 4 passed", "plain: conformance suite: 2 passed", "PASS")
	out := expect(oneSample+"-plots=false -variant rwmutex,one -threads 2 "+
		"-workload session-txn -store -rows 1000 -endure 100ms",
		exitOK, "one allows one writer")
	if !regexp.MustCompile(`\none +- +- +- +\??\d\S+ +\??\d\S+ .* MiB`).MatchString(out) {
		t.Errorf("want figures for sessions, store and endurance:\n%s", out)
	}
}

func TestLimitKeepsTheOthersRanked(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t, limitedTo("two", 2))
	const run = oneSample + "-plots=false -variant rwmutex,epoch,two -threads 1,3 -workload txn,session-txn"
	expect(run, exitOK, "The mean leaves out two.", "ranking needs")
	expect(run+" -endure 100ms", exitOK, "when measured alone and with sessions", "two lacks room")
}

func TestTraceOnSessionsOnly(t *testing.T) {
	file, _ := filepath.Abs("../../../harness/trace/testdata/pgbench-mixed.trace")
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	out := expect(oneSample+"-plots=false -variant rwmutex,osic -workload pgbench-mixed", exitOK,
		"pgbench-mixed-reduced has no savepoints", "only in its reduced form")
	if !regexp.MustCompile(`\npgbench-mixed +\??\d\S+ +-\s+pgbench-mixed-reduced +\??\d\S+ +\??\d`).MatchString(out) {
		t.Errorf("want the full trace for rwmutex, and the reduced one for both:\n%s", out)
	}
	expect("check -variant hekaton -duration 1s -threads 2 -gc calm -trace "+file, exitOK,
		"any savepoints and SSI of the trace")
}

type stalledHorizon struct{ core.SessionManager }

func (stalledHorizon) Horizon() core.Xid { return 1 }

func TestFailedRecordingDoesNotPass(t *testing.T) {
	t.Chdir(t.TempDir())
	stalled := func() core.Manager { return core.SessionsOnly{Design: stalledHorizon{hekaton.New()}} }
	inv := testInvocation(nil, nil)
	flags := &checkFlags{duration: 1, workload: "session-txn", clock: "counter", pressure: "calm"}
	cfg, _, err := inv.configureCheck(flags, inv.topology())
	if err != nil {
		t.Fatal(err)
	}
	cfg.Name, cfg.Manager, cfg.Recorded = "stalled", stalled, saveInto(".")
	if r, err := inv.stress(t.Context(), *cfg); err != nil || r.Violation == nil {
		t.Fatal(r, err)
	}
	expect := withRivals(t)
	expect("check stalled-session-txn-0001.history", exitFailed, "on stalled, checked", "too low", "FAIL")

	testfile.Write(t, "hung.txt", "xidlab history 1\nxids ordered\n0 1 2 Begin() = 1\n0 3 - Commit(1)\n")
	expect("check hung.txt", exitOK, "PASS")
	h, err := history.ReadFile("hung.txt")
	if err != nil || writeFile("hung.history", h.WriteBinary) != nil {
		t.Fatal("cannot write the recording: ", err)
	}
	expect("check hung.history", exitInconclusive, "NO VERDICT: in hung.history, Commit(1) never returned")
}

func TestIsolationVerdictNamesItsLevel(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "lost.txt",
		"xidlab isolation 1\nA: write k 1 over initial\nB: read k 1, write k 2\nC: read k 1, write k 3\n")
	expect := withRivals(t)
	expect("check -isolation lost.txt", exitOK, "PASS: the isolation level holds in 1 file (read-committed)")
	expect("check -isolation -level serializable lost.txt", exitFailed,
		"FAIL: contract violation in lost.txt (serializable)")
}

func TestPanicInNewHasAVerdict(t *testing.T) {
	expect := withRivals(t, variants.Variant{Name: "unborn", New: func() core.Manager { panic("no folder") }})
	for _, line := range []string{"check", "check -isolation"} {
		expect(line+" -variant unborn", exitUsage, "no folder", "NO VERDICT: the New of unborn")
	}
}
