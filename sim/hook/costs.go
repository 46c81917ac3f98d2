package hook

import (
	"math/bits"
	"reflect"
	"slices"
	"unsafe"

	"xidlab/internal/machine/live"
)

// The hooks of this file are inserted only for xbench predict.

// Work is inserted before a statement, and charges simulated time for its
// operators and calls.
func Work(ops, calls int) { live.Work(ops, calls) }

// Round is inserted at the start of a loop body, and charges simulated time for
// the loop's clauses.
func Round(ops, calls int) { live.Iterate(ops, calls) }

// Next is inserted instead of [Round] in a workload's loops. It charges the same
// time, and tells the simulator that the loop makes progress and is not a spin loop.
func Next(ops, calls int) {
	live.Progress()
	live.Iterate(ops, calls)
}

// New charges simulated time for the allocation of *p, if it is a new heap
// object.
func New[T any](p *T, site string) *T {
	live.Allocated(unsafe.Pointer(p), reflect.TypeFor[T](), 0, site)
	return p
}

// Made charges simulated time for the allocation of the backing array of s, if that
// is a new heap object.
func Made[S ~[]E, E any](s S, site string) S {
	if cap(s) > 0 {
		live.Allocated(unsafe.Pointer(unsafe.SliceData(s)), reflect.TypeFor[E](), cap(s), site)
	}
	return s
}

// Variable registers a package-level variable under its name.
func Variable[T any](p *T, name string) { live.Global(unsafe.Pointer(p), reflect.TypeFor[T](), name) }

// stepOps is the number of operators in one step of a search or sort in the standard library.
const stepOps = 8

// Scanned charges simulated time for one pass of a standard library function
// over s.
func Scanned[S ~[]E, E any](s S, site string) S {
	live.Work(len(s)*stepOps/2, 0)
	return ReadSlice(s, site)
}

// Searched charges simulated time for a binary search in s, along a random
// path.
func Searched[S ~[]E, E any](s S, site string) S {
	for rest, turns := s, live.Draw(); len(rest) > 0; turns >>= 1 {
		middle := len(rest) / 2
		live.Work(stepOps, 0)
		if Read(&rest[middle], site); turns&1 == 0 {
			rest = rest[:middle]
		} else {
			rest = rest[middle+1:]
		}
	}
	return s
}

// Sorted charges simulated time for a sort of s.
func Sorted[S ~[]E, E any](s S, site string) S {
	live.Work(len(s)*bits.Len(uint(len(s)))*stepOps/2, 0)
	return WriteSlice(ReadSlice(s, site), site)
}

// Traversed charges simulated time for one pass of a standard library function
// over m.
func Traversed[M ~map[K]V, K comparable, V any](m M, site string) M {
	for range len(m) + 1 {
		ReadMap(m, site)
	}
	return m
}

// shifted names the elements that Insert and Delete move.
const shifted = "elements moved by package slices"

// Insert replaces [slices.Insert].
func Insert[S ~[]E, E any](s S, i int, v ...E) S {
	if len(s)+len(v) > cap(s) {
		return WriteSlice(Made(slices.Insert(ReadSlice(s, shifted), i, v...), shifted), shifted)
	}
	ReadSlice(s[i:], shifted)
	WriteSlice(s[i:len(s)+len(v)], shifted)
	return slices.Insert(s, i, v...)
}

// Delete replaces [slices.Delete].
func Delete[S ~[]E, E any](s S, i, j int) S {
	ReadSlice(s[j:], shifted)
	WriteSlice(s[i:], shifted)
	return slices.Delete(s, i, j)
}

// Local replaces the stack-address hash with which xidlab's variants pick
// per-thread state.
func Local(n int) int { return live.StackHash() & (n - 1) }

// Processor replaces the variants' lookup of the current processor.
func Processor(n int) int {
	live.Work(0, 2)
	return live.Processor() & (n - 1)
}

// ReadCounter replaces the variants' read of the time stamp counter.
func ReadCounter() uint64 { return live.ReadCounter() }

// CheckCounter replaces the variants' check of the time stamp counter. The
// simulated counter has no skew.
func CheckCounter() (skew uint64, err error) { return 0, nil }
