//go:build !sim

package command

import (
	"testing"

	"xidlab/internal/exit"
)

// TestNeedsSim: a program with its own main says how to get its sim build.
func TestNeedsSim(t *testing.T) {
	for _, name := range []string{"explore", "mutants"} {
		refuses(t, exit.Usage, "go run -tags sim xidlab/cli/internal/command "+name, name)
	}
}
