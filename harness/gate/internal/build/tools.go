package build

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/gotool"
)

// goBin returns the side's GOBIN, where a set-up command installs its tools.
func (t *Tree) goBin() string { return filepath.Join(t.scratch, "tools") }

// usersGoBin returns the folder in which go install puts tools outside the gate.
func (t *Tree) usersGoBin() string {
	first, _, _ := strings.Cut(t.goEnv.GOPATH, string(filepath.ListSeparator))
	return cmp.Or(t.goEnv.GOBIN, filepath.Join(first, "bin"))
}

var defaultGoBin = regexp.MustCompile(`(GOPATH[)}"']*|(~|HOME[)}"']*)/go)/bin`)

// namesUsersGoBin reports whether a set-up command, or a file of the repository such as a Makefile,
// names that folder. The command must then install its tools there, or it would run none or old ones.
func (t *Tree) namesUsersGoBin(ctx context.Context, command string, repo *checkout.Repo) bool {
	return defaultGoBin.MatchString(command) || strings.Contains(command, t.usersGoBin()) || repo != nil && repo.Mentions(ctx, defaultGoBin.String())
}

// tools returns when each file in a folder was last written.
func tools(dir string) map[string]time.Time {
	found := map[string]time.Time{}
	entries, _ := os.ReadDir(dir) // a missing folder has none
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() {
			found[entry.Name()] = info.ModTime()
		}
	}
	return found
}

// adoptTools copies the tools that a set-up command has written to the user's GOBIN into the side's.
// before lists the user's tools before the command. go install also touches a tool that is up to date.
func (t *Tree) adoptTools(before map[string]time.Time) error {
	for name, written := range tools(t.usersGoBin()) {
		if written.Equal(before[name]) {
			continue
		}
		if err := copyBinary(filepath.Join(t.usersGoBin(), name), filepath.Join(t.goBin(), name)); err != nil {
			return &host.Error{Err: err}
		}
	}
	return nil
}

func copyBinary(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o777)
}

// Wrapper returns the command of -exec in GOFLAGS, through which go test runs a test binary. It looks
// the program up on the side's PATH.
func (t *Tree) Wrapper() []string {
	command := gotool.ParseFlags(t.flags.Last("exec"))
	if len(command) == 0 || filepath.Base(command[0]) != command[0] {
		return command
	}
	for _, folder := range t.searchPath(t.usersEnviron()) {
		if file, err := exec.LookPath(filepath.Join(folder, command[0])); err == nil {
			return append([]string{file}, command[1:]...)
		}
	}
	return command
}
