package sched

import (
	"fmt"
	"runtime"
	"strings"

	"xidlab/internal/stack"
)

// An Undecided is the panic of code that the model checker cannot judge. It ends the
// execution as [Uncontrolled].
type Undecided string

// A Stuck is the panic of code that waits while no other thread exists.
type Stuck string

// A Breach is the panic of a checker that has found a wrong result. It ends the execution as [Breached].
type Breach string

// OwnFault starts the text of a failure of the model checker itself, which says nothing about the program.
const OwnFault = "the model checker itself failed, which is a bug in xidlab: "

// OverLimit is part of the text of a failure in which a program needs too many goroutines or steps.
const OverLimit = " exceeds the limit of "

// failureOf describes the panic p, which a deferred call has just recovered. when names the phase, or is "".
func failureOf(p any, when string) *Failure {
	f := &Failure{Kind: Panic, Thread: -1, Op: -1}
	switch p := p.(type) {
	case *Failure: // from a goroutine
		return p
	case Undecided:
		f.Kind, f.Text = Uncontrolled, string(p)
	case Stuck:
		f.Kind, f.Text = Deadlock, string(p)+when
	case Breach:
		f.Kind, f.Text = Breached, string(p)
	default:
		s := stack.Current()
		if at, own := s.Innermost(); at.In("internal/sched", "harness/explore", "internal/follow") && !mayBeProvoked(p) {
			f.Kind, f.Text = Uncontrolled, fmt.Sprintf("%s%v, in %v", OwnFault, p, at)
		} else {
			_, accident := p.(runtime.Error)
			accident = accident || !own && len(s.Own()) > 0 // an adapter objects to a call from the engine
			f.Text, f.GaveUp = fmt.Sprint(p, when, s.Own().Lines()), TimedOut() && (!accident || controlled.fatal != "")
		}
	}
	return f
}

// Fatal stands for a call that ends the process. It returns only if the process is not [Controlled].
// Otherwise it panics, and if the manager recovers, [Settle] panics again.
func Fatal(text string) {
	if Controlled() {
		text = strings.TrimSpace(text)
		controlled.fatal = text + stack.Current().Own().Lines()
		panic(misuseError(text))
	}
}

// mayBeProvoked reports whether a panic of this package may stand for one of the Go runtime.
// A program provokes those with a misuse, or with a nil pointer to a lock or an atomic.
func mayBeProvoked(p any) bool {
	_, misuse := p.(misuseError)
	err, ok := p.(runtime.Error)
	return misuse || ok && strings.Contains(err.Error(), "nil pointer")
}

// A misuseError is the runtime's panic for the misuse of a channel or a lock, or that of [Fatal].
type misuseError string

func (e misuseError) Error() string { return string(e) }
func (misuseError) RuntimeError()   {}

// Goexit stands for [runtime.Goexit]. A call of the manager must return, so there it is [Fatal].
func Goexit() {
	if inBackground() {
		Refuse(Where() + " calls runtime.Goexit, which the model checker cannot control")
	}
	Fatal("the call has ended its goroutine with runtime.Goexit")
	runtime.Goexit()
}

// Misuse panics as the standard library does. Unlike the program's own panic, no timeout excuses it.
func Misuse(text string) { panic(misuseError(text)) }

// failPanic records the panic p of t, which may be nil. The arguments are those of failureOf.
func (x *Execution) failPanic(t *thread, p any, when string) {
	f := failureOf(p, when)
	if x.failure == nil {
		x.fail(f.Kind, t, f.Text)
		x.failure.Fatal, x.failure.GaveUp = f.Fatal, f.GaveUp
	}
}

// Sequential runs f after the threads have ended, and returns its panic as a failure.
func Sequential(f func()) (failure *Failure) {
	defer func() {
		if p := recover(); p != nil {
			var x Execution
			x.failPanic(nil, p, ", after the threads have ended")
			failure = x.failure
		}
	}()
	f()
	return nil
}
