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
		"p/sim.go": tagged + "func Old() {}"}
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
		{files{"list": "# why\n", "p/internal/q/q.go": "package q\nfunc New() {}"}, ""},
		{files{"list": "", "p/p.go": config}, "unexport it, or add this line to list: ./p.Config.B: added"},
		{files{"list": "# why\r\n./p.Config.B: added\r\n", "p/p.go": config}, ""},
		{files{"p/p.go": config}, ""},
		{files{"list": "./p.Config.B: added"}, "no addition"},
		{files{"list": "", "q/q.go": "package q"}, "unexport it, or add this line to list: package m/q: added"},
		{files{"list": "", "p/sim.go": tagged + "func Old() {}\nfunc New() {}"}, "unexport it"},
		{files{"p/sim.go": tagged}, "incompatible with -tags=sim: ./p.Old: removed"},
	} {
		t.Chdir(write(c.changed))
		list := ""
		if _, ok := c.changed["list"]; ok {
			list = "list"
		}
		problems, err := compare(write(nil), ".", list)
		if err != nil || len(problems) != min(len(c.want), 1) || !strings.HasPrefix(strings.Join(problems, ""), c.want) {
			t.Errorf("%q: got %q, %v; want %q", c.changed, problems, err, c.want)
		}
	}
	if _, err := compare(write(nil), write(files{"p/p.go": "package p\nvar V Missing"}), ""); err == nil {
		t.Error("a package that does not compile has passed")
	}
}
