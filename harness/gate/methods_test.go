package gate

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/cover"

	"xidlab/internal/build"
	"xidlab/internal/test/testsize"
)

// notTimed has the methods of core's interfaces that the default workloads do not time, by reason.
var notTimed = map[string]string{
	"it is called once for a manager or a connection": "Collapser.Collapses Lagger.HorizonLags " +
		"Limiter.MaxOpen Sequencer.Sequences GuardLister.Lists Opener.Open SessionManager.Open Session.Close",
	"it serves diagnosis, checkpoints or recovery": "Explainer.Counters View.InProgress Recoverer.ObserveCommitted " +
		"Checkpointer.CheckpointExcluded Checkpointer.CheckpointProjection",
	"no workload times it, so the scorecard does not rank by it": "Retainer.RetainSnapshot Pinner.Pin Pinner.Unpin " +
		"Pinner.PinCount KeyReserver.ReservesUniqueKey Serializer.RecordVaultRead Waiter.Wait LiveHolder.Live",
	"only an imported trace times it": "GroupCommitter.CommitGroup Serializer.RecordCollectionRead",
}

// A method counts as timed if more iterations call it more often in epoch or hekaton. That excludes the set-up.
func TestDefaultsReachEveryMethod(t *testing.T) {
	testsize.Compiles(t)
	targets, err := new(config(1, "epoch", "hekaton")).targets()
	if err != nil {
		t.Fatal(err)
	}
	var patterns []string
	for _, target := range targets[:len(targets)-1] { // the last is stalled-vacuum, which only epoch has
		patterns = append(patterns, target.Bench)
	}
	few, many := methodCalls(t, patterns, 100), methodCalls(t, patterns, 30_000)
	var exempt []string
	for _, methods := range notTimed {
		exempt = append(exempt, strings.Fields(methods)...)
	}
	for name, methods := range coreInterfaces(t) {
		for _, method := range methods {
			timed := false
			for receiver, calls := range many {
				implements := !slices.ContainsFunc(methods, func(m string) bool { _, has := calls[m]; return !has })
				timed = timed || implements && calls[method] > few[receiver][method]
			}
			if listed := slices.Contains(exempt, name+"."+method); listed == timed {
				t.Errorf("%s.%s: timed %v, listed in notTimed %v", name, method, timed, listed)
			}
			exempt = slices.DeleteFunc(exempt, func(m string) bool { return m == name+"."+method })
		}
	}
	if len(exempt) > 0 {
		t.Errorf("core lacks %v", exempt)
	}
}

// methodCalls runs the benchmarks with coverage, and returns the number of calls by receiver and method.
func methodCalls(t *testing.T, patterns []string, iterations int) map[string]map[string]int {
	file := filepath.Join(t.TempDir(), "cover")
	cmd := exec.CommandContext(t.Context(), "go", "test", "-C", build.SourceDir(), "-vet=off", "-run=^$", "-cpu=1",
		"-covermode=count", "-coverprofile="+file,
		"-coverpkg=./variants/epoch/...,./variants/hekaton",
		fmt.Sprintf("-benchtime=%dx", iterations), "-bench="+strings.Join(patterns, "|"), gatePackage)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	profiles, err := cover.ParseProfiles(file)
	if err != nil {
		t.Fatal(err)
	}
	calls, positions := map[string]map[string]int{}, token.NewFileSet()
	for _, p := range profiles {
		source := filepath.Join(build.SourceDir(), strings.TrimPrefix(p.FileName, "xidlab/"))
		for _, decl := range parseFile(t, positions, source).Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv == nil {
				continue
			}
			receiver := path.Dir(p.FileName) + "." + strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
			if calls[receiver] == nil {
				calls[receiver] = map[string]int{}
			}
			line := positions.Position(f.Pos()).Line
			entry := slices.IndexFunc(p.Blocks, func(b cover.ProfileBlock) bool { return b.StartLine >= line })
			calls[receiver][f.Name.Name] = p.Blocks[entry].Count
		}
	}
	delete(calls, "xidlab/variants/epoch/internal/status.Word") // its Open is not that of core.Opener
	return calls
}

// coreInterfaces returns the methods that each interface of package core declares.
func coreInterfaces(t *testing.T) map[string][]string {
	files, _ := filepath.Glob(filepath.Join(build.SourceDir(), "core", "*.go"))
	interfaces := map[string][]string{}
	for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		for node := range ast.Preorder(parseFile(t, token.NewFileSet(), file)) {
			spec, ok := node.(*ast.TypeSpec)
			if !ok {
				continue
			}
			if declared, ok := spec.Type.(*ast.InterfaceType); ok {
				for _, method := range declared.Methods.List {
					for _, name := range method.Names {
						interfaces[spec.Name.Name] = append(interfaces[spec.Name.Name], name.Name)
					}
				}
			}
		}
	}
	return interfaces
}

func parseFile(t *testing.T, positions *token.FileSet, name string) *ast.File {
	file, err := parser.ParseFile(positions, name, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
