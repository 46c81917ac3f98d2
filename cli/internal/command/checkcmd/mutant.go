package checkcmd

import (
	"xidlab/core"
	"xidlab/harness/explore/search"
)

// openMutant returns how to make the mutant of that name, and switches it on until
// off is called.
func openMutant(name string) (open func() core.Manager, off func(), err error) {
	m, err := search.FindMutant(name)
	if err != nil {
		return nil, nil, err
	}
	return m.New, m.Switch(), nil
}
