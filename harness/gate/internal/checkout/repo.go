package checkout

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

// A Repo is the user's repository, whose working tree is judged.
type Repo struct {
	Top    string // the top of the working tree
	GitDir string // where git keeps what belongs to this working tree
	common string // where it keeps what all working trees share
	at     string // the folder in which the gate runs, relative to Top
}

// Find returns the repository that contains the folder.
func Find(ctx context.Context, dir string) (*Repo, error) {
	if _, err := exec.LookPath("git"); err != nil {
		return nil, &host.Error{Err: errors.New("git is needed to check out the base, but was not found: install it")}
	}
	top, err := git(ctx, dir, "rev-parse", "--show-toplevel")
	if foreign.Of(err).Contains("dubious ownership") {
		return nil, fmt.Errorf("another user owns the repository (%w); if you trust it, add it to git's safe.directory", err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not in a git repository, so there is no base to compare with: %w", dir, err)
	}
	at, err := git(ctx, dir, "rev-parse", "--show-prefix")
	if err != nil {
		return nil, err
	}
	own, err := git(ctx, dir, "rev-parse", "--absolute-git-dir")
	if err != nil {
		return nil, err
	}
	common, err := git(ctx, top, "rev-parse", "--git-common-dir")
	if err != nil {
		return nil, err
	}
	return &Repo{Top: top, GitDir: own, common: host.AbsoluteIn(top, common), at: filepath.FromSlash(at)}, nil
}

// MergeBase returns the commit where HEAD and ref part.
func (r *Repo) MergeBase(ctx context.Context, ref string) (string, error) {
	if _, err := git(ctx, r.Top, "rev-parse", "--verify", "--quiet", "--end-of-options", ref+"^{commit}"); err != nil {
		if !saidNo(err) {
			return "", fmt.Errorf("cannot read the commit %q: %w", ref, err)
		}
		hint := ""
		if r.shallow(ctx) {
			hint = "; this clone is shallow: fetch more of the history (actions/checkout: fetch-depth: 0)"
		}
		return "", fmt.Errorf("there is no commit %q: git branch -a lists the branches%s", ref, hint)
	}
	commit, err := git(ctx, r.Top, "merge-base", ref, "HEAD")
	if err != nil && !saidNo(err) {
		return "", fmt.Errorf("cannot find the merge base of %s and HEAD: %w", ref, err)
	}
	if err != nil {
		hint := "their histories may be unrelated"
		if r.shallow(ctx) {
			hint = "this clone is shallow: fetch more of the history (actions/checkout: fetch-depth: 0)"
		}
		return "", fmt.Errorf("%s and HEAD have no commit in common: %s", ref, hint)
	}
	return commit, nil
}

func (r *Repo) shallow(ctx context.Context) bool {
	out, _ := git(ctx, r.Top, "rev-parse", "--is-shallow-repository")
	return out == "true"
}

// Status returns how many files are uncommitted, and whether the working tree equals the commit.
func (r *Repo) Status(ctx context.Context, commit string) (dirty int, equal bool, err error) {
	out, err := git(ctx, r.Top, "status", "--porcelain")
	if err != nil {
		return 0, false, err
	}
	if out != "" {
		return strings.Count(out, "\n") + 1, false, nil
	}
	head, err := git(ctx, r.Top, "rev-parse", "HEAD")
	return 0, head == commit, err
}

// Mentions reports whether a tracked text file matches an extended regular expression. Documents and
// hidden folders at the top do not count.
func (r *Repo) Mentions(ctx context.Context, pattern string) bool {
	_, err := git(ctx, r.Top, "grep", "-qIE", "-e", pattern, "--", ":!*.md", ":!.*")
	return err == nil
}

// files runs a git command that prints names with -z.
func (r *Repo) files(ctx context.Context, args ...string) ([]string, error) {
	out, err := git(ctx, r.Top, args...)
	return strings.FieldsFunc(out, func(c rune) bool { return c == 0 }), err
}

// removeWorktree removes a linked working tree, or what is left of it. It does not prune, because
// the user's other working trees may be on a disk that is not mounted.
func (r *Repo) removeWorktree(ctx context.Context, dir string) error {
	// Git refuses a folder that it does not know as a working tree. That is removed all the same.
	_, _ = git(ctx, r.Top, "worktree", "remove", "--force", "--force", dir)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err := os.RemoveAll(dir); err != nil {
		return &host.Error{Err: err}
	}
	return nil
}
