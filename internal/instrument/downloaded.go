package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/version"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A manager uses a small part of a library, and its author cannot exclude the rest with a build
// tag. So an obstacle in a downloaded package ends a search only if it is reached.

// prepareDownloaded returns the text that precedes the file.
func (r *rewriter) prepareDownloaded() (header string) {
	for f, target := range linknames(r.file) {
		result, known := runtimeFunctions[target]
		switch {
		case known && result == "":
			continue
		case known:
			r.bodies[f] = "{ return " + hookName + "." + result + " }"
		default:
			r.bodies[f] = "{ " + r.refuse(r.obstacleAt(r.pkg, f.Pos(), "go:linkname calls "+target, "")) + `panic("unavailable") }`
		}
		r.disable(func(c *ast.Comment) bool {
			return strings.HasPrefix(c.Text, "//go:linkname "+f.Name.Name+" ") || f.Doc != nil && slices.Contains(f.Doc.List, c)
		})
	}
	// The type checker gives a module without a go line the latest version, but the compiler gives it go1.16.
	if version.Compare(r.info.FileVersions[r.file], minVersion) >= 0 && cmp.Or(r.pkg.Module.GoVersion, r.file.GoVersion) != "" {
		return ""
	}
	r.disable(func(c *ast.Comment) bool { return constraint.IsGoBuild(c.Text) })
	return "//go:build " + minVersion + "\n\n"
}

func (r *rewriter) refuse(o obstacle) string {
	return fmt.Sprintf("%s.Refuse(%q); ", hookName, o.String()+", which the model checker cannot control")
}

// markUnchecked lets each statement that uses code which is not rewritten name that code when it runs.
func (r *rewriter) markUnchecked() {
	ast.PreorderStack(r.file, nil, func(n ast.Node, outer []ast.Node) bool {
		id, _ := n.(*ast.Ident)
		obj := r.info.Uses[id]
		if obj == nil || obj.Pkg() == nil || obj.Parent() != nil && obj.Parent() != obj.Pkg().Scope() {
			return true
		}
		if code := r.unchecked[obj.Pkg().Path()]; code != "" && hasBehaviour(obj) {
			r.refusals[enclosingStatement(outer)] += fmt.Sprintf("%s.Unchecked(%q); ", hookName, code)
		}
		return true
	})
}

// disable turns the selected directives into plain comments of the same length.
func (r *rewriter) disable(selected func(*ast.Comment) bool) {
	for _, group := range r.file.Comments {
		for _, c := range group.List {
			if at := c.Pos() - r.file.FileStart; strings.HasPrefix(c.Text, "//go:") && selected(c) {
				r.src = r.src[:at] + "//   " + r.src[at+5:]
			}
		}
	}
}

// runtimeFunctions are the targets of go:linkname that have a hook, or "" if they need none.
var runtimeFunctions = map[string]string{
	"runtime.fastrand":   "Rand[uint32]()",
	"runtime.cheaprand":  "Rand[uint32]()",
	"runtime.fastrand64": "Rand[uint64]()",
	"runtime.rand":       "Rand[uint64]()",
	"runtime.nanotime":   "Nanotime()",
	"runtime.mallocgc":   "",
	"runtime.memhash":    "",
	"runtime.strhash":    "",
	"runtime.typehash":   "",
}

// linknames returns the targets of the functions that a file takes from other packages.
func linknames(file *ast.File) map[*ast.FuncDecl]string {
	found := map[*ast.FuncDecl]string{}
	for _, f := range bodiless(file) {
		for _, group := range file.Comments {
			for _, c := range group.List {
				if target, ok := strings.CutPrefix(c.Text, "//go:linkname "+f.Name.Name+" "); ok {
					found[f] = strings.TrimSpace(target)
				}
			}
		}
	}
	return found
}

func bodiless(file *ast.File) (found []*ast.FuncDecl) {
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body == nil {
			found = append(found, f)
		}
	}
	return found
}

func hasAssembly(pkg *packages.Package) bool {
	return slices.ContainsFunc(pkg.Syntax, func(file *ast.File) bool { return len(bodiless(file)) > len(linknames(file)) })
}

// enclosingStatement returns the last of nodes that another statement can precede, or nil. Each
// node is the parent of the next.
func enclosingStatement(nodes []ast.Node) ast.Node {
	for i := len(nodes) - 1; i > 0; i-- {
		var list []ast.Stmt
		switch parent := nodes[i-1].(type) {
		case *ast.BlockStmt:
			list = parent.List
		case *ast.CaseClause:
			list = parent.Body
		case *ast.CommClause:
			list = parent.Body
		}
		switch n := nodes[i].(type) {
		case *ast.CaseClause, *ast.CommClause:
		case ast.Stmt:
			if slices.Contains(list, n) {
				return n
			}
		}
	}
	return nil
}
