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
	"strconv"
	"strings"
	"syscall"
)

// A tree is the sources of a side, and how the go tool is run on them.
type tree struct {
	name string   // for errors: "the working tree", "the base 1a2b3c4"
	hint string   // what to do if it does not build
	dir  string   // where patterns are relative to
	env  []string // beside ours
}

// workingTree returns the tree that is judged, and the file of its workspace: "" if
// it has none, "off" if it is to have none.
func workingTree(ctx context.Context, dir string) (b *tree, workspace string, err error) {
	b = &tree{name: "the working tree", dir: dir}
	version, err := b.goTool(ctx, "env", "GOVERSION", "GOWORK")
	if err != nil {
		if errors.Is(err, exec.ErrNotFound) {
			return nil, "", &EnvironmentError{errors.New("there is no go here, which both sides are built with: install it")}
		}
		return nil, "", err
	}
	goVersion, workspace, _ := strings.Cut(version, "\n")
	b.env = []string{"GOTOOLCHAIN=" + toolchain(goVersion)}
	return b, workspace, nil
}

// newTrees returns both sides, which share the toolchain that the working tree
// asks for. Each has the workspace that is in its own sources. dir and baseDir are
// the same folder below top and baseTop.
func newTrees(ctx context.Context, top, dir, baseName, baseTop, baseDir string) (a, b *tree, err error) {
	b, workspace, err := workingTree(ctx, dir)
	if err != nil {
		return nil, nil, err
	}
	work, err := baseWorkspace(workspace, top, dir, baseTop, baseDir)
	if err != nil {
		return nil, nil, err
	}
	a = &tree{name: baseName, dir: baseDir, env: append(slices.Clone(b.env), "GOWORK="+work)}
	return a, b, nil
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
			return "", fmt.Errorf("the workspace %s lies outside of the repository, so the base is not in it: set GOWORK=off to build both sides without it", workspace)
		}
		if resolved(findWorkspace(dir, top)) != resolved(workspace) { // it was asked for by name
			return filepath.Join(baseTop, at), nil
		}
	}
	return cmp.Or(findWorkspace(baseDir, baseTop), "off"), nil
}

// findWorkspace returns the file that Go would find from dir upward to top, or "".
func findWorkspace(dir, top string) string {
	for {
		if file := filepath.Join(dir, "go.work"); exists(file) {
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

// goTool runs the go tool in the tree and returns what it says.
func (t *tree) goTool(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = t.dir, append(os.Environ(), t.env...)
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
	if line := refusal(log); line != "" {
		return &EnvironmentError{fmt.Errorf("cannot build %s here: %s", t.name, line)}
	}
	return fmt.Errorf("%s does not build: %s%s", t.name, complaint(log, err), t.hint)
}

// refusal returns the line in which the go tool says that the system refuses it room or
// a file, or "": then it is the sources that are wrong.
func refusal(log string) string {
	for line := range strings.Lines(log) {
		line = strings.TrimSpace(line)
		for _, e := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES} {
			if strings.HasSuffix(line, ": "+e.Error()) {
				return line
			}
		}
	}
	return ""
}

// complaint returns the line of the go tool's that says what is wrong, with the next one
// if it ends in a colon: that is what to do.
func complaint(log string, err error) string {
	said := ""
	for line := range strings.Lines(log) {
		line = strings.TrimSpace(line)
		switch {
		case line == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "go: downloading"):
		case said != "":
			return said + " " + line
		case strings.HasSuffix(line, ":"):
			said = line
		default:
			return line
		}
	}
	return cmp.Or(said, err.Error())
}

// build builds the test binary of the package. Paths and debugging data, which
// would tell the sides apart, are left out.
func (t *tree) build(ctx context.Context, pkg testPackage, layout uint64, to string) error {
	_, err := t.goTool(ctx, "test", "-c", "-vet=off", "-trimpath", "-buildvcs=false",
		"-ldflags=-s -w -randlayout="+strconv.FormatUint(layout, 10), "-o", to, pkg.path)
	return err
}
