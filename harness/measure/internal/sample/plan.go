package sample

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/internal/measured"
)

// A cell is a row in the making.
type cell struct {
	row     measured.Row
	load    workload.Load
	mode    Mode
	manager func() core.Manager // nil for a reference
	dropped bool                // it could not be measured, or its figures are worth nothing
	typical bool                // see responding
	precise bool                // see Config.ResponseSamples
	kept    *sliceRun           // the previous sample, if the load is reusable
	heavy   bool                // its manager is too large to keep

	units, mallocs, bytes float64
	room                  int64         // that its next slice gets, see makeRoom
	mostBytes             uint64        // that one slice has allocated
	warmUp                time.Duration // of a discarded slice before each, see lacksWarmUp
	metrics               map[string][]float64
	names                 []string // of metrics, in order
	explained             explanation
	responding            []*responding

	before *measured.Row // as it was before an interruption; nil if there was none
	rounds int           // of slices that it has from then
}

// A reusable load has a long setup, and neither its workers nor Finish change the manager. All
// samples of a case share one setup.
type reusable interface{ Reusable() }

// A group is the cells that differ in the variant only. Their slices are
// neighbours in time.
type group []*cell

// plan returns the groups, in the order of the tables.
func plan(cfg *Config) (groups []group) {
	for _, threads := range cfg.Threads {
		if cfg.Into != nil {
			break
		}
		var g group
		refs := references(threads)
		if cfg.ReadReferences && threads == 1 {
			refs = append(refs, readReferences()...)
		}
		for _, ref := range refs {
			g = append(g, newCell(ref, measured.Reference, nil, threads, cfg.Modes[0]))
		}
		groups = append(groups, g)
	}
	for _, load := range cfg.Loads {
		var facts measured.RowFacts
		if cfg.Facts != nil {
			facts = cfg.Facts(load)
		}
		counts, precise := cfg.Threads, cfg.ResponseSamples > 0
		if n := fixedWorkers(load); n > 0 {
			counts = []int{n}
		}
		for _, mode := range cfg.Modes {
			for _, threads := range counts {
				var g group
				for _, v := range cfg.Variants {
					if cfg.Wanted == nil || cfg.Wanted(v.Name, load.Name(), threads) {
						c := newCell(load, v.Name, v.New, threads, mode)
						c.typical = cfg.Into != nil
						c.precise = precise && mode == cfg.Headline() && threads == slices.Max(counts)
						c.row.Facts = facts
						g = append(g, c)
					}
				}
				if len(g) > 0 {
					groups = append(groups, g)
				}
			}
		}
	}
	return groups
}

// fixedWorkers returns the number of workers that a load asks for, or 0.
func fixedWorkers(load workload.Load) int {
	if l, ok := load.(interface{ FixedWorkers() int }); ok {
		return l.FixedWorkers()
	}
	return 0
}

func newCell(load workload.Load, variant string, manager func() core.Manager, threads int, mode Mode) *cell {
	c := &cell{load: load, mode: mode, manager: manager, metrics: map[string][]float64{}}
	name, params := splitName(load.Name())
	c.row = measured.Row{
		Workload: name, Params: params, Variant: variant, Threads: threads,
		Pinned: mode.Pinned, GC: string(mode.GC), Unit: "transaction",
	}
	if l, ok := load.(interface{ Unit() string }); ok {
		c.row.Unit = l.Unit()
	}
	return c
}

// splitName takes the parameters off a name such as "txn-snapshot/active=16".
func splitName(name string) (string, []measured.Param) {
	parts := strings.Split(name, "/")
	var params []measured.Param
	for _, p := range parts[1:] {
		key, value, _ := strings.Cut(p, "=")
		params = append(params, measured.Param{Key: key, Value: value})
	}
	return parts[0], params
}

// sampled reports whether latencies of g are sampled: those of the first mode and
// of the headline mode.
func (g group) sampled(cfg *Config) bool {
	return !cfg.Untimed && g[0].manager != nil &&
		(cfg.covers(cfg.Modes[0], g[0].mode) || cfg.covers(cfg.Headline(), g[0].mode))
}

// shuffled returns a copy of list in random order.
func shuffled[T *task | *cell](list []T, rng *rand.Rand) []T {
	out := slices.Clone(list)
	rng.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

// ordered returns the tasks in random order, except that those with the same GC
// setting stay together: changing it takes longer than a sample.
func ordered(tasks []*task, rng *rand.Rand) []*task {
	out := shuffled(tasks, rng)
	slices.SortStableFunc(out, func(a, b *task) int { return cmp.Compare(a.group[0].mode.GC, b.group[0].mode.GC) })
	return out
}
