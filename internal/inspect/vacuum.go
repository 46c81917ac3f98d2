package inspect

import (
	"errors"

	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
)

// VacuumGaps says what no check can show about the vacuum of a manager like m, and what to add.
func VacuumGaps(m core.Manager) (gaps []string) {
	_, only := core.AsSessionsOnly(m)
	if _, guards := m.(core.Retainer); !guards && !only {
		return []string{format.NoVacuumCheck}
	}
	e := calllog.Of(m)
	if horizon.Absent(m) {
		method := "Discardable"
		if e.HasXids() {
			method = "Horizon"
		}
		gaps = append(gaps, "any vacuum (add "+method+" if it has one)")
	}
	if e.HasXids() && !e.KeepsAborts {
		gaps = append(gaps, "that aborted xids stay invisible (add ForgetAborted if their rows stay in place)")
	}
	return gaps
}

// NoImport is the failure of a manager for which [RefusesImports] holds.
const NoImport = "RetainSnapshot is unsupported, but core.Retainer requires it; " +
	"if your engine cannot import a snapshot, " + format.SimplerRoute

// RefusesImports reports whether the RetainSnapshot of a new manager fails in a way that the contract does not know.
// Many checks then fail in obscure ways. Ask only after they have shown that the manager's calls return.
func RefusesImports(m core.Manager) (refuses bool) {
	r, ok := m.(core.Retainer)
	if !ok {
		return false
	}
	defer func() { _ = recover() }() // the checks report a panic
	g := r.Retain(core.None)
	defer g.Release()
	imported, err := r.RetainSnapshot(g.Snapshot)
	imported.Release()
	return err != nil && !errors.Is(err, core.ErrTooOld) && !errors.Is(err, core.ErrForeign)
}
