// Package mutant describes the managers with a deliberate bug, which test the checks.
package mutant

import (
	"cmp"

	"xidlab/core"
	"xidlab/internal/mutation/fault"
)

// A Mutant is a manager with one mistake. It is either a small reference manager, or a real variant with one edit.
type Mutant struct {
	Name    string // that of an edit starts with its package, as in "epoch/retry-keeps-number"
	Mistake string // what is wrong, and who made it where that is known
	New     func() core.Manager
	Claims  Layers // the layers that must kill it

	Fault   fault.Fault       // the edit, or ""
	Killers map[Layers]string // see Killer
}

// All lists the mutants of this build. It is empty unless the build has the overlay of mutation.Variants.
var All []Mutant

// Killer returns the name of an explorer program that is known to kill m in one of the
// given layers, or "". For Starvation and Stall it is the operation that starves or is stalled.
func (m Mutant) Killer(in Layers) string {
	return cmp.Or(m.Killers[in&Explore], m.Killers[in&Race], m.Killers[in&Progress], m.Killers[in&Starvation], m.Killers[in&Stall])
}

// Switch makes the managers that New returns wrong, until off is called. They must not be used beyond that.
// An edit is switched on for the whole process, so it also affects the variants that contain the edited code.
func (m Mutant) Switch() (off func()) {
	if m.Fault == "" {
		return func() {}
	}
	return fault.Switch(m.Fault)
}
