package machine

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"slices"

	"xidlab/internal/evidence"
)

// A Machine is one simulation.
type Machine struct {
	Current *Core // the running core, or nil
	// Where, if not nil, is called on a thread that is deadlocked or stuck, and returns its position.
	Where func() string
	// Pinned locks each goroutine to a thread on its own core, as a pinned run does. Every
	// wake-up then goes through the kernel. Set it before Run.
	Pinned bool

	scheduler
	profile evidence.Profile
	rng     *rand.Rand
	cores   []*Core
	ready   queue
	next    float64 // the time of the earliest runnable core, except Current

	events, poll int64 // at poll events, the running core lets the scheduler look at the limits
	memory       int64
	work         evidence.Work
	readings     float64

	window, late     interval // late is the second half of the window
	units, lateUnits float64
	blocked          float64 // the time in the window that cores waited for locks
	exclusive        float64 // acquisitions of locks in the window
	handOvers        float64 // in the window; see Result
	slept            bool    // some thread has
	inspect          func()  // for the next core that resumes, which then yields again
	short            bool
	stop             bool // no core begins another step
}

// Limits bound a simulation. The first quarter of whichever is reached first is the warm-up,
// and the rest is the measured window.
type Limits struct {
	Time   float64 `json:"time"`   // virtual nanoseconds; sleepersTake times as many once a thread has slept
	Events int64   `json:"events"` // accesses, which take the host's time
	Memory int64   `json:"memory"` // bytes of the host, see Machine.Allocate
}

// A Result is what the cores did in the measured window.
type Result struct {
	Units float64 `json:"units"` // of work; a step counts by its share of time in the window
	Time  float64 `json:"time"`
	// Late is the rate in the second half of the window over that in all of it.
	Late float64 `json:"late"`
	// Short means that the limit on memory ended the window long before the others would have,
	// so it may show only how the program starts.
	Short bool `json:"short"`

	// Blocked is the share of the cores' time in which they yielded, or spun, slept or woke others at a lock.
	Blocked float64 `json:"blocked"`
	// Exclusive is the rate per second of all write locks. A yield counts, since it takes the scheduler's lock.
	Exclusive float64 `json:"exclusive"`

	// HandOvers is the rate per second at which a thread locks a Mutex that it holds, to sleep until another unlocks it.
	HandOvers float64 `json:"hand_overs"`

	// Work and Readings of the time stamp counter are per unit, over the whole simulation.
	Work     evidence.Work `json:"work"`
	Readings float64       `json:"readings"`
}

// Rate returns the units per second of all cores together.
func (r Result) Rate() float64 { return r.Units / r.Time * 1e9 }

// Errors of a simulated program.
var (
	ErrDeadlock = errors.New("deadlock: every thread waits for a lock")
	ErrStuck    = errors.New("an operation does not return, even after the other threads have stopped")
)

const (
	warmUp = 0.25
	// After the window, cores continue until all have left it, so that the last ones still meet
	// contention, but only up to lingerUntil times the limits.
	lingerUntil = 1.5
	// stuckAfter is the number of events in which some step must end once no new one begins.
	stuckAfter = 50_000_000
	// A window is short below both of these shares of its limits.
	shortTime, shortEvents = 0.1, 0.5
	// A sync.Mutex can take tens of milliseconds to settle in starvation mode.
	sleepersTake = 12
	pollEvery    = 1024
	startWithin  = 1000 // nanoseconds
)

// New returns a machine with the first cores of a valid profile.
func New(p evidence.Profile, cores int, seed uint64) *Machine {
	m := &Machine{profile: p, rng: rand.New(rand.NewPCG(seed, uint64(cores))), window: never, late: never}
	for id := range cores {
		m.cores = append(m.cores, &Core{ID: id, m: m, on: m.newProcessor(id, cores), cpu: id, now: m.rng.Float64() * startWithin})
	}
	return m
}

// Outside returns a core for the single thread that runs before and after [Machine.Run]. Its
// work is not counted, and it panics with [ErrDeadlock] if it has to wait.
func Outside() *Core {
	m := New(evidence.Profile{Levels: []evidence.CoreGroup{{Cores: 1}}}, 1, 0)
	m.next, m.poll, m.Pinned = math.Inf(1), math.MaxInt64, true
	m.cores[0].yield = func() { panic(ErrDeadlock) }
	return m.cores[0]
}

// Allocate counts memory of the host against the limit.
func (m *Machine) Allocate(bytes uintptr) { m.memory += int64(bytes) }

// Count counts events of the caller against the limit.
func (m *Machine) Count(events int) { m.events += int64(events) }

// jitter varies a time by at most a fraction of itself.
func (m *Machine) jitter(ns, fraction float64) float64 {
	return ns * (1 + fraction*(2*m.rng.Float64()-1))
}

// Run calls step on every core, again and again, until a limit is reached. A step returns its
// units of work. A panic of step reaches the caller.
func (m *Machine) Run(limits Limits, step func(*Core) (units int)) (Result, error) {
	defer func() { m.Current = nil }()
	total, running, progress := 0, len(m.cores), int64(0)
	for _, c := range m.cores {
		c.resume, _ = iter.Pull(func(yield func(struct{}) bool) {
			c.yield = func() {
				for yield(struct{}{}); m.inspect != nil; yield(struct{}{}) {
					m.inspect()
				}
			}
			for ; !m.stop; c.order(false) {
				began := c.now
				units := step(c)
				c.now = max(c.now, began+evidence.MinTime)
				m.units += float64(units) * m.window.overlap(began, c.now) / (c.now - began)
				m.lateUnits += float64(units) * m.late.overlap(began, c.now) / (c.now - began)
				c.stepped, total, progress = c.now, total+units, m.events
			}
		})
		m.ready.push(c)
	}
	for running > 0 {
		if len(m.ready) == 0 {
			return Result{}, m.locate(ErrDeadlock, m.cores[slices.IndexFunc(m.cores, func(c *Core) bool { return c.parked })])
		}
		c := m.ready.pop()
		if m.events >= m.poll {
			m.poll = m.events + pollEvery
			m.advance(c.now, limits)
			if m.stop && m.events-progress > stuckAfter && c.on != nil {
				return Result{}, m.locate(ErrStuck, c)
			}
		}
		m.Current, m.next = c, m.ready.earliest()
		if _, alive := c.resume(); !alive {
			if running--; !m.Pinned {
				m.vacate(c.on, c.now)
			}
		} else if !c.parked {
			m.ready.push(c)
		}
	}
	r := Result{Units: m.units, Time: m.window.to - m.window.from, Short: m.short, Work: m.work, Readings: m.readings / float64(max(total, 1))}
	if r.Units > 0 {
		r.Blocked, r.Exclusive = m.blocked/r.Time/float64(len(m.cores)), m.exclusive/r.Time*1e9
		r.HandOvers = m.handOvers / r.Time * 1e9
		r.Late = m.lateUnits / (m.late.to - m.late.from) / (r.Units / r.Time)
	}
	for _, figure := range r.Work.Fields() {
		*figure /= float64(max(total, 1))
	}
	return r, nil
}

// locate adds the position of c to an error.
func (m *Machine) locate(err error, c *Core) error {
	if m.Where != nil {
		m.inspect = func() { err = fmt.Errorf("%w (%s)", err, m.Where()) }
		c.resume()
	}
	return err
}

// advance opens and closes the window. now is the time of the earliest core.
func (m *Machine) advance(now float64, limits Limits) {
	elapsed, worked := now/limits.Time, float64(m.events)/float64(limits.Events)
	if m.slept {
		elapsed /= sleepersTake
	}
	used := max(elapsed, worked, float64(m.memory)/float64(limits.Memory))
	// An edge of the window lies after every step that has been counted without it.
	edge := func() float64 {
		at := now
		for _, c := range m.cores {
			at = max(at, c.stepped)
		}
		return at
	}
	switch w := &m.window; {
	case math.IsInf(w.from, 1):
		if used >= warmUp {
			w.from = edge()
		}
	case math.IsInf(m.late.from, 1):
		if used >= (warmUp+1)/2 {
			m.late.from = max(edge(), w.from+1)
		}
	case math.IsInf(w.to, 1):
		if used >= 1 {
			w.to, m.short = max(edge(), m.late.from+1), now < shortTime*limits.Time && worked < shortEvents
			m.late.to = w.to
		}
	case !m.stop:
		left := true
		for _, c := range m.cores {
			left = left && c.stepped >= w.to
		}
		m.stop = left || used >= lingerUntil && now >= w.to
	}
}

// An interval of virtual time has infinite ends until they are known.
type interval struct{ from, to float64 }

var never = interval{math.Inf(1), math.Inf(1)}

// overlap returns how much of the time between from and to lies in i.
func (i interval) overlap(from, to float64) float64 {
	if to <= i.from || from >= i.to {
		return 0
	}
	return min(to, i.to) - max(from, i.from)
}
