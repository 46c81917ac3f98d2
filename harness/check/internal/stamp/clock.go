package stamp

import (
	"errors"
	"fmt"

	"xidlab/harness/check/internal/recorder"
	"xidlab/internal/tsc"
)

// A Clock timestamps calls and returns. There are two kinds:
//
//   - A shared counter that every timestamp increments ([NewCounter]). Its order
//     is exact, but all workers write one cache line at every call and return.
//     That slows them down and synchronizes them, which can hide bugs that the
//     other kind finds.
//   - The processor's time stamp counter ([NewTSC]). Workers share nothing. The
//     skew between CPUs is measured before the recording, and every operation's
//     interval is widened to cover it. Widening loses some ordering information,
//     but never records a wrong order.
//
// It is safe for concurrent use.
type Clock struct {
	ticks  Ticks // of the time stamp counter; nil for the other kind
	cpus   []int
	apart  []interval // by index in cpus
	stamps recorder.Clock
}

// Ticks are the calibrated clock of this machine, which package pin has.
type Ticks interface {
	Name() string
	Nanoseconds(ticks int64) float64
}

// NewCounter returns a clock that is a shared counter.
func NewCounter() *Clock { return &Clock{} }

// NewYieldingCounter returns a counter that yields the processor after every stamp,
// so that the operations of workers that share one processor overlap.
func NewYieldingCounter() *Clock { return &Clock{stamps: recorder.Clock{Yields: true}} }

// NewTSC returns a clock that reads the time stamp counters of the given CPUs,
// which must include all on which a recorded worker may run. Measuring their
// skew takes a few milliseconds per CPU.
//
// It returns an error if the counter is missing or unreliable, or if threads
// cannot be pinned, which the measurement requires.
func NewTSC(cpus []int, ticks Ticks) (*Clock, error) {
	if err := tsc.Supported(); err != nil {
		return nil, fmt.Errorf("cannot use the time stamp counter: %w", err)
	}
	if ticks.Name() != "tsc" {
		return nil, errors.New("cannot use the time stamp counter: it is missing or not trusted on this machine")
	}
	apart, err := measureSkew(cpus, fencedTSC)
	if err != nil {
		return nil, fmt.Errorf("cannot use the time stamp counter: its skew between CPUs cannot be measured: %w", err)
	}
	return &Clock{ticks: ticks, cpus: cpus, apart: apart, stamps: recorder.Clock{
		Read: fencedTSC, Nanoseconds: ticks.Nanoseconds, Widen: widening(apart), Origin: fencedTSC(),
	}}, nil
}

// Stamps returns what a recorder reads.
func (c *Clock) Stamps() *recorder.Clock { return &c.stamps }

// Name is "counter" or "tsc".
func (c *Clock) Name() string {
	if c.ticks == nil {
		return "counter"
	}
	return c.ticks.Name()
}

// Widening returns the nanoseconds by which each call is moved earlier and each
// return later. It is 0 for the shared counter.
func (c *Clock) Widening() float64 {
	if c.ticks == nil {
		return 0
	}
	return c.ticks.Nanoseconds(c.stamps.Widen)
}

// Verify measures the skew again, and returns an error if it has changed, as
// happens when the machine is suspended or migrated. The order of the
// operations recorded since the last measurement is then unreliable.
func (c *Clock) Verify() error {
	if c.ticks == nil {
		return nil
	}
	now, err := measureSkew(c.cpus, fencedTSC)
	if err != nil {
		return fmt.Errorf("verify the time stamp counters: %w", err)
	}
	for i, was := range c.apart {
		if now[i].lo > was.hi || now[i].hi < was.lo {
			return fmt.Errorf("the skew between the time stamp counters of CPU %d and %d has changed: it was %d to %d ticks, and is now %d to %d; the recording made in between is unreliable",
				c.cpus[0], c.cpus[i], was.lo, was.hi, now[i].lo, now[i].hi)
		}
	}
	return nil
}

// fencedTSC reads the time stamp counter. The fences keep an operation between its stamps.
func fencedTSC() int64 { return int64(tsc.Read()) }
