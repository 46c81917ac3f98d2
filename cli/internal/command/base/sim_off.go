//go:build !sim

package base

import (
	"fmt"

	"xidlab/internal/exit"
)

const simBuild = false

// NeedsSim says how to run a command that only the sim build has.
func NeedsSim(command string) error {
	return exit.UsageError(fmt.Errorf("this build does not include the model checker: %s %s", SimCommand(), command))
}
