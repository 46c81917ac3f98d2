//go:build !sim

package command

import (
	"testing"

	"xidlab/internal/exit"
)

// TestNeedsSim: a program with its own main says how to get its sim build.
func TestNeedsSim(t *testing.T) {
	refuses(t, exit.Usage, "go run -tags sim xidlab/cli/internal/command explore", "explore")
}
