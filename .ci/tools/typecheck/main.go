// Typecheck checks the packages below the current folder for the system that GOOS and GOARCH name, without compiling.
// It exits with 1 on an error. That includes a function whose body is in assembly, which only the compiler can check.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if err := check(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func check() error {
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedImports | packages.NeedDeps,
	}, "./...")
	for p := range packages.Postorder(loaded) {
		for _, e := range p.Errors {
			err = errors.Join(err, e)
		}
	}
	for _, p := range loaded {
		for _, file := range p.Syntax {
			for _, d := range file.Decls {
				if f, ok := d.(*ast.FuncDecl); ok && f.Body == nil && !linked(f) {
					err = errors.Join(err, fmt.Errorf("%s: %s has no body", p.Fset.Position(f.Pos()), f.Name))
				}
			}
		}
	}
	return err
}

func linked(f *ast.FuncDecl) bool {
	return f.Doc != nil &&
		slices.ContainsFunc(f.Doc.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//go:linkname ") })
}
