// Package live runs instrumented Go code on a simulated machine. The packages under
// xidlab/sim call it in place of the model checker if the predict tag is set.
//
// One simulation runs at a time, on one goroutine and its coroutines. Outside [Simulation.Run]
// the code is single-threaded and runs free of charge.
package live

import (
	"math/rand/v2"

	"xidlab/internal/machine"
)

// A Simulation is a machine and the memory of the program on it.
type Simulation struct {
	machine *machine.Machine
	outside *machine.Core
	cores   int
	rng     *rand.Rand
	hashes  []uint32 // by core, in place of a hash of its stack address
	counter uint64
	memory
}

var (
	current *Simulation
	// pending is the work of the running core since its last access.
	pending struct{ ops, calls int }
)

func init() {
	if Enabled { // for the initializers of instrumented packages
		Begin(machine.Profile{}, 0, 0)
	}
}

// Begin starts a simulation, in which the program can then be set up. The caller must keep the
// garbage collector off until Run has returned, because objects are known by their addresses.
func Begin(p machine.Profile, cores int, seed uint64) *Simulation {
	s := &Simulation{machine: machine.New(p, cores, seed), outside: machine.Outside(), cores: cores, rng: rand.New(rand.NewPCG(seed, 0)), memory: newMemory()}
	for range cores {
		s.hashes = append(s.hashes, s.rng.Uint32())
	}
	current = s
	for _, g := range globals {
		g.restore()
		s.addGlobal(g)
	}
	return s
}

// Run is [machine.Machine.Run] for instrumented code. step gets the number of its core.
func (s *Simulation) Run(limits machine.Limits, step func(core int) (units int)) (machine.Result, error) {
	pending.ops, pending.calls = 0, 0
	return s.machine.Run(limits, func(c *machine.Core) int {
		units := step(c.ID)
		running()
		return units
	})
}

// running returns the running core with its pending work charged, or nil.
func running() *machine.Core {
	c := current.machine.Current
	if c != nil && pending.ops+pending.calls > 0 {
		c.Execute(pending.ops, pending.calls)
	}
	pending.ops, pending.calls = 0, 0
	return c
}

// Work charges the operators and calls of a statement.
func Work(ops, calls int) {
	pending.ops += ops
	pending.calls += calls
}

// Iterate charges a round of a loop. It lets other cores run even if the loop accesses nothing.
func Iterate(ops, calls int) {
	if Work(ops, calls); pending.ops > 256 {
		if c := running(); c != nil {
			c.Delay(0)
		}
	}
}

// Progress marks the start of a workload's next operation.
func Progress() {
	if c := current.machine.Current; c != nil {
		c.Progress()
	}
}

// Sleep stands for time.Sleep.
func Sleep(ns float64) {
	if c := running(); c != nil {
		c.Sleep(ns)
	}
}

// Yield stands for runtime.Gosched.
func Yield() {
	if c := running(); c != nil {
		c.Yield()
	}
}

// Cores returns the number of cores.
func Cores() int { return max(current.cores, 1) }

// Processor returns the number of the running core, or 0.
func Processor() int {
	if c := current.machine.Current; c != nil {
		return c.ID
	}
	return 0
}

// StackHash returns a random number that is fixed for the running core, so cores can collide.
func StackHash() int {
	if c := current.machine.Current; c != nil {
		return int(current.hashes[c.ID] >> 1)
	}
	return 0
}

// Draw returns 64 random bits.
func Draw() uint64 { return current.rng.Uint64() }

// ReadCounter returns the time stamp counter. Readings increase strictly in the order of
// execution, also where a core runs ahead of the others.
func ReadCounter() uint64 {
	current.counter++
	if c := running(); c != nil {
		current.counter = max(current.counter, uint64(c.ReadCounter()))
	}
	return current.counter
}
