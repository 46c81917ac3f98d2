package command

import (
	"strings"
	"testing"

	"xidlab/internal/exit"
)

// TestExploreUsage: what is wrong on the command line is said in one line, in
// every build.
func TestExploreUsage(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"explore 7", `unexpected "7"`},
		{"explore -strategi dfs", "strategy"},
		{"explore -starvation -save x", "-starvation"},
		{"mutants -all", "unknown flag"},
	} {
		refuses(t, exit.Usage, c.want, strings.Fields(c.line)...)
	}
	code, out, _ := command(t, "help", "explore")
	if code != exit.OK || !strings.Contains(out, "-replay FILE") || !strings.Contains(out, "-tags sim") {
		t.Errorf("help: exit code %d\n%s", code, out)
	}
}
