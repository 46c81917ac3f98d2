package xidtest

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"xidlab/internal/build"
)

// logFlag makes a test write its reads into a file.
const logFlag = "-test.testlogfile="

// flushLog pushes the reads out of that file's buffer, which os.Exit would lose.
func flushLog() { os.Getenv(strings.Repeat("-", 1<<16)) }

// repeatReads reads what the child has read. The go command reuses a pass until the executable changes, or a file or a
// variable that the test's own process has read.
func repeatReads(log string) {
	text, _ := os.ReadFile(log) // a child without a log has not passed
	dir, seen := folder, map[string]bool{}
	for line := range strings.Lines(string(text)) {
		call, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if call != "getenv" && !filepath.IsAbs(name) {
			name = filepath.Join(dir, name)
		}
		switch {
		case call == "chdir":
			dir = name
		case seen[name], !strings.HasSuffix(line, "\n"):
		case call == "getenv":
			os.Getenv(name)
		case call == "open", call == "stat":
			_, _ = os.ReadDir(name) // the attempt counts, also for a file
		}
		seen[name] = call != "chdir"
	}
}

// watchSources reads the folders of all packages, because only the child has their files with the sim tag. The go
// command ignores a name unless it begins with that of the module, so the names lead there from the test's folder.
func watchSources(ctx context.Context, m *build.Module) error {
	dirs, err := m.Folders(ctx)
	physical, _ := filepath.EvalSymlinks(folder)
	for _, dir := range dirs {
		if relative, err := filepath.Rel(physical, dir); err == nil {
			_, _ = os.ReadDir(folder + string(filepath.Separator) + relative)
		}
	}
	return err
}
