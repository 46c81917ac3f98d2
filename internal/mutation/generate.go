package mutation

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// A pkg is the source of a package without tests and comments.
type pkg struct {
	files   []string // absolute paths
	name    string
	imports map[string]bool // import specs
	decls   []declaration
}

type declaration struct {
	name  string // as a hunk names it; "" if it cannot be mutated
	lines []string
}

// load reads the package in dir as it is built with the given tags.
func load(dir string, tags ...string) (*pkg, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	ctx := build.Default
	ctx.BuildTags = tags
	listed, err := ctx.ImportDir(dir, 0)
	if err != nil {
		return nil, err
	}
	p := &pkg{name: listed.Name, imports: map[string]bool{}}
	for _, name := range listed.GoFiles {
		if err := p.read(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (p *pkg) read(name string) error {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil {
		return err
	}
	p.files = append(p.files, name)
	for _, spec := range file.Imports {
		text := spec.Path.Value
		if spec.Name != nil {
			text = spec.Name.Name + " " + text
		}
		p.imports[text] = true
	}
	for _, group := range file.Comments {
		group.List = slices.DeleteFunc(group.List, func(c *ast.Comment) bool { return !strings.HasPrefix(c.Text, "//go:embed ") })
	}
	for _, d := range file.Decls {
		if g, ok := d.(*ast.GenDecl); ok && g.Tok == token.IMPORT {
			continue
		}
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil {
			f.Body.Lbrace = file.FileStart // so that a one-line body is printed on a line of its own
		}
		var text strings.Builder
		if err := format.Node(&text, fset, d); err != nil {
			return err
		}
		lines := strings.Split(text.String(), "\n")
		if !strings.Contains(text.String(), "`") { // blank lines matter in raw strings
			lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
		}
		p.decls = append(p.decls, declaration{nameOf(d), lines})
	}
	return nil
}

func nameOf(d ast.Decl) string {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			return d.Name.Name
		}
		receiver, _, _ := strings.Cut(types.ExprString(d.Recv.List[0].Type), "[")
		return strings.TrimPrefix(receiver, "*") + "." + d.Name.Name
	case *ast.GenDecl:
		if d.Tok == token.VAR && !d.Lparen.IsValid() {
			return d.Specs[0].(*ast.ValueSpec).Names[0].Name
		}
	}
	return ""
}

// generate returns p as one file in which each edited statement has a version for
// each of its mutants. The error names every mutant that does not apply.
func generate(p *pkg, mutants []Mutant) ([]byte, error) {
	versions := make([][]version, len(p.decls))
	var errs []error
	for i, m := range mutants {
		if slices.ContainsFunc(mutants[:i], func(n Mutant) bool { return n.Name == m.Name }) {
			errs = append(errs, fmt.Errorf("two mutants are named %s: rename one", m.Name))
		}
		edited, err := p.edit(m)
		errs = append(errs, err)
		for d, lines := range edited {
			versions[d] = append(versions[d], version{m.Name, lines})
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	imports := maps.Clone(p.imports)
	if len(mutants) > 0 {
		imports[`"xidlab/internal/mutation/fault"`] = true
	}
	text := fmt.Appendf(nil, "package %s\n\nimport (\n%s\n)\n", p.name, strings.Join(slices.Sorted(maps.Keys(imports)), "\n"))
	for i, d := range p.decls {
		switched, err := d.switched(versions[i])
		if err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "\n%s\n", switched)
	}
	return format.Source(text)
}

// edit returns the declarations that m changes, by index.
func (p *pkg) edit(m Mutant) (map[int][]string, error) {
	if len(m.hunks) == 0 {
		return nil, fmt.Errorf("%s changes nothing: add a hunk", m.Name)
	}
	edited := map[int][]string{}
	for _, h := range m.hunks {
		i := slices.IndexFunc(p.decls, func(d declaration) bool { return d.name != "" && d.name == h.decl })
		if i < 0 {
			return nil, fmt.Errorf("%s: %s: package %s has no %q: name a function, Type.method or ungrouped variable", h.where, m.Name, p.name, h.decl)
		}
		if edited[i] == nil {
			edited[i] = p.decls[i].lines
		}
		var err error
		if edited[i], err = h.apply(edited[i]); err != nil {
			return nil, fmt.Errorf("%s: %s: %w", h.where, m.Name, err)
		}
	}
	for i, lines := range edited {
		d := p.decls[i]
		if _, err := parser.ParseFile(token.NewFileSet(), "", "package p; "+strings.Join(lines, "\n"), 0); err != nil {
			return nil, fmt.Errorf("%s: %s: correct the syntax of the edited %s: %w", m.hunks[0].where, m.Name, d.name, err)
		}
		if len(lines) == 0 || d.isFunc() && lines[0] != d.lines[0] {
			return nil, fmt.Errorf("%s: %s changes the signature of %s: edit only the body", m.hunks[0].where, m.Name, d.name)
		}
	}
	return edited, nil
}

// A version is a declaration as one mutant has it.
type version struct {
	mutant string
	lines  []string
}

func (d declaration) isFunc() bool { return strings.HasPrefix(d.lines[0], "func ") }

// switched returns the text of d with a choice among its versions. A function chooses
// at each edited statement, a variable when the process starts.
func (d declaration) switched(versions []version) (string, error) {
	text := strings.Join(d.lines, "\n")
	if len(versions) == 0 {
		return text, nil
	}
	if d.isFunc() {
		original, signature, err := parseBody(d.lines)
		if err != nil {
			return "", err
		}
		changes := make([]change, len(versions))
		for i, v := range versions {
			changes[i].mutant = v.mutant
			if changes[i].block, _, err = parseBody(v.lines); err != nil {
				return "", err
			}
		}
		return d.lines[0] + "\n" + merged(original, signature, changes) + "}", nil
	}
	head, value, _ := strings.Cut(text, " = ")
	for _, v := range versions {
		_, mutated, _ := strings.Cut(strings.Join(v.lines, "\n"), " = ")
		value = fmt.Sprintf("fault.If(%q, %s, %s)", v.mutant, mutated, value)
	}
	return head + " = " + value, nil
}
