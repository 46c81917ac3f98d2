package build

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/cespare/xxhash/v2"

	"xidlab/internal/revision"
)

// Devel is the version of a build whose sources are unknown.
const Devel = "(devel)"

// Release names the newest release in CHANGELOG.md, and says whether these sources have changes beyond it.
// Go knows no release for a clone, so this is a constant. A test compares it with the changelog.
const Release = "0.10.0 with unreleased changes"

// SourceDir returns the folder of the xidlab sources from which this program was built, or "" if
// that folder no longer exists.
func SourceDir() string {
	_, file, _, _ := runtime.Caller(0)
	if _, err := os.Stat(file); err != nil || !filepath.IsAbs(file) {
		return ""
	}
	if dir := filepath.Join(file, "../../.."); moduleRoot(dir) == dir { // not in a vendor folder
		return dir
	}
	return ""
}

// JustBuilt reports whether go run, go tool or xbench built this program for this run.
func JustBuilt() bool {
	exe, _ := os.Executable()
	exe = filepath.ToSlash(exe)
	cached := strings.HasSuffix(filepath.Dir(exe), "-d") && len(filepath.Base(filepath.Dir(exe))) > 64
	return cached || strings.Contains(exe, "/b001/exe/") || strings.Contains(exe, "/"+revision.BuildFolder)
}

// Version returns the version of xidlab in this program, or else the commit that it was built
// from. A "+" follows if the sources had uncommitted changes.
var Version = sync.OnceValue(func() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "(unknown)"
	}
	if v := recordedVersion(info); v != "" {
		return v
	}
	// Go records no commit with go run, -buildvcs=false, or a replacement by a folder.
	if dir := SourceDir(); dir != "" && (JustBuilt() || upToDate(dir)) {
		return cmp.Or(revision.Of(dir), Devel)
	}
	return Devel
})

// ID identifies the code of this program. It is the [Version], with a hash of the executable if the sources
// are unknown or had uncommitted changes.
var ID = sync.OnceValue(func() string {
	v := Version()
	if v != Devel && !strings.Contains(v, "+") {
		return v
	}
	exe, _ := os.Executable()
	code, _ := os.ReadFile(exe) // without it, the version alone must do
	return fmt.Sprintf("%s %016x", v, xxhash.Sum64(code))
})

// recordedVersion returns what the build information says about xidlab, or "".
func recordedVersion(info *debug.BuildInfo) string {
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if v := cmp.Or(m.Replace, m).Version; m.Path == "xidlab" && v != "" && v != Devel {
			return v
		}
	}
	if info.Main.Path != "xidlab" || info.Main.Replace != nil {
		return "" // the settings describe the user's repository
	}
	revision, modified := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value[:min(12, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = "+"
		}
	}
	if revision == "" {
		return ""
	}
	return revision + modified
}

// upToDate reports whether go install in dir would leave this executable as it is.
func upToDate(dir string) bool {
	exe, _ := os.Executable()
	if strings.TrimSuffix(filepath.Base(exe), ".exe") != "xbench" {
		return false
	}
	cmd := exec.Command("go", "list", "-C", dir, "-buildvcs=false", "-f", "{{.Stale}}", "./cmd/xbench")
	cmd.Env = append(os.Environ(), "GOBIN="+filepath.Dir(exe), "GOPROXY=off")
	out, _ := cmd.Output()
	return string(out) == "false\n"
}
