package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"go/types"
	"go/version"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A Refusal reports code that a target cannot control. Its message is one line
// that begins with a file and line.
type Refusal struct {
	target    Target
	obstacles []obstacle
}

func (r *Refusal) Error() string {
	instead := [...]string{ModelChecker: "test with xbench check", Simulator: "measure with xbench run"}[r.target]
	first := r.obstacles[0]
	remedy := strings.Replace(first.remedy, "the sim tag", "the "+r.target.Tag()+" tag", 1)
	text := fmt.Sprintf("%v, which %v cannot control: %s, or %s", first, r.target, remedy, instead)
	if more := len(r.obstacles) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// Lines returns the position, cause and remedy of every obstacle.
func (r *Refusal) Lines() (lines []string) {
	for _, o := range r.obstacles {
		lines = append(lines, o.String()+": "+o.remedy)
	}
	return lines
}

// An obstacle is one line's reason for a refusal.
type obstacle struct {
	file          string
	line          int
	cause, remedy string
	statement     ast.Node // around it, or nil
	evenInTests   bool     // it is outside all statements, and still refuses [Tests]
}

func (o obstacle) String() string { return fmt.Sprintf("%s:%d: %s", o.file, o.line, o.cause) }

const (
	useTag  = "keep it out of builds with the sim tag"
	useCopy = "point a replace directive at a local copy that declares " + minVersion + " or later"
)

// refusal returns the obstacles in the package root and in the local ones that it imports, or nil. The model checker
// refuses an obstacle in a statement only when a search reaches it.
func (p *program) refusal(root string) *Refusal {
	var all []obstacle
	for _, path := range p.imports(root) {
		switch pkg, o := p.sources[path], p.origins[path]; {
		case o == local, o == downloaded && path == root:
			all = append(all, p.inspect(path)...)
		case o == foreign && path == root:
			all = append(all, p.obstacleAt(pkg, pkg.Syntax[0].Package, path+" is in a downloaded or outdated module", useCopy))
		}
	}
	all = slices.DeleteFunc(all, func(o obstacle) bool {
		return p.Target == ModelChecker && o.statement != nil || root == Tests && !o.evenInTests
	})
	if len(all) == 0 {
		return nil
	}
	byLine := func(a, b obstacle) int { return cmp.Or(cmp.Compare(a.file, b.file), a.line-b.line) }
	slices.SortStableFunc(all, byLine)
	all = slices.CompactFunc(all, func(a, b obstacle) bool { return byLine(a, b) == 0 })
	return &Refusal{p.Target, all}
}

func (p *program) obstacleAt(pkg *packages.Package, pos token.Pos, cause, remedy string) obstacle {
	at := pkg.Fset.Position(pos)
	if p.origins[pkg.PkgPath] != local {
		at.Filename = pkg.PkgPath + "/" + filepath.Base(at.Filename)
	} else if rel, err := filepath.Rel(p.dir, at.Filename); err == nil {
		at.Filename = rel
	}
	return obstacle{file: at.Filename, line: at.Line, cause: cause, remedy: remedy}
}

// inspect returns the obstacles in a package whose source is loaded.
func (p *program) inspect(path string) []obstacle {
	found, done := p.obstacles[path]
	if done {
		return found
	}
	pkg := p.sources[path]
	add := func(pos token.Pos, cause, remedy string) {
		if cause != "" {
			found = append(found, p.obstacleAt(pkg, pos, cause, remedy))
		}
	}
	for _, file := range pkg.Syntax {
		if !slices.Contains(pkg.GoFiles, pkg.Fset.File(file.FileStart).Name()) {
			// cgo generated the file. Line directives lead back to the source, if it has one.
			if len(file.Imports) > 0 && slices.Contains(pkg.GoFiles, pkg.Fset.Position(file.Package).Filename) {
				add(file.Imports[0].Pos(), "the file uses cgo", useTag)
				found[len(found)-1].evenInTests = true
			}
			continue
		}
		if v := pkg.TypesInfo.FileVersions[file]; p.origins[path] == local && v != "" && version.Compare(v, minVersion) < 0 {
			add(constraintOf(file), "a build constraint selects "+file.GoVersion, "raise it to "+minVersion)
		}
		for _, group := range file.Comments {
			for _, c := range group.List {
				if strings.HasPrefix(c.Text, "//go:linkname ") {
					add(c.Pos(), "go:linkname reaches into another package", useTag)
				}
			}
		}
		ast.PreorderStack(file, nil, func(n ast.Node, outer []ast.Node) bool {
			known := len(found)
			if !p.schedules(path) {
				add(n.Pos(), concurrency(pkg.TypesInfo, n), useTag)
			}
			if p.origins[path] != downloaded { // libraries test alignment; other uses do not repeat, which the search notices
				add(n.Pos(), construct(pkg.TypesInfo, n, outer), useTag)
			}
			switch n := n.(type) {
			case *ast.Ident:
				cause, remedy := p.use(path, pkg.TypesInfo.Uses[n])
				add(n.Pos(), cause, remedy)
			case *ast.FuncDecl:
				if p.Target == ModelChecker && copiesUnseen(pkg, n) {
					add(n.Pos(), n.Name.Name+" has a value receiver, so a call through an interface copies the whole struct", "use a pointer receiver")
					found[len(found)-1].evenInTests = true
				}
			}
			for i := known; i < len(found); i++ {
				found[i].statement = enclosingStatement(outer)
			}
			return true
		})
	}
	p.obstacles[path] = found
	return found
}

// constraintOf returns the position of the go:build line of a file.
func constraintOf(file *ast.File) token.Pos {
	for _, group := range file.Comments {
		for _, c := range group.List {
			if constraint.IsGoBuild(c.Text) {
				return c.Pos()
			}
		}
	}
	return file.Package
}

// copiesUnseen reports whether f uses a value receiver, in a manager or view that xidlab can
// only hold by pointer. The copy is then made in a wrapper that the compiler generates,
// outside any lock and without a hook.
func copiesUnseen(pkg *packages.Package, f *ast.FuncDecl) bool {
	method, ok := pkg.TypesInfo.Defs[f.Name].(*types.Func)
	if !ok || f.Recv == nil || !method.Exported() {
		return false
	}
	receiver := method.Signature().Recv()
	t := receiver.Type()
	if s, ok := t.Underlying().(*types.Struct); !ok || s.NumFields() == 0 {
		return false
	}
	// Method names identify the interfaces, also for generic types.
	has := func(t types.Type, names []string) bool {
		set := types.NewMethodSet(t)
		return !slices.ContainsFunc(names, func(name string) bool { return set.Lookup(nil, name) == nil })
	}
	byPointer := func(names ...string) bool { return has(types.NewPointer(t), names) && !has(t, names) }
	if !byPointer("Begin", "Commit", "Rollback", "Snapshot") && !byPointer("Lookup", "RolledBack", "InProgress") {
		return false
	}
	for n := range ast.Preorder(f) {
		if id, ok := n.(*ast.Ident); ok && pkg.TypesInfo.Uses[id] == receiver {
			return true
		}
	}
	return false
}

// schedules reports whether the target controls the goroutines, channels and clocks of a package.
func (p *program) schedules(path string) bool { return p.Target == ModelChecker && p.rewritten(path) }

// concurrency says how a node uses goroutines or channels, or returns "".
func concurrency(info *types.Info, n ast.Node) string {
	switch n := n.(type) {
	case *ast.GoStmt:
		return "a go statement starts a goroutine"
	case *ast.SelectStmt:
		return "select waits on channels"
	case ast.Expr:
		if is[*types.Chan](info.TypeOf(n)) {
			return "the code uses a channel"
		}
	}
	return ""
}

// construct says what else is wrong with a node inside outer, or returns "".
func construct(info *types.Info, n ast.Node, outer []ast.Node) string {
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Body == nil {
			return n.Name.Name + " is written in assembly"
		}
	case ast.Expr:
		backToPointer := func(n ast.Node) bool { return converts(info, n, types.Uintptr, types.UnsafePointer) }
		if converts(info, n, types.UnsafePointer, types.Uintptr) && !slices.ContainsFunc(outer, backToPointer) {
			return "the code uses an address as a number"
		}
	}
	return ""
}

func converts(info *types.Info, n ast.Node, from, to types.BasicKind) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && info.Types[call.Fun].IsType() &&
		shape(info.TypeOf(call)) == types.Typ[to] && shape(info.TypeOf(call.Args[0])) == types.Typ[from]
}

// pureModules contain assembly, but share no mutable state.
var pureModules = []string{"github.com/cespare/xxhash", "golang.org/x/sys/cpu"}

// use says what is wrong with a reference to obj in the package user, or returns "".
func (p *program) use(user string, obj types.Object) (cause, remedy string) {
	if obj == nil || obj.Pkg() == nil || obj.Pkg().Path() == user || !hasBehaviour(obj) {
		return "", ""
	}
	path, name := obj.Pkg().Path(), obj.Pkg().Name()+"."+obj.Name()
	switch p.origins[path] {
	case standard:
		if p.origins[user] == foreign && (within(path, "sync") || path != "maps" && substituteFor(obj).hook != "") {
			return "it uses " + name, [...]string{ModelChecker: useTag, Simulator: useCopy}[p.Target]
		}
		if p.schedules(user) && controllable(obj, p.origins[user]) {
			return "", ""
		}
		if _, isType := obj.(*types.TypeName); !isType {
			return standardUse(obj), useTag
		}
	case builtIn:
		if path != "xidlab/core" && !within(path, "xidlab/core/ssi", "xidlab/core/timestamp", "xidlab/core/xids",
			"xidlab/variants", "xidlab/internal", "xidlab/sim") {
			return name + " keeps its state in an uninstrumented package", useTag
		}
	case foreign, downloaded:
		if p.schedules(user) && p.schedules(path) {
			break
		}
		if inner := p.inspect(path); len(inner) > 0 && !within(path, pureModules...) {
			first := inner[0]
			return fmt.Sprintf("%s runs uninstrumented code (%v)", name, first), first.remedy
		}
	}
	return "", ""
}

// hasBehaviour reports whether obj is a function, a variable or a type with methods.
func hasBehaviour(obj types.Object) bool {
	switch obj := obj.(type) {
	case *types.Func:
		return true
	case *types.Var:
		return !obj.IsField()
	case *types.TypeName:
		return types.NewMethodSet(types.NewPointer(obj.Type())).Len() > 0
	}
	return false
}
