//go:build !sim

package command

import (
	"testing"
)

// TestCheckMutantNeedsSim: how to run it is said.
func TestCheckMutantNeedsSim(t *testing.T) {
	refuses(t, exitUsage, "go run -tags sim xidlab/cli/internal/command check -mutant OffByOne", "check", "-mutant", "OffByOne", "-quick")
}
