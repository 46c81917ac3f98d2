package repo

import (
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// If an exported type reaches mvcc.Store, even through unexported fields, every importer of that type compiles the
// store again (https://go.dev/issue/56718). That takes seconds for each package.
func TestOnlyItsImportersCompileTheStore(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	const method, format = "xidlab/harness/mvcc.(*Txn[go.shape.", `{{.ImportPath}}|{{.Export}}|{{join .Imports " "}}`
	for _, tags := range []string{"", "sim"} {
		compiled := 0
		list := shell{T: t}.expect("go list -export -deps -tags="+tags+" -f '"+format+"' ./cmd/xbench", 0)
		for line := range strings.Lines(list) {
			fields := strings.Split(line, "|")
			if !strings.HasPrefix(line, "xidlab/") || !strings.Contains(testfile.Read(t, fields[1]), method) {
				continue
			}
			if compiled++; !slices.Contains(strings.Fields(fields[2]), "xidlab/harness/mvcc") {
				t.Errorf("with -tags=%s, %s compiles the store without importing it: "+
					"hide the store behind an interface in the types that it imports", tags, fields[0])
			}
		}
		if compiled == 0 {
			t.Errorf("with -tags=%s, no package has a symbol that starts with %s", tags, method)
		}
	}
}
