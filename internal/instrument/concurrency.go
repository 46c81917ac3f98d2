package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// For the model checker, go statements and channel operations become calls of package hook.
// Channel types stay as they are.

// lineOf returns a directive that gives the text after it the line of pos.
func (r *rewriter) lineOf(pos token.Pos) string {
	at := r.pkg.Fset.Position(pos)
	return fmt.Sprintf("/*line %s:%d*/", at.Filename, at.Line)
}

func asReceive(n ast.Node) *ast.UnaryExpr {
	if e, ok := n.(*ast.UnaryExpr); ok && e.Op == token.ARROW {
		return e
	}
	return nil
}

func receives(exprs ...ast.Expr) bool {
	for _, e := range exprs {
		for n := range ast.Preorder(e) {
			if asReceive(n) != nil {
				return true
			}
		}
	}
	return false
}

func (r *rewriter) receive(e *ast.UnaryExpr) string {
	name := "Receive"
	if _, two := r.info.TypeOf(e).(*types.Tuple); two {
		name = "ReceiveOK"
	}
	return fmt.Sprintf("%s.%s(%s%s)", hookName, name, r.between(e.OpPos+2, e.X.Pos()), r.read(e.X))
}

func (r *rewriter) sendCase(n *ast.SendStmt) string {
	return fmt.Sprintf("%s.To(%s)(%s%s)", hookName, r.read(n.Chan), r.between(n.Arrow+2, n.Value.Pos()), r.read(n.Value))
}

// goStatement evaluates the function and its arguments in the caller, as Go does.
func (r *rewriter) goStatement(n *ast.GoStmt) string {
	var operands []ast.Expr
	// A declared function needs no evaluation.
	if f := typeutil.StaticCallee(r.info, n.Call); r.info.Types[n.Call.Fun].IsValue() && (f == nil || f.Signature().Recv() != nil) {
		operands = append(operands, n.Call.Fun)
	}
	for _, arg := range n.Call.Args {
		if t := r.info.Types[arg]; t.Value == nil && !t.IsNil() {
			operands = append(operands, arg)
		}
	}
	before, restore := r.move(operands)
	defer restore()
	return fmt.Sprintf("{ %s%s%s.Go(func() { %s }) %s}", before, r.lineOf(n.Pos()), hookName, r.read(n.Call), r.lineOf(n.End()))
}

// generic returns the name or selector of the generic function or method that e denotes, or nil.
// It may lack type arguments that only its use gives it, so no variable can hold it.
func (r *rewriter) generic(e ast.Expr) ast.Expr {
	switch index := e.(type) {
	case *ast.IndexExpr:
		e = index.X
	case *ast.IndexListExpr:
		e = index.X
	}
	if f, ok := r.named(e).(*types.Func); ok && f.Origin().Signature().TypeParams().Len() > 0 {
		return ast.Unparen(e)
	}
	return nil
}

// moveReceiver returns the statement that evaluates the receiver of a generic method into the variable name.
// It returns "" for a function or a method expression.
func (r *rewriter) moveReceiver(generic ast.Expr, name string) string {
	method, _ := generic.(*ast.SelectorExpr)
	s := r.info.Selections[method]
	if s == nil || s.Kind() != types.MethodVal {
		return ""
	}
	r.moved[method] = name + "." + method.Sel.Name
	return fmt.Sprintf("%s := %s; %s", name, r.receiver(method.X, s), r.lineOf(method.End()))
}

// selectStatement returns a switch, so that labels and break keep their meaning. Its default
// is unreachable, and keeps it a terminating statement.
func (r *rewriter) selectStatement(n *ast.SelectStmt) string {
	var names, cases []string
	var body strings.Builder
	for i, stmt := range n.Body.List {
		clause, name := stmt.(*ast.CommClause), fmt.Sprint(hookName, "Case", i)
		operation, assignment := r.communication(clause, name)
		names, cases = append(names, name), append(cases, r.lineOf(clause.Pos())+operation)
		fmt.Fprintf(&body, "%scase %d: %s;", r.lineOf(clause.Pos()), i, assignment)
		for _, s := range clause.Body {
			body.WriteString(r.lineOf(s.Pos()) + r.refusals[s] + r.text(s, clause) + ";")
		}
	}
	list, header := strings.Join(names, ", "), ""
	if len(names) > 0 {
		header = list + " := " + strings.Join(cases, ", ") + "; "
	}
	return fmt.Sprintf("switch %s%s%s.Select(%s) { %s default: for {} %s}", header, r.lineOf(n.Pos()), hookName, list, &body, r.lineOf(n.Body.Rbrace))
}

// communication returns the hook.Case of a clause, and the statement that assigns its results
// from the variable name.
func (r *rewriter) communication(clause *ast.CommClause, name string) (operation, assignment string) {
	from := func(e ast.Expr) string { return hookName + ".From(" + r.read(asReceive(ast.Unparen(e)).X) + ")" }
	switch comm := clause.Comm.(type) {
	case *ast.SendStmt:
		return r.sendCase(comm), ""
	case *ast.ExprStmt:
		return from(comm.X), ""
	case *ast.AssignStmt:
		var targets []string
		for _, e := range comm.Lhs {
			targets = append(targets, r.target(e, comm))
		}
		results := []string{name + ".Value", name + ".OK" + asUntyped}[:len(targets)]
		return from(comm.Rhs[0]), fmt.Sprint(strings.Join(targets, ", "), " ", comm.Tok, " ", strings.Join(results, ", "))
	}
	return hookName + ".Default()", ""
}

// A renaming replaces the name of a standard type, wherever the source is copied.
type renaming struct {
	ast.Node
	name string
}

func (r *rewriter) renameTypes() {
	ast.Inspect(r.file, func(n ast.Node) bool {
		id, _ := n.(*ast.Ident)
		if qualified, ok := n.(*ast.SelectorExpr); ok {
			id = qualified.Sel
		}
		t, ok := r.info.Uses[id].(*types.TypeName)
		if !ok || modelled(t).hook == "" {
			return true
		}
		r.trailer = append(r.trailer, "var _ "+r.source(n)+modelled(t).typeArgs) // the import stays in use
		r.renamed = append(r.renamed, renaming{n, hookName + "." + modelled(t).hook})
		return false
	})
}
