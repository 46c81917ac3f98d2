package mutants

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/core/timestamp"
	"xidlab/internal/mutation"
	"xidlab/internal/mutation/fault"
	"xidlab/internal/mutation/mutant"
	"xidlab/variants/commitcache"
	"xidlab/variants/epoch"
	"xidlab/variants/hekaton"
	"xidlab/variants/osic"
	"xidlab/variants/pipeline"
	"xidlab/variants/procarray"
	"xidlab/variants/readview"
	"xidlab/variants/rwmutex"
	"xidlab/variants/sharded"
)

//go:embed edits/*.mutants
var edits embed.FS

// faults returns the mutants of the real variants: each file of edits, on a small manager
// that reaches the edited code within a few operations.
func faults() []mutant.Mutant {
	return slices.Concat(
		faultsOf("epoch-ordered", smallEpoch(epoch.Options{Block: 1})),
		faultsOf("epoch-share", smallEpoch(epoch.Options{Block: 1})),
		faultsOf("epoch-blocks", smallEpoch(epoch.Options{Block: 2, Cursors: 2})),
		faultsOf("epoch-recycle", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle})),
		faultsOf("epoch-recycle-blocks", smallEpoch(epoch.Options{Block: 2, Cursors: 1, Fan: 2, Reclaim: epoch.Recycle})),
		faultsOf("epoch-starvation", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle})),
		faultsOf("epoch-tsc", smallEpoch(epoch.Options{Block: 2, Cursors: 2, Clock: epoch.Hardware})),
		faultsOf("epoch-tsc-recycle", smallEpoch(epoch.Options{Block: 1, Fan: 2, Reclaim: epoch.Recycle, Clock: epoch.Hardware})),
		faultsOf("sharded", func() core.Manager { return sharded.With(2, ssi.Small()) }),
		faultsOf("ssi", smallEpoch(epoch.Options{Block: 1})), // these need commits that share a CSN
		faultsOf("rwmutex", func() core.Manager { return rwmutex.With(ssi.Small()) }),
		faultsOf("wait-epoch", smallEpoch(epoch.Options{Block: 2, Cursors: 2})),
		faultsOf("wait-rwmutex", func() core.Manager { return rwmutex.With(ssi.Small()) }),
		faultsOf("wait-sharded", func() core.Manager { return sharded.With(2, ssi.Small()) }),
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
}

func smallEpoch(o epoch.Options) func() core.Manager {
	o.Segment, o.Serializable = 4, ssi.Small()
	return func() core.Manager { return epoch.With(o) }
}

func smallProcarray() core.Manager {
	return procarray.With(procarray.Options{Connections: 2, IdleSlots: 2, Serializable: ssi.Small()})
}

// faultsOf panics on a malformed file, which fails TestEditsAreListed.
func faultsOf(file string, open func() core.Manager) (list []mutant.Mutant) {
	all, err := mutation.Read(edits, "edits/"+file+".mutants")
	if err != nil {
		panic(err)
	}
	for _, e := range all {
		m := mutant.Mutant{Name: e.Name, Mistake: e.About, New: open, Fault: fault.Fault(e.Name)}
		if m.Claims, m.Killers, err = parseKillers(e); err != nil {
			panic(err)
		}
		list = append(list, m)
	}
	return list
}

// parseKillers reads the killers of m. Each is LAYER or LAYER=PROGRAM.
func parseKillers(m mutation.Mutant) (claims mutant.Layers, programs map[mutant.Layers]string, err error) {
	var names []string
	for l := mutant.Kit; l <= mutant.Stall; l <<= 1 {
		names = append(names, l.String())
	}
	programs = map[mutant.Layers]string{}
	for _, killer := range m.Killers {
		layer, program, _ := strings.Cut(killer, "=")
		i := slices.Index(names, layer)
		if i < 0 {
			return 0, nil, fmt.Errorf("%s: unknown killer %q: use %s", m.Name, layer, strings.Join(names, "; "))
		}
		claims |= 1 << i
		programs[1<<i] = program
	}
	if claims == 0 {
		return 0, nil, fmt.Errorf(`%s has no killer: add a line such as "killers explore"`, m.Name)
	}
	return claims, programs, nil
}
