package build

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"xidlab/internal/gotool"
)

// goBin returns the side's GOBIN, where a set-up command installs its tools.
func (t *Tree) goBin() string { return filepath.Join(t.scratch, "tools") }

func everyVariable(string) bool { return true }

// setupVariable selects the variables that lead into the base for a set-up command. The others
// still name the working tree, from which the command may copy files.
func setupVariable(name string) bool { return name == "PATH" || strings.HasPrefix(name, "CGO_") }

// environ returns the user's environment on this side, for a process that runs in dir. The side's
// GOBIN comes first on PATH, and then the further folders.
func (t *Tree) environ(relocates func(name string) bool, dir string, folders ...string) []string {
	env := os.Environ()
	if t.checkout != nil {
		env, _ = t.checkout.Environ(relocates)
	}
	folders = append([]string{t.goBin()}, folders...)
	for _, variable := range env {
		if name, value, _ := strings.Cut(variable, "="); name == "PATH" || name == "Path" && runtime.GOOS == "windows" {
			folders = append(folders, filepath.SplitList(value)...)
		}
	}
	return append(env, "PWD="+dir, "GOBIN="+t.goBin(), "PATH="+strings.Join(folders, string(filepath.ListSeparator)))
}

// buildEnviron returns the environment of the go command and of the set-up command.
func (t *Tree) buildEnviron(relocates func(name string) bool) []string {
	env := t.environ(relocates, t.dir)
	if t.goEnv.GOVERSION != "" {
		env = append(env, "GOTOOLCHAIN="+toolchain(t.goEnv.GOVERSION))
	}
	if t.checkout != nil {
		env = append(env, "GOWORK="+t.goEnv.GOWORK)
	}
	if flags := slices.Concat(t.flags, t.overlayFlags); len(flags) > 0 {
		env = append(env, "GOFLAGS="+flags.String())
	}
	return env
}

// TestEnviron returns the environment that go test gives the test binary of the package in dir.
func (t *Tree) TestEnviron(dir string) []string {
	env := t.environ(everyVariable, dir, filepath.Join(t.goEnv.GOROOT, "bin"))
	if !t.flags.TrimsPaths() { // only the gate's own -trimpath has removed GOROOT from the binary
		env = append(env, "GOROOT="+t.goEnv.GOROOT)
	}
	// A benchmark may run the go command, which must find the base's workspace and files.
	if t.checkout != nil && filepath.IsAbs(os.Getenv("GOWORK")) {
		env = append(env, "GOWORK="+t.goEnv.GOWORK)
	}
	if user := len(gotool.ParseFlags(t.goEnv.GOFLAGS)); user > 0 { // Config.Tags follows the user's flags
		env = append(env, "GOFLAGS="+t.flags[:user].String())
	}
	return env
}

// Wrapper returns the command of -exec in GOFLAGS, through which go test runs a test binary.
func (t *Tree) Wrapper() []string { return gotool.ParseFlags(t.flags.Last("exec")) }
