package build

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/tools/go/packages"

	"xidlab/internal/foreign"
	"xidlab/internal/inspect"
	"xidlab/internal/parameter"
)

// A Design is a user's package whose New function returns a manager.
type Design struct {
	Variant string
	Source  string // a hash of its code, set by Verify

	SessionsOnly bool   // its New returns a core.SessionManager, or an engine for an adapter; set by Verify
	adapter      string // the import path of that adapter, or ""
	noVacuum     bool   // the engine lacks Horizon or Discardable
	handles      bool   // its StartRead also returns a reader

	result, resultImports string // of an engine for a generic adapter; see xidsResult

	options  options            // set by Verify
	settings []parameter.Values // see Tune

	// These fields are filled in from the output of go list.
	Name, ImportPath, Dir string
	Doc                   string
	Module                struct{ Main bool }
}

const newHint = "add func New() that returns your type, with the methods of an xids.Engine, a timestamp.Engine, " +
	"a core.SessionManager or a core.Manager"

const timestampPackage = "xidlab/core/timestamp"

// Find locates the package that a [Request] names, without compiling it.
func (m *Module) Find(ctx context.Context, r Request) (d Design, err error) {
	out, err := m.build(ctx, "list", "-find", "-json=Name,ImportPath,Dir,Doc,Module", "--", r.pattern)
	switch {
	case errors.Is(err, ErrEnvironment):
		return d, err
	case err != nil:
		return d, fmt.Errorf("%w; name a package that go build accepts", err)
	case json.Unmarshal([]byte(out), &d) != nil:
		return d, errors.New("it is not a single package: name each, as in -with ./mine,./other")
	case d.Name == "main":
		return d, errors.New("package main cannot be imported: move the manager into a package of its own")
	}
	d.Variant = cmp.Or(r.name, VariantName(d.ImportPath, d.Dir))
	return d, nil
}

// VariantName returns the last element of an import path, without the major version of a module.
func VariantName(importPath, dir string) string {
	if moduleRoot(dir) == dir {
		importPath, _, _ = module.SplitPathVersion(importPath)
	}
	return path.Base(importPath)
}

// Verify checks that a design compiles, and that its New returns a manager.
func (m *Module) Verify(ctx context.Context, d *Design) error {
	if _, err := m.build(ctx, "build", d.ImportPath); errors.Is(err, ErrEnvironment) {
		return err
	} else if err != nil {
		return fmt.Errorf("it does not compile: %w", err)
	}
	cfg := &packages.Config{Context: ctx, Dir: m.Dir, BuildFlags: m.flags(), Mode: packages.NeedName | packages.NeedTypes}
	loaded, err := packages.Load(cfg, d.ImportPath, "xidlab/core")
	if err != nil {
		return goError(fmt.Errorf("cannot read its types: %w", errGoFailed), foreign.New(err.Error()))
	}
	byPath := map[string]*packages.Package{}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			err := errors.New("cannot read its types, and the log has the reason; build xbench with the same version of Go")
			return goError(err, foreign.New(p.Errors[0].Error()))
		}
		byPath[p.PkgPath] = p
	}
	own := byPath[d.ImportPath]
	constructor := own.Types.Scope().Lookup("New")
	if constructor == nil {
		return fmt.Errorf("package %s has no New: %s", d.Name, newHint)
	}
	d.options = optionsOf(constructor)
	core := byPath["xidlab/core"].Types.Scope()
	interfaces := map[inspect.Kind]types.Object{
		inspect.Manager: core.Lookup("Manager"), inspect.Sessions: core.Lookup("SessionManager"),
	}
	kind := inspect.Recognize(func(method string) bool { return resultHas(constructor.Type(), method) },
		func(k inspect.Kind) bool { return checkNew(constructor, interfaces[k]) == nil })
	manager := interfaces[kind]
	switch kind {
	case inspect.Timestamp:
		d.adapter = timestampPackage
	case inspect.Xids:
		d.adapter = xidsPackage
	}
	if d.adapter != "" {
		adapter, err := packages.Load(cfg, d.adapter)
		if err != nil || len(adapter[0].Errors) > 0 {
			return fmt.Errorf("cannot load %s: run go mod tidy", d.adapter)
		}
		if manager = adapter[0].Types.Scope().Lookup("Engine"); d.adapter == xidsPackage {
			manager = xidsInterface(constructor.Type(), manager)
		} else if start := methodOf(constructor.Type(), "StartRead"); start != nil && start.Signature().Results().Len() == 2 {
			d.handles, manager = true, withHandles(constructor.Type(), start.Signature().Results().At(0), manager)
		}
		vacuum := map[string]string{xidsPackage: "Horizon", timestampPackage: "Discardable"}[d.adapter]
		if !resultHas(constructor.Type(), vacuum) {
			d.noVacuum, manager = true, edited(manager, nil, vacuum)
		}
	}
	if kind == inspect.Xids || d.handles {
		d.result, d.resultImports = xidsResult(constructor)
	}
	d.SessionsOnly = kind != inspect.Manager
	if err := checkNew(constructor, manager); err != nil {
		at := own.Fset.Position(constructor.Pos())
		return fmt.Errorf("%s:%d: %w", filepath.Base(at.Filename), at.Line, err)
	}
	d.Source, err = m.sourceHash(ctx, *d)
	return err
}

// edited returns a named interface with some methods added, and others removed.
func edited(named types.Object, added []*types.Func, removed ...string) types.Object {
	for f := range named.Type().Underlying().(*types.Interface).Methods() {
		if !slices.Contains(removed, f.Name()) {
			added = append(added, f)
		}
	}
	name := types.NewTypeName(named.Pos(), named.Pkg(), named.Name(), nil)
	types.NewNamed(name, types.NewInterfaceType(added, nil).Complete(), nil)
	return name
}

// withHandles returns the form of timestamp.Engine for the readers that EndRead takes, or else StartRead returns.
func withHandles(constructor types.Type, reader *types.Var, engine types.Object) types.Object {
	if end := methodOf(constructor, "EndRead"); end != nil && end.Signature().Params().Len() > 0 {
		reader = end.Signature().Params().At(0)
	}
	r, ts := types.NewParam(0, nil, "r", reader.Type()), types.NewParam(0, nil, "ts", types.Typ[types.Uint64])
	added := []*types.Func{method("StartRead", nil, types.NewTuple(r, ts)), method("EndRead", types.NewTuple(r), nil)}
	return edited(engine, added, "StartRead", "EndRead")
}

func resultHas(constructor types.Type, method string) bool {
	return methodOf(constructor, method) != nil
}

// methodOf returns a method of the constructor's result, or nil.
func methodOf(constructor types.Type, name string) *types.Func {
	f, ok := constructor.(*types.Signature)
	if !ok || f.Results().Len() == 0 {
		return nil
	}
	found, _, _ := types.LookupFieldOrMethod(f.Results().At(0).Type(), true, nil, name)
	method, _ := found.(*types.Func)
	return method
}

func returnsError(f *types.Signature) bool {
	return f.Results().Len() == 2 && types.Identical(f.Results().At(1).Type(), types.Universe.Lookup("error").Type())
}

func checkNew(constructor, named types.Object) error {
	manager := named.Type().Underlying().(*types.Interface)
	text := func(t types.Type) string { return types.TypeString(t, (*types.Package).Name) }
	f, ok := constructor.Type().(*types.Signature)
	if !ok || f.TypeParams().Len() > 0 || f.Results().Len() != 1 && !returnsError(f) || f.Params().Len() > 1 ||
		f.Params().Len() == 1 && !f.Variadic() && !optionsOf(constructor).required() {
		return fmt.Errorf("the type of New is %s, but xbench calls it without arguments, or with an exported struct "+
			"of its package, and expects a manager, or a manager and an error: change it, or wrap it in another package",
			text(constructor.Type()))
	}
	result := f.Results().At(0).Type()
	switch {
	case types.Implements(result, manager):
		return nil
	case types.Implements(types.NewPointer(result), manager):
		return fmt.Errorf("the methods of %s have pointer receivers: let New return *%[1]s", text(result))
	}
	var remedies []string
	for want := range manager.Methods() {
		signature := want.Name() + text(want.Type())[len("func"):]
		if have := methodOf(f, want.Name()); have == nil {
			remedies = append(remedies, "add the method "+signature)
		} else if !types.Identical(have.Type(), want.Type()) {
			remedies = append(remedies, "change the method to "+signature)
		}
	}
	return fmt.Errorf("%s does not implement %s: %s", text(result), text(named.Type()), strings.Join(remedies, "; "))
}
