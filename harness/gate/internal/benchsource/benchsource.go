// Package benchsource finds and selects the benchmarks of test files, and compares two versions of
// a benchmark or of a function.
package benchsource

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A Package holds the top-level declarations of some test files, by name. Methods stand under the
// name of their receiver's type.
type Package map[string][]declaration

type declaration struct {
	at     token.Position
	tokens string // without comments and layout
	names  []string
}

// Parse reads as much of the files as it can. The build reports their errors.
func Parse(files []string) Package {
	p := Package{}
	for _, file := range files {
		source, _ := os.ReadFile(file)
		declarations(file, source, func(name string, _ ast.Node, d declaration) { p[name] = append(p[name], d) })
	}
	delete(p, "_")
	return p
}

// declarations visits the top-level declarations of a file, if it parses.
func declarations(file string, source []byte, visit func(name string, node ast.Node, d declaration)) {
	set := token.NewFileSet()
	parsed, err := parser.ParseFile(set, file, string(source), parser.SkipObjectResolution)
	if err != nil {
		return
	}
	for _, decl := range parsed.Decls {
		eachName(decl, func(name string, node ast.Node) {
			from, to := set.PositionFor(node.Pos(), false), set.PositionFor(node.End(), false)
			visit(name, node, scan(from, source[from.Offset:to.Offset]))
		})
	}
}

func eachName(decl ast.Decl, visit func(string, ast.Node)) {
	switch d := decl.(type) {
	case *ast.FuncDecl:
		if d.Recv.NumFields() == 0 {
			visit(d.Name.Name, d)
			return
		}
		for node := range ast.Preorder(d.Recv.List[0].Type) {
			if receiver, ok := node.(*ast.Ident); ok {
				visit(receiver.Name, d)
				return
			}
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				visit(s.Name.Name, s)
			case *ast.ValueSpec:
				var node ast.Node = s
				if d.Tok == token.CONST && len(s.Values) == 0 { // its value comes from the lines above
					node = d
				}
				for _, name := range s.Names {
					visit(name.Name, node)
				}
			}
		}
	}
}

func scan(at token.Position, source []byte) declaration {
	var s scanner.Scanner
	var tokens strings.Builder
	names := map[string]bool{}
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, text := s.Scan(); kind {
		case token.EOF:
			return declaration{at, tokens.String(), slices.Collect(maps.Keys(names))}
		case token.SEMICOLON, token.COMMA:
		case token.IDENT:
			names[text] = true
			fallthrough
		default:
			tokens.WriteString(kind.String() + text + " ")
		}
	}
}

// Position returns where a function is declared, or the zero value.
func (p Package) Position(function string) token.Position {
	if len(p[function]) == 0 {
		return token.Position{}
	}
	return p[function][0].at
}

// Changed returns the base names of the files in which a function differs between two versions.
// That includes TestMain, init, and every declaration that one of these refers to by name.
func Changed(before, after Package, function string) (files []string) {
	versions := [2]map[string]string{before.reach(function), after.reach(function)}
	for i, own := range versions {
		for tokens, file := range own {
			if _, same := versions[1-i][tokens]; !same {
				files = append(files, filepath.Base(file))
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// reach maps the tokens of each of those declarations to its file.
func (p Package) reach(function string) map[string]string {
	found, seen := map[string]string{}, map[string]bool{}
	for queue := []string{function, "TestMain", "init"}; len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !seen[name] {
			seen[name] = true
			for _, d := range p[name] {
				found[d.tokens], queue = d.at.Filename, append(queue, d.names...)
			}
		}
	}
	return found
}
