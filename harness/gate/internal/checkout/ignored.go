package checkout

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"xidlab/harness/gate/internal/host"
)

// Ignored lists the files of the working tree that git ignores and the base lacks.
func (c *Base) Ignored(ctx context.Context) (files []string, err error) {
	if c.ignored == nil {
		c.ignored, err = c.lacked(ctx)
	}
	return c.ignored, err
}

func (c *Base) lacked(ctx context.Context, flags ...string) ([]string, error) {
	names, err := c.Repo.files(ctx, append([]string{"ls-files", "-z", "--others", "--ignored", "--exclude-standard"}, flags...)...)
	return slices.DeleteFunc(names, func(name string) bool { return host.Exists(filepath.Join(c.Top, name)) }), err
}

// WithIgnored calls try while the base has symbolic links to the ignored files and folders that it
// lacks, and returns their names. It does not call try if there are none.
func (c *Base) WithIgnored(ctx context.Context, try func()) (linked []string, err error) {
	// A folder gets one link. If the base has it, its files get their own.
	folders, err := c.lacked(ctx, "--directory")
	if err != nil {
		return nil, err
	}
	files, err := c.Ignored(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Concat(folders, files) {
		if link := filepath.Join(c.Top, name); c.Owns(link) && os.Symlink(filepath.Join(c.Repo.Top, name), link) == nil {
			linked = append(linked, name)
		}
	}
	if len(linked) > 0 {
		try()
	}
	for _, name := range linked {
		err = errors.Join(err, os.RemoveAll(filepath.Join(c.Top, name)))
	}
	return linked, err
}
