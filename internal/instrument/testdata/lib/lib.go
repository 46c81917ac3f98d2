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
