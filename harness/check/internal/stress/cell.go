package stress

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/recorder"
	"xidlab/harness/check/internal/stamp"
	"xidlab/harness/internal/workload"
	"xidlab/internal/affinity"
	"xidlab/internal/calllog"
	"xidlab/internal/lifecycle"
	"xidlab/internal/onerow"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
)

// A cell is one load on one manager in one mode: a recording, in windows between
// which all workers pause.
type cell struct {
	load    workload.Load
	mode    Mode
	clock   *stamp.Clock
	manager func() core.Manager
	seed    uint64
	limits  recorder.Limits

	steps      int  // of each worker in a window; 0: windows end by time
	interleave bool // see Config
	engine     bool // the manager adapts an engine; record sets it
	garbled    bool // a call has given a result that no history can hold; record sets it

	// take gets what a window has recorded; false ends the recording.
	take func(h *history.History) (on bool)
}

// crew is the workers of a cell, and what they share.
type crew struct {
	*cell
	run      workload.Run
	recorder *recorder.Recorder
	workers  []*hand

	length time.Duration // of the window; written between windows, while the workers wait

	takenAtLook int64 // the sum of the workers' taken when await last looked

	_     [128]byte
	begun atomic.Int32 // how many have begun the window
	_     [128]byte
	stop  atomic.Bool // the window is over
	_     [128]byte
}

// A hand is one worker of a crew.
type hand struct {
	*crew
	w    workload.Worker
	rec  *recorder.Worker
	cpu  int           // or -1
	next chan struct{} // a window begins; closed: the end
	done chan struct{} // the window is over
	err  error         // a panic; read after done

	taken atomic.Int64 // counted steps that have ended
	_     [128]byte
}

// A brokenError is a promise that was broken in a way that no history shows.
type brokenError struct {
	err    error
	frames string // of the manager's code, each line after a line break; or ""
}

func (e *brokenError) Error() string { return e.err.Error() }
func (e *brokenError) Unwrap() error { return e.err }

// blockedError returns what [stack.Await] has said as an error.
func blockedError(who, blocked string) error {
	first, frames, _ := strings.Cut(blocked, "\n")
	return &brokenError{fmt.Errorf("in %s: %s", who, first), strings.TrimSuffix("\n"+frames, "\n")}
}

// record runs the cell for a time after its setup, or until take says no. The error of a
// manager that broke a promise is a *brokenError, and whatever was recorded has
// been taken; other errors are of the environment, of ctx, or wrap
// workload.ErrUnsupported.
func (c *cell) record(ctx context.Context, length time.Duration) error {
	m := c.manager()
	c.engine, m = calllog.Of(m) != nil, onerow.Wrap(m)
	defer lifecycle.Close(m)
	rec := recorder.New(m, c.clock.Stamps(), c.mode.Workers+1, c.limits) // the last one prepares and finishes
	run, err := c.start(rec)
	if err != nil {
		return err
	}
	crew := &crew{cell: c, run: run, recorder: rec}
	defer crew.dismiss()
	if err := crew.muster(); err != nil {
		return err
	}
	until := time.Now().Add(length)
	for windows := 0; c.continues(windows, until); windows++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := crew.windowed(min(window, time.Until(until))); err != nil {
			c.take(rec.Take())
			return err
		}
		on := c.take(rec.Take())
		if err := rec.Err(); err != nil {
			c.garbled = true
			return &brokenError{err: err}
		}
		if !on {
			return nil
		}
	}
	err = crew.finish()
	c.take(rec.Take())
	if err == nil && rec.Err() != nil {
		err = &brokenError{err: rec.Err()}
	}
	return err
}

// continues reports whether another window follows the given number of them.
func (c *cell) continues(windows int, until time.Time) bool {
	if c.steps > 0 {
		return windows < 2
	}
	return time.Now().Before(until)
}

// start starts the load. What it notices while it prepares is a broken promise.
func (c *cell) start(r *recorder.Recorder) (workload.Run, error) {
	var started workload.Run
	if err := watched("the load's setup", func() (err error) {
		started, err = c.load.Start(r.Manager(), c.mode.Workers, c.seed)
		return err
	}); err != nil {
		return nil, err
	}
	return started, nil
}

// watched runs f, which calls the manager. Its error, its panic or a blocked call is a broken promise,
// except an error that wraps workload.ErrUnsupported.
func watched(who string, f func() error) error {
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer caught(who, &err)
		if err = f(); err != nil && !errors.Is(err, workload.ErrUnsupported) {
			err = &brokenError{err: err}
		}
	}()
	if blocked := stack.Await(context.Background(), done, setupPatience, nil); blocked != "" {
		return blockedError(who, blocked)
	}
	return err
}

// finish ends the load, and hears what it has noticed.
func (c *crew) finish() error {
	return watched("the load's cleanup", func() error {
		defer func() {
			for _, h := range c.workers {
				h.rec.Pause() // they are idle, and the load may have used them
			}
		}()
		if _, err := c.run.Finish(); err != nil {
			return &brokenError{err: err} // even if it says that something is unsupported
		}
		return onerow.CheckIdle(c.recorder.Workers()[0].Recorded())
	})
}

var errPanicked, errBreach = errors.New("panicked"), errors.New("found")

// caught makes a panic an error. Package onerow reports a wrong result by a panic of its own.
func caught(who string, err *error) {
	switch p := stack.Recovered(recover()).(type) {
	case nil:
	case sched.Breach:
		*err = &brokenError{err: fmt.Errorf("%s %w: %s", who, errBreach, p)}
	default:
		*err = &brokenError{fmt.Errorf("%s %w: %v", who, errPanicked, p), stack.Current().Own().Lines()}
	}
}

// muster brings up the workers, pinned where they are to be.
func (c *crew) muster() error {
	ready := make(chan error)
	for i := range c.mode.Workers {
		h := &hand{crew: c, w: c.run.Worker(i), rec: c.recorder.Workers()[i], cpu: -1, next: make(chan struct{}), done: make(chan struct{}, 1)}
		if c.mode.CPUs != nil {
			h.cpu = c.mode.CPUs[i%len(c.mode.CPUs)]
		}
		c.workers = append(c.workers, h)
		go h.live(ready)
	}
	var err error
	for range c.workers {
		err = errors.Join(err, <-ready)
	}
	return err
}

// dismiss lets the workers end. One that does not come back is left behind.
func (c *crew) dismiss() {
	for _, h := range c.workers {
		close(h.next)
	}
}

// windowed lets the workers run for a window.
func (c *crew) windowed(d time.Duration) error {
	if !c.interleave {
		leave := c.mode.enter()
		defer leave()
	}
	c.begun.Store(0)
	c.stop.Store(false)
	c.length = d
	for _, h := range c.workers {
		h.next <- struct{}{}
	}
	for i, h := range c.workers {
		if blocked := h.await(); blocked != "" {
			return c.abort(c.workers[i+1:], blockedError(fmt.Sprint("worker ", h.rec.Number()), blocked))
		}
		if h.err != nil {
			return c.abort(c.workers[i+1:], h.err)
		}
	}
	return nil
}

// abort gives the remaining workers a moment to end the window. It prefers a panic to a blocked call,
// which often waits for a lock that the panic has left held.
func (c *crew) abort(remaining []*hand, err error) error {
	c.stop.Store(true)
	moment := time.Second
	for _, h := range remaining {
		select {
		case <-h.done:
			if h.err != nil && !errors.Is(err, errPanicked) {
				err = h.err
			}
		case <-time.After(moment):
			moment = 10 * time.Millisecond // the others have had the second too
		}
	}
	return err
}

// await waits until h ends its window, or returns what [stack.Await] says of the blocked calls. Counted steps may
// take any time, so the timeout starts again if some worker has ended one meanwhile.
func (h *hand) await() (blocked string) {
	return stack.Await(context.Background(), h.done, window+patience, func() bool {
		var taken int64
		for _, other := range h.workers {
			taken += other.taken.Load()
		}
		advanced := taken != h.takenAtLook
		h.takenAtLook = taken
		return advanced
	})
}

// live is the life of a worker.
func (h *hand) live(ready chan<- error) {
	var err error
	if h.cpu >= 0 {
		_, err = affinity.Thread(h.cpu) // it stays locked, and its thread ends with it
	}
	ready <- err
	for range h.next {
		h.work()
	}
}

// work is a window. All begin it together, or else nothing overlaps; and unless
// steps are counted, it is over for all as soon as it is for one.
func (h *hand) work() {
	defer func() { h.done <- struct{}{} }()
	defer h.stop.Store(true)
	defer caught(fmt.Sprintf("worker %d", h.rec.Number()), &h.err)
	h.begun.Add(1)
	for spins := 1; h.begun.Load() < int32(len(h.workers)) && !h.stop.Load(); spins++ {
		if spins%100 == 0 {
			runtime.Gosched()
		}
	}
	for range h.steps {
		h.w.Step(nil)
		h.taken.Add(1)
	}
	deadline := time.Now().Add(h.length) // from when all were there, which may take long
	for h.steps == 0 && !h.stop.Load() && !h.rec.Full() && time.Now().Before(deadline) {
		h.w.Step(nil)
	}
	h.rec.Pause()
}
