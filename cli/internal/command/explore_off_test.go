//go:build !sim

package command

import (
	"testing"
)

// TestNeedsSim: a program with its own main says how to get its sim build.
func TestNeedsSim(t *testing.T) {
	for _, name := range []string{"explore", "mutants"} {
		refuses(t, exitUsage, "go run -tags sim xidlab/cli/internal/command "+name, name)
	}
}
