package gatecmd_test

import (
	"io"
	"os"
	"strings"
	"testing"

	"xidlab/cli/internal/command"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/gatecmd"
	"xidlab/harness/gate"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

func TestGateLeavesNoStaleReports(t *testing.T) {
	xbench := func(args ...string) int {
		return command.Execute(t.Context(), commandtest.Invocation(io.Discard, io.Discard, args...))
	}
	t.Chdir(t.TempDir())
	testfile.Write(t, "gate.md", "Other text\n")
	for _, flag := range []string{"-unknown", "-layouts=0", "-base=nowhere"} {
		gatecmd.WriteReports(t, &gate.Result{Verdict: gate.Pass})
		commandtest.Contains(t, testfile.Read(t, "gate.md"), "Other text\n### PASS") // without the last run's error
		code := xbench("gate", flag, "-pkg", ".", "-junit", "gate.xml", "--summary=gate.md")
		_, err := os.Stat("gate.xml")
		if text := testfile.Read(t, "gate.md"); code != exit.Usage || err == nil || !strings.HasPrefix(text, "Other text\n"+gatecmd.NoVerdictHeading) || strings.Count(text, "###") != 1 {
			t.Errorf("%s: exit code %d, JUnit %v, summary\n%s", flag, code, err, text)
		}
	}
	const own = "### NOTE: mine\n\nText\n"
	testfile.Write(t, "gate.md", own+"### PASS: against main, as an earlier release wrote it\n\nSeed 1, 2s.\n")
	xbench("gate", "-unknown", "-summary=gate.md")
	commandtest.Contains(t, testfile.Read(t, "gate.md"), own+gatecmd.NoVerdictHeading)
	t.Setenv("GITHUB_STEP_SUMMARY", "gate.md")
	gatecmd.WriteReports(t, &gate.Result{Verdict: gate.Pass})
	xbench("gate", "-junit", "gate.md")
	commandtest.Contains(t, testfile.Read(t, "gate.md"), "### PASS") // of the same step, and no JUnit report
}
