package benchsource

//ci:skip-package race

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestChanged(t *testing.T) {
	const source = `package p
func BenchmarkX(b *B) { _ = input[int]{}.fill() } // comment
func BenchmarkOther(b *B) { other() }
type input[T comparable] struct{}
func (*input[T]) fill() int { return large }
const (small = 64 << iota; large)
func init() { seed() }
var _ = unused`
	parse := func(text string) Package {
		file := filepath.Join(t.TempDir(), "p_test.go")
		testfile.Write(t, file, text)
		return Parse([]string{file})
	}
	before := parse(source)
	for edit, want := range map[[2]string]bool{
		{"comment", "remark"}: false, {"fill() }", "fill()\n}"}: false, {"other()", ""}: false, {"unused", "1"}: false,
		{"[int]", "[bool]"}: true, {"return large", "return 1"}: true, {"64", "32"}: true, {"seed()", ""}: true,
	} {
		if got := Changed(before, parse(strings.Replace(source, edit[0], edit[1], 1)), "BenchmarkX"); (len(got) == 1) != want {
			t.Errorf("%q: changed in %q", edit, got)
		}
	}
}
