package checkout

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
)

// A site is the temporary folder that holds the base. It has this file, whose content names the
// working tree that owns it, and the scratch folder.
const ownerFile, scratchFolder = "xbench-gate-owner", "xbench-gate-scratch"

// siteParents returns the folders in which a site may be made, best first. Those on the file system
// of the working tree come first, so that access to a file costs the same on both sides.
func (r *Repo) siteParents() []string {
	var near, far []string
	for _, dir := range []string{os.Getenv("GOTMPDIR"), os.TempDir(), "/tmp", "/var/tmp", filepath.Dir(r.Top)} {
		dir = host.Resolved(filepath.Clean(dir))
		contains := func(own string) bool {
			_, ok := host.Below(host.Resolved(own), dir)
			return ok
		}
		switch {
		case !filepath.IsAbs(dir) || slices.ContainsFunc([]string{r.Top, r.GitDir, r.common}, contains):
		case host.SameFileSystem(dir, r.Top):
			near = append(near, dir)
		default:
			far = append(far, dir)
		}
	}
	return append(near, far...)
}

// claimSite creates a site in the first parent that permits it, and sets Top and Scratch.
//
// The names are repeatable. A resumed run therefore builds the same binaries, and finds the site
// that a killed run has left. The site is always created anew, so no other user can have prepared it.
func (c *Base) claimSite(parents []string) error {
	const tries = 64
	for _, parent := range parents {
		length, rest := mirror(parent, c.Work)
		for try := range tries {
			name := fmt.Sprintf("%016x-xbench-gate", xxhash.Sum64String(fmt.Sprint(try, c.Repo.GitDir)))
			site := filepath.Join(parent, (name + strings.Repeat("_", length))[:length])
			owner := filepath.Join(site, ownerFile)
			if text, _ := os.ReadFile(owner); string(text) == c.Repo.GitDir {
				_ = removeSite(site) // if it stays, Mkdir fails
			}
			if err := os.Mkdir(site, 0o700); errors.Is(err, os.ErrExist) {
				continue
			} else if err != nil {
				break
			}
			c.site, c.Top, c.Scratch = site, filepath.Join(site, rest), filepath.Join(site, scratchFolder)
			if os.WriteFile(owner, []byte(c.Repo.GitDir), 0o700) == nil && host.MayExecute(owner) {
				return os.Mkdir(c.Scratch, 0o777)
			}
			if err := c.Remove(); err != nil {
				return err
			}
			break
		}
	}
	return errors.New("no temporary folder outside the repository can hold programs: set TMPDIR to one")
}

// mirror returns the length of a site's name and the path below it that make the base's path
// resemble the working tree's. It ends in the same names, because code may search its path for one.
// It is equally long if that is possible, and longer otherwise, because code may format its path.
func mirror(parent, work string) (length int, rest string) {
	const shortest, longest = 2, 255
	for i, c := range []byte(work) {
		if c != filepath.Separator {
			continue
		}
		if length, rest = i-len(filepath.Join(parent, "x"))+1, work[i+1:]; length >= shortest {
			break
		}
	}
	return min(max(length, shortest), longest), rest
}

// Remove removes the clone and the scratch folder. Further calls do nothing.
func (c *Base) Remove() error {
	site := c.site
	if c.site = ""; site == "" {
		return nil
	}
	if err := removeSite(site); err != nil {
		return &host.Error{Err: err}
	}
	return nil
}

// removeSite also removes read-only folders, such as those of a module cache. If it fails, the owner
// file stays, so that the next run tries again.
func removeSite(site string) error {
	text, _ := os.ReadFile(filepath.Join(site, ownerFile))
	if os.RemoveAll(site) == nil {
		return nil
	}
	if info, err := os.Lstat(site); err != nil || !info.IsDir() { // another user's link
		return err
	}
	root, err := os.OpenRoot(site) // no link leads out of a root
	if err != nil {
		return err
	}
	defer root.Close()
	_ = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = root.Chmod(name, 0o700) // RemoveAll reports what stays
		}
		return nil
	})
	if err = os.RemoveAll(site); err != nil {
		_ = root.WriteFile(ownerFile, text, 0o700)
	}
	return err
}
