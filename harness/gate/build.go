package gate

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
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"

	"xidlab/internal/gotool"
)

// A tree is the sources of a side, and how the go tool is run on them.
type tree struct {
	name string   // for errors: "the working tree", "the base 1a2b3c4"
	hint string   // what to do if it does not build
	dir  string   // where patterns are relative to
	env  []string // beside ours

	goEnv        goEnv
	flags        gotool.Flags      // GOFLAGS of this side
	overlay      map[string]string // the replacements of -overlay, by absolute path
	overlayFlags gotool.Flags      // override the -overlay in flags, for Options.Tests
	fixedLayout  bool              // the linker has no -randlayout
	checkout     *checkout         // nil for the working tree
	folders      map[string]string // of the linked packages outside the standard library, by import path
}

// goEnv holds settings from go env, so it includes those of go env -w.
type goEnv struct{ GOVERSION, GOWORK, GOMOD, GOFLAGS, GOMODCACHE string }

// workingTree returns the tree that is judged, and the file of its workspace: "" if
// it has none, "off" if it is to have none.
func workingTree(ctx context.Context, dir string) (b *tree, workspace string, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, "", &EnvironmentError{err}
	}
	b = &tree{name: "the working tree", dir: dir}
	out, err := b.goTool(ctx, "env", "-json", "GOVERSION", "GOWORK", "GOMOD", "GOFLAGS", "GOMODCACHE")
	if err != nil {
		if errors.Is(err, exec.ErrNotFound) {
			return nil, "", &EnvironmentError{errors.New("the go command is needed to build both sides, but was not found: install it")}
		}
		return nil, "", err
	}
	if err := json.Unmarshal([]byte(out), &b.goEnv); err != nil {
		return nil, "", &EnvironmentError{fmt.Errorf("cannot read the output of go env: %w", err)}
	}
	release, _, _ := strings.Cut(b.goEnv.GOVERSION, " ")
	if release == "" || version.IsValid(release) && version.Compare(release, "go1.20") < 0 {
		return nil, "", &EnvironmentError{fmt.Errorf("%s is too old for the gate: put Go 1.20 or later first in PATH", cmp.Or(release, "this go"))}
	}
	b.env = []string{"GOTOOLCHAIN=" + toolchain(b.goEnv.GOVERSION)}
	b.flags = gotool.ParseFlags(b.goEnv.GOFLAGS)
	return b, b.goEnv.GOWORK, nil
}

// probeLinker sets fixedLayout.
func (t *tree) probeLinker(ctx context.Context) error {
	_, err := t.goTool(ctx, "tool", "link", "-randlayout=1", "-V")
	if err != nil && strings.Contains(err.Error(), "not defined: -randlayout") {
		t.fixedLayout = true
		return nil
	}
	return err
}

// baseWorkspace returns GOWORK of the base, if that of the working tree is
// workspace. Go would look for one in all parents of the base, which has those that
// its own sources have, and no others.
func baseWorkspace(workspace, top, dir, baseTop, baseDir string) (string, error) {
	if workspace == "off" {
		return "off", nil
	}
	if workspace != "" {
		at, err := filepath.Rel(resolved(top), resolved(workspace))
		if err != nil || !filepath.IsLocal(at) {
			return "", fmt.Errorf("the workspace %s is outside the repository, so it does not include the base: set GOWORK=off to build both sides without it", workspace)
		}
		if resolved(findUp("go.work", dir, top)) != resolved(workspace) { // it was asked for by name
			return filepath.Join(baseTop, at), nil
		}
	}
	return cmp.Or(findUp("go.work", baseDir, baseTop), "off"), nil
}

// findUp returns the named file that Go would find from dir upward to top, or "".
func findUp(name, dir, top string) string {
	for {
		if file := filepath.Join(dir, name); exists(file) {
			return file
		}
		if parent := filepath.Dir(dir); resolved(dir) == resolved(top) || parent == dir {
			return ""
		} else {
			dir = parent
		}
	}
}

// resolved is the path without symbolic links, if it is there.
func resolved(path string) string {
	if r, err := filepath.EvalSymlinks(path); err == nil {
		return r
	}
	return path
}

// toolchain names the toolchain of that version for GOTOOLCHAIN: "local" for one
// that is no release.
func toolchain(version string) string {
	if strings.ContainsAny(version, " -") || !strings.HasPrefix(version, "go") {
		return "local"
	}
	return version
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// environ is the environment of commands that run in the tree.
func (t *tree) environ() []string {
	env := append(append(os.Environ(), t.env...), "PWD="+t.dir)
	if flags := slices.Concat(t.flags, t.overlayFlags); len(flags) > 0 {
		env = append(env, "GOFLAGS="+flags.String())
	}
	if t.checkout != nil {
		env = slices.DeleteFunc(env, selectsRepository)
	}
	return env
}

// goTool runs the go tool in the tree and returns what it says.
func (t *tree) goTool(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = t.dir, t.environ()
	var out, log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &log
	apart(cmd)
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		if errors.Is(err, exec.ErrNotFound) {
			return "", err
		}
		return "", t.failure(log.String(), err)
	}
	return strings.TrimSpace(out.String()), nil
}

// failure turns the go tool's log into a one-line error.
func (t *tree) failure(log string, err error) error {
	if line := gotool.Refusal(log); line != "" {
		return &EnvironmentError{fmt.Errorf("cannot build %s here: %s", t.name, line)}
	}
	why, hint := gotool.Complaint(log, err), t.hint
	if hint == "" && t.checkout != nil && (missingPackage.MatchString(why) || missingCode.MatchString(why)) {
		hint = "; if it needs generated or git-ignored files, create them with -setup COMMAND"
	}
	if strings.Contains(why, "does not contain modules listed in go.work") {
		hint = "; at the root of a workspace, name its modules: -pkg " + t.workspacePatterns()
	}
	return fmt.Errorf("%s does not build: %s%s", t.name, why, hint)
}

// workspacePatterns returns a value of -pkg for all modules of the workspace.
func (t *tree) workspacePatterns() string {
	data, _ := os.ReadFile(t.goEnv.GOWORK) // the go tool has read it
	work, err := modfile.ParseWork(t.goEnv.GOWORK, data, nil)
	if err != nil {
		return "work"
	}
	var patterns []string
	for _, use := range work.Use {
		if dir, ok := below(t.dir, absoluteIn(filepath.Dir(t.goEnv.GOWORK), use.Path)); ok {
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

// build builds the test binary of the package. Debugging data and, unless the package
// needs them, paths are left out: they would tell the sides apart.
func (t *tree) build(ctx context.Context, pkg testPackage, layout uint64, to string) error {
	args := []string{"test", "-c", "-vet=off", "-buildvcs=false", "-o", to}
	if pkg.needsPaths {
		t = t.aliased()
	} else {
		args = append(args, "-trimpath")
	}
	link := "-s -w"
	if !t.fixedLayout {
		link += " -randlayout=" + strconv.FormatUint(layout, 10)
	}
	args = append(args, "-ldflags="+link)
	// Only the last -ldflags whose pattern matches applies, so each one carries ours.
	for _, value := range t.flags.Values("ldflags") {
		args = append(args, "-ldflags="+value+" "+link)
	}
	_, err := t.goTool(ctx, append(args, pkg.path)...)
	return err
}
