//go:build !sim

package command

import (
	"testing"
)

// TestCheckMutantNeedsSim: how to run it is said.
func TestCheckMutantNeedsSim(t *testing.T) {
	refuses(t, exitUsage, "go run -tags sim ./cmd/xbench check -mutant OffByOne", "check", "-mutant", "OffByOne", "-quick")
}
