//go:build unix

package command

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestChildThatEndsEarlyNeverPasses(t *testing.T) {
	for _, c := range []struct {
		files string // that the child creates
		end   string // its last command
		want  int
		text  string
	}{
		{crashSuffix + " " + doneSuffix, "exit 0", exitOK, "<nil>"},
		{crashSuffix, "exit 0", exitFailed, "ended the process with exit code 0"},
		{crashSuffix, "exit 2", exitFailed, "ended the process with exit code 2"},
		{crashSuffix + " " + doneSuffix, fmt.Sprint("exit ", raceExit), exitFailed, "data race"},
		{crashSuffix, "kill -PIPE $$", exitEnvironment, "the output was closed"},
	} {
		// The shell runs the script, so no file is executed while it may be open for writing.
		exe := filepath.Join(t.TempDir(), "sh")
		if err := os.Symlink("/bin/sh", exe); err != nil {
			t.Fatal(err)
		}
		script := fmt.Sprintf(`for f in %s; do : >"$0$f"; done; %s`, c.files, c.end)
		err := testInvocation(io.Discard, io.Discard, "-c", script).runChild(t.Context(), exe, nil)
		if (err == nil) != (c.want == exitOK) || err != nil && exitCode(err) != c.want || !strings.Contains(fmt.Sprint(err), c.text) {
			t.Errorf("%s: got %v, want exit code %d and %q", script, err, c.want, c.text)
		}
	}
}
