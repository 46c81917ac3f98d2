package instrument

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"

	"golang.org/x/tools/go/ast/astutil"
)

// For the model checker, channels get names, and tests of a size are watched. A search can then
// report the channels and batches that it never filled. Those of a downloaded package are left out.

// made returns the text of the make of a channel. The channel is named by the field or package-level
// variable that gets it, or else by its line.
func (r *rewriter) made(e *ast.CallExpr) string {
	at := r.pkg.Fset.Position(e.Pos())
	line := fmt.Sprintf("%s:%d", filepath.Base(at.Filename), at.Line)
	name, size := "the channel made at "+line, "the channel made at "+line
	if holder := r.holder(e); holder != "" {
		name, size = "channel "+holder, fmt.Sprintf("channel %s (%s)", holder, line)
	}
	if r.origins[r.pkg.PkgPath] == downloaded {
		size = ""
	}
	return fmt.Sprintf("%s.Named(%s, %q, %q)", hookName, r.splice(e, nil), name, size)
}

// holder returns the field or package-level variable that e is assigned to, or "".
func (r *rewriter) holder(e ast.Expr) string {
	var targets, values []ast.Expr
	path, _ := astutil.PathEnclosingInterval(r.file, e.Pos(), e.End())
	switch parent := path[1].(type) {
	case *ast.KeyValueExpr:
		targets, values = []ast.Expr{parent.Key}, []ast.Expr{parent.Value}
	case *ast.CompositeLit:
		if fields, ok := r.info.TypeOf(parent).Underlying().(*types.Struct); ok {
			return fields.Field(slices.Index(parent.Elts, e)).Name()
		}
	case *ast.AssignStmt:
		targets, values = parent.Lhs, parent.Rhs
	case *ast.ValueSpec:
		for _, name := range parent.Names {
			targets = append(targets, name)
		}
		values = parent.Values
	}
	for i, value := range values {
		if value != e {
			continue
		}
		if v, ok := r.named(targets[i]).(*types.Var); ok && (v.IsField() || v.Parent() == v.Pkg().Scope()) {
			return v.Name()
		}
	}
	return ""
}

// named returns what the identifier or selector e denotes, or nil.
func (r *rewriter) named(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return r.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return r.info.ObjectOf(e.Sel)
	}
	return nil
}

// limitName matches the usual names of the size of a batch.
var limitName = regexp.MustCompile(`(?i)max|most|size|batch|limit|cap|full|threshold`)

// comparison returns the text of e, with a hook if e compares a length or a counter with its limit.
func (r *rewriter) comparison(e *ast.BinaryExpr) string {
	text, op := r.splice(e, nil), e.Op
	switch {
	case r.Target != ModelChecker || r.origins[r.pkg.PkgPath] == downloaded || op.Precedence() != token.EQL.Precedence():
		return text
	case r.limits(e.Y, e.X):
	case r.limits(e.X, e.Y):
		op = map[token.Token]token.Token{token.LSS: token.GTR, token.LEQ: token.GEQ, token.GTR: token.LSS, token.GEQ: token.LEQ, token.EQL: op, token.NEQ: op}[op]
	default:
		return text
	}
	not := ""
	if op == token.LSS || op == token.LEQ || op == token.NEQ {
		not = "!"
	}
	return fmt.Sprintf("(%s%s%s)", not, r.hook("Full", not+"("+text+")", e), asUntyped)
}

// limits reports whether count is a length or a counter, and limit looks like its size.
func (r *rewriter) limits(limit, count ast.Expr) bool {
	basic, ok := r.info.TypeOf(count).(*types.Basic) // an enumeration has a named type
	if !ok || basic.Info()&types.IsInteger == 0 || r.info.Types[count].Value != nil {
		return false
	}
	isLength, object := r.callsBuiltin(count, "len"), r.named(limit)
	if value := r.info.Types[limit].Value; value != nil {
		const largest = 1 << 20 // beyond it a constant is a guard against overflow
		if n, exact := constant.Int64Val(constant.ToInt(value)); !exact || n < 2 || n > largest {
			return false
		} else if isLength {
			return true
		}
	}
	field, isVariable := r.named(count).(*types.Var)
	isCounter := isVariable && field.IsField() && r.info.Types[limit].Value != nil
	return isLength && r.callsBuiltin(limit, "cap") || (isLength || isCounter) && object != nil && limitName.MatchString(object.Name())
}

func (r *rewriter) callsBuiltin(e ast.Expr, name string) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return false
	}
	b, ok := r.named(call.Fun).(*types.Builtin)
	return ok && b.Name() == name
}
