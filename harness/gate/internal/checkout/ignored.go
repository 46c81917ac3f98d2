package checkout

import (
	"context"
	"errors"
	"os"
	"path/filepath"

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
	const mostBytes, leastSize = 512 << 20, 8 << 10
	var created []string
	defer func() {
		for _, path := range created {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}()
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
			return ErrTooLarge
		}
		if !info.Mode().IsRegular() {
			continue
		}
		created = append(created, first)
		if err := errors.Join(copyFile(from, to), os.Chmod(to, info.Mode()|0o200)); err != nil {
			return &host.Error{Err: err}
		}
	}
	try()
	return nil
}
