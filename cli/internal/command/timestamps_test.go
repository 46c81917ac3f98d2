package command

import (
	"regexp"
	"testing"

	"xidlab/core"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/spectest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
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
		exit.OK, "one: conformance suite: 4 passed", "plain: conformance suite: 2 passed", "PASS")
	out := expect(oneSample+"-plots=false -variant rwmutex,one -threads 2 "+
		"-workload session-txn -store -rows 1000 -endure 100ms -details",
		exit.OK, "one allows one writer")
	if !regexp.MustCompile(`\none +- +\??\d\S+ +\??\d\S+ .* MiB`).MatchString(out) {
		t.Errorf("want figures for sessions, store and endurance:\n%s", out)
	}
}

func TestLimitKeepsTheOthersRanked(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t, limitedTo("two", 2))
	const run = oneSample + "-plots=false -variant rwmutex,epoch,two -threads 1,3 -workload txn,session-txn"
	expect(run, exit.OK, "There is no speed-up for two", "ranking needs")
	expect(run+" -endure 100ms", exit.OK, "when measured alone and with sessions", "two lacks room")
}

func TestTraceOnSessionsOnly(t *testing.T) {
	const file = "pgbench-mixed.trace" // a copy, because the path of the clone may have spaces
	trace := testfile.Read(t, "../../../harness/trace/testdata/"+file)
	t.Chdir(t.TempDir())
	testfile.Write(t, file, trace)
	expect := withRivals(t)
	out := expect(oneSample+"-plots=false -variant rwmutex,osic -workload pgbench-mixed", exit.OK,
		"pgbench-mixed-reduced has no savepoints", "on pgbench-mixed-reduced at")
	if !regexp.MustCompile(`\npgbench-mixed +\??\d\S+ +-\s+pgbench-mixed-reduced +\??\d\S+ +\??\d`).MatchString(out) {
		t.Errorf("want the full trace for rwmutex, and the reduced one for both:\n%s", out)
	}
	expect("check -variant hekaton -duration 1s -threads 2 -gc calm -trace "+file, exit.OK,
		"any savepoints and SSI of the trace")
}

func TestIsolationVerdictNamesItsLevel(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "lost.txt",
		"xidlab isolation 1\nA: write k 1 over initial\nB: read k 1, write k 2\nC: read k 1, write k 3\n")
	expect := withRivals(t)
	expect("check -isolation -level read-committed lost.txt", exit.OK, "PASS: the isolation level holds in 1 file (read-committed)")
	expect("check -isolation lost.txt", exit.Failed,
		"FAIL: contract violation in lost.txt (serializable)")
}

func TestPanicInNewHasAVerdict(t *testing.T) {
	expect := withRivals(t, variants.Variant{Name: "unborn", New: func() core.Manager { panic("no folder") }})
	for _, line := range []string{"check", "check -isolation"} {
		expect(line+" -variant unborn", exit.Usage, "no folder", "NO VERDICT: the New of unborn")
	}
}

func TestUsersEngineComesFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	const run = oneSample + "-plots=false -workload ycsb-a/rows=1000/work=1us -variant epoch,pipeline"
	withRivals(t, variants.Variant{Name: "mine", New: enginetest.Options{}.New})(run+",mine", exit.OK,
		"if your rows have commit timestamps and no xids", "but needs xids in the rows")
	// A program may have used the name before xidlab did.
	withRivals(t, variants.Variant{Name: "pipeline", New: func() core.Manager { return rwmutex.New() }})(
		oneSample+"-plots=false -workload txn -variant pipeline", exit.OK, "only pipeline was measured")
}
