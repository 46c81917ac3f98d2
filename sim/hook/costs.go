package hook

import (
	"math/bits"
	"reflect"
	"slices"
	"unsafe"

	"xidlab/internal/machine/live"
)

// The hooks of this file are inserted only for xbench predict.

// Work precedes a statement, and charges its operators and calls.
func Work(ops, calls int) { live.Work(ops, calls) }

// Round begins the body of a loop, and charges its clauses.
func Round(ops, calls int) { live.Iterate(ops, calls) }

// Next is Round in a workload, whose loops repeat operations and never spin.
func Next(ops, calls int) {
	live.Progress()
	live.Iterate(ops, calls)
}

// New charges the allocation of *p, if it is on the heap and new.
func New[T any](p *T, site string) *T {
	live.Allocated(unsafe.Pointer(p), reflect.TypeFor[T](), 0, site)
	return p
}

// Made is New for the array of s.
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

// Scanned charges one pass of a standard function over s.
func Scanned[S ~[]E, E any](s S, site string) S {
	live.Work(len(s)*stepOps/2, 0)
	return ReadSlice(s, site)
}

// Searched charges a binary search in s, along a random path.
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

// Sorted charges a sort of s.
func Sorted[S ~[]E, E any](s S, site string) S {
	live.Work(len(s)*bits.Len(uint(len(s)))*stepOps/2, 0)
	return WriteSlice(ReadSlice(s, site), site)
}

// Traversed charges one pass of a standard function over m.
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

// Local replaces the stack hash of xidlab's own variants.
func Local(n int) int { return live.StackHash() & (n - 1) }

// Processor replaces their lookup of the current processor.
func Processor(n int) int {
	live.Work(0, 2)
	return live.Processor() & (n - 1)
}

// ReadCounter replaces their reading of the time stamp counter.
func ReadCounter() uint64 { return live.ReadCounter() }

// CheckCounter replaces their check of it. The simulated counter has no skew.
func CheckCounter() (skew uint64, err error) { return 0, nil }
