package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// read returns the text of e where its value is used.
func (r *rewriter) read(e ast.Expr) string {
	if r.Target == Simulator && r.moved[e] == "" {
		if hook := r.allocation(e); hook != "" {
			return r.hook(hook, r.place(e), e)
		}
	}
	return r.access("Read", r.place(e), r.shared(e), e)
}

// write returns the text of e where it is assigned to.
func (r *rewriter) write(e ast.Expr) string {
	if x, ok := ast.Unparen(e).(*ast.IndexExpr); ok && is[*types.Map](r.info.TypeOf(x.X)) {
		return r.splice(x, texts{x.X: r.hook("WriteMap", r.read(x.X), x), x.Index: r.key(x.Index)})
	}
	return r.access("Write", r.place(e), r.shared(e), e)
}

func (r *rewriter) access(hook, place string, shared bool, e ast.Expr) string {
	if !shared {
		return place
	}
	return "(*" + r.hook(hook, "&"+place, e) + ")"
}

// shared reports whether e is memory that another thread might reach.
func (r *rewriter) shared(e ast.Expr) bool {
	v := container(r.info, e)
	return r.info.Types[e].Addressable() && (v == nil || r.escaping[v] || v.Parent() == v.Pkg().Scope())
}

// key returns the text of e where it becomes a key of a map.
func (r *rewriter) key(e ast.Expr) string {
	t := r.info.Types[e]
	if lit, ok := e.(*ast.CompositeLit); ok && lit.Type == nil || t.IsNil() || is[*types.Basic](t.Type) && shape(t.Type) != types.Typ[types.UnsafePointer] {
		return r.read(e)
	}
	return hookName + ".Key(" + r.read(e) + ")"
}

// place returns the text of e with hooks for its operands, but not for e itself.
func (r *rewriter) place(e ast.Expr) string {
	if names, ok := r.moved[e]; ok {
		return names
	}
	if t := r.info.Types[e]; t.Value != nil || t.IsType() {
		return r.source(e)
	}
	special := texts{}
	switch e := e.(type) {
	case *ast.Ident:
		return r.fatal(r.name(e, e), e)
	case *ast.SelectorExpr:
		if s := r.info.Selections[e]; s != nil && s.Kind() != types.MethodExpr {
			return r.fatal(r.receiver(e.X, s)+r.between(e.X.End(), e.End()), e.Sel)
		} else if s != nil {
			return r.name(e, e.Sel)
		}
		return r.fatal(r.name(e, e.Sel), e.Sel)
	case *ast.ParenExpr:
		special[e.X] = r.place(e.X)
	case *ast.UnaryExpr:
		if e.Op == token.ARROW {
			return r.receive(e)
		}
		if e.Op == token.AND {
			special[e.X] = r.place(e.X)
		}
	case *ast.BinaryExpr:
		return r.comparison(e)
	case *ast.IndexExpr:
		special[e.X] = r.indexed(e.X, e)
	case *ast.SliceExpr:
		special[e.X] = r.indexed(e.X, e)
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok && is[*types.Map](r.info.TypeOf(e)) {
				special[pair] = r.splice(pair, texts{pair.Key: r.key(pair.Key)})
			}
		}
	case *ast.CallExpr:
		switch f := typeutil.Callee(r.info, e).(type) {
		case *types.Builtin:
			return r.builtin(e, f.Name())
		case *types.Func:
			for i, arg := range e.Args {
				special[arg] = r.argument(f, i, r.read(arg), r.info.TypeOf(arg), arg)
			}
		}
	}
	return r.splice(e, special)
}

// name returns the text of e, which is id or its qualified form.
func (r *rewriter) name(e ast.Expr, id *ast.Ident) string {
	s := substituteFor(r.info.Uses[id])
	if f, ok := r.info.Uses[id].(*types.Func); ok && r.Target == Simulator && s.hook == "" {
		s = simulatedFunctions[f.FullName()]
	}
	if s.hook == "" && r.Target == ModelChecker {
		s = modelled(r.info.Uses[id])
	}
	if v, ok := r.info.Uses[id].(*types.Var); ok && v.Kind() == types.PackageVar && r.schedules(v.Pkg().Path()) {
		return "(*" + hookName + ".Global(&" + r.source(e) + "))"
	} else if s.hook == "" {
		return r.source(e)
	}
	r.trailer = append(r.trailer, "_ = "+types.ExprString(e)+s.typeArgs) // the import stays in use
	return hookName + "." + strings.Repeat("\n", strings.Count(r.source(e), "\n")) + s.hook
}

var failsTheRun = regexp.MustCompile(`^(log\.Fatal|testing\.Fatal|testing\.Error)`).MatchString

// fatal wraps the text of a function or method value, if id names one of package log or testing that fails the run.
func (r *rewriter) fatal(text string, id *ast.Ident) string {
	f, ok := r.info.Uses[id].(*types.Func)
	if !ok || r.Target != ModelChecker || f.Pkg() == nil || !failsTheRun(f.Pkg().Path()+"."+id.Name) {
		return text
	}
	return hookName + ".Fatal(" + text + `, "` + f.Pkg().Name() + "." + id.Name + `")`
}

// indexed returns the text of x in the index or slice expression whole.
func (r *rewriter) indexed(x, whole ast.Expr) string {
	switch shape(r.info.TypeOf(x)).(type) {
	case *types.Array:
		return r.place(x)
	case *types.Map:
		return r.hook("ReadMap", r.read(x), whole)
	}
	return r.read(x)
}

// receiver returns the text of x in the selection s, with the embedded fields spelled out.
func (r *rewriter) receiver(x ast.Expr, s *types.Selection) string {
	text, t, shared := r.place(x), r.info.TypeOf(x), r.shared(x)
	// follow makes text, which may be a pointer, the variable that it points to.
	follow := func() {
		if p, ok := t.Underlying().(*types.Pointer); ok {
			text, t, shared = "(*"+r.access("Read", text, shared, x)+")", p.Elem(), true
		}
	}
	path := s.Index()[:len(s.Index())-1]
	for at, i := range path {
		follow()
		field := t.Underlying().(*types.Struct).Field(i)
		if !field.Exported() && field.Pkg() != r.pkg.Types {
			// A go statement copies the result, which is wrong if the method gets a pointer into it.
			if shared && wantsPointer(s) && !throughPointer(t, path[at:]) {
				return "(&" + text + ")"
			}
			return text
		}
		text, t = text+"."+field.Name(), field.Type()
	}
	f, method := s.Obj().(*types.Func)
	switch {
	case !method:
		follow()
		return text
	case !wantsPointer(s):
		follow()
		return r.argument(f, 0, r.access("Read", text, shared, x), t, x)
	case is[*types.Pointer](t):
		text = r.access("Read", text, shared, x)
	default:
		text = "(&" + text + ")"
	}
	if path := f.Pkg().Path(); r.origins[path] == foreign || within(path, "container", "bytes", "bufio", "math") {
		return r.hook("Lend", text, x)
	}
	return text
}

// argument wraps the text of f's argument number i, if f is not instrumented.
func (r *rewriter) argument(f *types.Func, i int, text string, t types.Type, e ast.Expr) string {
	if f.Pkg() == nil || r.rewritten(f.Pkg().Path()) || within(f.Pkg().Path(), "sync") || r.info.Types[e].IsNil() {
		return text
	}
	switch name := f.FullName(); {
	case is[*types.Map](t) && i == 0 && (name == "maps.Copy" || name == "maps.Insert" || name == "maps.Grow"):
		return r.hook("WriteMap", text, e)
	case is[*types.Map](t) && f.Pkg().Path() == "maps" && r.Target == Simulator && substituteFor(f).hook == "":
		return r.hook("Traversed", text, e)
	case is[*types.Map](t) && f.Pkg().Path() == "maps":
		return r.hook("ReadMap", text, e)
	case !is[*types.Slice](t), slices.Contains([]string{"slices.Clip", "slices.Grow", "slices.Chunk", "xidlab/core.NewSnapshot"}, name):
		return text
	case r.Target == Simulator:
		return r.chargedArgument(f, text, e)
	case within(f.Pkg().Path(), "slices", "sort", "xidlab/core"):
		text = r.hook("ReadSlice", text, e)
	}
	return r.hook("LendSlice", text, e)
}

func (r *rewriter) builtin(e *ast.CallExpr, name string) string {
	special := texts{}
	has := func(i int, test func(types.Type) bool) bool {
		return i < len(e.Args) && test(r.info.TypeOf(e.Args[i])) && !r.info.Types[e.Args[i]].IsNil()
	}
	wrap := func(i int, test func(types.Type) bool, hook string) {
		if has(i, test) {
			special[e.Args[i]] = r.hook(hook, r.read(e.Args[i]), e.Args[i])
		}
	}
	isMap, isSlice := is[*types.Map], is[*types.Slice]
	switch name {
	case "Sizeof", "Alignof", "Offsetof":
		return r.source(e)
	case "make":
		if r.Target == ModelChecker && is[*types.Chan](r.info.TypeOf(e)) {
			return r.made(e)
		}
	case "close":
		special[e.Fun] = hookName + ".Close"
	case "len", "cap":
		if name == "len" && has(0, is[*types.Chan]) {
			special[e.Fun] = hookName + ".Len"
		}
		wrap(0, isMap, "ReadMap")
		if has(0, is[*types.Array]) {
			special[e.Args[0]] = r.place(e.Args[0])
		}
	case "delete", "clear":
		wrap(0, isMap, "WriteMap")
		wrap(0, isSlice, "WriteSlice")
	case "copy":
		if has(1, isSlice) {
			return r.splice(e, texts{e.Fun: hookName + ".Copy", e.Args[0]: r.site(e) + ", " + r.read(e.Args[0])})
		}
		wrap(0, isSlice, "LendSlice")
	case "append":
		if e.Ellipsis.IsValid() {
			wrap(1, isSlice, "ReadSlice")
		}
		if old := e.Args[0]; len(calls(r.info, old)) == 0 && !receives(old) && !strings.ContainsAny(r.source(old), "\n{") && !strings.Contains(r.source(old), "append") {
			// Evaluating old again has no effect.
			return r.hook("Appended", r.splice(e, special)+", "+r.source(old), old)
		}
	}
	return r.splice(e, special)
}
