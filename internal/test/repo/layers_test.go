package repo

import (
	"go/build"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// layers is the architecture. A package in or below a folder on the left may import only what lies in or below a
// folder on the right, or in its own. The first line that matches a package is its rule. Change a rule in a commit of
// its own, with the reason.
//
// The top internal imports no job. Data flows one way through the jobs: from the managers to the checks and
// measurements, to the files, to the verdict and to the report. Only cli calls the predictor and the gate, so no
// prediction can reach a comparison. The compiler keeps other jobs out of a job's folder internal.
const layers = `
core/coretest    : core internal harness/check/script
core             : internal
variants         : core internal
internal         : core variants sim
sim              : core variants internal harness/predict
harness/mvcc     : core internal
harness/internal : core internal harness/mvcc
harness/trace    : core internal harness/internal
harness/check    : core variants internal harness/internal harness/mvcc harness/trace
harness/explore  : core variants internal harness/internal harness/check
harness/result   : internal
harness/verdict  : internal harness/internal harness/result
harness/report   : variants internal harness/internal harness/result harness/verdict
harness/measure  : core variants internal harness/internal harness/trace harness/check harness/result harness/verdict
harness/predict  : core variants internal harness/internal harness/trace harness/result harness/measure/workloads
harness/gate     : core variants internal harness/internal harness/trace harness/measure/workloads
example          : core variants
cli              : core variants internal sim harness
cmd              : variants cli
paper            : variants internal harness
docs             :
`

// TestLayers reads the sources itself, whatever their build tags. Tests may import what they like.
func TestLayers(t *testing.T) {
	atRoot(t)
	for _, name := range sources(t) {
		for _, complaint := range checkFile(name, testfile.Read(t, name)) {
			t.Error(complaint)
		}
	}
}

func TestLayersComplain(t *testing.T) {
	for _, c := range []struct{ name, imports, want string }{
		{"core/x.go", "xidlab/harness/mvcc", "may not import"},
		{"internal/format/x.go", "xidlab/harness/result", "may not import"},
		{"harness/result/x.go", "xidlab/harness/verdict", "may not import"},
		{"variants/epoch/x.go", "xidlab/variants/rwmutex", "another design"},
		{"variants/epoch/x.go", "sync/atomic", "import xidlab/internal/sync/atomic"},
		{"harness/check/internal/linear/x.go", "xidlab/internal/follow", "test each other"},
		{"stray/x.go", "xidlab/core", "is in no layer"},
		{"variants/epoch/x.go", "xidlab/variants/epoch/internal/clock", ""},
	} {
		got := strings.Join(checkFile(c.name, "package x; import "+strconv.Quote(c.imports)), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s imports %s: got %q, want %q", c.name, c.imports, got, c.want)
		}
	}
}

func checkFile(name, src string) (complaints []string) {
	f, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ImportsOnly)
	if err != nil {
		return []string{err.Error()}
	}
	pkg := path.Dir(name)
	for _, spec := range f.Imports {
		imp := strings.Trim(spec.Path.Value, `"`)
		local, isLocal := strings.CutPrefix(imp, "xidlab/")
		complain := func(why string) { complaints = append(complaints, name+" imports "+imp+", but "+why) }
		switch allowed := allowedImports(pkg); {
		case within(pkg, "variants") && (imp == "sync" || imp == "sync/atomic"):
			complain("the model checker cannot see into that; import xidlab/internal/" + imp)
		case !isLocal:
		case allowed == nil:
			complain(pkg + " is in no layer")
		case !slices.ContainsFunc(allowed, func(folder string) bool { return within(local, folder) }):
			complain(pkg + " may not import that")
		case design(pkg) != "" && design(local) != "" && design(pkg) != design(local):
			complain("that is another design")
		case within(pkg, "harness/check") && local == "internal/follow":
			complain("the history checker and the follower must test each other")
		}
	}
	return complaints
}

func allowedImports(pkg string) []string {
	for line := range strings.Lines(layers) {
		if rule := strings.Fields(strings.Replace(line, ":", " ", 1)); len(rule) > 0 && within(pkg, rule[0]) {
			return rule
		}
	}
	return nil
}

func within(pkg, folder string) bool { return strings.HasPrefix(pkg+"/", folder+"/") }

// design returns the folder of variants that has pkg, or "" if all designs share pkg.
func design(pkg string) string {
	if parts := strings.Split(pkg, "/"); parts[0] == "variants" && len(parts) > 1 && parts[1] != "internal" {
		return parts[1]
	}
	return ""
}

// TestLibrariesNeedNoOtherModule keeps a user's go.sum valid: a test that runs the suite needs only xidlab.
func TestLibrariesNeedNoOtherModule(t *testing.T) {
	atRoot(t)
	reached := []string{"core/coretest", "core/timestamp", "core/xids"}
	for i := 0; i < len(reached); i++ {
		pkg, err := build.ImportDir(reached[i], 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, imp := range pkg.Imports {
			host, _, _ := strings.Cut(imp, "/")
			if local, ok := strings.CutPrefix(imp, "xidlab/"); ok && !slices.Contains(reached, local) {
				reached = append(reached, local)
			} else if strings.Contains(host, ".") {
				t.Errorf("%s imports %s", reached[i], imp)
			}
		}
	}
	if !slices.Contains(reached, "harness/check/internal/recorder") {
		t.Errorf("the imports reach only %v", reached)
	}
}
