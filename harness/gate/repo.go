package gate

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/internal/gotool"
)

// An EnvironmentError reports that this machine lacks something that the gate needs, or does not
// permit an action.
type EnvironmentError struct{ Err error }

func (e *EnvironmentError) Error() string { return e.Err.Error() }
func (e *EnvironmentError) Unwrap() error { return e.Err }

// A repo is the working tree that is judged.
type repo struct {
	top string // of the working tree
	dir string // of git, where it keeps what belongs to this working tree
	at  string // the folder we are in, relative to top
}

// findRepo finds the repository of the folder.
func findRepo(ctx context.Context, dir string) (*repo, error) {
	if _, err := exec.LookPath("git"); err != nil {
		return nil, &EnvironmentError{errors.New("git is needed to check out the base, but was not found: install it")}
	}
	top, err := git(ctx, dir, "rev-parse", "--show-toplevel")
	if err != nil && strings.Contains(err.Error(), "dubious ownership") {
		return nil, fmt.Errorf("%w; if you trust it, add it to git's safe.directory", err)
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
	return &repo{top: top, dir: own, at: filepath.FromSlash(at)}, nil
}

// base returns the commit where HEAD and ref part.
func (r *repo) base(ctx context.Context, ref string) (string, error) {
	if _, err := git(ctx, r.top, "rev-parse", "--verify", "--quiet", "--end-of-options", ref+"^{commit}"); err != nil {
		if !strings.Contains(err.Error(), ": exit status ") { // git gave a reason
			return "", fmt.Errorf("cannot read the commit %q: %w", ref, err)
		}
		hint := ""
		if r.shallow(ctx) {
			hint = "; this clone is shallow: fetch more of the history (actions/checkout: fetch-depth: 0)"
		}
		return "", fmt.Errorf("there is no commit %q: git branch -a lists the branches%s", ref, hint)
	}
	commit, err := git(ctx, r.top, "merge-base", ref, "HEAD")
	if err != nil && !strings.HasSuffix(err.Error(), "exit status 1") { // git gave a reason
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

func (r *repo) shallow(ctx context.Context) bool {
	out, _ := git(ctx, r.top, "rev-parse", "--is-shallow-repository")
	return out == "true"
}

// dirty returns how many files differ from HEAD, or are not in it.
func (r *repo) dirty(ctx context.Context) (int, error) {
	out, err := git(ctx, r.top, "status", "--porcelain")
	if err != nil || out == "" {
		return 0, err
	}
	return strings.Count(out, "\n") + 1, nil
}

const withoutHooks = "GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=core.hooksPath GIT_CONFIG_VALUE_0=/dev/null"

// checkOut makes dir a working tree of the commit, and same in it (folders below
// top) what they are in the tree that is judged, untracked files included.
func (r *repo) checkOut(ctx context.Context, dir, commit string, same []string) error {
	if err := r.remove(ctx, dir); err != nil {
		return err
	}
	if _, err := git(ctx, r.top, "worktree", "add", "--quiet", "--force", "--detach", dir, commit); err != nil {
		// Git removes a checkout that failed, and keeps one whose hook failed.
		if ctx.Err() == nil && exists(filepath.Join(dir, ".git")) {
			err = fmt.Errorf("the post-checkout hook failed: %w; fix the hook, or disable hooks with %s", err, withoutHooks)
		}
		return &EnvironmentError{fmt.Errorf("cannot check the base out: %w", err)}
	}
	for _, folder := range same {
		if err := r.copyFolder(ctx, dir, folder); err != nil {
			return fmt.Errorf("cannot copy %s from the working tree to the base: %w", folder, err)
		}
	}
	return nil
}

// remove removes a working tree that checkOut made, or what was left of it. (It does
// not prune: other working trees may be on a disk that is not there now.)
func (r *repo) remove(ctx context.Context, dir string) error {
	// Git refuses what it does not know as a working tree; that is removed all the same.
	_, _ = git(ctx, r.top, "worktree", "remove", "--force", "--force", dir)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err := os.RemoveAll(dir); err != nil {
		return &EnvironmentError{err}
	}
	return nil
}

func (r *repo) copyFolder(ctx context.Context, dir, folder string) error {
	out, err := git(ctx, r.top, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", folder)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(dir, folder)); err != nil || out == "" { // the working tree may lack it
		return err
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(out, "\x00"), "\x00") {
		data, err := os.ReadFile(filepath.Join(r.top, name))
		if errors.Is(err, os.ErrNotExist) {
			continue // deleted, and not yet in a commit
		}
		if err != nil {
			return err
		}
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(to, data, 0o666); err != nil {
			return err
		}
	}
	return nil
}

// git runs git in the folder and returns what it says, without the last newline.
func git(ctx context.Context, dir string, args ...string) (string, error) {
	// In a hook git names the index of the commit that is being made: what is checked out
	// elsewhere would be written into it. And it may name its folder: then it would take
	// any folder that we are in for the top of the working tree.
	env := slices.DeleteFunc(os.Environ(), func(s string) bool {
		return strings.HasPrefix(s, "GIT_INDEX_FILE=") || strings.HasPrefix(s, "GIT_DIR=") && os.Getenv("GIT_WORK_TREE") == ""
	})
	return runGit(ctx, dir, env, args)
}

// otherGit is git for a repository other than the user's, whichever one the environment
// selects. It asks for no password.
func otherGit(ctx context.Context, dir string, args ...string) (string, error) {
	return runGit(ctx, dir, append(slices.DeleteFunc(os.Environ(), selectsRepository), "GIT_TERMINAL_PROMPT=0"), args)
}

func selectsRepository(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY", "GIT_CONFIG"}, name)
}

// pipeDelay limits the wait for output that a command's background children keep open.
const pipeDelay = 5 * time.Second

func runGit(ctx context.Context, dir string, env, args []string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, args...)...)
	cmd.Env = append(env, "GIT_OPTIONAL_LOCKS=0") // git status leaves the user's indexes alone
	cmd.WaitDelay = pipeDelay
	var out, log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &log
	apart(cmd)
	if err := cmd.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		return "", fmt.Errorf("git %s: %s", args[0], cmp.Or(gotool.FailureLine(log.String()), err.Error()))
	}
	return strings.TrimSuffix(out.String(), "\n"), nil
}
