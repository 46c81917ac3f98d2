// Package checkout gives the base of a comparison a clone of its own, outside the working tree, and
// translates paths from the working tree to that clone.
package checkout

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/modfile"

	"xidlab/harness/gate/internal/host"
)

// A Base is the clone of the base commit.
type Base struct {
	Repo    *Repo
	Commit  string
	Top     string   // the top of the clone, without symbolic links
	Work    string   // the top of the working tree, as the go command spells it
	Dir     string   // the clone's counterpart of the folder in which the gate runs
	Scratch string   // an empty folder outside both trees, which Remove removes too
	Changed []string // the tracked files in which the working tree differs, and its untracked Go files and modules
	GoMods  []string // the clone's go.mod files
	Omitted []error  // why some submodules could not be checked out
	Notes   []string // other ways in which the clone is unlike the working tree

	// Settings are variables from go env -w. The caller sets them, to have their paths relocated.
	Settings []string

	site        string      // the folder that holds Top and Scratch
	modulePaths [][2]string // of each module that both sides have in one folder: the base's, then the working tree's
	ignored     []string    // see Ignored
	shared      []string    // see ShareIgnored
	created     []string    // the ignored files that the base has too, after Ignored
}

// CheckOut clones the commit. The gate runs in the absolute folder dir. The folders in same are
// copied from the working tree. The caller must hold the working tree's lock until it calls Remove.
func (r *Repo) CheckOut(ctx context.Context, dir, commit string, same []string) (_ *Base, err error) {
	c := &Base{Repo: r, Commit: commit, Work: r.Top}
	// The go command resolves ../lib lexically, also in a folder reached by a symbolic link.
	if work := filepath.Clean(strings.TrimSuffix(dir+string(filepath.Separator), r.at)); host.Resolved(work) == host.Resolved(r.Top) {
		c.Work = work
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Remove())
		}
	}()
	if err = c.claimSite(r.siteParents()); err == nil {
		err = r.clone(ctx, c.Top, commit)
	}
	if err == nil {
		err = c.completeRepository(ctx, ".", []string{r.GitDir, r.common})
	}
	if err == nil {
		c.Changed, err = r.files(ctx, "diff", "-z", "--name-only", "--no-renames", "--ignore-submodules=none", commit, "--")
	}
	if err == nil {
		var added []string
		added, err = r.files(ctx, "ls-files", "-z", "--others", "--exclude-standard", "*.go", "*/go.mod")
		c.Changed = append(c.Changed, added...)
	}
	if err != nil {
		return nil, &host.Error{Err: fmt.Errorf("cannot check the base out: %w", err)}
	}
	for _, folder := range same {
		if err := r.copyFolder(ctx, c.Top, folder); err != nil {
			return nil, fmt.Errorf("cannot copy %s from the working tree to the base: %w", folder, err)
		}
	}
	if !host.SameFileSystem(c.Top, r.Top) {
		c.Notes = append(c.Notes, "the base is on another file system than the working tree, so reading or writing its files may take a different time; set TMPDIR to a folder on the same one")
	}
	c.Dir = filepath.Join(c.Top, r.at)
	return c, nil
}

// completeRepository checks out the submodules of the repository in a folder of the base, relocates
// its symbolic links and finds its modules. gitDirs are the user's clones of that repository.
func (c *Base) completeRepository(ctx context.Context, folder string, gitDirs []string) error {
	entries, err := otherGit(ctx, filepath.Join(c.Top, folder), "ls-files", "--stage", "-z")
	if err != nil {
		return err
	}
	for entry := range strings.SplitSeq(entries, "\x00") {
		info, name, _ := strings.Cut(entry, "\t") // mode, object, stage
		at := filepath.Join(folder, name)
		switch {
		case strings.HasPrefix(info, "160000 "):
			err = c.addSubmodule(ctx, submodule{parent: folder, path: name, commit: strings.Fields(info)[1]}, gitDirs)
		case strings.HasPrefix(info, "120000 "):
			err = c.relocateLink(filepath.Join(c.Top, at))
		case isModuleFile(name):
			c.GoMods = append(c.GoMods, filepath.Join(c.Top, at))
			if a, b := modulePath(filepath.Join(c.Top, at)), modulePath(filepath.Join(c.Work, at)); a != "" && b != "" {
				c.modulePaths = append(c.modulePaths, [2]string{a, b})
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Modules returns the folders of the modules that the base has or the change adds, relative to the top.
func (c *Base) Modules() (folders []string) {
	for _, file := range c.GoMods {
		folder, _ := host.Below(c.Top, filepath.Dir(file))
		folders = append(folders, folder)
	}
	for _, name := range c.Changed {
		if isModuleFile(name) {
			folders = append(folders, filepath.Dir(name))
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

func isModuleFile(name string) bool {
	return filepath.Base(name) == "go.mod" && !strings.Contains("/"+name, "/testdata/")
}

// Untracked describes each file in the working tree that git does not track, ignored or not. It has only the name of a
// file that was written since began, such as the gate's own log.
func (c *Base) Untracked(ctx context.Context, began time.Time) (string, error) {
	const tick = 50 * time.Millisecond // the clock of a file system is coarse
	names, err := c.Repo.files(ctx, "ls-files", "-z", "--others")
	var list strings.Builder
	for _, name := range names {
		fmt.Fprintln(&list, name)
		info, err := os.Stat(filepath.Join(c.Repo.Top, name))
		if err == nil && info.ModTime().Before(began.Add(-tick)) {
			fmt.Fprintln(&list, info.Size(), info.ModTime().UnixNano())
		}
	}
	return list.String(), err
}

// LacksModule reports whether dir is a folder of the base with no module above or below it.
func (c *Base) LacksModule(dir string) bool {
	_, own := host.Below(c.Top, dir)
	return own && host.FindUp("go.mod", dir, c.Top) == "" && !slices.ContainsFunc(c.GoMods, func(file string) bool {
		_, ok := host.Below(dir, file)
		return ok
	})
}

// modulePath returns the path that a go.mod declares, or "" if there is none to read.
func modulePath(file string) string {
	data, _ := os.ReadFile(file)
	return modfile.ModulePath(data)
}

// BaseImport translates an import path or pattern of either side to the base's module paths.
func (c *Base) BaseImport(path string) string { return c.importPath(0, path) }

// WorkImport translates it to the working tree's module paths.
func (c *Base) WorkImport(path string) string { return c.importPath(1, path) }

func (c *Base) importPath(side int, path string) string {
	from, to := "", ""
	for _, spelling := range []int{side, 1 - side} { // the side's own modules win a tie
		for _, paths := range c.modulePaths {
			if module := paths[spelling]; len(module) > len(from) && strings.HasPrefix(path+"/", module+"/") {
				from, to = module, paths[side]
			}
		}
	}
	return to + path[len(from):]
}
