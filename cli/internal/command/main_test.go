package command

import (
	"context"
	"io"
	"os"
	"os/exec"
	"testing"

	"xidlab/variants"
)

// asProgram, in the environment, makes this test binary xbench itself.
const asProgram = "XBENCH_TEST_AS_PROGRAM"

// The processes that a search starts, and those of [program], are this test binary.
func TestMain(m *testing.M) {
	inv := testInvocation(os.Stdout, os.Stderr, os.Args[1:]...)
	inv.serveIfWorker()
	if os.Getenv(asProgram) != "" {
		os.Exit(inv.main())
	}
	os.Exit(m.Run())
}

// program is xbench in a process of its own.
func program(ctx context.Context, t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Env = append(os.Environ(), asProgram+"=1")
	return cmd
}

func testInvocation(out, log io.Writer, args ...string) *invocation {
	return &invocation{variants: variants.All, args: args, out: out, log: log}
}

func xbench(ctx context.Context, args []string, out, log io.Writer) int {
	return testInvocation(out, log, args...).execute(ctx)
}
