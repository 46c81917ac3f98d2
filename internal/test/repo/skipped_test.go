package repo

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// TestSkipDirectives gives go test the pattern that .ci/run derives from a file. The directives start with the
// deepest pattern, whose first levels fit every test.
func TestSkipDirectives(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := shell{T: t, dir: t.TempDir()}
	for name, text := range map[string]string{
		"go.mod":      "module m\n",
		"skipped.awk": testfile.Read(t, ".ci/skipped.awk"),
		"m_test.go": strings.Join([]string{ // .ci/run would read a line of a raw string as a directive
			`package m; import "testing"`,
			`func inner(t *testing.T) { t.Run("c", func(*testing.T) {}) }`,
			`//ci:skip sim ././^c$`,
			`//ci:skip sim ./^b$`,
			`func TestParts(t *testing.T) { t.Run("a", inner); t.Run("b", inner) }`,
			`//ci:skip sim,race -- It is an example.`,
			`func TestWhole(t *testing.T) {}`,
		}, "\n"),
	} {
		testfile.Write(t, filepath.Join(s.dir, name), text)
	}
	for build, want := range map[string]string{
		"sim":       "TestParts TestParts/a",
		"race":      "TestParts TestParts/a TestParts/a/c TestParts/b TestParts/b/c",
		"fallbacks": "TestParts TestParts/a TestParts/a/c TestParts/b TestParts/b/c TestWhole",
	} {
		pattern := `$(grep -E '^(//ci:|func Test)' m_test.go | awk -v build=` + build + ` -f skipped.awk)`
		out := s.expect(`go test -vet=off -v -skip "`+pattern+`"`, 0)
		var ran []string
		for _, m := range regexp.MustCompile(`=== RUN +(\S+)`).FindAllStringSubmatch(out, -1) {
			ran = append(ran, m[1])
		}
		if got := strings.Join(ran, " "); got != want {
			t.Errorf("the build %s runs %s, want %s", build, got, want)
		}
	}
}
