package build

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"

	"xidlab/internal/instrument"
)

// leaveCache switches to a copy of xidlab if that lies in the module cache, whose files the go
// command does not let an overlay replace.
func (m *Module) leaveCache(ctx context.Context) error {
	cache, err := m.run(ctx, "env", "GOMODCACHE")
	if err != nil {
		return err
	}
	core, err := m.build(ctx, "list", "-find", "-f", "{{.Dir}}", "xidlab/core")
	if err != nil || !strings.HasPrefix(core, cache+string(filepath.Separator)) {
		return err
	}
	source := filepath.Dir(core)
	copied := m.copyOf(strings.TrimPrefix(source, cache))
	err = copyOnce(copied, func(to string) error { return os.CopyFS(to, os.DirFS(source)) })
	switch {
	case err != nil:
	case filepath.Dir(m.goMod) == source:
		m.Dir = copied
	default:
		err = m.replace(ctx, "xidlab", copied)
	}
	if err != nil {
		return fmt.Errorf("%w: copy xidlab out of the module cache: %w", ErrEnvironment, err)
	}
	return nil
}

// copyLibraries does the same for the modules of an overlay, and moves its files to the copies.
func (m *Module) copyLibraries(ctx context.Context, o *instrument.Overlay) error {
	cache, err := m.run(ctx, "env", "GOMODCACHE")
	if err != nil {
		return err
	}
	const separator = string(filepath.Separator)
	for _, library := range o.Modules {
		below, cached := strings.CutPrefix(library.Dir, filepath.Clean(cache)+separator)
		if !cached {
			continue
		}
		copied := m.copyOf(below)
		err := copyOnce(copied, func(to string) error { return copyModule(to, library) })
		if err := cmp.Or(err, m.replace(ctx, library.Path, copied)); err != nil {
			return fmt.Errorf("%w: copy %s out of the module cache: %w", ErrEnvironment, library.Path, err)
		}
		for _, name := range slices.Collect(maps.Keys(o.Files)) {
			if rest, ok := strings.CutPrefix(name, library.Dir+separator); ok {
				o.Files[filepath.Join(copied, rest)] = o.Files[name]
				delete(o.Files, name)
			}
		}
	}
	return nil
}

// keepCopies makes the copies of modules outlive m, so that the go command compiles them only once.
func (m *Module) keepCopies(ctx context.Context) {
	if dir, err := m.run(ctx, "env", "GOCACHE"); err == nil {
		m.cache = filepath.Join(dir, "xidlab")
	}
}

// copyOf returns the folder for the copy of a module, given its path below the module cache.
func (m *Module) copyOf(below string) string {
	return filepath.Join(cmp.Or(m.cache, m.temp), "modules", strings.ReplaceAll(below, "@", "-"))
}

// copyOnce keeps an earlier copy. A copy gets its name only when it is whole, because other builds may share it.
func copyOnce(to string, write func(folder string) error) error {
	partial := to + "-" + rand.Text()
	defer os.RemoveAll(partial)
	if isDir(to) {
		return nil
	} else if err := write(partial); err != nil {
		return err
	} else if err := os.Rename(partial, to); !isDir(to) {
		return err
	}
	return nil
}

// copyModule leaves out test data, and adds the go.mod that an old module lacks.
func copyModule(to string, library *packages.Module) error {
	copyFile := func(name, from string) error {
		data, err := os.ReadFile(from)
		return cmp.Or(err, os.WriteFile(filepath.Join(to, name), data, 0o666))
	}
	err := fs.WalkDir(os.DirFS(library.Dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case !d.IsDir():
			return copyFile(name, filepath.Join(library.Dir, name))
		case d.Name() == "testdata":
			return fs.SkipDir
		}
		return os.MkdirAll(filepath.Join(to, name), 0o777)
	})
	return cmp.Or(err, copyFile("go.mod", library.GoMod))
}

// replace switches to a copy of go.mod or go.work in which a folder replaces a module.
func (m *Module) replace(ctx context.Context, module, folder string) error {
	if m.inWorkspace() {
		return m.replaceInWorkspace(module, folder)
	}
	if err := m.copyModFile(); err != nil {
		return err
	}
	_, err := m.run(ctx, "mod", "edit", "-replace="+module+"="+folder, filepath.Join(m.temp, "go.mod"))
	return err
}

func (m *Module) replaceInWorkspace(module, folder string) error {
	data, err := os.ReadFile(m.goWork)
	if err != nil {
		return err
	}
	old, err := modfile.ParseWork(m.goWork, data, nil)
	if err != nil {
		return err
	}
	absolute := func(path string) string {
		if modfile.IsDirectoryPath(path) && !filepath.IsAbs(path) {
			return filepath.Join(filepath.Dir(m.goWork), path)
		}
		return path
	}
	text := fmt.Sprintf("go %s\nreplace %s => %q\n", cmp.Or(old.Go, &modfile.Go{Version: "1.27.0"}).Version, module, folder)
	for _, use := range old.Use {
		dir := use.Path
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(m.goWork), dir)
		}
		text += fmt.Sprintf("use %q\n", dir)
	}
	for _, r := range old.Replace {
		if r.Old.Path != module {
			text += fmt.Sprintf("replace %s %s => %q %s\n", r.Old.Path, r.Old.Version, absolute(r.New.Path), r.New.Version)
		}
	}
	work := filepath.Join(m.temp, "go.work")
	m.env = append(slices.Clip(m.env), "GOWORK="+work)
	sums, _ := os.ReadFile(m.goWork + ".sum") // it may be absent
	m.goWork = work
	return errors.Join(os.WriteFile(work, []byte(text), 0o666), os.WriteFile(work+".sum", sums, 0o666))
}
