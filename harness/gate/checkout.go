package gate

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// A checkout is the base's copy of the repository.
type checkout struct {
	top   string // without symbolic links
	work  string // the top of the working tree, as the go tool spells it
	alias string // a path of top that is as long as work, or ""

	goMods      []string    // its go.mod files
	modulePaths [][2]string // by side, of each module that both sides have in the same folder
	omitted     []string    // notes on submodules that could not be checked out
}

// newCheckout describes the checkout at top. The gate runs in dir.
func newCheckout(r *repo, dir, top string) *checkout {
	c := &checkout{top: resolved(top), work: r.top}
	// The go tool resolves ../lib lexically, also in a folder reached by a symbolic link.
	if work := filepath.Clean(strings.TrimSuffix(dir+string(filepath.Separator), r.at)); resolved(work) == resolved(r.top) {
		c.work = work
	}
	return c
}

// complete checks submodules out, relocates committed symbolic links and finds the modules.
func (c *checkout) complete(ctx context.Context, r *repo) error {
	common, err := git(ctx, r.top, "rev-parse", "--git-common-dir")
	if err != nil {
		return err
	}
	return c.completeRepository(ctx, ".", []string{r.dir, absoluteIn(r.top, common)})
}

// completeRepository completes the repository in a folder of the checkout. gitDirs are
// the user's clones of it.
func (c *checkout) completeRepository(ctx context.Context, folder string, gitDirs []string) error {
	entries, err := otherGit(ctx, filepath.Join(c.top, folder), "ls-files", "--stage", "-z")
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
			err = c.relocateLink(filepath.Join(c.top, at))
		case filepath.Base(name) == "go.mod" && !strings.Contains("/"+name, "/testdata/"):
			c.goMods = append(c.goMods, filepath.Join(c.top, at))
			if a, b := modulePath(filepath.Join(c.top, at)), modulePath(filepath.Join(c.work, at)); a != "" && b != "" {
				c.modulePaths = append(c.modulePaths, [2]string{A: a, B: b})
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// lacksModule reports whether dir is a folder of the base with no module above or below it.
func (c *checkout) lacksModule(dir string) bool {
	_, own := below(c.top, dir)
	return own && findUp("go.mod", dir, c.top) == "" && !slices.ContainsFunc(c.goMods, func(file string) bool {
		_, ok := below(dir, file)
		return ok
	})
}

// modulePath returns the path that a go.mod declares, or "" if there is none to read.
func modulePath(file string) string {
	data, _ := os.ReadFile(file)
	return modfile.ModulePath(data)
}

// importPath translates an import path or pattern of either side to the given side.
func (c *checkout) importPath(side Side, path string) string {
	from, to := "", ""
	for _, spelling := range []Side{side, 1 - side} { // the side's own modules win a tie
		for _, paths := range c.modulePaths {
			if module := paths[spelling]; len(module) > len(from) && strings.HasPrefix(path+"/", module+"/") {
				from, to = module, paths[side]
			}
		}
	}
	return to + path[len(from):]
}
