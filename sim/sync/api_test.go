package sync_test

import (
	"fmt"
	"go/build"
	"go/types"
	"go/version"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"xidlab/internal/test/testfile"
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

// names returns the names in the lines of [api], each once.
func names(lines []string) (found []string) {
	for _, line := range lines {
		name, _, _ := strings.Cut(line, " ")
		found = append(found, name)
	}
	return slices.Compact(found)
}

// The substitutes must have every name of the Go release in go.mod, and may lack those of later ones. Testdata has the
// required names, because a later toolchain cannot tell them from its own.
func TestStandardAPI(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadTypes | packages.NeedModule}, "sync/...", "./...")
	if err != nil {
		t.Fatal(err)
	}
	byPath := map[string]*packages.Package{}
	for _, p := range loaded {
		byPath[p.PkgPath] = p
	}
	toolchain := build.Default.ReleaseTags[len(build.Default.ReleaseTags)-1]
	for path, file := range map[string]string{"sync": "sync.txt", "sync/atomic": "atomic.txt"} {
		substitute := byPath["xidlab/sim/"+path]
		got, want := api(substitute), api(byPath[path])
		if toolchain == version.Lang("go"+substitute.Module.GoVersion) {
			testfile.Golden(t, file, strings.Join(names(want), "\n")+"\n")
		}
		for _, name := range strings.Fields(testfile.Read(t, "testdata/"+file)) {
			if !slices.Contains(names(got), name) {
				t.Errorf("the substitute of %s lacks %s", path, name)
			}
		}
		for _, line := range got {
			if !slices.Contains(want, line) {
				t.Errorf("the substitute of %s has %s, unlike the standard package", path, line)
			}
		}
	}
}
