package study

import (
	"cmp"

	"xidlab/internal/evidence"
	"xidlab/internal/machine"
	"xidlab/internal/measured"
)

// A kernel is a microbenchmark, written as its accesses. It returns the step of a new instance,
// in which each operation also computes for the given nanoseconds.
type kernel func(work float64) func(*machine.Core) int

// A waiting says who puts the threads of a benchmark to sleep.
type waiting uint8

const (
	neverSleeps waiting = iota
	sleepsInKernel
	sleepsInGo
)

type benchmark struct {
	kernel
	waiting
}

// kernels are the published benchmarks and the reference rows of a run, by name.
var kernels = map[string]*benchmark{
	"atomic-add":                  {fetchAdd, neverSleeps},
	"cas-add":                     {casAdd, neverSleeps},
	"cpp-mutex":                   {futexMutex, sleepsInKernel},
	"ticket-spin":                 {ticketLock, neverSleeps},
	"go-rwmutex-read":             {readLock, neverSleeps},
	"go-rwmutex-work":             {readLock, neverSleeps},
	"go-rwmutex-write-100":        {writeEvery(100), sleepsInGo},
	"go-rwmutex-write-1000":       {writeEvery(1000), sleepsInGo},
	"go-rwmutex-write-10000":      {writeEvery(10000), sleepsInGo},
	"go-rwmutex-work-write-100":   {writeEvery(100), sleepsInGo},
	"go-rwmutex-work-write-1000":  {writeEvery(1000), sleepsInGo},
	"go-rwmutex-work-write-10000": {writeEvery(10000), sleepsInGo},
	"go-mutex":                    {goMutex, sleepsInGo},
	"go-map-reads-75":             {syncMap(750), sleepsInGo},
	"go-map-reads-99":             {syncMap(990), sleepsInGo},
	measured.FetchAdd:             {fetchAdd, neverSleeps},
	measured.PingPong:             {pingPong, neverSleeps},
}

func newPlace() machine.Place { return machine.Place{Line: new(machine.Line)} }

// kernelTime limits the virtual time of a kernel.
const kernelTime = 6e6

// spinPoll is the time between the loads of a spinning thread.
const spinPoll = 2

func fetchAdd(work float64) func(*machine.Core) int {
	counter := newPlace()
	return func(c *machine.Core) int {
		c.Update(counter)
		c.Delay(work)
		return 1
	}
}

// casAdd loads a counter and retries a compare-and-swap, which returns the value that it found.
func casAdd(work float64) func(*machine.Core) int {
	counter, value := newPlace(), 0
	return func(c *machine.Core) int {
		c.Load(counter, true)
		for {
			seen := value
			c.Delay(work)
			if c.Update(counter); value == seen {
				value++
				return 1
			}
		}
	}
}

// ticketLock has both counters and the protected one on one line.
func ticketLock(work float64) func(*machine.Core) int {
	lock, issued, served := newPlace(), 0, 0
	return func(c *machine.Core) int {
		c.Update(lock)
		ticket := issued
		issued++
		for c.Load(lock, true); served != ticket; c.Load(lock, true) {
			c.Delay(spinPoll)
		}
		c.Delay(work)
		c.Update(lock)
		served++
		return 1
	}
}

// futexMutex is the three-state lock of a C library: it never spins, and a contended Lock or
// Unlock makes a system call.
func futexMutex(work float64) func(*machine.Core) int {
	const free, held, contended = 0, 1, 2
	futex, state := machine.Futex{At: newPlace()}, free
	return func(c *machine.Core) int {
		for wanted := held; ; wanted = contended {
			if c.Update(futex.At); state == free {
				state = wanted
				break
			}
			state = contended
			futex.Wait(c, func() bool { return state == contended })
		}
		c.Delay(work)
		c.Update(futex.At)
		was := state
		if state = free; was == contended {
			futex.Wake(c)
		}
		return 1
	}
}

// readLock omits the one write in 100,000 operations of the benchmark on Graviton2.
func readLock(work float64) func(*machine.Core) int {
	lock := &machine.RWMutex{At: newPlace()}
	return func(c *machine.Core) int {
		lock.RLock(c)
		c.Delay(work)
		lock.RUnlock(c)
		return 1
	}
}

// pingPong counts like the reference row: two units for each move.
func pingPong(float64) func(*machine.Core) int {
	word, moves := newPlace(), 0
	return func(c *machine.Core) int {
		if c.Load(word, true); moves%2 != c.ID {
			c.Delay(1)
			return 0
		}
		c.Update(word)
		moves++
		return 2
	}
}

// rate simulates b for at most the given events, and returns operations per second.
func (b *benchmark) rate(p evidence.Profile, work float64, threads int, seed uint64, events int64) (float64, error) {
	r, err := b.simulate(p, work, threads, seed, events)
	return r.Rate(), err
}

func (b *benchmark) simulate(p evidence.Profile, work float64, threads int, seed uint64, events int64) (machine.Result, error) {
	m := machine.New(p, threads, seed)
	m.Pinned = b.waiting == sleepsInKernel
	return m.Run(machine.Limits{Time: kernelTime, Events: events, Memory: 1}, b.kernel(work))
}

// work returns the computation with which one thread of b has the measured rate. Time is linear in it.
func (b *benchmark) work(p evidence.Profile, measured float64) (float64, error) {
	bare, err := b.rate(p, 0, 1, 0, judgeEvents)
	slower, failed := b.rate(p, 1, 1, 0, judgeEvents)
	return max((1/measured-1/bare)/(1/slower-1/bare), 0), cmp.Or(err, failed)
}
