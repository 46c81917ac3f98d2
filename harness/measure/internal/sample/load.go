package sample

import (
	"time"

	"xidlab/internal/pin"
)

// loadPeriod is long enough for the kernel's accounts of CPU time, which advance in steps of 10 ms.
const loadPeriod = 500 * time.Millisecond

// A loadWatch divides a measurement into periods, and marks the samples of those in which the machine was busy.
type loadWatch struct {
	start func() (busy func() bool) // see Config.WatchLoad; may be nil
	clock pin.Clock

	busy  func() bool // nil between two periods
	began int64
	marks []func() // one for each sample of the period
}

// begin comes before each sample.
func (w *loadWatch) begin() {
	if w.start != nil && w.busy == nil {
		w.busy, w.began = w.start(), w.clock.Now()
	}
}

// took adds a sample to the period.
func (w *loadWatch) took(mark func()) {
	if w.busy == nil {
		return
	}
	if w.marks = append(w.marks, mark); w.clock.Nanoseconds(w.clock.Now()-w.began) >= float64(loadPeriod) {
		w.end()
	}
}

// end closes the period.
func (w *loadWatch) end() {
	if w.busy != nil && w.busy() {
		for _, mark := range w.marks {
			mark()
		}
	}
	w.busy, w.marks = nil, nil
}
