//go:build unix

package command

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"xidlab/harness/result"
)

// patience is how long a program may take to get somewhere before a test gives it up. It
// tells what hangs from what is slow, and says nothing about speed.
const patience = 5 * time.Minute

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

func interrupt(t *testing.T, sig syscall.Signal) {
	ctx, cancel := context.WithTimeout(t.Context(), patience) // who does not hear is killed
	defer cancel()
	results := filepath.Join(t.TempDir(), "results")
	cmd := program(ctx, t, "run", "-o", results, "-workload", "txn,autocommit", "-duration", "10m", "-slices", "1000")
	var stdout bytes.Buffer
	cmd.Stdout = &stdout
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	log := bufio.NewReader(stderr)
	first := ""
	for !strings.Contains(first, "%") { // it is measuring, after what there may be to note
		if first, err = log.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
	}
	for file := resultFile(t, results); ; time.Sleep(50 * time.Millisecond) { // on a busy machine that takes a while
		if r, err := result.Load(file); err != nil {
			t.Fatal(err)
		} else if len(r.Rows) > 0 {
			break
		} else if ctx.Err() != nil {
			t.Fatalf("nothing is saved after %v", patience)
		}
	}
	if err := cmd.Process.Signal(sig); err != nil {
		t.Fatal(err)
	}
	rest, err := io.ReadAll(log)
	if err != nil {
		t.Fatal(err)
	}
	err = cmd.Wait()
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != exitInterrupted {
		t.Errorf("got %v, want exit code %d", err, exitInterrupted)
	}
	file := resultFile(t, results)
	if last := string(rest); strings.Count(last, "\n") != 1 || !strings.Contains(last, "interrupted") || strings.Contains(last, "context") || !strings.Contains(last, file) {
		t.Errorf("after %q the log is %q; want one line that names %s", first, last, file)
	}
	r, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Partial || len(r.Rows) == 0 {
		t.Errorf("partial %v, %d rows; want some", r.Partial, len(r.Rows))
	}
	if !strings.Contains(stdout.String(), "partial") {
		t.Errorf("the output does not say that it is partial:\n%s", stdout.String())
	}
}
