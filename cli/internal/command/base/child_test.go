//go:build unix

package base

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/exit"
)

func TestChildThatEndsEarlyNeverPasses(t *testing.T) {
	for _, c := range []struct {
		files string // that the child creates
		end   string // its last command
		want  int
		text  string
	}{
		{crashSuffix + " " + doneSuffix, "exit 0", exit.OK, "<nil>"},
		{crashSuffix, "exit 0", exit.Failed, "ended the process with exit code 0"},
		{crashSuffix, "exit 2", exit.Failed, "ended the process with exit code 2"},
		{crashSuffix + " " + doneSuffix, fmt.Sprint("exit ", exit.Race), exit.Failed, "data race"},
		{crashSuffix, "kill -PIPE $$", exit.Environment, "the output was closed"},
	} {
		// The shell runs the script, so no file is executed while it may be open for writing.
		exe := filepath.Join(t.TempDir(), "sh")
		if err := os.Symlink("/bin/sh", exe); err != nil {
			t.Fatal(err)
		}
		script := fmt.Sprintf(`for f in %s; do : >"$0$f"; done; %s`, c.files, c.end)
		inv := &Invocation{Out: io.Discard, Log: io.Discard, Args: []string{"-c", script}}
		err := inv.runChild(t.Context(), exe, nil)
		if (err == nil) != (c.want == exit.OK) || err != nil && exit.Code(err) != c.want || !strings.Contains(fmt.Sprint(err), c.text) {
			t.Errorf("%s: got %v, want exit code %d and %q", script, err, c.want, c.text)
		}
	}
}
