package repo

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// TestAddVariant follows "Add a variant" of CONTRIBUTING.md with the example, which has no optional interface. The
// quick size runs the tests of that variant in an overlay. The long size runs all quick tests in a copy of the tree.
func TestAddVariant(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := besideClone(t)
	s.env = append(s.env, "XIDLAB_LONG=0", "XIDLAB_COMPILE=0")
	if testsize.Long() {
		s.expect(`git -C "$XIDLAB" ls-files -z -co --exclude-standard | tar -c -C "$XIDLAB" --null -T - | tar -x`, 0)
	}
	const list, added = "variants/variants.go", "variants/onelock/onelock.go"
	s.write(added, testfile.Read(t, "example/mine/mine.go"),
		"\npackage mine", "\npackage onelock", `"sync"`, `"xidlab/internal/sync"`)
	const row = `{Name: "onelock", Summary: "one lock", New: func() core.Manager { return onelock.New() }},`
	s.write(list, strings.TrimSuffix(testfile.Read(t, list), "}\n")+row+"\n}\n",
		`"xidlab/core"`, `"xidlab/core"; "xidlab/variants/onelock"`)

	const suite = `--- PASS: TestManagers/onelock `
	if testsize.Long() {
		s.expect("go test ./variants -v -run TestManagers/onelock && go test ./...", 0, suite)
		s.expect("go test -tags sim ./variants ./cli/internal/stall ./core/coretest/starvation", 0)
		return
	}
	clone, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	replace := map[string]string{}
	for _, name := range []string{list, added} {
		replace[filepath.Join(clone, name)] = filepath.Join(s.dir, name)
	}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		t.Fatal(err)
	}
	s.write("overlay.json", string(overlay))
	s.expect(`go test -C "$XIDLAB" -overlay "$PWD/overlay.json" -vet=off -v ./variants \
		-run 'TestManagers/onelock|TestFinishedTransactionIsNoOwner|TestXidsAndBytesOnAnyMachine'`, 0, suite)
}
