// Package live runs instrumented Go code on a simulated machine. The packages under
// xidlab/sim call it in place of the model checker if the predict tag is set.
//
// A process runs one simulation, with the garbage collector off, because objects are known by
// their addresses. Outside [Run] the code is single-threaded and runs free of charge.
package live

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"runtime"

	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
)

// A simulation is a machine and the memory of the program on it.
type simulation struct {
	machine *machine.Machine
	outside *machine.Core
	rng     *rand.Rand
	hashes  []uint32 // by core, in place of a hash of its stack address
	counter uint64
	memory
}

var (
	// Job is what this process simulates.
	Job job.Job

	current *simulation
	// pending is the work of the running core since its last access.
	pending struct{ ops, calls int }
)

// The simulation begins before the initializers of instrumented packages, so that they see its
// cores and their variables have known places.
func init() {
	if !Enabled {
		return
	}
	if err := json.Unmarshal([]byte(os.Getenv(job.Variable)), &Job); err != nil {
		panic("a program with the predict tag runs only under xbench predict")
	}
	s := &simulation{machine: machine.New(Job.Machine, Job.Cores, Job.Seed), outside: machine.Outside(), rng: rand.New(rand.NewPCG(Job.Seed, 0)), memory: newMemory()}
	for range Job.Cores {
		s.hashes = append(s.hashes, s.rng.Uint32())
	}
	s.machine.Where, s.machine.Pinned, current = Where, Job.Pinned, s
}

// Run is [machine.Machine.Run] for instrumented code. step gets the number of its core.
func Run(step func(core int) (units int)) (machine.Result, error) {
	pending.ops, pending.calls = 0, 0
	return current.machine.Run(Job.Limits, func(c *machine.Core) int {
		units := step(c.ID)
		running()
		return units
	})
}

// Where returns the innermost file and line of instrumented code on the caller's stack.
func Where() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if !ownFrame.MatchString(frame.Function) {
			return fmt.Sprintf("%s:%d", filepath.Base(frame.File), frame.Line)
		}
	}
	return "position unknown"
}

var ownFrame = regexp.MustCompile(`^(runtime|iter|slices|maps|internal/runtime/\w+|xidlab/sim/[\w/]+|xidlab/harness/predict/child|xidlab/internal/machine[\w/]*)\.`)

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

// longLoop is the number of operators after which a loop lets other cores run.
const longLoop = 256

// Iterate charges a round of a loop. It lets other cores run even if the loop accesses nothing.
func Iterate(ops, calls int) {
	if Work(ops, calls); pending.ops > longLoop {
		if c := running(); c != nil {
			current.machine.Count(longLoop / 8)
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

// Compute keeps the running core busy.
func Compute(ns float64) {
	if c := running(); c != nil {
		c.Progress()
		c.Delay(ns)
	}
}

// Yield stands for runtime.Gosched.
func Yield() {
	if c := running(); c != nil {
		c.Yield()
	}
}

// Cores returns the number of cores.
func Cores() int { return Job.Cores }

// Processor returns the number of the running core, or 0.
func Processor() int {
	if c := current.machine.Current; c != nil {
		return c.Processor()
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
