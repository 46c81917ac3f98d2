package repo

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// Some code decides by a package's path: whose stack frame is blamed, what is simulated and what is refused. Such a
// path still compiles after the package has moved.
func TestNamedFoldersExist(t *testing.T) {
	atRoot(t)
	full, short := regexp.MustCompile(`"xidlab/([\w/]+)(?:\.\w+)?"`), regexp.MustCompile(`"([\w/]+)"`)
	frames, named := regexp.MustCompile(`\.In\(("[^)]*)\)`), 0
	for _, name := range sources(t) {
		text := testfile.Read(t, name)
		paths := full.FindAllStringSubmatch(text, -1)
		for _, call := range frames.FindAllString(text, -1) {
			paths, named = append(paths, short.FindAllStringSubmatch(call, -1)...), named+1
		}
		for _, path := range paths {
			if _, err := os.Stat(path[1]); err != nil {
				t.Errorf("%s names the folder %s, which does not exist", name, path[1])
			}
		}
	}
	if named == 0 {
		t.Error("no call of stack.Frame.In was found")
	}
}

// sources returns the Go files of all modules except the tests. As for the go command, testdata and hidden folders
// have none.
func sources(t *testing.T) (names []string) {
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || strings.ContainsAny(d.Name()[:1], "._")):
			return fs.SkipDir
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			names = append(names, name)
		}
		return nil
	})
	if err != nil || len(names) < 10 {
		t.Fatalf("found %d source files: %v", len(names), err)
	}
	return names
}
