package instrument

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// For the simulator, each statement also reports its work, and each allocation its type.

// simulated are the packages of xidlab that run on the simulated machine.
var simulated = []string{
	"xidlab/core", "xidlab/variants", "xidlab/internal/ledger", "xidlab/internal/sync",
	"xidlab/harness/internal/workload", "xidlab/harness/mvcc", "xidlab/harness/trace/replay",
}

// simulatedFunctions are replaced in addition to those of substituteFor.
var simulatedFunctions = map[string]substitute{
	"xidlab/internal/sync.Local":     {hook: "Local"},
	"xidlab/internal/sync.Processor": {hook: "Processor"},
	"xidlab/internal/tsc.Read":       {hook: "ReadCounter"},
	"xidlab/internal/tsc.Check":      {hook: "CheckCounter"},
	"slices.Insert":                  {"Insert", "[[]int]"},
	"slices.Delete":                  {"Delete", "[[]int]"},
}

// A work counts operators and calls.
type work struct{ ops, calls int }

// charged returns the text of n, a child of parent, with the charge for its work.
func (r *rewriter) charged(text string, n, parent ast.Node) string {
	if r.isCompilerBarrier(n) {
		return ""
	}
	var w work
	round := hookName + ".Round"
	if within(r.pkg.PkgPath, "xidlab/harness") {
		round = hookName + ".Next"
	}
	switch parent := parent.(type) {
	case *ast.ForStmt:
		if n == parent.Body {
			r.count(&w, parent.Cond, parent.Post)
			return fmt.Sprintf("{ %s(%d, %d);%s", round, w.ops+1, w.calls, text[1:])
		}
	case *ast.RangeStmt:
		if n == parent.Body {
			return fmt.Sprintf("{ %s(%d, 0);%s", round, rangeOps, text[1:])
		}
	case *ast.BlockStmt, *ast.CaseClause:
		switch n := n.(type) {
		case *ast.CaseClause, ast.Expr:
		case *ast.LabeledStmt: // a goto may loop without a for statement
			if r.count(&w, n.Stmt); !isTarget(n.Stmt) {
				label, rest, _ := strings.Cut(text, ":")
				return fmt.Sprintf("%s: %s(%d, %d);%s", label, round, w.ops+1, w.calls, rest)
			}
		default:
			r.count(&w, n)
		}
	}
	if w == (work{}) {
		return text
	}
	return fmt.Sprintf("%s.Work(%d, %d); %s", hookName, w.ops, w.calls, text)
}

// isCompilerBarrier reports whether n is the atomic load in xidlab's StorePlain, whose result is unused. A processor
// does not wait for that load, so the simulator leaves it out.
func (r *rewriter) isCompilerBarrier(n ast.Node) bool {
	s, ok := n.(*ast.ExprStmt)
	if !ok || r.pkg.PkgPath != "xidlab/internal/sync/atomic" {
		return false
	}
	call, ok := s.X.(*ast.CallExpr)
	if !ok {
		return false
	}
	f := typeutil.StaticCallee(r.info, call)
	return f != nil && f.FullName() == "(*sync/atomic.Uint64).Load"
}

// rangeOps is the increment, comparison and branch of a range loop.
const rangeOps = 3

// isTarget reports whether break or continue can name the label of a statement.
func isTarget(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt:
		return true
	}
	return false
}

// count adds the work of nodes, which may be nil, without that of the blocks inside them.
// Every operand of && and || counts, unless a constant decides.
func (r *rewriter) count(w *work, nodes ...ast.Node) {
	visit := func(n ast.Node) bool {
		if e, ok := n.(ast.Expr); ok && (r.info.Types[e].Value != nil || r.info.Types[e].IsType() || r.decided(e)) {
			return false
		}
		switch n := n.(type) {
		case *ast.BlockStmt:
			return false
		case *ast.ForStmt:
			r.count(w, n.Init)
			return false
		case *ast.SwitchStmt:
			w.ops += len(n.Body.List)
		case *ast.DeferStmt:
			w.calls++
		case *ast.CallExpr:
			f := typeutil.StaticCallee(r.info, n)
			if t := r.info.Types[n.Fun]; t.IsValue() && (f == nil || !within(f.Pkg().Path(), "sync/atomic", "math/bits")) {
				w.calls++
			}
		case *ast.SelectorExpr:
			if s := r.info.Selections[n]; s != nil && s.Kind() == types.FieldVal {
				w.ops++
			}
		case *ast.IndexExpr, *ast.SliceExpr:
			w.ops += 2 // with the bounds check
		case *ast.CompositeLit:
			w.ops += len(n.Elts)
		case *ast.BinaryExpr, *ast.UnaryExpr, *ast.StarExpr, *ast.TypeAssertExpr, *ast.IncDecStmt, *ast.IfStmt, *ast.AssignStmt:
			w.ops++
		}
		return true
	}
	for _, n := range nodes {
		if n != nil {
			ast.Inspect(n, visit)
		}
	}
}

// decided reports whether e is a conjunction that begins with a false constant.
func (r *rewriter) decided(e ast.Expr) bool {
	and, ok := e.(*ast.BinaryExpr)
	if !ok || and.Op != token.LAND {
		return false
	}
	v := r.info.Types[and.X].Value
	return v != nil && !constant.BoolVal(v) || r.decided(and.X)
}

// allocation returns the hook for an expression that may allocate, or "".
func (r *rewriter) allocation(e ast.Expr) string {
	t := r.info.TypeOf(e)
	switch e := e.(type) {
	case *ast.UnaryExpr:
		_, literal := ast.Unparen(e.X).(*ast.CompositeLit)
		id, _ := ast.Unparen(e.X).(*ast.Ident)
		if e.Op == token.AND && (literal || id != nil && r.info.Uses[id].Parent() != r.pkg.Types.Scope()) {
			return "New"
		}
	case *ast.CompositeLit:
		if e.Type != nil && is[*types.Slice](t) {
			return "Made"
		}
	case *ast.CallExpr:
		switch f := typeutil.Callee(r.info, e).(type) {
		case *types.Builtin:
			if f.Name() == "new" {
				return "New"
			}
			if (f.Name() == "make" || f.Name() == "append") && is[*types.Slice](t) {
				return "Made"
			}
		case *types.Func:
			if slices.Contains(allocating, f.FullName()) {
				return "Made"
			}
		}
	}
	return ""
}

// allocating are the standard functions that return a new slice.
var allocating = strings.Fields("slices.Clone slices.Collect slices.Concat slices.Grow slices.Repeat slices.Sorted slices.SortedFunc")

// chargedArgument wraps the text of a slice that is passed to an uninstrumented function.
func (r *rewriter) chargedArgument(f *types.Func, text string, e ast.Expr) string {
	name := f.FullName()
	hasPrefix := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
	}
	switch {
	case within(f.Pkg().Path(), "bytes", "crypto", "hash", "unicode"):
		return r.hook("ReadSlice", text, e)
	case simulatedFunctions[name].hook != "", !within(f.Pkg().Path(), "slices", "sort"), hasPrefix("slices.All", "slices.Backward", "slices.Values"):
		return text
	case hasPrefix("slices.BinarySearch", "sort.Search"):
		return r.hook("Searched", text, e)
	case hasPrefix("slices.Sort", "sort."):
		return r.hook("Sorted", text, e)
	case slices.Contains(allocating, name):
		return r.hook("ReadSlice", text, e)
	case hasPrefix("slices.Compact", "slices.Delete", "slices.Replace", "slices.Reverse"):
		text = r.hook("WriteSlice", text, e)
	}
	return r.hook("Scanned", text, e)
}
