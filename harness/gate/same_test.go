package gate

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"xidlab/internal/test/testfile"
)

// The base must keep its own managers, or the gate would compare them with themselves.
func TestSameFolders(t *testing.T) {
	root := t.TempDir()
	for file, imports := range map[string][]string{
		gatePackage + "/x.go":      {"core", "core/adapter", "harness/mvcc", "internal/lag"},
		gatePackage + "/x_test.go": {"variants"},
		"harness/mvcc/x.go":        {"internal/sync"},
		"variants/x.go":            {"variants/epoch", "internal/parameter"},
		"variants/epoch/x.go":      {"core", "internal/ledger"},
		"variants/epoch/x_test.go": {"internal/lag"},
		"internal/ledger/x.go":     {"internal/sync"},
		"core/adapter/x.go":        {"internal/queue"}, // no variant imports it
		"internal/queue/x.go":      nil,
		"core/x.go":                nil, "internal/sync/x.go": nil, "internal/lag/x.go": nil, "internal/parameter/x.go": nil,
	} {
		source := "package x\n"
		for _, path := range imports {
			source += fmt.Sprintf("import _ %q\n", "xidlab/"+path)
		}
		testfile.Write(t, filepath.Join(root, file), source)
	}
	got, err := sameFolders(root)
	if want := []string{"harness", "internal/lag", "internal/parameter"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestOwnModuleReadsAnyGoMod(t *testing.T) {
	for text, own := range map[string]bool{
		"module xidlab\n": true, "// A fork.\r\nmodule xidlab\r\n": true, "module xidlab/example\n": false,
	} {
		root := t.TempDir()
		testfile.Write(t, filepath.Join(root, "go.mod"), text)
		if got, _ := ownModule(filepath.Join(root, "harness")); (got == root) != own {
			t.Errorf("%q: got %q", text, got)
		}
	}
}
