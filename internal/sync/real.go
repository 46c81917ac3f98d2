//go:build !sim

// Package sync is the part of the standard sync that variants use. In a normal
// build its types are aliases, so the machine code is that of the standard
// library (inlineAll sees to that, a test of the variants compares it); under the
// sim tag every operation is a scheduling point of package sched.
package sync

import "sync"

type (
	Mutex   = sync.Mutex
	RWMutex = sync.RWMutex
	Once    = sync.Once
	Pool    = sync.Pool
)

// place is where a Tally counts.
func place() int { return Local(places) }

// NewSignal returns a channel for [Signal] and [Await].
func NewSignal() chan struct{} { return make(chan struct{}) }

// Signal closes c.
func Signal(c chan struct{}) { close(c) }

// Await blocks until c or done is closed, and reports whether it has found c closed. done may be nil.
func Await(c, done <-chan struct{}) bool {
	if done == nil { // A receive costs less than a select.
		<-c
		return true
	}
	select {
	case <-c:
		return true
	case <-done:
		return false
	}
}
