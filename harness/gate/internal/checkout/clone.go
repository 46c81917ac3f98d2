package checkout

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"xidlab/harness/gate/internal/host"
)

const withoutHooks = "GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=core.hooksPath GIT_CONFIG_VALUE_0=/dev/null"

// clone makes dir a repository of its own, with the commit checked out.
//
// The files come from git worktree add, which applies the user's filters, hooks and sparse patterns,
// and fetches what a partial clone lacks. git clone does none of that. The linked working tree then
// gets its own .git folder, which borrows the user's objects.
func (r *Repo) clone(ctx context.Context, dir, commit string) error {
	if _, err := git(ctx, r.Top, "worktree", "add", "--quiet", "--force", "--force", "--detach", dir, commit); err != nil {
		// Git removes a checkout that failed, and keeps one whose hook failed.
		if ctx.Err() == nil && host.Exists(filepath.Join(dir, ".git")) {
			err = fmt.Errorf("the post-checkout hook failed: %w; fix the hook, or disable hooks with %s", err, withoutHooks)
		}
		return errors.Join(err, r.removeWorktree(context.WithoutCancel(ctx), dir))
	}
	linked, err := otherGit(context.WithoutCancel(ctx), dir, "rev-parse", "--absolute-git-dir")
	if err != nil {
		return err
	}
	if _, ok := host.Below(host.Resolved(filepath.Join(r.common, "worktrees")), host.Resolved(linked)); !ok {
		return fmt.Errorf("a hook replaced its .git: disable hooks with %s", withoutHooks)
	}
	err = errors.Join(r.initRepository(ctx, dir, linked, commit), os.RemoveAll(linked))
	_ = os.Remove(filepath.Dir(linked)) // it stays if the user has other working trees
	return err
}

// initRepository replaces the .git file of a linked working tree, which leads to the folder linked.
func (r *Repo) initRepository(ctx context.Context, dir, linked, commit string) error {
	own := filepath.Join(dir, ".git")
	refs, err := git(ctx, r.Top, "for-each-ref", "--format=%(objectname) %(refname)")
	if err != nil {
		return err
	}
	if err := os.Remove(own); err != nil {
		return err
	}
	if _, err := otherGit(ctx, dir, initArgs(commit)...); err != nil {
		return err
	}
	// The included settings have the remotes and filters. A change of settings stays in the base.
	for _, setting := range [][2]string{{"lfs.storage", filepath.Join(r.common, "lfs")}, {"include.path", filepath.Join(r.common, "config")}} {
		if _, err := otherGit(ctx, dir, "config", setting[0], setting[1]); err != nil {
			return err
		}
	}
	files := map[string]string{"HEAD": commit, "packed-refs": refs, "objects/info/alternates": filepath.Join(r.common, "objects")}
	for name, text := range files {
		if text == "" {
			continue
		}
		if err := os.WriteFile(filepath.Join(own, name), []byte(text+"\n"), 0o666); err != nil {
			return err
		}
	}
	indexes, _ := fs.Glob(os.DirFS(linked), "*index*") // the pattern is valid, and covers a split index
	for _, name := range indexes {
		if err := copyFile(filepath.Join(linked, name), filepath.Join(own, name)); err != nil {
			return err
		}
	}
	return copyFile(filepath.Join(r.common, "shallow"), filepath.Join(own, "shallow"))
}

// initArgs returns the command that creates an empty repository which can hold the commit.
func initArgs(commit string) []string {
	args := []string{"init", "--quiet", "--template="}
	if len(commit) == 64 {
		args = append(args, "--object-format=sha256")
	}
	return args
}

// copyFolder replaces a folder of the clone at dir with the working tree's, untracked files included.
func (r *Repo) copyFolder(ctx context.Context, dir, folder string) error {
	names, err := r.files(ctx, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", folder)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(dir, folder)); err != nil {
		return err
	}
	for _, name := range names {
		if err := copyFile(filepath.Join(r.Top, name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// copyFile copies a file if it exists.
func copyFile(from, to string) error {
	data, err := os.ReadFile(from)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o666)
}
