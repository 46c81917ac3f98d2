package build

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"xidlab/internal/gotool"
)

// searchPath returns the side's GOBIN, the further folders, and those of PATH in env.
func (t *Tree) searchPath(env []string, folders ...string) []string {
	folders = append([]string{t.goBin()}, folders...)
	for _, variable := range env {
		if name, value, _ := strings.Cut(variable, "="); name == "PATH" || name == "Path" && runtime.GOOS == "windows" {
			folders = append(folders, filepath.SplitList(value)...)
		}
	}
	return folders
}

// withPaths adds PWD and the searchPath to env.
func (t *Tree) withPaths(env []string, dir string, folders ...string) []string {
	return append(env, "PWD="+dir, "PATH="+strings.Join(t.searchPath(env, folders...), string(filepath.ListSeparator)))
}

// buildEnviron adds the settings of the go command and of the set-up command to env.
func (t *Tree) buildEnviron(env []string) []string {
	env = t.withPaths(env, t.dir)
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
	env := append(t.withPaths(t.usersEnviron(), dir, filepath.Join(t.goEnv.GOROOT, "bin")), "GOBIN="+t.goBin())
	if !t.flags.TrimsPaths() { // only the gate's own -trimpath has removed GOROOT from the binary
		env = append(env, "GOROOT="+t.goEnv.GOROOT)
	}
	// A benchmark may run the go command, which must find the base's workspace and files.
	if filepath.IsAbs(os.Getenv("GOWORK")) {
		env = append(env, "GOWORK="+t.goEnv.GOWORK)
	}
	if user := len(gotool.ParseFlags(t.goEnv.GOFLAGS)); user > 0 { // Config.Tags follows the user's flags
		env = append(env, "GOFLAGS="+t.flags[:user].String())
	}
	return env
}

// TestArgs returns the test flags of GOFLAGS and [Config.TestArgs], with this side's paths.
func (t *Tree) TestArgs() []string { return t.args }
