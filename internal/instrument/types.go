package instrument

import (
	"go/ast"
	"go/token"
	"go/types"
)

// shape returns the underlying type of t. For a type parameter it is the one that all its
// types share, or else the constraint.
func shape(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	switch u := t.Underlying().(type) {
	case *types.Interface:
		for embedded := range u.EmbeddedTypes() {
			if s := shape(embedded); s != nil && !types.IsInterface(s) {
				return s
			}
		}
	case *types.Union:
		first := shape(u.Term(0).Type())
		for term := range u.Terms() {
			if !types.Identical(shape(term.Type()), first) {
				return nil
			}
		}
		return first
	}
	return t.Underlying()
}

// is reports whether the shape of t is a T.
func is[T types.Type](t types.Type) bool {
	_, ok := shape(t).(T)
	return ok
}

// escaping returns the variables that another thread might reach from file: those whose
// address is taken, and those that a closure captures.
func escaping(info *types.Info, file *ast.File) map[types.Object]bool {
	set := map[types.Object]bool{}
	ast.PreorderStack(file, nil, func(n ast.Node, outer []ast.Node) bool {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				set[container(info, n.X)] = true
			}
		case *ast.SliceExpr:
			if is[*types.Array](info.TypeOf(n.X)) {
				set[container(info, n.X)] = true
			}
		case *ast.SelectorExpr:
			if s := info.Selections[n]; s != nil && wantsPointer(s) && !is[*types.Pointer](s.Recv()) {
				set[container(info, n.X)] = true
			}
		case *ast.Ident:
			for _, o := range outer {
				if _, closure := o.(*ast.FuncLit); closure && info.Uses[n] != nil && info.Uses[n].Pos() < o.Pos() {
					set[info.Uses[n]] = true
				}
			}
		}
		return true
	})
	return set
}

// container returns the variable that e is or is part of, or nil if e is behind a pointer
// or in another package.
func container(info *types.Info, e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return info.Uses[e]
	case *ast.SelectorExpr:
		if s := info.Selections[e]; s != nil && !s.Indirect() {
			return container(info, e.X)
		}
	case *ast.IndexExpr:
		if is[*types.Array](info.TypeOf(e.X)) {
			return container(info, e.X)
		}
	}
	return nil
}

// wantsPointer reports whether s selects a method with a pointer receiver.
func wantsPointer(s *types.Selection) bool {
	f, ok := s.Obj().(*types.Func)
	if ok {
		_, ok = f.Signature().Recv().Type().Underlying().(*types.Pointer)
	}
	return ok
}

// throughPointer reports whether one of the nested fields of the struct t with the indexes in path is a pointer.
func throughPointer(t types.Type, path []int) bool {
	for _, i := range path {
		if t = t.Underlying().(*types.Struct).Field(i).Type(); is[*types.Pointer](t) {
			return true
		}
	}
	return false
}

// calls returns the function calls in exprs, without conversions and built-ins.
func calls(info *types.Info, exprs ...ast.Expr) (found []*ast.CallExpr) {
	for _, e := range exprs {
		for n := range ast.Preorder(e) {
			if call, ok := n.(*ast.CallExpr); ok && info.Types[call.Fun].IsValue() {
				found = append(found, call)
			}
		}
	}
	return found
}
