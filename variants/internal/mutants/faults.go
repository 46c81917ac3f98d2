//go:build sim

package mutants

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/internal/mutation"
	"xidlab/internal/mutation/fault"
	"xidlab/variants/internal/mutants/generated/commitcache"
	"xidlab/variants/internal/mutants/generated/contract"
	"xidlab/variants/internal/mutants/generated/epoch"
	"xidlab/variants/internal/mutants/generated/hekaton"
	"xidlab/variants/internal/mutants/generated/osic"
	"xidlab/variants/internal/mutants/generated/pipeline"
	"xidlab/variants/internal/mutants/generated/procarray"
	"xidlab/variants/internal/mutants/generated/readview"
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
	faultsOf("epoch-starvation", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle})),
	faultsOf("epoch-tsc", smallEpoch(epoch.Options{Block: 2, Cursors: 2, Clock: epoch.Hardware})),
	faultsOf("epoch-tsc-recycle", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle, Clock: epoch.Hardware})),
	faultsOf("sharded", func() core.Manager { return sharded.With(2, ssi.Small()) }),
	faultsOf("ssi", smallEpoch(epoch.Options{Block: 1})), // these need commits that share a CSN
	faultsOf("rwmutex", func() core.Manager { return rwmutex.With(ssi.Small()) }),
	faultsOf("procarray", smallProcarray),
	faultsOf("contract", smallProcarray), // these need a Begin and a Release without the commit lock
	faultsOf("readview", func() core.Manager {
		return readview.With(readview.Options{Connections: 2, Shards: 4, Serializable: ssi.Small()})
	}),
	faultsOf("commitcache", func() core.Manager {
		return commitcache.With(commitcache.Options{Entries: 4, Serializable: ssi.Small()})
	}),
	faultsOf("osic", func() core.Manager { return core.SessionsOnly{Design: osic.With(osic.Options{Log: 2, Cache: 1})} }),
	faultsOf("hekaton", func() core.Manager { return core.SessionsOnly{Design: hekaton.New()} }),
	faultsOf("pipeline", func() core.Manager {
		small := pipeline.Options{Shards: 2, Bucket: 1, Share: 2, Spins: 1}
		return core.SessionsOnly{Design: timestamp.Adapt(pipeline.With(small))}
	}),
)

// Check reports edits that this build does not contain.
func Check() error { return check(edits) }

func check(files fs.FS) error {
	for name, generated := range map[string]uint64{
		"epoch": epoch.Edits, "rwmutex": rwmutex.Edits, "sharded": sharded.Edits, "ssi": ssi.Edits,
		"procarray": procarray.Edits, "readview": readview.Edits, "commitcache": commitcache.Edits, "contract": contract.Edits,
		"osic": osic.Edits, "hekaton": hekaton.Edits, "pipeline": pipeline.Edits,
	} {
		all, err := mutation.Read(files, "edits/"+name+"*")
		if err != nil {
			return err
		}
		if mutation.Fingerprint(all) != generated {
			return fmt.Errorf("the edits of %s differ from its generated copy: run go generate ./variants/... and build again", name)
		}
	}
	all, err := mutation.Read(files, "edits/*")
	for _, e := range all {
		if !slices.ContainsFunc(Faults, func(m Mutant) bool { return m.Name == e.Name }) {
			return fmt.Errorf("mutant %s has no manager: add its file to Faults in variants/internal/mutants/faults.go", e.Name)
		}
	}
	return err
}

func smallEpoch(o epoch.Options) func() core.Manager {
	o.Segment, o.Serializable = 4, ssi.Small()
	return func() core.Manager { return epoch.With(o) }
}

func smallProcarray() core.Manager {
	return procarray.With(procarray.Options{Connections: 2, IdleSlots: 2, Serializable: ssi.Small()})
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
