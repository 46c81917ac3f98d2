//go:build unix

package command

import (
	"os"
	"os/exec"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

func TestATraceOnStandardOutputIsAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "a.log", usersLog)
	if code, _, log := command(t, "import", "a.log", "-o", "a.trace"); code != exit.OK {
		t.Fatal(log)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, "import", "a.log", "-o", "/dev/stdout")
	cmd.Env = append(os.Environ(), asProgram+"=1")
	if out, err := cmd.Output(); err != nil || string(out) != testfile.Read(t, "a.trace") {
		t.Errorf("%q, %v", out, err)
	}
}
