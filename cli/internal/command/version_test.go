package command

import (
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestVersionNamesTheRelease(t *testing.T) {
	changelog := testfile.Read(t, "../../../CHANGELOG.md")
	want := ", release " + regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)`).FindStringSubmatch(changelog)[1]
	if strings.Contains(changelog, "\n## Unreleased") {
		want += " with unreleased changes"
	}
	for _, spelling := range []string{"version", "--version", "-version"} {
		if code, out, _ := command(t, spelling); code != 0 || !strings.HasSuffix(out, want+"\n") {
			t.Errorf("%s exits with %d and prints %q, which must end in %q: make build.Release agree with the changelog",
				spelling, code, out, want)
		}
	}
}
