package main

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const commands, repository = "cli/internal/command", "internal/test/repo"

// commandBase is the package that the commands share.
const commandBase = "xidlab/" + commands + "/base"

var (
	internal = regexp.MustCompile(`^xidlab(/.*)?/internal/`)
	// A black-box test may use these internal packages. They help tests, or stand in for the standard library.
	helper = regexp.MustCompile(`/(testsize|testfile|spectest|idletest|enginetest|scorecardtest|repotest|commandtest|` +
		`exit|invariants|sync(/atomic)?)$`)
	// The tests in these files check the repository and its documents.
	housekeeping = regexp.MustCompile(`^(paper/|docs/|(docs|layers|manual|tutorial|install)_test\.go)`)
	testName     = regexp.MustCompile(`^(Test|Fuzz|Example)`)
)

// A file is a test file of a release.
type file struct {
	name  string // from the top of the release
	pkg   *packages.Package
	tree  *ast.File
	decls []*decl
}

// A decl is a top-level declaration in a test file.
type decl struct {
	ast.Decl
	needs    []*decl // a type needs its methods, because it may implement an interface with them
	whiteBox bool    // it uses a name that another module cannot use, or needs a declaration that does
	replaced bool    // the working tree's driver of the commands declares it too
}

// test returns the name of the test that d declares, or "".
func (d *decl) test() string {
	f, ok := d.Decl.(*ast.FuncDecl)
	if !ok || f.Recv != nil || f.Name.Name == "TestMain" || !testName.MatchString(f.Name.Name) {
		return ""
	}
	return f.Name.Name
}

// load returns the test files of the release in dir.
func load(dir, tags string) (files []*file, err error) {
	config := &packages.Config{Mode: packages.LoadAllSyntax, Dir: dir, Tests: true}
	config.BuildFlags = []string{"-tags=" + tags}
	loaded, err := packages.Load(config, "./...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, errors.New("the release does not compile")
	}
	for _, pkg := range loaded {
		for _, tree := range pkg.Syntax {
			name := strings.TrimPrefix(pkg.Fset.File(tree.Pos()).Name(), dir+"/")
			if !strings.HasSuffix(name, "_test.go") {
				continue
			}
			f := &file{name: name, pkg: pkg, tree: tree}
			for _, d := range tree.Decls {
				if g, ok := d.(*ast.GenDecl); !ok || g.Tok != token.IMPORT {
					f.decls = append(f.decls, &decl{Decl: d})
				}
			}
			files = append(files, f)
		}
	}
	return files, nil
}

func (f *file) dir() string { return filepath.Dir(f.name) }

// public reports whether the file tests an exported package or the commands.
func (f *file) public() bool {
	return f.dir() == commands || f.name == repository+"/example_test.go" ||
		!internal.MatchString(f.pkg.PkgPath) && !housekeeping.MatchString(f.name)
}

// classify marks the declarations that cannot run against the working tree. driver has the names in its driver.
func classify(files []*file, driver map[string]bool) {
	var all []*decl
	owners := map[token.Pos]*decl{}
	for _, f := range files {
		for _, d := range f.decls {
			all = append(all, d)
			for _, id := range identifiers(d.Decl) {
				owners[id.Pos()] = d
			}
		}
	}
	for _, f := range files {
		for _, d := range f.decls {
			d.replaced = f.dir() == commands && slices.ContainsFunc(declared(d.Decl), func(s string) bool {
				return driver[s]
			})
			if !d.replaced {
				d.link(f.pkg.TypesInfo, owners)
			}
		}
	}
	for changed := true; changed; {
		changed = false
		for _, d := range all {
			if !d.whiteBox && slices.ContainsFunc(d.needs, func(n *decl) bool { return n.whiteBox }) {
				d.whiteBox, changed = true, true
			}
		}
	}
}

// link records what d uses. owners has the declaration around each identifier of the test files.
func (d *decl) link(info *types.Info, owners map[token.Pos]*decl) {
	function, _ := d.Decl.(*ast.FuncDecl)
	for _, id := range identifiers(d.Decl) {
		used := info.Uses[id]
		if used == nil {
			continue
		}
		owner := owners[used.Pos()]
		if owner == nil {
			d.whiteBox = d.whiteBox || hidden(used)
			continue
		}
		d.needs = append(d.needs, owner)
		if function != nil && function.Recv != nil && id.Pos() < function.Recv.End() {
			owner.needs = append(owner.needs, d)
		}
	}
}

// hidden reports whether a program outside xidlab cannot depend on o.
func hidden(o types.Object) bool {
	if _, imported := o.(*types.PkgName); imported || o.Pkg() == nil || literal(o) != "" {
		return false
	}
	path := o.Pkg().Path()
	if path == "xidlab/"+commands && (o.Name() == "variants" || o.Name() == "execute") { // they stand for cli.Main
		return false
	}
	if path == commandBase && o.Name() == "OwnVariants" { // it only joins two exported lists
		return false
	}
	return !o.Exported() || topLevel(o) && internal.MatchString(path) && !helper.MatchString(path)
}

func topLevel(o types.Object) bool {
	return o != nil && o.Pkg() != nil && o.Parent() == o.Pkg().Scope()
}

// literal returns the value of o if it is an unexported constant that users see: an exit code, or a text
// such as the header of a file. Otherwise it returns "". The constants of [commandBase] count as unexported.
func literal(o types.Object) string {
	c, ok := o.(*types.Const)
	if !ok || !topLevel(c) || c.Exported() && c.Pkg().Path() != commandBase {
		return ""
	}
	exitCode := strings.HasPrefix(c.Name(), "exit") && c.Pkg().Path() == "xidlab/"+commands
	if !exitCode && c.Type() != types.Typ[types.UntypedString] {
		return ""
	}
	return c.Val().ExactString()
}

func identifiers(root ast.Node) (found []*ast.Ident) {
	for n := range ast.Preorder(root) {
		if id, ok := n.(*ast.Ident); ok {
			found = append(found, id)
		}
	}
	return found
}

// declared returns the names that d declares. That of a method starts with its receiver's type.
func declared(d ast.Decl) (names []string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv != nil {
			return []string{types.ExprString(d.Recv.List[0].Type) + "." + d.Name.Name}
		}
		return []string{d.Name.Name}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, id := range spec.Names {
					names = append(names, id.Name)
				}
			}
		}
	}
	return names
}
