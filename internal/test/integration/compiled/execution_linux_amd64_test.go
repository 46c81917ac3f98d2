package compiled

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"

	"xidlab/core"
	"xidlab/harness/check/script"
	"xidlab/internal/onerow"
)

// An execution is one run of a program on a new manager, with one pause.
type execution struct {
	recording *script.Recording
	clients   []*client
	xids      []core.Xid // those that the clients ask about; it changes only while no other goroutine of the test runs
	running   int        // the goroutines whose result is outstanding
	results   chan error
}

// Each client has a worker of the recording.
const mostClients = 24

func newExecution(m core.Manager) *execution {
	return &execution{
		recording: script.Record(onerow.Wrap(m), mostClients, 8, 0),
		results:   make(chan error, mostClients),
	}
}

// caught turns a panic of f into an error. Package onerow reports a wrong horizon by a panic.
func caught(f func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	f()
	return nil
}

// A goroutine that has not ended after so many turns counts as waiting for the paused thread.
const turns = 12

// beside runs f until it ends or waits, and reports whether it has ended. The paused thread occupies one of the two
// Ps, so each Gosched gives f a turn on the other. A goroutine that waits goes on after the pause.
func (e *execution) beside(f func()) (ended bool) {
	done := make(chan struct{})
	e.running++
	go func() {
		defer close(done)
		e.results <- caught(f)
	}()
	for range turns {
		runtime.Gosched()
		select {
		case <-done:
			return true
		default:
		}
	}
	return false
}

// join waits for all goroutines. It returns at the first panic, because that may have left a lock held.
func (e *execution) join() error {
	for ; e.running > 0; e.running-- {
		if err := <-e.results; err != nil {
			return err
		}
	}
	return nil
}

// An outcome is what one execution has shown.
type outcome struct {
	reply
	answered, waited int   // the steps of other clients that did and did not end during the pause
	violation        error // of the contract
}

// execute runs p on a new manager, and pauses its call as requested. The error is one of the tracer.
func (t *thread) execute(open func() core.Manager, p program, r request) (o outcome, err error) {
	var e *execution
	var call func()
	var others []func()
	t.run(func() {
		e = newExecution(open())
		o.violation = caught(func() { call, others = p.prepare(e, r.At.After) })
	})
	if o.violation != nil {
		return o, nil
	}
	e.running++
	if o.reply, err = t.start(func() { e.results <- caught(call) }, r); err != nil {
		return o, err
	}
	for _, step := range others {
		if e.beside(step) {
			o.answered++
		} else {
			o.waited++
		}
	}
	if err := t.resume(); err != nil {
		return o, err
	}
	if o.violation = e.join(); o.violation == nil {
		o.violation = caught(e.finish)
	}
	if o.violation == nil {
		o.violation = e.judge()
	}
	return o, nil
}

// finish asks every guard again, also about the xids that began during the pause, and ends all that is open.
func (e *execution) finish() {
	for _, c := range e.clients {
		e.mention(c.xid)
	}
	last := e.newClient(bySession)
	last.horizon()
	last.read()
	for _, c := range e.clients {
		c.ask()
	}
	for _, c := range e.clients {
		c.commit()
		c.release()
	}
	last.horizon()
	last.read()
}

func (e *execution) judge() error {
	idle := onerow.CheckIdle(e.recording.Workers[0].Recorded())
	for _, c := range e.clients {
		c.w.Pause()
	}
	_, _, err := script.Judge(e.recording)
	return errors.Join(err, idle)
}
