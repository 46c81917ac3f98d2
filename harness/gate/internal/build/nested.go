package build

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/host"
)

// findUnreached adds to [Sides.Unreached] the modules that lie below a pattern such as ./..., and that the go command
// does not match. It leaves out a module only if it has shown that the change cannot affect its benchmarks.
func (s *Sides) findUnreached(ctx context.Context, pattern string, work selection) {
	root := s.Trees[Work].searchedFolder(pattern, work)
	if root == "" || s.Checkout == nil {
		return
	}
	var nested []string
	for _, module := range s.Checkout.Modules() {
		dir := filepath.Join(s.Checkout.Work, module)
		at, err := filepath.Rel(s.Dir, dir)
		_, below := host.Below(root, dir)
		if _, reached := work.modules[dir]; err != nil || at == "." || !below || reached {
			continue
		}
		files, functions := benchmarksOfModule(dir)
		if len(functions) == 0 {
			continue
		}
		nested = append(nested, at)
		if !s.unchangedModule(ctx, module, files) {
			s.Unreached["./"+filepath.ToSlash(at)] = functions
		}
	}
	if len(nested) > 0 {
		s.Note(fmt.Sprintf("%s does not match the benchmarks of nested modules; run the gate in %s too", pattern, strings.Join(nested, ", ")))
	}
}

// searchedFolder returns the folder below which a pattern selects everything, or "".
func (t *Tree) searchedFolder(pattern string, found selection) string {
	prefix, wildcard := strings.CutSuffix(pattern, "/...")
	if !wildcard {
		return ""
	}
	if root := t.patternRoot(pattern); root != "" {
		return root
	}
	for _, dir := range slices.Sorted(maps.Keys(found.modules)) {
		module := found.modules[dir]
		if rest, ok := strings.CutPrefix(prefix+"/", module+"/"); ok {
			return filepath.Join(dir, rest)
		}
		if strings.HasPrefix(module, prefix+"/") {
			return dir
		}
	}
	return ""
}

var unsearchedFolder = regexp.MustCompile(`^([._].*|testdata|vendor)$`)

// benchmarksOfModule returns the benchmark functions that ./... matches in a module, and the files that have them.
func benchmarksOfModule(dir string) (files, functions []string) {
	if !host.Exists(filepath.Join(dir, "go.mod")) {
		return nil, nil
	}
	// The walk returns no error: an unreadable folder has nothing to report.
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		file := filepath.Join(dir, name)
		switch {
		case err != nil || name == ".":
		case entry.IsDir() && (unsearchedFolder.MatchString(entry.Name()) || host.Exists(filepath.Join(file, "go.mod"))):
			return fs.SkipDir
		case isTestFile(name):
			if names, _ := benchsource.Declared(file); len(names) > 0 {
				files = append(files, name)
				functions = append(functions, names...)
			}
		}
		return nil
	})
	return files, functions
}

// unchangedModule reports whether some test files of a module link the same sources on both sides, and open no file.
// The module's folder is relative to the top of the repository.
func (s *Sides) unchangedModule(ctx context.Context, module string, files []string) bool {
	work, known := s.Trees[Work].inputsOf(ctx, filepath.Join(s.Checkout.Work, module), files)
	if !known {
		return false
	}
	base, known := s.Trees[Base].inputsOf(ctx, filepath.Join(s.Checkout.Top, module), files)
	return known && base == work
}

// inputsOf returns a checksum of all that decides what some test files of another module do. That is not known if
// they do not load, need other build tags, or can open a file.
func (t *Tree) inputsOf(ctx context.Context, dir string, files []string) (sum uint64, known bool) {
	var packages []string
	for _, name := range files {
		packages = append(packages, "./"+path.Dir(name))
	}
	module, listed := t.loadModule(ctx, dir, packages)
	if module == nil {
		return 0, false
	}
	for _, name := range files {
		if !slices.ContainsFunc(listed, func(p *listedPackage) bool {
			return p.Dir == filepath.Join(dir, path.Dir(name)) && slices.Contains(p.files(), path.Base(name))
		}) {
			return 0, false
		}
	}
	module.inspectListed(listed)
	h := xxhash.New()
	for _, file := range []string{filepath.Join(dir, "go.mod"), module.goEnv.GOWORK} {
		_, toolchain := requestedGo(file)
		fmt.Fprintln(h, toolchain)
	}
	for _, p := range listed {
		includesAnyFile := len(p.SFiles) > 0 && t.InRepository(p.Dir) != ""
		if p.facts.access != NoAccess || p.facts.leak != "" || includesAnyFile {
			return 0, false
		}
		if !p.Standard {
			fmt.Fprintln(h, p.ImportPath, p.Module.GoVersion, p.DefaultGODEBUG, p.facts.checksum, module.otherFiles(p))
		}
	}
	return h.Sum64(), true
}

// loadModule returns this side as the go command sees it in another module, and all that the tests of the packages
// link. The module may belong to the nearest workspace or to none. If it does not load, the result is nil.
func (t *Tree) loadModule(ctx context.Context, dir string, packages []string) (*Tree, []*listedPackage) {
	workspaces := []string{"off"}
	if nearest := host.FindUp("go.work", dir, t.top); nearest != "" && os.Getenv("GOWORK") != "off" {
		workspaces = []string{nearest, "off"}
	}
	for _, workspace := range workspaces {
		module := *t
		module.dir, module.goEnv.GOWORK = dir, workspace
		module.usersEnviron = func() []string { return append(t.usersEnviron(), "GOWORK="+workspace) }
		listed, err := module.goList(ctx, append([]string{"-deps", "-test"}, packages...)...)
		if err == nil && !slices.ContainsFunc(listed, func(p *listedPackage) bool { return p.Error != nil }) {
			return &module, listed
		}
	}
	return nil, nil
}
