//go:build linux

package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"xidlab/harness/gate"
)

// TestGateKilled kills a real gate in the middle, first so that it notices and then
// so that it does not. Each time the next one goes on.
func TestGateKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and measures; run without -short")
	}
	dir := scratchModule(t)
	// With such an alpha nothing fails, and what is slower does not pass: it goes on
	// until it is killed.
	replaceIn(t, filepath.Join(dir, "work.go"), "for _, n := range numbers {", "for i := range 3 * len(numbers) {\n\t\tn := numbers[i/3]")
	file := filepath.Join(dir, ".git/xbench-gate/state.json")
	blocks := func() (n int) {
		s, err := gate.LoadState(file)
		if err != nil {
			t.Fatal(err)
		}
		if s != nil {
			for _, b := range s.Subjects {
				n += len(b.First)
			}
		}
		return n
	}
	args := gateArgs("-bench", "Sum", "-alpha", "1e-290", "-blocks", "1000", "-budget", "1h", "-json")
	had := 0
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		cmd := program(t.Context(), t, args...)
		cmd.Dir = dir
		var log bytes.Buffer
		cmd.Stderr = &log
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		for deadline := time.Now().Add(patience); blocks() <= had; time.Sleep(50 * time.Millisecond) {
			if time.Now().After(deadline) {
				cmd.Process.Kill()
				t.Fatalf("no block in %v: %s", patience, log.String())
			}
		}
		had = blocks()
		if err := cmd.Process.Signal(sig); err != nil {
			t.Fatal(err)
		}
		err := cmd.Wait()
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			t.Fatalf("%v: %v, %s", sig, err, log.String())
		}
		if sig == syscall.SIGINT && (exit.ExitCode() != exitInterrupted || !strings.Contains(log.String(), "interrupted: the same command goes on")) {
			t.Errorf("exit code %d, %s", exit.ExitCode(), log.String())
		}
		if sig == syscall.SIGKILL && !strings.Contains(log.String(), "resuming an interrupted run") {
			t.Errorf("it was not resumed: %s", log.String())
		}
		got := blocks()
		if got < had {
			t.Errorf("%v: %d blocks were saved, and then %d", sig, had, got)
		}
		had = got
	}
	cmd := program(t.Context(), t, append(args, "-budget", "1s")...)
	cmd.Dir = dir
	out, _ := cmd.Output()
	var r gate.Result
	if err := json.Unmarshal(out, &r); err != nil || cmd.ProcessState.ExitCode() != exitInconclusive {
		t.Fatalf("exit code %d, %v, %s", cmd.ProcessState.ExitCode(), err, out)
	}
	if !r.Resumed || r.Benchmarks[0].First.N+r.Benchmarks[0].Dropped < had {
		t.Errorf("resumed %v, %+v; want at least the %d blocks from before", r.Resumed, r.Benchmarks[0], had)
	}
	// Other sources: what was left is not used.
	if left, err := os.ReadDir(filepath.Join(dir, ".git/xbench-gate")); err != nil || len(left) != 1 {
		t.Errorf("a run that ended left %v (%v)", left, err)
	}
}

// TestGateOtherSources: what an interrupted run left of other sources is not used.
func TestGateOtherSources(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and measures; run without -short")
	}
	dir := scratchModule(t)
	folder := filepath.Join(dir, ".git/xbench-gate")
	if err := os.Mkdir(folder, 0o777); err != nil {
		t.Fatal(err)
	}
	old := gate.State{Schema: gate.StateSchema, Key: "another", Seed: 5, Subjects: []*gate.Subject{{}}}
	if err := old.Save(filepath.Join(folder, "state.json")); err != nil {
		t.Fatal(err)
	}
	args := gateArgs("-bench", "Sum", "-budget", "1s")
	code, _, log := command(t, append(args, "-junit", "no such folder/x.xml")...)
	if !strings.Contains(log, "it is not used") || strings.Contains(log, "resuming") {
		t.Errorf("exit code %d, %s", code, log)
	}
	// Where the result could not be written, nothing is lost.
	if code != exitEnvironment || !strings.Contains(log, "goes on with what was measured\n") {
		t.Errorf("a report that cannot be written: exit code %d, %s", code, log)
	}
	if code, _, log := command(t, args...); code != exitInconclusive && code != exitOK || !strings.Contains(log, "resuming an interrupted run") {
		t.Errorf("after that: exit code %d, %s", code, log)
	}
}

// TestGateOneCPU: on one CPU it works, and says what it leaves out.
func TestGateOneCPU(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and measures; run without -short")
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var was, one unix.CPUSet
	if err := unix.SchedGetaffinity(0, &was); err != nil {
		t.Fatal(err)
	}
	for cpu := 0; one.Count() == 0; cpu++ {
		if was.IsSet(cpu) {
			one.Set(cpu)
		}
	}
	if err := unix.SchedSetaffinity(0, &one); err != nil {
		t.Skipf("this system does not permit a process of one CPU: %v", err)
	}
	defer unix.SchedSetaffinity(0, &was)
	cmd := program(t.Context(), t, "gate", "-base", "HEAD", "-workload", "txn", "-variant", "rwmutex", "-slice", "5ms", "-layouts", "1", "-budget", "3s", "-alpha", sure, "-annotate=false", "-summary=")
	out, err := cmd.CombinedOutput()
	code := cmd.ProcessState.ExitCode()
	if code != exitOK && code != exitInconclusive || strings.Count(string(out), "there is one CPU") != 2 { // in the log, and in the report
		t.Errorf("exit code %d (%v)\n%s", code, err, out)
	}
}
