//go:build unix

package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/gate"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// TestGateKilled kills a real gate in the middle, first so that it notices and then
// so that it does not. Each time the next one goes on.
func TestGateKilled(t *testing.T) {
	testsize.Compiles(t)
	dir := commandtest.ScratchModule(t)
	args := gateArgs("-bench", "Sum", "-json")
	saved := func(blocks int) {
		t.Helper()
		if s, err := gate.LoadState(".git/xbench-gate/state.json"); s == nil || len(s.Subjects[0].First) != blocks {
			t.Fatalf("%+v, %v; want %d blocks", s, err, blocks)
		}
	}
	_, _, log := signalled(t, syscall.SIGINT, args...)
	contains(t, log, "interrupted: run the same command to resume")
	saved(1)
	_, log, _ = signalled(t, syscall.SIGKILL, args...)
	contains(t, log, "resuming an interrupted run")
	saved(2)
	code, out, _ := command(t, append(args, "-budget", "1s")...)
	var r gate.Result
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exit.Inconclusive {
		t.Fatalf("exit code %d, %v, %s", code, err, out)
	}
	if !r.Resumed || r.Benchmarks[0].First.N != 3 {
		t.Errorf("resumed %v, %+v; want the two blocks from before and one more", r.Resumed, r.Benchmarks[0])
	}
	if left, err := os.ReadDir(filepath.Join(dir, ".git/xbench-gate")); err != nil || len(left) != 1 {
		t.Errorf("a run that ended left %v (%v)", left, err)
	}
}

// TestGateOtherSources: what an interrupted run left of other sources is not used.
func TestGateOtherSources(t *testing.T) {
	testsize.Compiles(t)
	commandtest.ScratchModule(t)
	commandtest.LeaveState(t)
	args := gateArgs("-bench", "Sum", "-budget", "1s")
	code, _, log := command(t, append(args, "-junit", "no such folder/x.xml")...)
	if !strings.Contains(log, "ignoring the interrupted run") || strings.Contains(log, "resuming") {
		t.Errorf("exit code %d, %s", code, log)
	}
	// Where the result could not be written, nothing is lost.
	if code != exit.Environment || !strings.Contains(log, "to reuse the measurements\n") {
		t.Errorf("a report that cannot be written: exit code %d, %s", code, log)
	}
	if code, _, log := command(t, args...); code != exit.Inconclusive || !strings.Contains(log, "resuming an interrupted run") {
		t.Errorf("after that: exit code %d, %s", code, log)
	}
}

// TestGateOneCPU: on one CPU it works, and says what it leaves out.
func TestGateOneCPU(t *testing.T) {
	testsize.Compiles(t)
	if !testsize.Long() { // a small module stands in for this one
		dir := commandtest.ScratchModule(t)
		testfile.Write(t, "go.mod", "module xidlab\ngo 1.26\n")
		testfile.Write(t, "./harness/gate/workloads"+"/w_test.go", `package w
import "testing"
func BenchmarkWorkload(b *testing.B) {
	b.Run("txn/variant=rwmutex", func(b *testing.B) { b.ReportMetric(1000, "ns/op") })
}`)
		commandtest.CommitAll(t, dir)
	}
	inv := testInvocation(nil, nil)
	inv.Topology = func() pin.Topology { return pin.Topology{CPUs: []pin.CPU{{}}} }
	code, out, log := inv.capture(t.Context(), gateArgs("-pkg=", "-workload", "txn", "-variant", "rwmutex", "-budget", "1s")...)
	if code != exit.Inconclusive || strings.Count(out+log, "only one CPU is available") != 1 {
		t.Errorf("exit code %d\n%s%s", code, out, log)
	}
}
