// Package revision names the commit of a clone.
package revision

import (
	"os/exec"
	"strings"
)

// BuildFolder starts the name of a temporary folder for a new xbench. A program in such a folder has the commit of its
// sources.
const BuildFolder = "xbench-build-"

// Of returns the commit of a clone, or "". A "+" follows if its code has uncommitted changes.
// It never looks at an enclosing repository.
// Documents and stored results are no modification: a report prefers runs of the newest version.
func Of(dir string) string {
	cmd := exec.Command("git", "--git-dir=.git", "--work-tree=.", "--no-optional-locks", "status",
		"--porcelain=v2", "--branch", "--untracked-files=no", "--", ".", ":!results", ":!*.md", ":!*.svg")
	cmd.Dir = dir
	out, _ := cmd.Output()
	commit, modified := "", ""
	for line := range strings.Lines(string(out)) {
		if id, ok := strings.CutPrefix(line, "# branch.oid "); ok && len(id) > 12 {
			commit = id[:12]
		} else if commit != "" && !strings.HasPrefix(line, "#") {
			modified = "+"
		}
	}
	return commit + modified
}
