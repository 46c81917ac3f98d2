package build

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/reach"
)

// FileAccess says whether code can open a file. Such code can behave differently on the two sides although it is equal,
// because any file of the working tree may differ from the base's. That includes Go sources, and the files that git
// ignores.
type FileAccess int

const (
	// NoAccess means that the sources name nothing that opens a file or starts a process.
	NoAccess FileAccess = iota
	// VisibleAccess means that they do, and that the compiled symbols show which benchmarks reach that code.
	VisibleAccess
	// HiddenAccess means that some code is in no listing, such as C or the command of -exec.
	HiddenAccess
)

// inspectAccess sets the access of each listed package outside the standard library.
func (t *Tree) inspectAccess(listed []*listedPackage) {
	unreviewed := func(path string) bool {
		p := t.listed[path]
		return p != nil && p.Standard && reach.Unreviewed(path, p.Imports)
	}
	for _, p := range listed {
		switch {
		case p.Standard || p.isTestMain():
		case len(p.CgoFiles)+len(p.SwigFiles)+len(p.SwigCXXFiles)+len(p.SysoFiles) > 0, slices.ContainsFunc(p.Imports, unreviewed):
			p.facts.access = HiddenAccess
		case p.facts.startsProcesses || t.namesOpener(p):
			p.facts.access = VisibleAccess
		}
	}
}

// isTestMain reports whether go test has generated the package. Its only file lies in the build cache.
func (p *listedPackage) isTestMain() bool {
	return p.Name == "main" && len(p.GoFiles) == 1 && filepath.IsAbs(p.GoFiles[0])
}

var (
	kernelInAssembly = regexp.MustCompile(`(?i)syscall|sysenter|cgocall|\bos·|\b(SVC|SWI|ECALL|INT)\b`)
	linkedToOpener   = regexp.MustCompile(`(?m)^//go:linkname .*\b(os\.|syscall\.|cgocall)`)
)

// namesOpener reports whether the package's own sources name something that can open a file.
func (t *Tree) namesOpener(p *listedPackage) bool {
	for _, name := range p.SFiles {
		source, err := os.ReadFile(t.source(p.Dir, name))
		if err != nil || kernelInAssembly.Match(source) {
			return true
		}
	}
	if !p.facts.linkname && !slices.Contains(p.Deps, "syscall") {
		return false
	}
	for _, name := range p.GoFiles {
		source, err := os.ReadFile(t.source(p.Dir, name))
		if err != nil || p.facts.linkname && linkedToOpener.Match(source) || fileNamesOpener(source) {
			return true
		}
	}
	return false
}

// fileNamesOpener does that for one Go file. A file with newer syntax than the parser knows counts.
func fileNamesOpener(source []byte) bool {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return true
	}
	imported := map[string]string{} // the paths of the packages that can open files, by their names in this file
	for _, spec := range file.Imports {
		importPath := strings.Trim(spec.Path.Value, "\"`")
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if reach.OpensFile(importPath, "") {
			imported[name] = importPath
		}
	}
	if imported["."] != "" {
		return true
	}
	for node := range ast.Preorder(file) {
		selector, ok := node.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		qualifier, ok := selector.X.(*ast.Ident)
		if reach.MethodOpensFile(selector.Sel.Name) || ok && reach.OpensFile(imported[qualifier.Name], selector.Sel.Name) {
			return true
		}
	}
	return false
}

// harnessOf returns the packages of a test binary that only [Config.Harness] uses. They read no file of the repository.
// A library that the user's code imports too is not among them, because that code may give it a path.
func (s *Sides) harnessOf(t *Tree, pkg string) map[string]bool {
	only := map[string]bool{}
	for path := range t.linkedInto(pkg) {
		only[path] = true
	}
	var visit func(p *listedPackage)
	visit = func(p *listedPackage) {
		for _, path := range p.Imports {
			if only[path] && path != s.Harness {
				delete(only, path)
				visit(t.listed[path])
			}
		}
	}
	if main := t.listed[pkg+".test"]; main != nil && only[s.Harness] {
		visit(main)
		return only
	}
	return nil
}
