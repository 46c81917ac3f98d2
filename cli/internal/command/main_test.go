package command

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// asProgram, in the environment, makes this test binary an xbench that stops midway,
// logs the line waiting, and waits for a signal.
const asProgram, waiting = "XBENCH_TEST_AS_PROGRAM", "waiting for a signal\n"

// Search workers and the processes that get signals are this test binary.
func TestMain(m *testing.M) {
	inv := testInvocation(os.Stdout, os.Stderr, os.Args[1:]...)
	inv.serveIfWorker()
	if os.Getenv(asProgram) != "" {
		inv.system = testSystem(func(ctx context.Context) {
			fmt.Fprint(os.Stderr, waiting)
			<-ctx.Done()
		})
		os.Exit(inv.main())
	}
	testsize.Main(m)
}

func testInvocation(out, log io.Writer, args ...string) *invocation {
	return &invocation{system: testSystem(func(context.Context) {}), variants: variants.All, args: args, out: out, log: log}
}

// capture executes args and returns the exit code and the output.
func (inv *invocation) capture(ctx context.Context, args ...string) (code int, stdout, stderr string) {
	var out, log strings.Builder
	inv.args, inv.out, inv.log = args, &out, &log
	code = inv.execute(ctx)
	return code, out.String(), log.String()
}

// command runs xbench on the test system.
func command(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return testInvocation(nil, nil).capture(t.Context(), args...)
}

// onHost runs xbench on the real machine and its clock.
func onHost(t *testing.T, args ...string) (code int, stdout, stderr string) {
	inv := &invocation{system: realSystem(), variants: variants.All}
	inv.hardwareClock = func() error { return nil } // names must not depend on this machine's counter
	return inv.capture(t.Context(), args...)
}

// succeed runs xbench and ends the test unless it exits with 0.
func succeed(t *testing.T, args ...string) (stdout, stderr string) {
	t.Helper()
	code, stdout, stderr := command(t, args...)
	if code != exitOK {
		t.Fatalf("%q: exit code %d\n%s%s", args, code, stdout, stderr)
	}
	return stdout, stderr
}

// interrupted runs xbench, cancels it midway, and checks the exit code.
func interrupted(t *testing.T, args ...string) (stdout, stderr string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	inv := &invocation{system: testSystem(func(context.Context) { cancel() }), variants: variants.All}
	code, stdout, stderr := inv.capture(ctx, args...)
	if code != exitInterrupted || !strings.Contains(stderr, "interrupted") {
		t.Fatalf("%q: exit code %d\n%s%s", args, code, stdout, stderr)
	}
	return stdout, stderr
}

// refuses checks that xbench exits with code, prints nothing, and logs one line
// that contains want.
func refuses(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	got, out, log := command(t, args...)
	if got != code || out != "" || strings.Count(log, "\n") != 1 || !strings.Contains(log, want) {
		t.Errorf("%q: exit code %d, output %q, log %q; want %d and one line with %q", args, got, out, log, code, want)
	}
}

func contains(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func loadRun(t *testing.T, file string) *result.Run {
	t.Helper()
	r, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
