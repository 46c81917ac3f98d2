package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/gotool"
	"xidlab/internal/instrument"
	"xidlab/internal/parameter"
)

// Program builds an xbench that has the built-in variants followed by the designs, and returns the
// path of the executable.
func (m *Module) Program(ctx context.Context, designs []Design) (string, error) {
	files, main := map[string][]byte{}, "xidlab/cmd/xbench"
	if len(designs) > 0 {
		main = m.addMain(files, instrument.ModelChecker, designs)
	}
	return m.link(ctx, main, files)
}

// A Refusal says why the model checker cannot run a design.
type Refusal struct {
	Variant string
	*instrument.Refusal
}

// ModelChecker is [Module.Program] with instrumented designs. It leaves out those that are refused,
// and builds nothing if all are.
func (m *Module) ModelChecker(ctx context.Context, designs []Design) (exe string, refused []Refusal, err error) {
	o, err := instrument.ModelChecker.Overlay(ctx, m.Dir, m.env, m.flags(), importPaths(designs))
	if err != nil {
		return "", nil, err
	}
	var accepted []Design
	for _, d := range designs {
		if r := o.Refused[d.ImportPath]; r != nil {
			refused = append(refused, Refusal{d.Variant, r})
		} else {
			accepted = append(accepted, d)
		}
	}
	if len(accepted) == 0 {
		return "", refused, nil
	}
	exe, err = m.linkRewritten(ctx, m.addMain(o.Files, instrument.ModelChecker, accepted), o)
	return exe, refused, err
}

// Tests builds the instrumented tests of the package in m.Dir.
func (m *Module) Tests(ctx context.Context) (exe string, err error) {
	o, err := instrument.ModelChecker.Overlay(ctx, m.Dir, m.env, m.flags(), []string{instrument.Tests})
	if err != nil {
		return "", err
	} else if r := o.Refused[instrument.Tests]; r != nil {
		return "", r
	}
	m.keepCopies(ctx)
	return m.linkRewritten(ctx, instrument.Tests, o)
}

// Folders returns those of the packages that [Module.Tests] builds, except the standard ones.
func (m *Module) Folders(ctx context.Context) ([]string, error) {
	out, err := m.build(ctx, "list", "-test", "-deps", "-f", "{{if not .Standard}}{{.Dir}}{{end}}")
	return strings.Split(out, "\n"), err
}

func (m *Module) linkRewritten(ctx context.Context, main string, o *instrument.Overlay) (exe string, err error) {
	if err := m.copyLibraries(ctx, o); err != nil {
		return "", err
	}
	if exe, err = m.link(ctx, main, o.Files); err != nil && !errors.Is(err, ErrEnvironment) {
		err = fmt.Errorf("the code does not compile with the model checker's sync types: %w; xbench check tests it unchanged", err)
	}
	return exe, err
}

func importPaths(designs []Design) (paths []string) {
	for _, d := range designs {
		paths = append(paths, d.ImportPath)
	}
	return paths
}

// addMain adds a main package for the target to files, and returns its folder.
func (m *Module) addMain(files map[string][]byte, target instrument.Target, designs []Design) string {
	dir := filepath.Join(m.importer(designs), "xbench-main")
	files[filepath.Join(dir, "main.go")] = mainSource(target.Main(), designs)
	return dir
}

// link builds a main package, or [instrument.Tests], with files in place of those on disk.
func (m *Module) link(ctx context.Context, main string, files map[string][]byte) (exe string, err error) {
	overlay, err := gotool.Overlay{Replace: map[string]string{}}.Write(m.temp, files)
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrEnvironment, err)
	}
	exe = filepath.Join(m.temp, "xbench.exe")
	verb, args := "build", []string{"-overlay=" + overlay, "-o", exe, main}
	if main == instrument.Tests {
		verb, args = "test", append(args[:3], "-c", "-vet=off")
		if m.goFlags.Last("gcflags") == "" { // the tested package compiles in half of the time
			args = append(args, "-gcflags=-l -dwarf=false")
		}
	}
	if m.goFlags.Last("ldflags") == "" {
		args = slices.Insert(args, 0, "-ldflags=-w") // links faster
	}
	_, err = m.build(ctx, verb, args...)
	return exe, err
}

// importer returns a folder from which the designs can be imported, even internal ones.
func (m *Module) importer(designs []Design) string {
	dir, deepest := m.Dir, -1
	for _, d := range designs {
		if at := strings.LastIndex(d.ImportPath+"/", "/internal/"); d.Module.Main && at >= deepest {
			dir, deepest = d.Dir, at
		}
	}
	return dir
}

func mainSource(library string, designs []Design) []byte {
	var imports, list, openers strings.Builder
	var names []string
	for i, d := range designs {
		names = append(names, d.Variant)
		opener := fmt.Sprint("xbenchOpened", i)
		fmt.Fprintf(&imports, "\tp%d %q\n", i, d.ImportPath)
		fmt.Fprintln(&openers, d.opened(opener, "core"))
		for _, values := range append([]parameter.Values{nil}, d.settings...) {
			fmt.Fprintf(&list, "\t\tvariants.Variant{Name: %q, Summary: %q, Source: %q, "+
				"New: func() core.Manager { return %s(p%d.New(%s)) }},\n",
				values.Name(d.Variant, d.options.specs), d.summary(), d.Source,
				opener, i, d.options.argument(fmt.Sprint("p", i), values))
		}
	}
	imports.WriteString(adapterImport(designs...))
	return fmt.Appendf(nil, `package main

import (
	"slices"

	library %q
	"xidlab/core"
	"xidlab/variants"
%s)

var _ core.Manager

%s

func main() {
	replaced := func(v variants.Variant) bool { return slices.Contains(%#v, v.Name) }
	library.Main(append(slices.DeleteFunc(slices.Concat(variants.All, variants.SessionsOnly), replaced),
%s	))
}
`, library, &imports, &openers, names, &list)
}

// opened returns the source of a function that takes the results of either form of New. The gate
// compiles one file into both sides, whose forms may differ.
func (d Design) opened(name, core string) string {
	parameter, result := d.conversion(core)
	if d.adapter == xidsPackage {
		name += "[xbenchTxn, xbenchSnapshot any]"
	} else if d.handles {
		name += "[xbenchReader any]"
	}
	return fmt.Sprintf(`func %s(m %s, failure ...error) %s.Manager {
	if len(failure) > 0 && failure[0] != nil {
		panic(failure[0])
	}
	return %s
}`, name, parameter, core, result)
}

// conversion returns the interface of New's result m, and the expression that makes m a manager.
func (d Design) conversion(core string) (from, manager string) {
	switch {
	case d.adapter == xidsPackage && d.noVacuum:
		return "interface{ Begin() (xbenchTxn, uint64); Commit(xbenchTxn); Abort(xbenchTxn); " +
			"Sees(xbenchSnapshot, uint64) bool }", core + ".SessionsOnly{Design: xbenchXids.AdaptWithoutVacuum(m)}"
	case d.handles:
		return "interface{ StartRead() (xbenchReader, uint64); EndRead(xbenchReader); Commit(func(uint64)) }",
			core + ".SessionsOnly{Design: xbenchTimestamp.AdaptHandles(m)}"
	case d.noVacuum:
		return "interface{ StartRead() uint64; EndRead(uint64); Commit(func(uint64)) }",
			core + ".SessionsOnly{Design: xbenchTimestamp.AdaptWithoutVacuum(m)}"
	case d.adapter == xidsPackage:
		return "xbenchXids.Engine[xbenchTxn, xbenchSnapshot]", core + ".SessionsOnly{Design: xbenchXids.Adapt(m)}"
	case d.adapter == timestampPackage:
		return "xbenchTimestamp.Engine", core + ".SessionsOnly{Design: xbenchTimestamp.Adapt(m)}"
	case d.SessionsOnly:
		return core + ".SessionManager", core + ".SessionsOnly{Design: m}"
	}
	return core + ".Manager", "m"
}

// adapterImport returns the lines that import the adapters which the designs need.
func adapterImport(designs ...Design) (lines string) {
	for _, a := range [][2]string{{"xbenchTimestamp", timestampPackage}, {"xbenchXids", xidsPackage}} {
		if slices.ContainsFunc(designs, func(d Design) bool { return d.adapter == a[1] }) {
			lines += fmt.Sprintf("\t%s %q\n", a[0], a[1])
		}
	}
	return lines
}

// summary is the import path, the first sentence of the package comment, and the parameters.
func (d Design) summary() string {
	doc := strings.TrimSuffix(strings.TrimPrefix(d.Doc, "Package "+d.Name+" "), ".")
	text := strings.TrimSpace(d.ImportPath + " " + doc)
	if len(d.options.fields) > 0 {
		text += " (parameters: " + strings.ToLower(strings.Join(d.options.fields, ", ")) + ")"
	}
	return text
}

// Benchmarks returns the source of a test file that belongs in the design's package and runs the
// gate's workloads on the design.
func (d Design) Benchmarks() []byte {
	imports, constructor, helpers := adapterImport(d), "New", d.opened("xbenchOpened", "xbenchCore")
	if d.options.required() {
		result, _ := d.conversion("xbenchCore")
		imports += "\txbenchReflect \"reflect\"\n" + d.resultImports
		constructor, helpers = "xbenchNew", helpers+fmt.Sprintf(anyNew, cmp.Or(d.result, result))
	}
	return fmt.Appendf(nil, `package %s

import (
	xbenchTesting "testing"

	xbenchCore "xidlab/core"
	xbenchWorkloads "xidlab/harness/gate/workloads"
%s)

func BenchmarkWorkload(b *xbenchTesting.B) {
	xbenchWorkloads.Benchmark(b, xbenchWorkloads.Variant{Name: %q, New: func() xbenchCore.Manager { return xbenchOpened(%s()) }})
}

%s
`, d.Name, imports, d.Variant, constructor, helpers)
}
