//go:build !sim

package checkcmd

import (
	"xidlab/cli/internal/command/base"
	"xidlab/core"
)

func openMutant(name string) (open func() core.Manager, off func(), err error) {
	return nil, nil, base.NeedsSim("check -mutant " + name)
}
