//go:build go1.28 && !sim

package instrument

import (
	"path/filepath"
	"testing"

	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func TestGrowingAMapIsAWrite(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	o, dir := overlayOf(t, `package user; import "maps"; func f(m map[int]int) { maps.Grow(m, 1) }`)
	testtext.Contains(t, string(o.Files[filepath.Join(dir, "m.go")]), ".WriteMap(")
}
