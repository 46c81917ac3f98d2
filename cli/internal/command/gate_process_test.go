//go:build unix

package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// TestGateKilled kills a real gate in the middle, first so that it notices and then
// so that it does not. Each time the next one goes on.
func TestGateKilled(t *testing.T) {
	testsize.Compiles(t)
	dir := inScratch(t)
	args := gateArgs("-bench", "Sum", "-json")
	saved := func(blocks int) {
		t.Helper()
		var s struct{ Benchmarks []struct{ First []struct{} } }
		err := json.Unmarshal([]byte(testfile.Read(t, ".git/xbench-gate/state.json")), &s)
		if err != nil || len(s.Benchmarks[0].First) != blocks {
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
	var r gateResult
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
	inScratch(t)
	testfile.Write(t, ".git/xbench-gate/state.json", `{"schema": 1, "key": "another", "seed": 5, "benchmarks": [{}]}`)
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
