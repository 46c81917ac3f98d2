package evidence

import (
	"errors"
	"fmt"
)

// MaxCores is the size of the largest machine.
const MaxCores = 256

// A Profile describes a machine. All times are in nanoseconds.
type Profile struct {
	Name  string `json:"name"`
	Basis string `json:"basis"` // where its figures come from, a sentence

	// Levels are nested groups of consecutive cores, smallest first. The last is the machine.
	Levels []CoreGroup `json:"levels"`
	Hold   float64     `json:"hold"`  // a writer keeps a line this long against other writers
	Share  float64     `json:"share"` // a line serves one read miss in this time

	Spin    float64 `json:"spin"`    // one round of a sync.Mutex waiter's spinning
	Signal  float64 `json:"signal"`  // waking a thread delays the waker by this time
	Wake    float64 `json:"wake"`    // a pinned goroutine starts this long after it was woken
	Switch  float64 `json:"switch"`  // a thread starts after this time, as does a pinned goroutine whose waker blocks
	Yield   float64 `json:"yield"`   // runtime.Gosched of a pinned goroutine, with nothing else to run
	Counter float64 `json:"counter"` // a fenced reading of the time stamp counter
	// NoCounter is set if the machine has no time stamp counter that the hardware clock can use.
	// Counter is then an assumption, and a prediction that depends on it is hypothetical.
	NoCounter bool `json:"no_counter,omitempty"`

	Costs Work `json:"costs"` // of one unit of each kind

	// Band is the factor by which a prediction is expected to be off at most.
	Band float64 `json:"band"`
	// Each field of Validated is zero unless measurements of this machine have set it.
	Validated Validity `json:"validated,omitzero"`
}

// A Validity has the most cores at which the model is shown to hold.
type Validity struct {
	Cores int `json:"cores"`
	// BusyLocks applies where goroutines wait for locks that are taken millions of times a second.
	BusyLocks int `json:"busy_locks"`
	// HandOvers applies where goroutines wait to be woken as a group. Only a prediction has it.
	HandOvers int `json:"hand_overs,omitempty"`
}

// A CoreGroup is a group of cores, such as a socket.
type CoreGroup struct {
	Cores    int     `json:"cores"`
	Transfer float64 `json:"transfer"` // latency of a miss that another core of the group serves
}

// Work has one figure for each kind of work that a core does without waiting for another.
type Work struct {
	Op        float64 `json:"op"`         // an operator, selector or index expression
	Call      float64 `json:"call"`       // a function call
	Atomic    float64 `json:"atomic"`     // a locked instruction on an owned line
	Line      float64 `json:"line"`       // a line read or written by a bulk copy
	Alloc     float64 `json:"alloc"`      // a heap allocation
	AllocLine float64 `json:"alloc_line"` // a line of allocated memory
	Map       float64 `json:"map"`        // an operation on a Go map
}

// Fields returns the addresses of the figures.
func (w *Work) Fields() []*float64 {
	return []*float64{&w.Op, &w.Call, &w.Atomic, &w.Line, &w.Alloc, &w.AllocLine, &w.Map}
}

// Time returns the time that the counts w take at the given costs.
func (w *Work) Time(costs *Work) float64 {
	return w.Op*costs.Op + w.Call*costs.Call + w.Atomic*costs.Atomic + w.Line*costs.Line +
		w.Alloc*costs.Alloc + w.AllocLine*costs.AllocLine + w.Map*costs.Map
}

// Cores returns the number of cores.
func (p *Profile) Cores() int { return p.Levels[len(p.Levels)-1].Cores }

// MinTime and maxTime limit a time in a profile. The lower limit keeps virtual time advancing.
const MinTime, maxTime = 0.001, 1e7

// Check returns an error unless the machine can be simulated.
func (p *Profile) Check() error {
	if p.Name == "" {
		return errors.New(`it has no "name"`)
	}
	if len(p.Levels) == 0 {
		return errors.New(`it has no "levels"`)
	}
	type figure struct {
		name  string
		value float64
	}
	c := p.Costs
	times := []figure{
		{"hold", p.Hold}, {"share", p.Share}, {"spin", p.Spin}, {"signal", p.Signal}, {"wake", p.Wake}, {"switch", p.Switch}, {"yield", p.Yield}, {"counter", p.Counter},
		{"op", c.Op}, {"call", c.Call}, {"atomic", c.Atomic}, {"line", c.Line}, {"alloc", c.Alloc}, {"alloc_line", c.AllocLine}, {"map", c.Map},
	}
	below := 0
	for _, l := range p.Levels {
		if l.Cores <= below || l.Cores > MaxCores {
			return fmt.Errorf(`a level has %d "cores": each needs more than the one before, and at most %d`, l.Cores, MaxCores)
		}
		below, times = l.Cores, append(times, figure{"transfer", l.Transfer})
	}
	for _, t := range times {
		if !(t.value >= MinTime && t.value <= maxTime) {
			return fmt.Errorf("%q is %v: give nanoseconds from %v to %.0f", t.name, t.value, MinTime, maxTime)
		}
	}
	if !(p.Band >= 1 && p.Band <= 100) {
		return fmt.Errorf(`"band" is %v: give a factor from 1 to 100`, p.Band)
	}
	if v := p.Validated; min(v.Cores, v.BusyLocks) < 0 {
		return errors.New(`"validated" has a negative number: give numbers of cores`)
	}
	return nil
}
