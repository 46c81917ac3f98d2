package main

import (
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCompare(t *testing.T) {
	type files map[string]string
	const config, tagged = "package p\ntype Config struct{ A, B int }", "//go:build sim\n\npackage p\n"
	released := files{"go.mod": "module m\ngo 1.26", "p/p.go": "package p\ntype Config struct{ A int }",
		"p/sim.go": tagged + "func Old() {}", "q/q.go": "package q\nfunc Old() {}", "CHANGELOG.md": ""}
	patterns := []string{"./p/..."}
	write := func(changed files) string {
		all, tree, dir := maps.Clone(released), fstest.MapFS{}, t.TempDir()
		maps.Copy(all, changed)
		for name, text := range all {
			tree[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if err := os.CopyFS(dir, tree); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	for _, c := range []struct {
		changed files
		want    string // the start of the only problem
	}{
		{files{"p/p.go": config, "q/q.go": "package q"}, ""},
		{files{"p/sim.go": tagged}, "incompatible with -tags=sim: ./p.Old: removed"},
		{files{"p/sim.go": tagged, "CHANGELOG.md": "## Unreleased\n`p.Old`\n## 1\n"}, ""},
		{files{"p/sim.go": tagged, "CHANGELOG.md": "## Unreleased\n`p.Older`\n## 1\n`p.Old`"}, "incompatible"},
	} {
		problems, err := compare(write(nil), write(c.changed), patterns)
		if err != nil || len(problems) != min(len(c.want), 1) || !strings.HasPrefix(strings.Join(problems, ""), c.want) {
			t.Errorf("%q: got %q, %v; want %q", c.changed, problems, err, c.want)
		}
	}
	if _, err := compare(write(nil), write(files{"p/p.go": "package p\nvar V Missing"}), patterns); err == nil {
		t.Error("a package that does not compile has passed")
	}
}
