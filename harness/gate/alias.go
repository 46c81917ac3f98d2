package gate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// makeAlias gives the base a second path that is as long as the working tree's, and reports
// whether it has one. Code that formats its caller's path would otherwise cost more on one side.
//
// The link leads to the parent of the base, because filepath.Walk does not follow a link at
// its root. Its name is repeatable, so that a resumed run builds the same binaries.
func (c *checkout) makeAlias() bool {
	if c.alias != "" {
		return true
	}
	parent, name := filepath.Dir(c.top), filepath.Base(c.top)
	for _, dir := range []string{parent, filepath.Clean(os.TempDir())} {
		room := len(c.work) - len(dir) - len(name) - 2
		for try := 0; room > 0 && try < 16; try++ {
			hash := fmt.Sprintf("%x", xxhash.Sum64String(fmt.Sprint(try, c.top)))
			link := filepath.Join(dir, (hash + strings.Repeat("_", room))[:room])
			if target, _ := os.Readlink(link); target == parent {
				_ = os.Remove(link) // left by a killed run; if it stays, Symlink fails
			}
			if os.Symlink(parent, link) == nil {
				c.alias = filepath.Join(link, name)
				return true
			}
		}
	}
	return false
}

func (t *tree) hasAlias() bool { return t != nil && t.checkout != nil && t.checkout.alias != "" }

func (t *tree) removeAlias() error {
	if !t.hasAlias() {
		return nil
	}
	link := filepath.Dir(t.checkout.alias)
	t.checkout.alias = ""
	return remove(link)
}

// aliased returns the tree under its alias, if it has one.
func (t *tree) aliased() *tree {
	if !t.hasAlias() {
		return t
	}
	move := func(path string) string { return strings.Replace(path, t.checkout.top, t.checkout.alias, 1) }
	moved := *t
	moved.dir, moved.env = move(t.dir), append(slices.Clone(t.env), "GOWORK="+move(t.goEnv.GOWORK))
	return &moved
}
