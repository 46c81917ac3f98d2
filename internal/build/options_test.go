package build

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// designWith declares its own Duration in a package named time, because an import would need the go command.
func designWith(t *testing.T, parameters string) Design {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", `package time
		type Duration int64
		type hidden struct{ N int }
		type Options struct { Name string; Slots int; lower int; Flush Duration; Fair bool; Load float32; Few int8 }
		func New(`+parameters+`) {}`, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := new(types.Config).Check("time", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return Design{Variant: "e", options: optionsOf(pkg.Scope().Lookup("New"))}
}

func TestOptionsReachNew(t *testing.T) {
	const name = "e/slots=2000/flush=1ms/fair=true/load=0.5"
	const tuned = "p0.Options{Slots: 2000, Flush: 1000000, Fair: true, Load: 0.5}"
	for parameters, want := range map[string][]string{
		"Options": {"p0.Options{}", tuned}, "*Options": {"&p0.Options{}", "&" + tuned}, "...Options": {"", tuned},
	} {
		d := designWith(t, parameters)
		for _, typed := range []string{"e/load=.5/FAIR=true/flush=1000us/slots=2k", name} {
			if got, err := d.Tune(typed); got != name {
				t.Errorf("%s: %q, %v", typed, got, err)
			}
		}
		source := string(mainSource("cli", []Design{d}))
		calls := regexp.MustCompile(`p0\.New\((.*?)\)`).FindAllStringSubmatch(source, -1)
		if !slices.EqualFunc(calls, want, func(call []string, arg string) bool { return call[1] == arg }) {
			t.Errorf("New(%s): %s", parameters, source)
		}
	}
}

func TestBadOptions(t *testing.T) {
	for _, c := range [][3]string{
		{"Options", "e/few=128", "few is out of range"}, {"Options", "e/lower=1", "unknown parameter"},
		{"Options", "e/name=1", "unknown parameter"}, {"hidden", "e/n=1", "takes no parameters"},
		{"...func()", "e/n=1", "takes no parameters"}, {"", "e/n=1", "takes no parameters"},
	} {
		d := designWith(t, c[0])
		if _, err := d.Tune(c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}
