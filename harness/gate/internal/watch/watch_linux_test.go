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
	tree, err := newTree(top)
	if err != nil {
		t.Fatal(err)
	}
	defer tree.close()
	for _, want := range [][]string{nil, {"a", "dir/.b", "listed"}, nil} {
		for _, name := range want {
			_, _ = os.ReadFile(filepath.Join(top, strings.Replace(name, "dir/.b", "link", 1))) // a folder is only opened
		}
		opened, err := tree.Opened()
		if got := slices.Sorted(maps.Keys(opened)); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	if !slices.Equal(tree.links, []string{"link"}) {
		t.Errorf("the links are %q", tree.links)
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
	sides := &Sides{tops: tops, equal: map[string]bool{}}
	for name, want := range map[string]bool{
		"same": true, "same/x": true, "same/link": true, "content": true,
		"content/x": false, "size": false, "name": false, "link": false, "mode": false, "new": false, "neither": false,
	} {
		if sides.Same(name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

func TestDifferencesThatLeaveNoRecordOfTheirOwn(t *testing.T) {
	for name, c := range map[string]struct {
		base, work repotest.Files
		read       string // on each watched side
		want       string // the opened names that differ, or an error
	}{
		"an unused link":              {nil, repotest.Files{"bin/tool": "-> $ROOT/../outside/x", "bin/own": "-> ../other"}, "dir/x", ""},
		"a link to a file":            {repotest.Files{"link": "-> other"}, repotest.Files{"link": "-> dir/x"}, "link", "link link"},
		"a link to a folder":          {nil, repotest.Files{"link": "-> dir"}, "link/x", "link"},
		"a link to the top":           {nil, repotest.Files{"link": "-> ."}, "link/other", "link"},
		"a link to an outside file":   {nil, repotest.Files{"link": "-> ../outside/x"}, "link", "link"},
		"a link to an outside folder": {nil, repotest.Files{"link": "-> ../outside"}, "", "the link link differs"},
		"a link that now dangles":     {repotest.Files{"link": "-> other"}, repotest.Files{"link": "-> none"}, "link", "link"},
		"a removed file":              {repotest.Files{"dir/old": ""}, nil, "dir/old", "dir/old"},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			testfile.Write(t, filepath.Join(root, "outside/x"), "")
			tops := [2]string{filepath.Join(root, "base"), filepath.Join(root, "work")}
			for side, files := range []repotest.Files{c.base, c.work} {
				repotest.Files{"dir/x": "", "other": ""}.Write(t, tops[side])
				files.Write(t, tops[side])
			}
			sides, err := NewSides(tops)
			if err != nil {
				if c.read != "" || !strings.HasPrefix(err.Error(), c.want) {
					t.Error(err)
				}
				return
			}
			defer sides.Close()
			var differing []string
			for side, tree := range sides.Trees {
				_, _ = tree.Opened()                                  // the comparisons have opened files too
				_, _ = os.ReadFile(filepath.Join(tops[side], c.read)) // it may be missing
				opened, err := tree.Opened()
				if err != nil {
					t.Fatal(err)
				}
				differing = append(differing, slices.DeleteFunc(slices.Collect(maps.Keys(opened)), sides.Same)...)
			}
			if got := strings.Join(differing, " "); got != c.want || (len(sides.Trees) == 2) != (c.base != nil) {
				t.Errorf("%d sides are watched, and %q differs; want %q", len(sides.Trees), got, c.want)
			}
		})
	}
}
