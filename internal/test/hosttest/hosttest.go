// Package hosttest has a fixed machine for tests.
package hosttest

import (
	"sync/atomic"
	"time"

	"xidlab/internal/host"
	"xidlab/internal/pin"
)

// A stepClock advances by 250 µs on every read, so a slice is a fixed number of steps.
type stepClock struct{ ns atomic.Int64 }

func (*stepClock) Name() string { return "monotonic" }

func (c *stepClock) Now() int64 { return c.ns.Add(250_000) }

func (*stepClock) Nanoseconds(ticks int64) float64 { return float64(ticks) }

func (*stepClock) Overhead() int64 { return 0 }

// Machine has so many CPUs, with so many siblings on each core. It has no limits, and its clock counts steps.
func Machine(cpus, siblings int) host.Machine {
	var top pin.Topology
	for id := range cpus {
		top.CPUs = append(top.CPUs, pin.CPU{ID: id, Core: id % (cpus / siblings)})
	}
	return host.Machine{
		Topology: func() pin.Topology { return top },
		Limits:   func() host.Limits { return host.Limits{} },
		Confine:  func([]int) (func(), error) { return func() {}, nil },
		TryPins:  func([]int) error { return nil },
		Clock:    func() pin.Clock { return new(stepClock) },
		Now:      func() time.Time { return time.Time{} },
		Sleep:    func(time.Duration) {},
		Counted:  true,
	}
}
