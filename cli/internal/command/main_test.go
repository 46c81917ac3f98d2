package command

//ci:skip-package race

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/explorecmd"
	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// asProgram, in the environment, makes this test binary an xbench that stops midway,
// logs the line waiting, and waits for a signal.
const asProgram, waiting = "XBENCH_TEST_AS_PROGRAM", "waiting for a signal\n"

// Search workers and the processes that get signals are this test binary.
func TestMain(m *testing.M) {
	inv := testInvocation(os.Stdout, os.Stderr, os.Args[1:]...)
	explorecmd.ServeIfWorker(inv.Invocation)
	if os.Getenv(asProgram) != "" {
		inv.System = commandtest.System(func(ctx context.Context) {
			fmt.Fprint(os.Stderr, waiting)
			<-ctx.Done()
		})
		os.Exit(process(inv.Invocation))
	}
	testsize.Main(m)
}

type invocation struct{ *base.Invocation }

func testInvocation(out, log io.Writer, args ...string) *invocation {
	return &invocation{commandtest.Invocation(out, log, args...)}
}

func (inv *invocation) execute(ctx context.Context) int { return Execute(ctx, inv.Invocation) }

var contains = testtext.Contains

// capture executes args and returns the exit code and the output.
func (inv *invocation) capture(ctx context.Context, args ...string) (code int, stdout, stderr string) {
	var out, log strings.Builder
	inv.Args, inv.Out, inv.Log = args, &out, &log
	code = inv.execute(ctx)
	return code, out.String(), log.String()
}

// command runs xbench on the test system.
func command(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return testInvocation(nil, nil).capture(t.Context(), args...)
}

// onHost runs xbench on the real machine and its clock.
func onHost(t *testing.T, args ...string) (code int, stdout, stderr string) {
	inv := testInvocation(nil, nil)
	inv.System = base.RealSystem()
	inv.HardwareClock = func() error { return nil } // names must not depend on this machine's counter
	return inv.capture(t.Context(), args...)
}

// succeed runs xbench and ends the test unless it exits with 0.
func succeed(t *testing.T, args ...string) (stdout, stderr string) {
	t.Helper()
	code, stdout, stderr := command(t, args...)
	if code != exit.OK {
		t.Fatalf("%q: exit code %d\n%s%s", args, code, stdout, stderr)
	}
	return stdout, stderr
}

// interrupted runs xbench, cancels it midway, and checks the exit code.
func interrupted(t *testing.T, args ...string) (stdout, stderr string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	inv := testInvocation(nil, nil)
	inv.System = commandtest.System(func(context.Context) { cancel() })
	code, stdout, stderr := inv.capture(ctx, args...)
	if code != exit.Interrupted || !strings.Contains(stderr, "interrupted") {
		t.Fatalf("%q: exit code %d\n%s%s", args, code, stdout, stderr)
	}
	return stdout, stderr
}

// refuses checks that xbench exits with code, prints nothing, and logs one line
// that contains want.
func refuses(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	inv := testInvocation(nil, nil)
	if code == exit.Usage { // a command line that is accepted after all must not run for minutes
		inv.Check = commandtest.System(func(context.Context) { cancel() }).Check
	}
	got, out, log := inv.capture(ctx, args...)
	if got != code || out != "" || strings.Count(log, "\n") != 1 || !strings.Contains(log, want) {
		t.Errorf("%q: exit code %d, output %q, log %q; want %d and one line with %q", args, got, out, log, code, want)
	}
}

func loadRun(t *testing.T, file string) *measured.Run {
	t.Helper()
	r, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
