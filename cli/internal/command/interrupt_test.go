//go:build unix

package command

import (
	"bufio"
	"cmp"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"xidlab/internal/exit"
)

// TestInterrupt sends a real ^C to a real run, and the signal of a terminal that
// is closed to another.
func TestInterrupt(t *testing.T) {
	// Under nohup, as on some build machines, a child would be born deaf to it.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	defer signal.Reset(syscall.SIGHUP)
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGHUP} {
		t.Run(sig.String(), func(t *testing.T) { interrupt(t, sig) })
	}
}

// signalled runs xbench in a process and sends it a signal midway. It returns the
// log before and after the signal.
func signalled(t *testing.T, sig syscall.Signal, args ...string) (stdout, before, after string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), self, args...)
	cmd.Env, cmd.Stdout = append(os.Environ(), asProgram+"=1"), &out
	stderr, err := cmd.StderrPipe()
	if err := cmp.Or(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if after += lines.Text() + "\n"; strings.HasSuffix(after, waiting) {
			before, after = after, ""
			cmd.Process.Signal(sig)
		}
	}
	want := exit.Interrupted
	if sig == syscall.SIGKILL {
		want = -1
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != want {
		t.Fatalf("%v: %v, want exit code %d\n%s%s", sig, err, want, before, after)
	}
	return out.String(), before, after
}

func interrupt(t *testing.T, sig syscall.Signal) {
	results := t.TempDir()
	stdout, first, last := signalled(t, sig, brief(results, "-workload", "txn,autocommit")...)
	file := resultFile(t, results)
	if strings.Count(last, "\n") != 1 || !strings.Contains(last, "interrupted") || strings.Contains(last, "context") || !strings.Contains(last, file) {
		t.Errorf("after %q the log is %q; want one line that names %s", first, last, file)
	}
	r := loadRun(t, file)
	if !r.Partial || len(r.Rows) == 0 {
		t.Errorf("partial %v, %d rows; want some", r.Partial, len(r.Rows))
	}
	contains(t, stdout, "the run is incomplete")
}

// TestSignalEndsAReader: the file is a pipe that stays open, so each command is still reading at the signal.
func TestSignalEndsAReader(t *testing.T) {
	for _, args := range [][]string{{"compare", "pipe", "pipe"}, {"check", "-isolation", "pipe"}, {"run", "-trace", "pipe"}} {
		t.Run(args[0], func(t *testing.T) {
			t.Parallel()
			self, err := os.Executable()
			dir := t.TempDir()
			if err := cmp.Or(err, unix.Mkfifo(filepath.Join(dir, "pipe"), 0o600)); err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), self, args...)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), asProgram+"=1")
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			pipe, err := os.OpenFile(filepath.Join(dir, "pipe"), os.O_WRONLY, 0) // it waits for the reader
			if err != nil {
				t.Fatal(err)
			}
			defer pipe.Close()
			if err := cmp.Or(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); cmd.ProcessState.ExitCode() != exit.Interrupted {
				t.Error(err)
			}
		})
	}
}
