package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// hookName is the name under which a rewritten file imports xidlab/sim/hook.
const hookName = "_xidlab"

// A rewriter produces the new text of one file. The text of a node is its source with the
// children replaced by their texts, so comments and line breaks stay where they are.
//
// Its goal is code that computes what the original does, and that tells the scheduler of every access which another
// thread might share. For example, this is line 7 of engine.go before and after:
//
//	e.mu.Lock(); e.next++; e.mu.Unlock()
//	(&(*e).mu).Lock(); (*_xidlab.Write(&(*e).next, "e.next (engine.go:7)"))++; (&(*e).mu).Unlock()
//
// The calls of the mutex need no hook, because the file now imports xidlab/sim/sync in place of sync. The field may
// be shared, so its address passes through a hook. The hook notes the write for the detection of data races, and
// returns that address. A local variable that does not escape gets no hook. [rewriter.read], [rewriter.write] and
// [rewriter.place] give the text of an expression whose value is used, that is assigned to, or whose address is taken.
//
// These invariants hold:
//
//   - I1: every statement keeps its line. Inserted code has no line break of its own, so a counterexample, a panic and
//     a compiler's error all name the user's lines.
//   - I2: a hook returns its operand with the same type, so the surrounding code needs no change.
//   - I3: calls and receives keep their order, and run once. If a hook on the left of an assignment would run before a
//     call on the right, [rewriter.assignment] first moves that call into a variable.
//   - I4: what the model checker cannot control never runs unnoticed, except during initialization. The package is
//     refused, or the statement gets a refusal before it, or the verdict names the library as not rewritten.
type rewriter struct {
	*program
	pkg      *packages.Package
	info     *types.Info
	file     *ast.File
	src      string
	escaping map[types.Object]bool
	moved    texts      // the variables that hold operands of the current assignment
	trailer  []string   // statements for an init function at the end of the file
	renamed  []renaming // in source order
	refusals texts      // that precede statements with an obstacle
	bodies   texts      // for its functions that had none
}

// texts holds the replacements of those children of a node that are not plain reads.
type texts map[ast.Node]string

func (p *program) rewrite(pkg *packages.Package, file *ast.File, src string, obstacles []obstacle) string {
	r := &rewriter{program: p, pkg: pkg, info: pkg.TypesInfo, file: file, src: src, moved: texts{}, escaping: escaping(pkg.TypesInfo, file)}
	r.refusals, r.bodies = texts{}, texts{}
	header, special := "", texts{file.Name: file.Name.Name + "; import " + hookName + ` "xidlab/sim/hook"`}
	if p.Target == ModelChecker {
		for _, o := range obstacles {
			r.refusals[o.statement] = r.refuse(o)
		}
		r.markUnchecked()
	}
	if p.origins[pkg.PkgPath] == downloaded || p.tests != nil {
		header = r.prepareDownloaded()
	}
	if p.Target == ModelChecker {
		r.renameTypes()
		var last ast.Node = file.Name
		for _, d := range file.Decls {
			if g, ok := d.(*ast.GenDecl); ok && g.Tok == token.IMPORT {
				last, special[g] = g, r.text(g, file)
			}
		}
		special[last] += fmt.Sprintf("; var _ = %s.Rewritten(%t)", hookName, p.origins[pkg.PkgPath] == local)
	}
	// The compiler's errors would otherwise name a temporary file.
	header += "//line " + pkg.Fset.File(file.FileStart).Name() + ":1\n"
	header += strings.TrimPrefix(r.between(file.FileStart, file.Pos()), "\ufeff")
	body := r.splice(file, special)
	scope := pkg.Types.Scope()
	for _, name := range scope.Names() {
		if v, ok := scope.Lookup(name).(*types.Var); ok && p.Target == Simulator && file.Pos() <= v.Pos() && v.Pos() < file.End() {
			r.trailer = append(r.trailer, fmt.Sprintf("%s.Variable(&%s, %q)", hookName, name, pkg.Name+"."+name))
		}
	}
	return fmt.Sprintf("%s%s%s\nfunc init() { _ = %s.Wait; %s }\n",
		header, body, r.between(file.End(), file.FileEnd), hookName, strings.Join(r.trailer, "; "))
}

func (r *rewriter) between(from, to token.Pos) string {
	for _, n := range r.renamed {
		if from <= n.Pos() && n.End() <= to {
			return r.between(from, n.Pos()) + n.name + r.between(n.End(), to)
		}
	}
	return r.src[from-r.file.FileStart : to-r.file.FileStart]
}

func (r *rewriter) source(n ast.Node) string { return r.between(n.Pos(), n.End()) }

// site returns a string literal that names e and its line.
func (r *rewriter) site(e ast.Expr) string {
	at := r.pkg.Fset.Position(e.Pos())
	return strconv.Quote(fmt.Sprintf("%s (%s:%d)", types.ExprString(e), filepath.Base(at.Filename), at.Line))
}

// hook returns a call of a hook with args and the site of e.
func (r *rewriter) hook(name, args string, e ast.Expr) string {
	return fmt.Sprintf("%s.%s(%s, %s)", hookName, name, args, r.site(e))
}

// splice returns the source of n with its children rewritten.
func (r *rewriter) splice(n ast.Node, special texts) string {
	var b strings.Builder
	at := n.Pos()
	ast.Inspect(n, func(child ast.Node) bool {
		if _, comment := child.(*ast.CommentGroup); child == n || child == nil || comment {
			return child == n
		}
		text, ok := special[child]
		if !ok {
			text = r.text(child, n)
		}
		if r.Target == Simulator {
			text = r.charged(text, child, n)
		}
		b.WriteString(r.between(at, child.Pos()))
		b.WriteString(r.refusals[child] + text)
		at = child.End()
		return false
	})
	return b.String() + r.between(at, n.End())
}

func (r *rewriter) text(n, parent ast.Node) string {
	special := texts{}
	switch n := n.(type) {
	case ast.Expr:
		return r.read(n)
	case *ast.ImportSpec:
		if path, err := strconv.Unquote(n.Path.Value); err == nil && within(path, "sync") {
			special[n.Path] = strconv.Quote("xidlab/sim/" + path)
		}
	case *ast.FuncDecl:
		if n.Body == nil {
			return r.source(n) + r.bodies[n]
		}
		return r.between(n.Pos(), n.Body.Pos()) + r.splice(n.Body, nil)
	case *ast.GoStmt:
		return r.goStatement(n)
	case *ast.SendStmt:
		return hookName + ".Select(" + r.sendCase(n) + ")"
	case *ast.SelectStmt:
		return r.selectStatement(n)
	case *ast.IncDecStmt:
		special[n.X] = r.write(n.X)
	case *ast.AssignStmt:
		return r.assignment(n, parent)
	case *ast.RangeStmt:
		for _, e := range []ast.Expr{n.Key, n.Value} {
			if e != nil && n.Tok == token.ASSIGN {
				special[e] = r.write(e)
			}
		}
		special[n.X] = r.ranged(n)
	case *ast.ForStmt:
		body := r.splice(n.Body, nil)
		switch {
		case r.Target == Simulator: // see charged
		case r.onlyPolls(n):
			body = "{ " + hookName + ".Wait(); continue;" + body[1:]
		case !strings.Contains(body, hookName), strings.Contains(body, "recover()"):
			body = "{ " + hookName + ".Iterate();" + body[1:]
		}
		special[n.Body] = body
	}
	return r.splice(n, special)
}

// assignment moves the calls of n before the hooks of its left side. In s[i] = f(), the
// compiler reads s after f, which may lock or grow it.
func (r *rewriter) assignment(n *ast.AssignStmt, parent ast.Node) string {
	hooked := func(e ast.Expr) bool { return r.write(e) != r.source(e) }
	var operands []ast.Expr
	if n.Tok != token.DEFINE && slices.ContainsFunc(n.Lhs, hooked) {
		operands = r.orderedOperands(slices.Concat(n.Lhs, n.Rhs))
	}
	before, restore := r.move(operands)
	defer restore()
	special := texts{}
	for _, e := range n.Lhs {
		special[e] = r.target(e, n)
	}
	text := r.splice(n, special)
	if before == "" {
		return text
	}
	block := "{ " + before + text + " }"
	switch parent.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
		return block
	}
	return "func() " + block + "()"
}

// target returns the text of e on the left side of n.
func (r *rewriter) target(e ast.Expr, n *ast.AssignStmt) string {
	if n.Tok == token.DEFINE {
		return r.source(e)
	}
	return r.write(e)
}

// move returns statements that evaluate operands into variables, which stand for them until restore.
func (r *rewriter) move(operands []ast.Expr) (statements string, restore func()) {
	for i, e := range operands {
		names := fmt.Sprint(hookName, i)
		if generic := r.generic(e); generic != nil {
			statements += r.moveReceiver(generic, names)
			continue
		}
		if results, ok := r.info.TypeOf(e).(*types.Tuple); ok {
			for j := 1; j < results.Len(); j++ {
				names += fmt.Sprint(", ", hookName, i+j) // only the last operand has several
			}
		}
		statements += fmt.Sprintf("%s := %s; ", names, r.typed(e))
		if _, two := r.info.TypeOf(e).(*types.Tuple); two && asReceive(ast.Unparen(e)) != nil {
			names += asUntyped
		}
		r.moved[e] = names
	}
	return statements, func() {
		for _, e := range operands {
			delete(r.moved, e)
			delete(r.moved, r.generic(e))
		}
	}
}

// asUntyped follows a bool, and makes it assignable to any boolean type.
const asUntyped = " == (0 == 0)"

// typed is read, and keeps the type that an untyped comparison or shift gets from its context.
func (r *rewriter) typed(e ast.Expr) string {
	if b, ok := ast.Unparen(e).(*ast.BinaryExpr); ok {
		own := new(types.Info{Types: map[ast.Expr]types.TypeAndValue{}})
		err := types.CheckExpr(r.pkg.Fset, r.pkg.Types, b.Pos(), b, own)
		if t := r.info.TypeOf(e); err == nil && !types.Identical(types.Default(own.TypeOf(b)), t) {
			return types.TypeString(t, r.qualifier) + "(" + r.read(e) + ")"
		}
	}
	return r.read(e)
}

func (r *rewriter) qualifier(pkg *types.Package) string {
	if pkg == r.pkg.Types {
		return ""
	}
	return pkg.Name()
}

// orderedOperands returns the outermost parts of exprs that Go evaluates from left to right.
// It returns nil if they neither call nor receive, or one would change its type in a variable.
func (r *rewriter) orderedOperands(exprs []ast.Expr) (found []ast.Expr) {
	movable := len(calls(r.info, exprs...)) > 0 || receives(exprs...)
	for _, root := range exprs {
		ast.Inspect(root, func(n ast.Node) bool {
			e, _ := n.(ast.Expr)
			if t := r.info.Types[e]; t.Value != nil || t.IsType() {
				return false
			}
			ordered := false
			switch e := e.(type) {
			case *ast.FuncLit:
				return false
			case *ast.CompositeLit: // as a whole, so that its calls keep their lines
				ordered = true
			case *ast.CallExpr:
				ordered = !r.info.Types[e.Fun].IsType()
			case *ast.UnaryExpr:
				ordered = e.Op == token.ARROW
			case *ast.ParenExpr: // it cannot hold two results
				_, ordered = r.info.TypeOf(e).(*types.Tuple)
			case *ast.BinaryExpr:
				ordered = e.Op == token.LAND || e.Op == token.LOR
				movable = movable && (!ordered || r.info.TypeOf(e) == types.Typ[types.Bool])
			}
			if ordered {
				found = append(found, e)
			}
			return !ordered
		})
	}
	if !movable {
		return nil
	}
	return found
}

// ranged returns the operand of a range clause.
func (r *rewriter) ranged(n *ast.RangeStmt) string {
	values := n.Value != nil && r.source(n.Value) != "_"
	switch t := r.info.TypeOf(n.X); {
	case is[*types.Map](t):
		return r.hook("Entries", r.read(n.X), n.X)
	case is[*types.Chan](t):
		return hookName + ".Received(" + r.read(n.X) + ")"
	case is[*types.Slice](t) && values:
		return r.hook("Elements", r.read(n.X), n.X)
	case is[*types.Pointer](t) && values:
		return r.hook("Elements", "("+r.read(n.X)+")[:]", n.X)
	case is[*types.Array](t) && !values && len(calls(r.info, n.X)) == 0 && !receives(n.X):
		return r.source(n.X) // not evaluated
	case is[*types.Array](t) && !values:
		return r.place(n.X)
	}
	return r.read(n.X)
}

// onlyPolls reports whether a loop does nothing but repeat one atomic or lock operation.
func (r *rewriter) onlyPolls(n *ast.ForStmt) bool {
	if n.Cond == nil || n.Post != nil {
		return false
	}
	for _, stmt := range n.Body.List {
		s, ok := stmt.(*ast.ExprStmt)
		if !ok {
			return false
		}
		if f := r.soleCallee(s.X); f == nil || !slices.Contains([]string{"runtime.Gosched", "time.Sleep"}, f.FullName()) {
			return false
		}
	}
	f := r.soleCallee(n.Cond)
	return f != nil && within(f.Pkg().Path(), "sync") && !strings.HasPrefix(f.Name(), "Add")
}

// soleCallee returns the function that e calls, if e makes one static call.
func (r *rewriter) soleCallee(e ast.Expr) *types.Func {
	if found := calls(r.info, e); len(found) == 1 && !receives(e) {
		return typeutil.StaticCallee(r.info, found[0])
	}
	return nil
}
