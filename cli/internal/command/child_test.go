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
		files      string // that the child creates
		exit, want int
		text       string
	}{
		{crashSuffix + " " + doneSuffix, 0, exitOK, "<nil>"},
		{crashSuffix, 0, exitFailed, "ended the process with exit code 0"},
		{crashSuffix, 2, exitFailed, "ended the process with exit code 2"},
		{crashSuffix + " " + doneSuffix, raceExit, exitFailed, "data race"},
	} {
		// The shell runs the script, so no file is executed while it may be open for writing.
		exe := filepath.Join(t.TempDir(), "sh")
		if err := os.Symlink("/bin/sh", exe); err != nil {
			t.Fatal(err)
		}
		script := fmt.Sprintf(`for f in %s; do : >"$0$f"; done; exit %d`, c.files, c.exit)
		err := testInvocation(io.Discard, io.Discard, "-c", script).runChild(t.Context(), exe, nil)
		if (err == nil) != (c.want == exitOK) || err != nil && exitCode(err) != c.want || !strings.Contains(fmt.Sprint(err), c.text) {
			t.Errorf("%s: got %v, want exit code %d and %q", script, err, c.want, c.text)
		}
	}
}
