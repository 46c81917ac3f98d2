package build

import (
	"context"
	"errors"
	"fmt"

	"xidlab/internal/instrument"
)

// SimulatorTag is the build tag to pass to [Open] when the module will build a simulator.
var SimulatorTag = instrument.Simulator.Tag()

// Simulator builds the program that runs the built-in variants and the designs on a simulated
// machine. uncharged maps the import path of a design to the packages it uses that could not be
// instrumented; their work takes no simulated time.
func (m *Module) Simulator(ctx context.Context, designs []Design) (exe string, uncharged map[string][]string, err error) {
	if err := m.leaveCache(ctx); err != nil {
		return "", nil, err
	}
	o, err := instrument.Simulator.Overlay(ctx, m.Dir, m.env, m.flags(), importPaths(designs))
	if err != nil {
		return "", nil, err
	}
	for _, d := range designs {
		if r := o.Refused[d.ImportPath]; r != nil {
			return "", nil, r
		}
	}
	exe, err = m.link(ctx, m.addMain(o.Files, instrument.Simulator, designs), o.Files)
	if err != nil && !errors.Is(err, ErrEnvironment) {
		err = fmt.Errorf("the code does not compile with the simulator's instrumentation: %w; xbench run measures it unchanged", err)
	}
	return exe, o.Unchecked, err
}
