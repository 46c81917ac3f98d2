package checkout

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/host"
)

// Ignored lists the files of the working tree that git ignores and the base lacks.
func (c *Base) Ignored(ctx context.Context) ([]string, error) {
	if c.ignored != nil {
		return c.ignored, nil
	}
	names, err := c.Repo.files(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard")
	c.ignored = []string{}
	for _, name := range names {
		if host.Exists(filepath.Join(c.Top, name)) {
			c.created = append(c.created, name)
		} else {
			c.ignored = append(c.ignored, name)
		}
	}
	return c.ignored, err
}

// ErrTooLarge reports that [Base.WithCopies] would have to copy too much.
var ErrTooLarge = errors.New("the files are too large to copy")

// WithCopies calls try while the base has copies of some files of the working tree that it lacks. They
// are not links, because the base's code might write to them.
func (c *Base) WithCopies(names []string, try func()) (err error) {
	created, err := c.copyIn(names)
	defer func() {
		for _, path := range created {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}()
	if err == nil {
		try()
	}
	return err
}

// copyIn makes such copies, and returns the files and folders that it has created.
func (c *Base) copyIn(names []string) (created []string, err error) {
	const mostBytes, leastSize = 512 << 20, 8 << 10
	room := int64(mostBytes)
	for _, name := range names {
		from, to := filepath.Join(c.Repo.Top, name), filepath.Join(c.Top, name)
		first := to // the first folder or file on its path that the base lacks
		for !host.Exists(filepath.Dir(first)) {
			first = filepath.Dir(first)
		}
		if _, err := os.Lstat(first); err == nil || !c.Owns(first) { // never write over an entry, or through a link
			continue
		}
		info, err := os.Stat(from)
		if err != nil { // a dangling link
			continue
		}
		if room -= max(info.Size(), leastSize); room < 0 || info.IsDir() { // a link or a nested repository of unknown size
			return created, ErrTooLarge
		}
		if !info.Mode().IsRegular() {
			continue
		}
		created = append(created, first)
		if err := errors.Join(copyFile(from, to), os.Chmod(to, info.Mode()|0o200)); err != nil {
			return created, &host.Error{Err: err}
		}
	}
	return created, nil
}

// CopyMissed copies the git-ignored files that a failed set-up command has missed, and reports whether
// there were any. They are those at or below a path that its output names. If the path is within a
// variable's folder, that whole folder is copied.
func (c *Base) CopyMissed(ctx context.Context, output string) (bool, error) {
	missed := c.pathsIn(strings.ReplaceAll(output, c.Top, c.Work))
	for _, at := range c.pathsIn(strings.Join(c.variables(), "\n")) {
		if slices.ContainsFunc(missed, func(path string) bool { return within(path, at) }) {
			missed = append(missed, at)
		}
	}
	ignored, err := c.Ignored(ctx)
	if c.ignored, c.created = nil, nil; err != nil { // the command will create further files
		return false, err
	}
	created, err := c.copyIn(slices.DeleteFunc(ignored, func(name string) bool { return !within(name, missed...) }))
	if errors.Is(err, ErrTooLarge) { // the command's own failure has the remedy
		return false, nil
	}
	return len(created) > 0, err
}

// pathsIn returns the working tree's paths in a text, without the gate's folder and those above it.
func (c *Base) pathsIn(text string) (paths []string) {
	c.replacePaths(text, func(at string) bool {
		if !within(c.Dir, filepath.Join(c.Top, at)) {
			paths = append(paths, at)
		}
		return false
	})
	return paths
}

func within(path string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		_, ok := host.Below(folder, path)
		return ok
	})
}

// MendLinks redirects each link that a set-up command has made to an absolute path which only the
// working tree has. It returns the names of those links.
func (c *Base) MendLinks(ctx context.Context) (mended []string, err error) {
	names, err := otherGit(ctx, c.Top, "ls-files", "-z", "--others")
	for name := range strings.SplitSeq(names, "\x00") {
		link := filepath.Join(c.Top, name)
		target, _ := os.Readlink(link) // any other file has no target
		if at, ok := host.Below(c.Top, target); ok && !host.Exists(target) && host.Exists(filepath.Join(c.Work, at)) {
			err = errors.Join(err, os.Remove(link), os.Symlink(filepath.Join(c.Work, at), link))
			mended = append(mended, name)
		}
	}
	return mended, err
}
