//go:build sim

package mutants

import (
	"embed"
	"slices"

	"xidlab/core"
	"xidlab/internal/fault"
	"xidlab/internal/mutation"
	"xidlab/variants/internal/mutants/generated/epoch"
	"xidlab/variants/internal/mutants/generated/rwmutex"
	"xidlab/variants/internal/mutants/generated/sharded"
	"xidlab/variants/internal/mutants/generated/ssi"
)

//go:embed edits/*.mutants
var edits embed.FS

// Faults lists the mutants of the real variants: each file of edits, on a small manager
// that reaches the edited code within a few operations.
var Faults = slices.Concat(
	faultsOf("epoch-ordered", smallEpoch(epoch.Options{Block: 1})),
	faultsOf("epoch-blocks", smallEpoch(epoch.Options{Block: 2, Cursors: 2})),
	faultsOf("epoch-recycle", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle})),
	faultsOf("epoch-recycle-blocks", smallEpoch(epoch.Options{Block: 2, Cursors: 1, Fan: 2, Reclaim: epoch.Recycle})),
	faultsOf("sharded", func() core.Manager { return sharded.With(2, ssi.Small()) }),
	faultsOf("ssi", smallEpoch(epoch.Options{Block: 1})), // these need commits that share a CSN
	faultsOf("rwmutex", func() core.Manager { return rwmutex.With(ssi.Small()) }),
)

func smallEpoch(o epoch.Options) func() core.Manager {
	o.Segment, o.Serializable = 4, ssi.Small()
	return func() core.Manager { return epoch.With(o) }
}

// faultsOf panics on a malformed file; TestGenerated reports that first.
func faultsOf(file string, open func() core.Manager) (faults []Mutant) {
	all, err := mutation.Read(edits, "edits/"+file+".mutants")
	if err != nil {
		panic(err)
	}
	for _, e := range all {
		m := Mutant{Name: e.Name, Mistake: e.About, New: open, fault: fault.Fault(e.Name)}
		if m.Claims, m.killers, err = parseKillers(e); err != nil {
			panic(err)
		}
		faults = append(faults, m)
	}
	return faults
}
