//go:build sim

// Package sync is the part of the standard sync that variants use, here with
// the types of package sched, whose operations the explorer schedules.
package sync

import (
	"reflect"

	"xidlab/internal/sched"
)

type (
	Mutex       = sched.Mutex
	RWMutex     = sched.RWMutex
	Once        = sched.Once
	Pool        = sched.Pool
	Cell[T any] = sched.Cell[T]
)

// Yield is [sched.Yield].
func Yield() { sched.Yield() }

// Local is any number below n, so far as the explorer is concerned; outside an
// exploration it is what it is in a normal build.
func Local(n int) int { return sched.Local(n) }

// Processor is [Local].
func Processor(n int) int { return sched.Local(n) }

// place is where a Tally counts: not to be chosen, or there would be more to
// explore.
func place() int { return 0 }

// NewSignal returns a channel for [Signal] and [Await].
func NewSignal() chan struct{} {
	c := make(chan struct{})
	sched.Made(reflect.ValueOf(c), "the channel of a transaction", "")
	return c
}

// Signal closes c.
func Signal(c chan struct{}) { sched.Close(reflect.ValueOf(c)) }

// Await blocks until c or done is closed, and reports whether it has found c closed. done may be nil.
func Await(c, done <-chan struct{}) bool {
	chosen, _, _ := sched.Select(
		reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)},
		reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(done)})
	return chosen == 0
}
