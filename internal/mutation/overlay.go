package mutation

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// An Overlay maps absolute paths to the sources that the go command is to compile instead of those on disk.
type Overlay map[string][]byte

// generatedSuffix ends the name of the file that holds a whole package with its mutants.
const generatedSuffix = "_gen.go"

// Add applies mutants to the package in dir and to the packages in dir/internal, as they are built with the tags.
func (o Overlay) Add(dir string, mutants []Mutant, tags ...string) error {
	internal, err := fs.Glob(os.DirFS(filepath.Join(dir, "internal")), "*")
	if err != nil {
		return err
	}
	parts := split(mutants, internal)
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		folder := dir
		if name != "" {
			folder = filepath.Join(dir, "internal", name)
		}
		p, err := load(folder, tags...)
		if err != nil {
			return err
		}
		for _, file := range p.files {
			o[file] = []byte("package " + p.name + "\n")
		}
		if o[filepath.Join(filepath.Dir(p.files[0]), p.name+generatedSuffix)], err = generate(p, parts[name]); err != nil {
			return err
		}
	}
	return nil
}

// elsewhere has the folders of the mutated packages that do not lie directly in variants.
var elsewhere = map[string]string{
	"ssi": "core/ssi", "contract": "internal/ledger/contract", "waiters": "variants/internal/waiters",
}

// Variants returns the overlay that gives a build with the tag sim the mutants of the variants, and lists them in
// mutant.All. Root is the folder of xidlab's sources. A mutant named "NAME/..." edits the package variants/NAME.
func Variants(root string) (Overlay, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	all, err := Read(os.DirFS(root), "variants/internal/mutants/edits/*.mutants")
	if err != nil {
		return nil, err
	}
	byFolder := map[string][]Mutant{}
	for _, m := range all {
		name, _, ok := strings.Cut(m.Name, "/")
		if !ok {
			return nil, fmt.Errorf("mutant %s: start the name with its package and a slash", m.Name)
		}
		folder := cmp.Or(elsewhere[name], "variants/"+name)
		byFolder[folder] = append(byFolder[folder], m)
	}
	o := Overlay{}
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		if err := o.Add(filepath.Join(root, folder), byFolder[folder], "sim"); err != nil {
			return nil, fmt.Errorf("the mutants of %s: %w", folder, err)
		}
	}
	sources := map[string]string{}
	for file, source := range o {
		if strings.HasSuffix(file, generatedSuffix) {
			sources[filepath.ToSlash(file)] = string(source)
		}
	}
	o[filepath.Join(root, "variants", "mutants"+generatedSuffix)] = fmt.Appendf(nil, listing, sources)
	return o, nil
}

// listing is the file that Variants adds to package variants.
const listing = `package variants

import (
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
	"xidlab/variants/internal/mutants"
)

func init() {
	mutant.All = mutants.All()
	sched.Sources = %#v
}
`
