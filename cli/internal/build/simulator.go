package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"xidlab/cli/internal/instrument"
)

// SimulatorTag is the build tag to pass to [Open] when the module will build a simulator.
var SimulatorTag = instrument.Simulator.Tag()

// Simulator builds the program that runs the built-in variants and the designs on a simulated
// machine. uncharged maps the import path of a design to the packages it uses that could not be
// instrumented; their work takes no simulated time.
func (m *Module) Simulator(ctx context.Context, designs []Design) (exe string, uncharged map[string][]string, err error) {
	if err := m.leaveCache(ctx); err != nil {
		return "", nil, err
	}
	files, uncharged, err := instrument.Simulator.Overlay(ctx, m.Dir, m.env, m.flags(), importPaths(designs))
	if err != nil {
		return "", nil, err
	}
	exe, err = m.link(ctx, m.addMain(files, instrument.Simulator, designs, nil), files)
	if err != nil && !errors.Is(err, ErrEnvironment) {
		err = fmt.Errorf("the code does not compile with the simulator's instrumentation: %w; xbench run measures it unchanged", err)
	}
	return exe, uncharged, err
}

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
	source, copied := filepath.Dir(core), filepath.Join(m.temp, "xidlab")
	err = os.CopyFS(copied, os.DirFS(source))
	switch {
	case err != nil:
	case filepath.Dir(m.goMod) == source:
		m.Dir = copied
	case m.inWorkspace():
		err = m.replaceInWorkspace(copied)
	default:
		if err = m.copyModFile(); err == nil {
			_, err = m.run(ctx, "mod", "edit", "-replace=xidlab="+copied, filepath.Join(m.temp, "go.mod"))
		}
	}
	if err != nil {
		return fmt.Errorf("%w: copy xidlab out of the module cache: %w", ErrEnvironment, err)
	}
	return nil
}

// replaceInWorkspace switches to a copy of go.work in which a folder replaces xidlab.
func (m *Module) replaceInWorkspace(folder string) error {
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
	text := fmt.Sprintf("go %s\nreplace xidlab => %q\n", cmp.Or(old.Go, &modfile.Go{Version: "1.26.0"}).Version, folder)
	for _, use := range old.Use {
		dir := use.Path
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(m.goWork), dir)
		}
		text += fmt.Sprintf("use %q\n", dir)
	}
	for _, r := range old.Replace {
		if r.Old.Path != "xidlab" {
			text += fmt.Sprintf("replace %s %s => %q %s\n", r.Old.Path, r.Old.Version, absolute(r.New.Path), r.New.Version)
		}
	}
	work := filepath.Join(m.temp, "go.work")
	m.env = []string{"GOWORK=" + work}
	sums, _ := os.ReadFile(m.goWork + ".sum") // it may be absent
	return errors.Join(os.WriteFile(work, []byte(text), 0o666), os.WriteFile(work+".sum", sums, 0o666))
}
