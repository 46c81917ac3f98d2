//go:build !sim

package command

import (
	"testing"
)

// TestNeedsSim: a build that does not schedule says how to get one that does.
func TestNeedsSim(t *testing.T) {
	for _, name := range []string{"explore", "mutants"} {
		refuses(t, exitUsage, "go run -tags sim ./cmd/xbench "+name, name)
	}
}
