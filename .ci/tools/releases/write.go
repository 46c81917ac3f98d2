package main

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// namesIn returns the top-level names in a folder's test files, or in its other Go files.
func namesIn(dir string, tests bool) (map[string]bool, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	names := map[string]bool{}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") != tests {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, d := range tree.Decls {
			for _, name := range declared(d) {
				names[name] = name != "_" && name != "init"
			}
		}
	}
	return names, err
}

// write stores the black-box part of f in the working tree's copy, with the line numbers of the release.
// Each [literal] keeps the release's value. A helper gets another name if the package now has one like it.
func (f *file) write(release, work string) error {
	text, err := os.ReadFile(filepath.Join(release, f.name))
	if err != nil {
		return err
	}
	taken, err := namesIn(filepath.Join(work, f.dir()), false)
	if err != nil {
		return err
	}
	info, edits, used := f.pkg.TypesInfo, map[ast.Node]string{}, map[types.Object]bool{}
	for _, d := range f.decls {
		if d.whiteBox || d.replaced {
			edits[d.Decl] = ""
			continue
		}
		ast.Inspect(d.Decl, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok && literal(info.Uses[s.Sel]) != "" {
				edits[s] = literal(info.Uses[s.Sel]) // the value replaces the package's name too
				return false
			}
			id, ok := n.(*ast.Ident)
			if !ok {
				return true
			}
			o := info.ObjectOf(id)
			if used[o] = true; literal(o) != "" && info.Uses[id] != nil {
				edits[id] = literal(o)
			} else if v, ok := o.(*types.Var); ok && v.IsField() && f.dir() == commands && id.Name == "variants" {
				edits[id] = "Variants" // the field of base.Invocation
			} else if taken[id.Name] && topLevel(o) && strings.HasSuffix(f.pkg.Fset.File(o.Pos()).Name(), "_test.go") {
				edits[id] = id.Name + "Released"
			}
			return true
		})
	}
	for _, spec := range f.tree.Imports {
		if name := info.PkgNameOf(spec); !used[name] && name.Name() != "_" && name.Name() != "." {
			edits[spec] = `_ "testing"`
		}
	}
	for _, n := range slices.SortedFunc(maps.Keys(edits), func(a, b ast.Node) int { return int(b.Pos() - a.Pos()) }) {
		from, to := int(n.Pos()-f.tree.FileStart), int(n.End()-f.tree.FileStart)
		lines := strings.Repeat("\n", bytes.Count(text[from:to], []byte("\n")))
		text = slices.Replace(text, from, to, []byte(edits[n]+lines)...)
	}
	if err := os.MkdirAll(filepath.Join(work, f.dir()), 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(work, f.name), text, 0o666)
}
