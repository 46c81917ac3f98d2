package mvcc

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/parameter"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/varianttest"
	"xidlab/variants"
)

// A modelStep is an action of one client. Any sequence of steps is valid, so a program can be shrunk.
type modelStep struct{ action, store, client, arg int }

var modelActions = []func(m *model, c *client, arg int){
	(*model).writeShared, (*model).writeOwn, (*model).savepoint, (*model).rollbackTo, (*model).release,
	(*model).commit, (*model).rollback, (*model).finishOutside, (*model).vacuum,
	(*model).scan, (*model).export, (*model).reconnect, (*model).misuse,
}

// Each client also has as many rows of its own as are shared, so that a transaction can grow without a conflict.
const (
	modelClients, sharedRows = 4, 5
	modelRows                = sharedRows * (1 + modelClients)
)

// modelProgram gives each seed its own mix of actions, and makes some clients much slower than others.
func modelProgram(seed uint64) (program []modelStep) {
	rng := rand.New(rand.NewPCG(seed, 0))
	mix := make([]int, 6+rng.IntN(20)) // writes
	for action := range modelActions {
		mix = append(mix, slices.Repeat([]int{action}, 1+rng.IntN(2)*rng.IntN(5))...)
	}
	for len(program) < 200 {
		store, client := rng.IntN(4)/3, rng.IntN(1+rng.IntN(modelClients))
		for range 1 + rng.IntN(8) {
			program = append(program, modelStep{mix[rng.IntN(len(mix))], store, client, rng.IntN(1 << 20)})
		}
	}
	return program
}

// A setup is what a seed chooses besides the program.
type setup struct {
	stores     []storeSetup
	prunes     bool   // the caller prunes the manager too
	idle       bool   // an xid without a guard holds the horizon, so that only CSNs free versions
	interrupts int    // of 16 pauses around the calls of the manager, so many run a vacuum or a prune
	offset     uint64 // of the CSNs
}

type storeSetup struct {
	Options
	limits
	vault, filled bool
}

// shared reports whether a store must expect prunes other than its own.
func (s *setup) shared() bool { return s.prunes || len(s.stores) > 1 }

func oneOf[T int | int64 | uint64 | bool](rng *rand.Rand, values ...T) T {
	return values[rng.IntN(len(values))]
}

func modelSetup(seed uint64) setup {
	rng := rand.New(rand.NewPCG(seed, 1))
	coin := func() bool { return rng.IntN(2) == 0 }
	s := setup{
		stores: make([]storeSetup, oneOf(rng, 1, 1, 2)), prunes: oneOf(rng, false, false, true),
		interrupts: oneOf(rng, 0, 0, 1, 4), idle: oneOf(rng, false, false, true),
		offset: oneOf[uint64](rng, 0, 1<<16-5, 1<<32-5, 0xfedc_ba98_7654, maxHintedCSN-5),
	}
	for i := range s.stores {
		s.stores[i] = storeSetup{
			Options{Stripes: oneOf(rng, 1, 2, 3), Buried: coin(), Hints: coin(), KeepAborted: coin() && !s.shared()},
			limits{savepoints: oneOf(rng, 0, 2, 32), surplus: oneOf[int64](rng, -1<<40, 0, 1<<40)},
			oneOf(rng, false, false, true), coin(),
		}
	}
	for i := range s.stores {
		s.stores[i].Intervals, s.stores[i].Unlatched = oneOf(rng, false, true, true), oneOf(rng, false, true, true)
	}
	for i := range s.stores {
		s.stores[i].reread = oneOf(rng, 0, 2, 32)
	}
	for i := range s.stores {
		s.stores[i].tables = oneOf(rng, 0, fewScopes, fewScopes)
	}
	return s
}

//ci:skip race -- It runs one goroutine at a time.
func TestAgainstModel(t *testing.T) {
	seeds := testsize.Pick[uint64](45, 4500)
	// The specification accepts more old snapshots than the small variants, which compact their logs at once.
	exact := []variants.Variant{{Name: "spec", New: func() core.Manager { return spec.New() }}}
	for i, v := range varianttest.With[capable](t, exact, variants.All, variants.SessionsOnly) {
		for seed := uint64(i) * seeds; seed < uint64(i+1)*seeds; seed++ {
			trySeed(t, v.Name, v.Small, seed)
		}
	}
}

// In the invariants build, this program interrupts a call of the manager by mustNotSee.
func TestModelInterruptsAnAssertion(t *testing.T) {
	trySeed(t, "spec", func() core.Manager { return spec.New() }, 1850)
}

// Each variant runs at its full size, with its defaults and with the least and largest value of each parameter.
//
//ci:skip sim,race -- It runs one goroutine at a time, at the shipped sizes.
func TestModelAtExtremes(t *testing.T) {
	seed := uint64(1 << 32)
	for _, v := range varianttest.With[capable](t, variants.All, variants.SessionsOnly) {
		names := []string{v.Name}
		for _, p := range parameter.OfVariant(v.Name, 1) {
			for _, name := range names {
				for _, value := range []float64{p.Min, p.Max} {
					names = append(names, parameter.Values{p.Key: value}.Name(name, []parameter.Spec{p}))
				}
			}
		}
		for _, name := range names {
			tuned, err := variants.Find(name)
			if err != nil {
				t.Fatal(err)
			}
			for range testsize.Pick(2, 100) {
				seed++
				trySeed(t, name, tuned.New, seed)
			}
		}
	}
}

// trySeed shrinks a program that fails.
func trySeed(t *testing.T, name string, open func() core.Manager, seed uint64) {
	program, s := modelProgram(seed), modelSetup(seed)
	err := runModel(open(), s, program)
	if err == nil {
		return
	}
	for at := len(program) - 1; at >= 0; at-- {
		shorter := slices.Delete(slices.Clone(program), at, at+1)
		if still := runModel(open(), s, shorter); still != nil {
			program, err = shorter, still
		}
	}
	t.Fatalf("%s, seed %d, %+v:\n%v", name, seed, s, err)
}

// A modelRun is one manager and the models of its stores.
type modelRun struct {
	setup
	manager core.Manager // without the relay
	relay   relay
	models  []*model
	log     []string

	aborted  map[core.Xid]bool
	exported []exported

	random rand.PCG // decides the interruptions of one step
	quiet  bool     // no interruption may start
}

func runModel(manager core.Manager, s setup, program []modelStep) (err error) {
	r := &modelRun{setup: s, manager: manager, aborted: map[core.Xid]bool{}, quiet: true}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%s\n%v", strings.Join(r.log, "\n"), p)
		}
	}()
	r.relay = relay{pause: r.interrupt, offset: s.offset}
	for _, store := range s.stores {
		r.addModel(store)
	}
	idle := core.Open(manager)
	if s.idle {
		_, err := idle.Begin()
		wantError(err, nil)
	}
	r.quiet = false
	for _, step := range program {
		r.random.Seed(uint64(step.arg), 0)
		m := r.models[step.store%len(r.models)]
		c := m.clients[step.client]
		if c.txn == nil {
			m.begin(c, step.arg>>10)
		}
		modelActions[step.action](m, c, step.arg)
		reader := m.clients[step.arg>>12%modelClients]
		m.read(reader, step.arg>>14%sharedRows)
		m.read(reader, step.arg>>14%modelRows)
	}
	idle.Close()
	r.finish()
	return nil
}

// asserting reports whether the store is in mustNotSee, which calls the manager under a latch.
func (m *model) asserting() bool {
	if !m.store.live.mu.TryLock() {
		return true
	}
	m.store.live.mu.Unlock()
	return false
}

// interrupt stands for other goroutines that prune, vacuum, or do both, between two calls of the manager.
func (r *modelRun) interrupt(locked bool) {
	if r.quiet || int(r.random.Uint64()%16) >= r.interrupts {
		return
	}
	r.quiet = true
	if p, ok := r.manager.(core.Pruner); ok && r.prunes {
		r.log = append(r.log, "  meanwhile, prune")
		p.PruneAborted(r.manager.PeekNext())
	}
	for n := r.random.Uint64() % 3; n > 0 && !locked && !slices.ContainsFunc(r.models, (*model).asserting); n-- {
		m := r.models[r.random.Uint64()%uint64(len(r.models))]
		r.log = append(r.log, "  meanwhile, vacuum "+m.name)
		m.removed += m.store.Vacuum()
	}
	r.quiet = false
}
