// Package lib is a dependency of the managers, with dot imports and generics.
package lib

import (
	. "runtime"
	. "sync/atomic"
)

// A Spin is a spin lock.
type Spin struct{ held Bool }

func (s *Spin) Lock() {
	for !s.held.CompareAndSwap(false, true) {
		Gosched()
	}
}

func (s *Spin) Unlock() { s.held.Store(false) }

// Put sets an entry.
func Put[M ~map[K]V, K comparable, V any](m M, k K, v V) { m[k] = v }

// A Counter promotes a generic method from a field that other packages cannot name.
type Counter struct{ count }

type count struct{ N int }

func (c *count) Add[T int | uint](n T, done chan<- T) { c.N += int(n); done <- n }

// A Handle promotes that method from a pointer.
type Handle struct{ *count }

func NewHandle() Handle { return Handle{new(count)} }
