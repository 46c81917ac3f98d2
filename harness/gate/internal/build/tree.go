package build

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
	"xidlab/internal/gotool"
)

// A Tree is the sources of one side, and the settings with which they are built and run.
type Tree struct {
	Name string // for errors: "the working tree", "the base 1a2b3c4"
	Hint string // what to do if it does not build

	dir      string         // patterns are relative to it
	top      string         // of the side's repository, without symbolic links; "" in a self-test
	checkout *checkout.Base // nil for the working tree
	scratch  string         // the side's folder for tools, overlays and binaries

	usersEnviron func() []string // returns the environment that the user would have on this side
	goEnv        goEnv
	cgoSettings  []string          // of the working tree, as variables
	flags        gotool.Flags      // GOFLAGS of this side
	overlay      map[string]string // the replacements of -overlay, by absolute path
	overlayFlags gotool.Flags      // override the -overlay in flags, after addFiles
	fixedLayout  bool              // the linker has no -randlayout
	listCompiles bool              // go list -export runs the compiler, as it does before Go 1.28
	args         []string          // of the test binaries
	aligned      bool              // the linker has -funcalign
	folders      map[string]string // of the linked packages outside the standard library, by import path

	listed map[string]*listedPackage // the test binaries and all that they link, by import path
}

// goEnv holds settings from go env, so it includes those of go env -w.
type goEnv struct{ GOVERSION, GOROOT, GOWORK, GOMOD, GOFLAGS, GOMODCACHE, GOCACHE, GOPATH, GOBIN string }

// readGoEnv sets goEnv and flags of the working tree.
func (t *Tree) readGoEnv(ctx context.Context) error {
	t.goEnv, t.flags = goEnv{}, nil // the settings of an earlier call must not reach the go command
	cgo := strings.Fields("CC CXX CGO_CFLAGS CGO_CPPFLAGS CGO_CXXFLAGS CGO_FFLAGS CGO_LDFLAGS")
	out, err := t.goTool(ctx, append(strings.Fields("env -json GOVERSION GOROOT GOWORK GOMOD GOFLAGS GOMODCACHE GOCACHE GOPATH GOBIN"), cgo...)...)
	if errors.Is(err, exec.ErrNotFound) {
		return &host.Error{Err: errors.New("the go command is needed to build both sides, but was not found: install it")}
	}
	if err != nil {
		return err
	}
	var values map[string]string
	if err := cmp.Or(json.Unmarshal([]byte(out), &t.goEnv), json.Unmarshal([]byte(out), &values)); err != nil {
		return &host.Error{Err: fmt.Errorf("cannot read the output of go env: %w", err)}
	}
	release, _, _ := strings.Cut(t.goEnv.GOVERSION, " ")
	if release == "" || version.IsValid(release) && version.Compare(release, "go1.20") < 0 {
		return &host.Error{Err: fmt.Errorf("%s is too old for the gate: put Go 1.20 or later first in PATH", cmp.Or(release, "this go"))}
	}
	t.listCompiles = version.IsValid(release) && version.Compare(release, "go1.28") < 0
	t.flags, t.cgoSettings = gotool.ParseFlags(t.goEnv.GOFLAGS), nil
	for _, name := range cgo {
		t.cgoSettings = append(t.cgoSettings, name+"="+values[name])
	}
	return nil
}

// probeLinker sets aligned and fixedLayout. The linker names the first flag that it lacks, and
// -funcalign is the newer one.
func (t *Tree) probeLinker(ctx context.Context) error {
	_, err := t.goTool(ctx, "tool", "link", "-randlayout=1", alignFunctions, "-V")
	t.aligned = err == nil
	if !foreign.Of(err).Contains("not defined: -") {
		return err
	}
	t.fixedLayout = foreign.Of(err).Contains("not defined: -randlayout")
	return nil
}

// alignFunctions starts every function on a cache line. The position of a loop within its cache
// lines then does not depend on the other functions.
const alignFunctions = "-funcalign=64"

// LayoutMatters reports whether the linker can shuffle functions. Their order matters even if they are aligned.
func (t *Tree) LayoutMatters() bool { return !t.fixedLayout }

// baseWorkspace returns GOWORK of the base, if that of the working tree is
// workspace. Go would look for one in all parents of the base, which has those that
// its own sources have, and no others.
func baseWorkspace(workspace, top, dir, baseTop, baseDir string) (string, error) {
	if workspace == "off" {
		return "off", nil
	}
	if workspace != "" {
		at, err := filepath.Rel(host.Resolved(top), host.Resolved(workspace))
		if err != nil || !filepath.IsLocal(at) {
			return "", fmt.Errorf("the workspace %s is outside the repository, so it does not include the base: set GOWORK=off to build both sides without it", workspace)
		}
		if host.Resolved(host.FindUp("go.work", dir, top)) != host.Resolved(workspace) { // it was asked for by name
			return filepath.Join(baseTop, at), nil
		}
	}
	return cmp.Or(host.FindUp("go.work", baseDir, baseTop), "off"), nil
}

// toolchain names the toolchain of that version for GOTOOLCHAIN: "local" for one
// that is no release.
func toolchain(version string) string {
	if strings.ContainsAny(version, " -") || !strings.HasPrefix(version, "go") {
		return "local"
	}
	return version
}

func (t *Tree) goCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = t.dir, t.buildEnviron(t.usersEnviron())
	return cmd
}

// goTool runs the go tool in the tree and returns what it says.
func (t *Tree) goTool(ctx context.Context, args ...string) (string, error) {
	cmd := t.goCommand(ctx, args...)
	var out bytes.Buffer
	var log foreign.Buffer
	cmd.Stdout, cmd.Stderr = &out, &log
	if err := host.Run(cmd); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		if errors.Is(err, exec.ErrNotFound) {
			return "", err
		}
		if log.Text().Empty() {
			return "", t.unbuilt(err)
		}
		return "", t.failure(log.Text())
	}
	return strings.TrimSpace(out.String()), nil
}

// failure returns the error of a go command that has printed its reason.
func (t *Tree) failure(printed foreign.Text) error {
	failure := &foreign.Error{Heading: "the go command in " + t.Name + " printed", Printed: printed}
	if why := gotool.Refusal(printed); why != "" {
		failure.Err = &host.Error{Err: fmt.Errorf("cannot build %s here: %s", t.Name, why)}
		return failure
	}
	hint := t.Hint
	lacksFiles := printed.Matches(missingPackage) || printed.Matches(missingCode) || printed.Contains("inconsistent vendoring")
	if hint == "" && t.checkout != nil && lacksFiles {
		hint = "; if it needs generated or git-ignored files, create them with -setup COMMAND"
	}
	if printed.Contains("does not contain modules listed in go.work") {
		hint = "; at the root of a workspace, name its modules: -pkg " + t.workspacePatterns()
	}
	failure.Err = fmt.Errorf("%s does not build: the log has the go command's errors%s", t.Name, hint)
	return failure
}

// unbuilt returns the error of a build whose cause the gate has found itself.
func (t *Tree) unbuilt(cause error) error {
	return fmt.Errorf("%s does not build: %w%s", t.Name, cause, t.Hint)
}

// workspacePatterns returns a value of -pkg for all modules of the workspace.
func (t *Tree) workspacePatterns() string {
	data, _ := os.ReadFile(t.goEnv.GOWORK) // the go tool has read it
	work, err := modfile.ParseWork(t.goEnv.GOWORK, data, nil)
	if err != nil {
		return "work"
	}
	var patterns []string
	for _, use := range work.Use {
		if dir, ok := host.Below(t.dir, host.AbsoluteIn(filepath.Dir(t.goEnv.GOWORK), use.Path)); ok {
			patterns = append(patterns, "./"+filepath.ToSlash(dir)+"/...")
		}
	}
	return cmp.Or(strings.Join(patterns, ","), "work")
}

var (
	missingPackage = regexp.MustCompile(`no Go files|build constraints exclude all|no required module provides|cannot find module providing` +
		`|is not in (std|GOROOT)|does not contain package`)
	missingCode = regexp.MustCompile(`(?i)undefined|missing method|no matching files|no embeddable files|no such file|does not exist`)
)

// InRepository returns the slash-separated name of a file or folder from the top of the side's
// repository, or "" if it is not the repository's own.
func (t *Tree) InRepository(file string) string {
	name, ok := t.own(file)
	if name = filepath.ToSlash(name); !ok || strings.HasPrefix(name, ".git/") || strings.Contains("/"+name, "/vendor/") {
		return ""
	}
	return name
}

// own is like InRepository, but includes vendored files. CI systems often keep the module cache in
// the working tree.
func (t *Tree) own(file string) (name string, ok bool) {
	if _, cached := host.Below(t.goEnv.GOMODCACHE, file); cached || t.top == "" || !filepath.IsAbs(file) {
		return "", false
	}
	return host.Below(t.top, host.Resolved(file))
}

var moduleVersion = regexp.MustCompile(`@[^/]*`)

// Locate is InRepository for a file name in a binary, which may have been built with -trimpath.
func (t *Tree) Locate(file string) string {
	if dir, ok := t.folders[moduleVersion.ReplaceAllString(path.Dir(file), "")]; ok {
		file = filepath.Join(dir, path.Base(file))
	}
	return t.InRepository(file)
}
