package checkout

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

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
// selects. It asks for no password. A repository that it creates keeps its refs in plain files.
func otherGit(ctx context.Context, dir string, args ...string) (string, error) {
	return runGit(ctx, dir, append(slices.DeleteFunc(os.Environ(), selectsRepository), "GIT_TERMINAL_PROMPT=0", "GIT_DEFAULT_REF_FORMAT=files"), args)
}

func selectsRepository(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY", "GIT_CONFIG"}, name)
}

func runGit(ctx context.Context, dir string, env, args []string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, args...)...)
	cmd.Env = append(env, "GIT_OPTIONAL_LOCKS=0") // git status leaves the user's indexes alone
	cmd.WaitDelay = host.PipeDelay
	var out bytes.Buffer
	var log foreign.Buffer
	cmd.Stdout, cmd.Stderr = &out, &log
	if err := host.Run(cmd); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		err = fmt.Errorf("git %s: %w", args[0], err)
		if !log.Text().Empty() {
			err = fmt.Errorf("%w, and the log has its output", err)
		}
		return "", &foreign.Error{Err: err, Heading: "git " + args[0] + " printed", Printed: log.Text()}
	}
	return strings.TrimSuffix(out.String(), "\n"), nil
}

// saidNo reports whether git has answered a question with its exit code alone, as opposed to failing.
func saidNo(err error) bool {
	_, exited := errors.AsType[*exec.ExitError](err)
	return exited && foreign.Of(err).Empty()
}
