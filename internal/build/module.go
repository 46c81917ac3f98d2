// Package build compiles an xbench that includes managers from the user's packages, or the
// model checker. It uses overlays, and writes nothing into the user's module.
package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/foreign"
	"xidlab/internal/gotool"

	// Generated code imports these, so go mod tidy and go mod vendor must keep them.
	_ "xidlab/sim/sync"
	_ "xidlab/sim/sync/atomic"
)

// ErrEnvironment marks errors that are caused by the machine and not by the user's source code.
var ErrEnvironment = errors.New("cannot build here")

const requireHint = "run go mod edit -require=xidlab@v0.0.0 -replace=xidlab=CLONE_OR_URL@VERSION -tool=xidlab/cmd/xbench, then go mod tidy"

// A Module runs the go command in a module that requires xidlab, or in xidlab itself.
type Module struct {
	Dir string // the go command's working directory

	goMod, goWork string
	goFlags       gotool.Flags // GOFLAGS, with our tags
	userTags      string
	modFlags      []string // see Complete
	env           []string // see leaveCache
	temp          string
	inUse         *os.File // see makeTemp
	cache         string   // keeps the copies of libraries, so that they are compiled only once; or ""
}

// Open returns the module that contains dir. Its builds use the given additional build tags and environment
// variables. The caller must close the module.
func Open(ctx context.Context, dir, tags string, variables ...string) (*Module, error) {
	m := &Module{Dir: dir, env: variables}
	out, err := m.run(ctx, "env", "GOMOD", "GOWORK", "GOFLAGS", "GOTMPDIR")
	if err != nil {
		return nil, err
	}
	env := strings.Split(out+"\n\n\n", "\n")
	m.goMod, m.goWork, m.goFlags = env[0], env[1], gotool.ParseFlags(env[2]).WithTags(tags)
	m.userTags = gotool.ParseFlags(env[2]).Last("tags")
	if m.goMod == "" || m.goMod == os.DevNull && !m.inWorkspace() {
		return nil, fmt.Errorf("%s is not in a Go module: create one with go mod init, and %s", dir, requireHint)
	}
	if m.goFlags.Last("overlay") != "" {
		return nil, errors.New("GOFLAGS has -overlay, which would conflict with the overlay of xbench: remove it")
	}
	if err := m.makeTemp(cmp.Or(env[3], os.TempDir())); err != nil {
		return nil, fmt.Errorf("%w: %w; set TMPDIR to a writable folder, and GOTMPDIR too if it is set", ErrEnvironment, err)
	}
	return m, nil
}

func (m *Module) inWorkspace() bool { return m.goWork != "" && m.goWork != "off" }

// Provides returns an error unless the module can load the given package of xidlab and its
// dependencies.
func (m *Module) Provides(ctx context.Context, pkg string) error {
	_, err := m.build(ctx, "list", "-deps", pkg)
	if err == nil || errors.Is(err, ErrEnvironment) || ctx.Err() != nil {
		return err
	}
	if foreign.Of(err).Contains("package " + pkg + " is not in std") {
		return fmt.Errorf("the module in %s does not require a current xidlab: %s", m.Dir, requireHint)
	}
	return fmt.Errorf("cannot load %s: %w; run go mod edit -tool=xidlab/cmd/xbench, then go mod tidy", pkg, err)
}

// Complete makes the dependencies of xbench available to the module. A module that imports only
// xidlab/core does not list these dependencies, so Complete adds them to a copy of its go.mod.
func (m *Module) Complete(ctx context.Context) error {
	err := m.Provides(ctx, "xidlab/cli")
	// -mod=mod would ignore a vendor folder, and any patches in it.
	if err == nil || m.inWorkspace() || isDir(filepath.Join(filepath.Dir(m.goMod), "vendor")) {
		return err
	}
	if err := m.copyModFile(); err != nil {
		return fmt.Errorf("%w: %w", ErrEnvironment, err)
	}
	if again := m.Provides(ctx, "xidlab/cli"); again == nil || errors.Is(again, ErrEnvironment) {
		return again
	}
	return err // it names the user's own files
}

// copyModFile switches to a copy of go.mod that the go command may change.
func (m *Module) copyModFile() error {
	if m.modFlags != nil {
		return nil
	}
	base := strings.TrimSuffix(cmp.Or(m.goFlags.Last("modfile"), m.goMod), ".mod")
	for _, ext := range []string{".mod", ".sum"} {
		data, _ := os.ReadFile(base + ext) // go.sum may be absent
		if err := os.WriteFile(filepath.Join(m.temp, "go"+ext), data, 0o666); err != nil {
			return err
		}
	}
	m.modFlags = []string{"-mod=mod", "-modfile=" + filepath.Join(m.temp, "go.mod")}
	return nil
}

func (m *Module) flags() []string {
	return append([]string{"-buildvcs=false", "-tags=" + m.goFlags.Last("tags")}, m.modFlags...)
}

// build runs a go command that takes build flags.
func (m *Module) build(ctx context.Context, verb string, args ...string) (string, error) {
	return m.run(ctx, slices.Concat([]string{verb}, m.flags(), args)...)
}

func (m *Module) run(ctx context.Context, args ...string) (string, error) {
	var log foreign.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = m.Dir, &log
	if cmd.Env = append(cmd.Environ(), m.env...); m.temp != "" { // an interrupted build leaves its work folder behind
		cmd.Env = append(cmd.Env, "GOTMPDIR="+m.temp)
	}
	out, err := cmd.Output()
	switch refusal := gotool.Refusal(log.Text()); {
	case err == nil:
		return strings.TrimSuffix(string(out), "\n"), nil
	case ctx.Err() != nil:
		return "", ctx.Err()
	case errors.Is(err, exec.ErrNotFound):
		return "", fmt.Errorf("%w: there is no go command; install Go and add it to PATH", ErrEnvironment)
	case refusal != "":
		err = fmt.Errorf("%w: %s", ErrEnvironment, refusal)
	case !log.Text().Empty():
		err = errGoFailed
	}
	return "", goError(err, log.Text())
}

var errGoFailed = errors.New("the log has the go command's errors")

// goError attaches what the go command has printed to err.
func goError(err error, printed foreign.Text) error {
	return &foreign.Error{Err: err, Heading: "the go command printed", Printed: printed}
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// moduleRoot returns the folder of the nearest go.mod at or above an absolute dir, or "".
func moduleRoot(dir string) string {
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		return dir
	}
	if parent := filepath.Dir(dir); parent != dir {
		return moduleRoot(parent)
	}
	return ""
}
