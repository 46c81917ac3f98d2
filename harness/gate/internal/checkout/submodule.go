package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/harness/gate/internal/host"
)

// A submodule is a commit that a repository of the base has at a path.
type submodule struct {
	parent       string // that repository's folder in the checkout
	path, commit string
}

const fetchTimeout = 10 * time.Minute

// addSubmodule checks a submodule out as an independent repository. Unlike git submodule
// update, it takes the commit from the user's clone if that has it.
func (c *Base) addSubmodule(ctx context.Context, s submodule, parentGitDirs []string) error {
	at := filepath.Join(s.parent, s.path)
	dir, own := filepath.Join(c.Top, at), filepath.Join(c.Work, at)
	if files, err := os.ReadDir(own); err == nil && len(files) == 0 || !host.Exists(dir) {
		return nil // the working tree does without it: it is not initialized, or the checkout is sparse
	}
	name, url := declaredSubmodule(ctx, filepath.Join(c.Top, s.parent), s.path)
	var clones []string
	if gitDir, err := otherGit(ctx, c.Top, "rev-parse", "--resolve-git-dir", filepath.Join(own, ".git")); err == nil {
		clones = append(clones, gitDir)
	}
	for _, parent := range parentGitDirs {
		if gitDir := filepath.Join(parent, "modules", name); filepath.IsLocal(name) && host.Exists(gitDir) && !slices.Contains(clones, gitDir) {
			clones = append(clones, gitDir)
		}
	}
	if len(clones) > 0 {
		configured, _ := otherGit(ctx, c.Top, "config", "--file", filepath.Join(clones[0], "config"), "remote.origin.url") // "" if unset
		url = cmp.Or(configured, url)
	}
	// A hook may have checked it out, with a .git file that now leads nowhere.
	err := os.RemoveAll(filepath.Join(dir, ".git"))
	if err == nil {
		err = cloneCommit(ctx, dir, s.commit, clones, url)
	}
	switch {
	case err == nil:
		return c.completeRepository(ctx, at, clones)
	case ctx.Err() != nil:
		return ctx.Err()
	case !host.Exists(own): // the change removed it, and the base may build without it
		c.Omitted = append(c.Omitted, fmt.Errorf("the base lacks its submodule %s (%w); run git submodule update --init once at the base commit", at, err))
		return nil
	}
	return fmt.Errorf("submodule %s: %w; fetch its commit %s into your clone of it (actions/checkout: submodules: recursive, fetch-depth: 0)", at, err, s.commit)
}

// declaredSubmodule returns the name and URL that .gitmodules in dir gives for a path.
// Both are empty if it has no such entry.
func declaredSubmodule(ctx context.Context, dir, path string) (name, url string) {
	entries, _ := otherGit(ctx, dir, "config", "--file", ".gitmodules", "-z", "--get-regexp", `^submodule\..*\.path$`)
	for entry := range strings.SplitSeq(entries, "\x00") {
		if key, ok := strings.CutSuffix(entry, ".path\n"+path); ok {
			name = strings.TrimPrefix(key, "submodule.")
			url, _ = otherGit(ctx, dir, "config", "--file", ".gitmodules", key+".url")
		}
	}
	if !strings.HasPrefix(url, "./") && !strings.HasPrefix(url, "../") {
		return name, url
	}
	origin, err := otherGit(ctx, dir, "config", "remote.origin.url")
	if err != nil {
		return name, ""
	}
	origin = strings.TrimSuffix(origin, "/") + "/"
	for url = strings.TrimPrefix(url, "./"); strings.HasPrefix(url, "../"); url = url[len("../"):] {
		origin = origin[:strings.LastIndexAny(strings.TrimSuffix(origin, "/"), "/:")+1]
	}
	return name, origin + url
}

// cloneCommit makes dir a checkout of one commit, from the first local clone that has it,
// or else from the URL.
func cloneCommit(ctx context.Context, dir, commit string, clones []string, url string) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	steps := [][]string{
		initArgs(commit),
		{"config", "core.hooksPath", os.DevNull},
		{"config", "protocol.version", "2"}, // serves commits that no branch names
	}
	if len(clones) == 0 { // as in git, .gitmodules alone may not name a local repository
		steps = append(steps, []string{"config", "protocol.file.allow", "never"})
	}
	var sources [][]string
	for _, clone := range clones { // its core.worktree may name a folder that is gone
		sources = append(sources, []string{"--upload-pack=git --work-tree=. upload-pack", clone})
	}
	if url != "" {
		steps = append(steps, []string{"config", "--", "remote.origin.url", url})
		sources = append(sources, []string{"origin"})
	}
	for _, args := range steps {
		if _, err := otherGit(ctx, dir, args...); err != nil {
			return err
		}
	}
	err := errors.New("it has neither a local clone nor a URL")
	for _, source := range sources {
		fetch := append([]string{"fetch", "--quiet", "--depth=1", "--no-tags", "--no-auto-gc", "--no-recurse-submodules"}, source...)
		if _, err = otherGit(ctx, dir, append(fetch, commit)...); err == nil {
			_, err = otherGit(ctx, dir, "checkout", "--quiet", "--force", "--no-recurse-submodules", "--detach", commit)
			break
		}
	}
	return err
}
