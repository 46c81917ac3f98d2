package watch

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
)

func TestOpened(t *testing.T) {
	top := t.TempDir()
	repotest.Files{"a": "", "unread": "", "dir/.b": "", "listed/c": "", "link": "-> dir/.b"}.Write(t, top)
	tree, err := New(top)
	if err != nil {
		t.Fatal(err)
	}
	defer tree.Close()
	for _, want := range [][]string{nil, {"a", "dir/.b", "listed"}, nil} {
		for _, name := range want {
			_, _ = os.ReadFile(filepath.Join(top, strings.Replace(name, "dir/.b", "link", 1))) // a folder is only opened
		}
		opened, err := tree.Opened()
		if got := slices.Sorted(maps.Keys(opened)); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	if !slices.Equal(tree.Links, []string{"link"}) {
		t.Errorf("the links are %q", tree.Links)
	}
	if err := os.RemoveAll(filepath.Join(top, "dir")); err != nil {
		t.Fatal(err)
	}
	if _, err := tree.Opened(); err == nil {
		t.Error("a folder is no longer watched, but there is no error")
	}
}

func TestSame(t *testing.T) {
	tops := [2]string{t.TempDir(), t.TempDir()}
	for side, top := range tops {
		n := strconv.Itoa(side)
		repotest.Files{
			"same/x": "a", "same/link": "-> x", "content/x": n, "size/x": strings.Repeat("a", side), "name/" + n: "",
			"link": "-> " + n, "mode": "",
		}.Write(t, top)
	}
	testfile.Write(t, filepath.Join(tops[1], "new"), "")
	if err := os.Chmod(filepath.Join(tops[1], "mode"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{
		"same": true, "same/x": true, "same/link": true, "content": true,
		"content/x": false, "size": false, "name": false, "link": false, "mode": false, "new": false, "neither": false,
	} {
		if Same(tops, name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}
