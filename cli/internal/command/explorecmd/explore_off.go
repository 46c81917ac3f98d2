//go:build !sim

package explorecmd

import (
	"context"

	"xidlab/cli/internal/command/base"
)

func explorePrograms(_ context.Context, _ *base.Invocation, f *exploreFlags) error {
	if f.starvation {
		return base.NeedsSim("explore -starvation")
	}
	return base.NeedsSim("explore")
}

func killMutants(context.Context, *base.Invocation, *mutantsFlags) error {
	return base.NeedsSim("mutants")
}

func ServeIfWorker(*base.Invocation) {}
