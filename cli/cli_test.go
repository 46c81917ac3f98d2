package cli_test

//ci:skip-package race

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"xidlab/cli"
	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// asProgram, set in the environment, makes the test binary a program with
// variants of its own. Worker processes inherit it.
const asProgram = "CLI_TEST_AS_PROGRAM"

// lossy reports success for commits that it rolls back.
type lossy struct{ core.Manager }

func (m lossy) Commit(x core.Xid) error { return m.Rollback(x) }

// drift outlives a manager, so no execution that asks for the status of xid 1<<40 repeats.
var drift core.Status

func (m lossy) Status(x core.Xid) core.Status {
	if x != 1<<40 {
		return m.Manager.Status(x)
	}
	drift ^= 1
	return drift
}

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		cli.Main([]variants.Variant{
			{Name: "mine", Summary: "an outside design", New: func() core.Manager { return rwmutex.New() }},
			{Name: "plain", New: func() core.Manager { return spec.New() }},
			{Name: "lossy", New: func() core.Manager { return lossy{rwmutex.New()} }},
		})
	}
	m.Run()
}

// expect runs the program and checks its exit code and combined output.
func expect(t *testing.T, args string, code int, want string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], strings.Fields(args)...)
	cmd.Env = append(os.Environ(), asProgram+"=1", "GORACE=atexit_sleep_ms=0")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !regexp.MustCompile(want).Match(out) {
		t.Errorf("%s: %v; want exit code %d and %s in:\n%s", args, err, code, want, out)
	}
}

func TestOutsideVariants(t *testing.T) {
	dir := t.TempDir()
	expect(t, "list", 0, `^VARIANTS\n  mine +an outside design\n  plain *\n  lossy *\n\n`)
	expect(t, "run -variant epoch", 2, `known are mine, plain, lossy\n$`)
	expect(t, "check -variant lossy -workload stress/snapshots -clock counter -pinned=false -gc calm -duration 1h -o "+dir, 1, `contract violation by lossy`)
	expect(t, "check -isolation -variant lossy -duration 1h -o "+dir, 1, `contract violation by lossy`)
	expect(t, "gate -base HEAD", 2, `^xbench gate: variant "mine" is not in xidlab's built-in benchmarks.*-pkg.*\n$`)
}
