package sync_test

import (
	"fmt"
	"go/types"
	"slices"
	"testing"

	"golang.org/x/tools/go/packages"
)

// api lists the exported names of a package, with signatures, sizes and alignments.
func api(p *packages.Package) (lines []string) {
	add := func(owner string, obj types.Object) {
		text := types.TypeString(obj.Type(), (*types.Package).Name)
		if sig, ok := obj.Type().(*types.Signature); ok {
			text = fmt.Sprint(sig.Params().Len())
			for _, v := range slices.AppendSeq(slices.Collect(sig.Params().Variables()), sig.Results().Variables()) {
				text += " " + types.TypeString(v.Type(), (*types.Package).Name)
			}
		}
		if obj.Exported() {
			lines = append(lines, owner+obj.Name()+" "+text)
		}
	}
	for _, name := range p.Types.Scope().Names() {
		obj := p.Types.Scope().Lookup(name)
		add("", obj)
		if s, ok := obj.Type().Underlying().(*types.Struct); ok && obj.Exported() {
			lines = append(lines, fmt.Sprint(name, " ", p.TypesSizes.Sizeof(s), p.TypesSizes.Alignof(s)))
			for f := range s.Fields() {
				add(name+".", f)
			}
			for m := range types.NewMethodSet(types.NewPointer(obj.Type())).Methods() {
				add(name+".", m.Obj())
			}
		}
	}
	return lines
}

func TestStandardAPI(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadTypes}, "sync/...", "./...")
	if err != nil {
		t.Fatal(err)
	}
	apis := map[string][]string{}
	for _, p := range loaded {
		apis[p.PkgPath] = api(p)
	}
	for _, path := range []string{"sync", "sync/atomic"} {
		got, want := apis["xidlab/sim/"+path], apis[path]
		if len(got) != len(want) || len(want) == 0 {
			t.Errorf("%s has %d entries, want %d", path, len(got), len(want))
		}
		for _, line := range want {
			if !slices.Contains(got, line) {
				t.Errorf("%s lacks %s", path, line)
			}
		}
	}
}
