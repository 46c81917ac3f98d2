//go:build unix

package build

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/repotest"
)

func TestHashOfAChangedLink(t *testing.T) {
	root := t.TempDir()
	repotest.Files{"data/x": "CONTENT", "file": "-> data/x", "folder": "-> data"}.Write(t, root)
	for name, want := range map[string]string{"file": "data/x\nCONTENT", "folder": "data\n", "data": "x\nCONTENT"} {
		var got strings.Builder
		_ = hashChanged(&got, filepath.Join(root, name)) // the link to a folder has no content to read
		if got.String() != want {
			t.Errorf("%s: got %q, want %q", name, got.String(), want)
		}
	}
}
