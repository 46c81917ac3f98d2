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
	if _, out, _ := command(t, "version"); !strings.HasSuffix(out, want+"\n") {
		t.Errorf("got %q, which must end in %q: make build.Release agree with the changelog", out, want)
	}
}
