package build

import (
	"context"
	"path/filepath"

	"xidlab/internal/instrument"
	"xidlab/internal/mutation"
)

// Mutants builds an xbench that has the mutants of the built-in variants. Open the module with the tag sim.
func (m *Module) Mutants(ctx context.Context) (exe string, err error) {
	m.keepCopies(ctx)
	if err := m.leaveCache(ctx); err != nil {
		return "", err
	}
	core, err := m.build(ctx, "list", "-find", "-f", "{{.Dir}}", "xidlab/core")
	if err != nil {
		return "", err
	}
	files, err := mutation.Variants(filepath.Dir(core))
	if err != nil {
		return "", err
	}
	return m.link(ctx, m.addMain(files, instrument.ModelChecker, nil), files)
}
