//go:build !sim

package command

import (
	"context"
	"fmt"

	"xidlab/core"
)

const simBuild = false

func explorePrograms(_ context.Context, _ *invocation, f *exploreFlags) error {
	if f.starvation {
		return needsSim("explore -starvation")
	}
	return needsSim("explore")
}

func killMutants(context.Context, *invocation, *mutantsFlags) error {
	return needsSim("mutants")
}

func openMutant(name string) (open func() core.Manager, off func(), err error) {
	return nil, nil, needsSim("check -mutant " + name)
}

func (*invocation) serveIfWorker() {}

// needsSim says how to run a command that only the sim build has.
func needsSim(command string) error {
	return usageError(fmt.Errorf("this build does not include the model checker: %s %s", simCommand(), command))
}
