package hook

import (
	"time"

	"xidlab/internal/sched"
)

// Now replaces [time.Now] with the model checker's logical clock.
func Now() time.Time { return sched.Now() }

// Since replaces [time.Since].
func Since(t time.Time) time.Duration { return Now().Sub(t) }

// Until replaces [time.Until].
func Until(t time.Time) time.Duration { return t.Sub(Now()) }

// Nanotime replaces a go:linkname of the runtime's monotonic clock.
func Nanotime() int64 { return Now().UnixNano() }

// A Timer replaces [time.Timer].
type Timer struct {
	C     <-chan time.Time
	timer *sched.Timer
}

func (t *Timer) Stop() bool                 { return t.timer.Stop() }
func (t *Timer) Reset(d time.Duration) bool { return t.timer.Reset(d, 0) }

func start(t *sched.Timer, d time.Duration) *Timer {
	t.Reset(d, 0)
	return &Timer{t.C, t}
}

// NewTimer replaces [time.NewTimer].
func NewTimer(d time.Duration) *Timer { return start(&sched.Timer{C: make(chan time.Time, 1)}, d) }

// AfterFunc replaces [time.AfterFunc].
func AfterFunc(d time.Duration, f func()) *Timer { return start(&sched.Timer{F: f}, d) }

// After replaces [time.After].
func After(d time.Duration) <-chan time.Time { return NewTimer(d).C }

// A Ticker replaces [time.Ticker].
type Ticker Timer

func (t *Ticker) Stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
}

func (t *Ticker) Reset(d time.Duration) {
	if d <= 0 {
		panic("non-positive interval for a Ticker")
	}
	t.timer.Reset(d, d)
}

// NewTicker replaces [time.NewTicker].
func NewTicker(d time.Duration) *Ticker {
	c := make(chan time.Time, 1)
	t := &Ticker{c, &sched.Timer{C: c}}
	t.Reset(d)
	return t
}

// Tick replaces [time.Tick].
func Tick(d time.Duration) <-chan time.Time {
	if d <= 0 {
		return nil
	}
	return NewTicker(d).C
}
