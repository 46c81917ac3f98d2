package build

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

const engineHeader = `package p
type Engine[Txn, Snapshot any] interface {
	Begin() (Txn, uint64); Commit(Txn); Abort(Txn); Sees(Snapshot, uint64) bool; Horizon() uint64
}
type ( T struct{}; S struct{}; ID uint64 )
var New func() interface { Horizon() uint64; `

var remedies = regexp.MustCompile(`(?:add the method|change the method to) |p\.`)

// One mistake must not get remedies for the methods that are right.
func TestNearMissesOfXids(t *testing.T) {
	const ends, numbers = "Begin() (*T, uint64); Commit(*T); Abort(*T); ", "Begin() (_, _ uint64); Commit(uint64); "
	const inBegin, own = ends + "Sees(*T, uint64) bool; ", ends + "Sees(S, uint64) bool; "
	const seesT, rest = "Sees(*T, uint64) bool", "Abort(*T); Sees(*T, uint64) bool"
	for methods, want := range map[string]string{
		inBegin:                                           "",
		inBegin + "Snapshot(path string) error":           "",
		inBegin + "Release()":                             "",
		inBegin + "Snapshot() *T":                         "Release(*T)",
		inBegin + "Release(*T)":                           "Snapshot() *T",
		own + "Snapshot() S; Release(S)":                  "",
		own + "Snapshot() S; Release(*S)":                 "Release(S)",
		own + "Snapshot() *S; Release(*S)":                "Sees(*S, uint64) bool",
		own + "Snapshot(*T) S; Release(S)":                "Snapshot() S",
		own:                                               "Release(S); Snapshot() S",
		ends + "Sees(uint64, *T) bool":                    seesT,
		ends + "Sees(*T, ID) bool":                        seesT,
		ends + "Sees(uint64) bool":                        seesT,
		"Begin() (*T, uint64); Commit(ID);" + rest:        "Commit(*T)",
		"Begin() (uint64, *T); Commit(*T);" + rest:        "Begin() (*T, uint64)",
		numbers + "Abort(uint64); Sees(uint64, int) bool": "Sees(uint64, uint64) bool",
		numbers + "Abort(uint64); Sees(_, _ uint64) bool; Snapshot() uint64; Release(uint64) error": "Release(uint64)",
	} {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "p.go", engineHeader+methods+"}", 0)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := new(types.Config).Check("p", fset, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		constructor := pkg.Scope().Lookup("New")
		err = checkNew(constructor, xidsInterface(constructor.Type(), pkg.Scope().Lookup("Engine")))
		_, got, _ := strings.Cut(fmt.Sprint(err), "Engine: ")
		if got = remedies.ReplaceAllString(got, ""); got != want || (err == nil) != (want == "") {
			t.Errorf("%s: got %v, want a remedy with %q", methods, err, want)
		}
	}
}

// The gate calls a New with options by reflection, so its file must name the type of the result.
func TestResultOfNewIsNamedInTheGatesFile(t *testing.T) {
	own, other := types.NewPackage("m/mine", "mine"), types.NewPackage("m/engine", "engine")
	for pkg, want := range map[*types.Package][]string{
		own:   {".(*Engine)"},
		other: {".(*xbenchResult0.Engine)", `xbenchResult0 "m/engine"`},
	} {
		engine := types.NewNamed(types.NewTypeName(token.NoPos, pkg, "Engine", nil), types.NewStruct(nil, nil), nil)
		results := types.NewTuple(types.NewParam(token.NoPos, nil, "", types.NewPointer(engine)))
		signature := types.NewSignatureType(nil, nil, nil, nil, results, false)
		d := designWith(t, "Options")
		d.adapter = xidsPackage
		d.result, d.resultImports = xidsResult(types.NewFunc(token.NoPos, own, "New", signature))
		for _, text := range want {
			if source := string(d.Benchmarks()); !strings.Contains(source, text) {
				t.Errorf("no %s in:\n%s", text, source)
			}
		}
	}
}
