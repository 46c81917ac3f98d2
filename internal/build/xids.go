package build

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"strings"
)

const xidsPackage = "xidlab/core/xids"

// xidsInterface instantiates xids.Engine with the types that the methods of an engine suggest. It adds Snapshot and
// Release unless Begin takes the snapshots.
func xidsInterface(constructor types.Type, generic types.Object) types.Object {
	typeIn := func(method string, part func(*types.Signature) *types.Tuple, i int) types.Type {
		if f := methodOf(constructor, method); f != nil && part(f.Signature()).Len() > i {
			return part(f.Signature()).At(i).Type()
		}
		return nil
	}
	isBasic := func(t types.Type) bool { _, ok := t.Underlying().(*types.Basic); return ok }
	params, results, xid := (*types.Signature).Params, (*types.Signature).Results, types.Typ[types.Uint64]
	seen, asked := typeIn("Sees", params, 0), typeIn("Sees", params, 1)
	if asked == nil || isBasic(seen) && !isBasic(asked) {
		seen = asked // Sees lacks an argument, or has them in the other order
	}
	taken, released := typeIn("Snapshot", results, 0), typeIn("Release", params, 0)
	txn := commonest(xid, typeIn("Commit", params, 0), typeIn("Abort", params, 0), typeIn("Begin", results, 0))
	snapshot := commonest(txn, seen, taken, released)
	engine, _ := types.Instantiate(nil, generic.Type(), []types.Type{txn, snapshot}, false) // it validates nothing
	var methods []*types.Func
	if !types.Identical(snapshot, txn) || types.Identical(snapshot, taken) || types.Identical(snapshot, released) {
		s := types.NewTuple(types.NewParam(token.NoPos, nil, "", snapshot))
		methods = append(methods, method("Snapshot", nil, s), method("Release", s, nil))
	}
	name := types.NewTypeName(token.NoPos, generic.Pkg(), generic.Name(), nil)
	types.NewNamed(name, types.NewInterfaceType(methods, []types.Type{engine}).Complete(), nil)
	return name
}

func method(name string, params, results *types.Tuple) *types.Func {
	return types.NewFunc(token.NoPos, nil, name, types.NewSignatureType(nil, nil, nil, params, results, false))
}

// commonest returns the type that occurs twice, or else the first that is not nil, or else the fallback.
func commonest(fallback, a, b, c types.Type) types.Type {
	if b != nil && types.Identical(b, c) {
		return b
	}
	return cmp.Or(a, b, c, fallback)
}

// xidsResult returns the type of New's result for a file in the design's package, and the imports that this needs.
func xidsResult(constructor types.Object) (name, imports string) {
	result := constructor.Type().(*types.Signature).Results().At(0).Type()
	name = types.TypeString(result, func(p *types.Package) string {
		if p == constructor.Pkg() {
			return ""
		}
		alias := fmt.Sprint("xbenchResult", strings.Count(imports, "\n"))
		imports += fmt.Sprintf("\t%s %q\n", alias, p.Path())
		return alias
	})
	return name, imports
}
