package check

//ci:skip-package race

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/internal/exit"
	"xidlab/internal/outfile"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/hekaton"
	"xidlab/variants/rwmutex"
)

func TestSplitTraceLosesNothing(t *testing.T) {
	whole, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	const size = 2000
	left := map[string][]trace.Op{} // by session
	for _, op := range whole.Ops {
		left[whole.Sessions[op.Session]] = append(left[whole.Sessions[op.Session]], op)
	}
	ops := 0
	for i, part := range splitTrace(whole, size) {
		if err := part.Validate(); err != nil || len(part.Ops) > 3*size {
			t.Fatalf("part %d has %d operations; error %v", i, len(part.Ops), err)
		}
		for _, op := range part.Ops {
			name := part.Sessions[op.Session]
			want := left[name][0]
			if want.Session, want.Tx = op.Session, op.Tx; op != want {
				t.Fatalf("part %d has %+v, want %+v", i, op, want)
			}
			left[name], ops = left[name][1:], ops+1
		}
	}
	if ops != len(whole.Ops) {
		t.Errorf("the parts have %d operations of %d", ops, len(whole.Ops))
	}
}

func TestVerdictOfATraceNamesItsParts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.trace")
	whole, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	if err := trace.WriteFile(file, splitTrace(whole, 500)[0]); err != nil {
		t.Fatal(err)
	}
	cfg := counted(t, variants.All[0])
	cfg.Trace, cfg.ScaleWorkers, cfg.Counts.Steps = file, 0, 2
	cfg.says(t, exit.OK, "Not checked: the trace as a whole (each recording replays one part", "leave out -trace")
}

type stalledHorizon struct{ core.SessionManager }

func (stalledHorizon) Horizon() core.Xid { return 1 }

func TestFailedRecordingDoesNotPass(t *testing.T) {
	t.Chdir(t.TempDir())
	stalled := func() core.Manager { return core.SessionsOnly{Design: stalledHorizon{hekaton.New()}} }
	loads, _ := workload.Find("session-txn")
	cfg := Config{Loads: []workload.Load{loads[0]}, Workers: []int{2}, Counts: &Counts{Rounds: 1, Steps: 2}}
	recording, _ := cfg.recording()
	recording.Name, recording.Manager, recording.Recorded = "stalled", stalled, saveInto(".")
	if r, err := cfg.record(t.Context(), recording); err != nil || r.Violation == nil {
		t.Fatal(r, err)
	}
	expect := func(file string, want int, texts ...string) {
		t.Helper()
		var out strings.Builder
		err := Histories([]string{file}, Output{Out: &out, Dir: "."})
		if testtext.Contains(t, out.String()+exit.Verdict(err, ""), texts...); exit.Code(err) != want {
			t.Errorf("%s: %v, want the exit code %d", file, err, want)
		}
	}
	expect("stalled-session-txn-0001.history", exit.Failed, "on stalled, checked", "too low", "FAIL")

	testfile.Write(t, "hung.txt", "xidlab history 1\nxids ordered\n0 1 2 Begin() = 1\n0 3 - Commit(1)\n")
	expect("hung.txt", exit.OK, "PASS")
	h, err := history.ReadFile("hung.txt")
	if err != nil || outfile.History.Create("hung.history", h.WriteBinary) != nil {
		t.Fatal("cannot write the recording: ", err)
	}
	expect("hung.history", exit.Inconclusive, "NO VERDICT: in hung.history, Commit(1) never returned")
}

// TestCheckVerdicts: a stress in which nothing overlapped is no pass, and a broken
// promise counts more.
func TestCheckVerdicts(t *testing.T) {
	busy := &stress.Report{Coverage: stress.Coverage{Ops: 1000, Overlapped: 500}}
	idle := &stress.Report{Coverage: stress.Coverage{Ops: 1000}}
	wrong := &stress.Report{Violation: &stress.Violation{Proof: &linear.Violation{}}}
	for _, c := range []struct {
		reports []*stress.Report
		want    int
		says    string
	}{
		{[]*stress.Report{busy, busy}, exit.OK, ""},
		{[]*stress.Report{busy, idle}, exit.Environment, "vacuous check: hardly any operations overlapped on b"},
		{[]*stress.Report{wrong, idle}, exit.Failed, "contract violation by a"},
	} {
		all := []*subject{{variant: variants.Variant{Name: "a"}, recorded: c.reports[0]},
			{variant: variants.Variant{Name: "b"}, recorded: c.reports[1]}}
		err := exit.Join(brokenBy(all), idleOn(all))
		if exit.Code(err) != c.want || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("got %v, exit code %d, want %d", err, exit.Code(err), c.want)
		}
	}
}

func TestVerdictNamesBypassedSessions(t *testing.T) {
	type embedder struct{ *epoch.Manager }
	for m, want := range map[core.Manager]bool{embedder{epoch.New()}: true, epoch.New(): false, rwmutex.New(): false} {
		if gaps := strings.Join(unchecked(m), ", "); strings.Contains(gaps, "sessions") != want {
			t.Errorf("%T: not checked: %q", m, gaps)
		}
	}
}

func TestDataRaceIsNoPass(t *testing.T) {
	testtext.Contains(t, verdict(nil, nil, 2, nil), "FAIL: the race detector found 2 data races")
}

func TestVerdictRepeatsEachWarning(t *testing.T) {
	s := &subject{variant: variants.Variant{Name: "a"}, recorded: new(stress.Report),
		suite: &coretest.Report{Warnings: []coretest.Failure{{Text: "one"}, {Text: "two"}}}}
	testtext.Contains(t, verdict([]*subject{s}, nil, 0, nil), "PASS: ", ". WARNING for a: one. WARNING for a: two. Not checked: ")
}

func TestVerdictNamesASkippedScaleCheck(t *testing.T) {
	for r, skipped := range map[scale.Result]bool{{}: true, {Workers: 2}: false} {
		line := verdict([]*subject{{recorded: new(stress.Report), scaled: r}}, nil, 0, exit.ErrBroken)
		if strings.Contains(line, "many workers") != skipped {
			t.Error(line)
		}
	}
}

func TestPanicIsNotOfferedAsAReplay(t *testing.T) {
	var out strings.Builder
	err := Output{Out: &out, Dir: t.TempDir()}.writeProof("x", &linear.Violation{Text: "worker 0 panicked"}, new(history.History))
	if err != nil || !strings.Contains(out.String(), "x.history has the history") {
		t.Errorf("%v: %s", err, &out)
	}
}
