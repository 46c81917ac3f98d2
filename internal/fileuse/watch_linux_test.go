package fileuse

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xidlab/internal/testfile"
)

func TestOpenedFilesAreCompared(t *testing.T) {
	trees := Trees{t.TempDir(), t.TempDir()}
	for i, top := range trees {
		own := "ab"[i : i+1]
		for name, text := range map[string]string{"same.txt": "", "README.md": own, "series/1.json": "", "series/2.json": own, "only/" + own + "/x": ""} {
			testfile.Write(t, filepath.Join(top, name), text)
		}
	}
	differs := func(name string) string {
		w, err := trees.Watch("")
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		opened, complete := w.During(func() { _, _ = os.ReadFile(filepath.Join(trees[1], name)) }) // it opens a folder too
		if !complete {
			t.Fatal("events were lost")
		}
		return trees.Differs(opened)
	}
	for name, want := range map[string]string{"same.txt": "", "README.md": "README.md", "series/1.json": "series/2.json", "series": "series/2.json", "only": "only/a", "only/b/x": "only/b/x"} {
		if got := differs(name); got != want {
			t.Errorf("opening %s: %q differs, want %q", name, got, want)
		}
	}
	if err := errors.Join(os.Symlink("series", filepath.Join(trees[0], "link")), os.Symlink(t.TempDir(), filepath.Join(trees[1], "link"))); err != nil {
		t.Fatal(err)
	}
	if got := differs("link"); got != "link" {
		t.Errorf("a link with another target: %q differs", got)
	}
}
