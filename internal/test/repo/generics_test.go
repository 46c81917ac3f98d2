package repo

import (
	"path/filepath"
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
	const method, format = "xidlab/harness/mvcc.(*Txn[go.shape.", `{{.ImportPath}}|{{join .Imports " "}}`
	for _, tags := range []string{"", "sim"} {
		compiled, archives := 0, archivesOfXbench(t, tags)
		list := shell{T: t}.expect("go list -deps -tags="+tags+" -f '"+format+"' ./cmd/xbench", 0)
		for line := range strings.Lines(list) {
			fields := strings.Split(line, "|")
			if !strings.HasPrefix(line, "xidlab/") || !strings.Contains(testfile.Read(t, archives[fields[0]]), method) {
				continue
			}
			if compiled++; !slices.Contains(strings.Fields(fields[1]), "xidlab/harness/mvcc") {
				t.Errorf("with -tags=%s, %s compiles the store without importing it: "+
					"hide the store behind an interface in the types that it imports", tags, fields[0])
			}
		}
		if compiled == 0 {
			t.Errorf("with -tags=%s, no package has a symbol that starts with %s", tags, method)
		}
	}
}

// archivesOfXbench returns the compiled file of each package, by its import path. It reads the linker's input, because
// from Go 1.28 on, the files of go list -export have only types.
func archivesOfXbench(t *testing.T, tags string) map[string]string {
	dir := t.TempDir()
	sh := shell{T: t, env: []string{"GOTMPDIR=" + dir}}
	sh.expect(`go build -work -ldflags=-w -tags=`+tags+` -o "$GOTMPDIR/xbench" ./cmd/xbench`, 0)
	inputs, err := filepath.Glob(filepath.Join(dir, "*", "*", "importcfg.link"))
	if len(inputs) != 1 {
		t.Fatalf("the linker has the inputs %q (%v), want one", inputs, err)
	}
	archives := map[string]string{}
	for line := range strings.Lines(testfile.Read(t, inputs[0])) {
		if entry, ok := strings.CutPrefix(strings.TrimSpace(line), "packagefile "); ok {
			path, file, _ := strings.Cut(entry, "=")
			archives[path] = file
		}
	}
	return archives
}
