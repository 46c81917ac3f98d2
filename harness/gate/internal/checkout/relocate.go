package checkout

import (
	"os"
	"path/filepath"

	"xidlab/harness/gate/internal/host"
)

// Relocate translates a path that was written for the working tree's location and is
// relative to dir, a folder of the base. The result names the base's own copy of a file of
// the repository, and the original of any other file. A second translation changes nothing.
func (c *Base) Relocate(dir, path string) string {
	folder, _ := host.Below(c.Top, dir)
	if !filepath.IsAbs(path) && filepath.IsLocal(filepath.Join(folder, path)) {
		return path
	}
	target := host.AbsoluteIn(filepath.Join(c.Work, folder), path)
	if _, ok := host.Below(c.Top, target); ok {
		return path
	}
	// Follow links only until the path enters the repository: the base has its own from there.
	work := host.Resolved(c.Work)
	for i := 1; i <= len(target); i++ {
		if i < len(target) && target[i] != filepath.Separator {
			continue
		}
		if at, ok := host.Below(work, host.Resolved(target[:i])); ok {
			return filepath.Join(c.Top, at, target[i:])
		}
	}
	return target
}

func (c *Base) relocateLink(link string) error {
	target, err := os.Readlink(link)
	if err != nil {
		return nil // no link was checked out: a sparse checkout, or core.symlinks=false
	}
	// Unlike the go tool, the kernel resolves .. from the real folder.
	physical := Base{Top: c.Top, Work: host.Resolved(c.Work)}
	moved := physical.Relocate(filepath.Dir(link), target)
	if moved == target {
		return nil
	}
	if err := os.Remove(link); err != nil {
		return err
	}
	return os.Symlink(moved, link)
}

// Owns reports whether the directory entry of a file is in the base.
func (c *Base) Owns(file string) bool {
	_, ok := host.Below(c.Top, host.Resolved(filepath.Dir(file)))
	return ok
}

// Rewrite relocates the paths in a file, if the base has it. They are relative to dir.
func (c *Base) Rewrite(file, dir string, edit func(data []byte, relocate func(string) string) []byte) error {
	if !c.Owns(file) || !host.Exists(file) {
		return nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	changed := false
	data = edit(data, func(path string) string {
		moved := c.Relocate(dir, path)
		changed = changed || moved != path
		return moved
	})
	if !changed {
		return nil
	}
	if err := os.Remove(file); err != nil { // it may be a link to a file of the user's
		return err
	}
	return os.WriteFile(file, data, 0o666)
}
