// Package hook holds the functions that xbench explore -with and xbench predict insert into source code.
// It is exported only so that rewritten files of other modules can import it.
//
// A site is the text and position of an expression, for reports of data races. Unless
// stated otherwise, a hook returns its first argument.
package hook

import (
	"iter"
	"reflect"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

func plain(address unsafe.Pointer, size uintptr, write bool, site string) {
	if live.Enabled {
		live.Plain(address, size, write, site)
	} else {
		sched.Plain(address, size, write, site)
	}
}

func mapAccess(m unsafe.Pointer, write bool, site string) {
	if live.Enabled {
		live.Map(m, write, site)
	} else {
		sched.Plain(m, 1, write, site)
	}
}

// lend is for the model checker only: the simulator cannot tell what the callee will write.
func lend(address unsafe.Pointer, size uintptr, site string) {
	if !live.Enabled {
		sched.Lend(address, size, site)
	}
}

// Read records a read of *p.
func Read[T any](p *T, site string) *T {
	plain(unsafe.Pointer(p), unsafe.Sizeof(*p), false, site)
	return p
}

// Write records a write of *p.
func Write[T any](p *T, site string) *T {
	plain(unsafe.Pointer(p), unsafe.Sizeof(*p), true, site)
	return p
}

// Lend records a call of an uninstrumented method, on *p. The call counts as a read
// of *p, and as a write of the parts of *p that it changes.
func Lend[T any](p *T, site string) *T {
	lend(unsafe.Pointer(p), unsafe.Sizeof(*p), site)
	return Read(p, site)
}

func extent[E any](s []E) (unsafe.Pointer, uintptr) {
	return unsafe.Pointer(unsafe.SliceData(s)), uintptr(len(s)) * unsafe.Sizeof(s[0])
}

// ReadSlice records a read of the elements of s.
func ReadSlice[S ~[]E, E any](s S, site string) S {
	address, size := extent(s)
	plain(address, size, false, site)
	return s
}

// WriteSlice records a write of the elements of s.
func WriteSlice[S ~[]E, E any](s S, site string) S {
	address, size := extent(s)
	plain(address, size, true, site)
	return s
}

// LendSlice records writes of the elements that an uninstrumented function changes.
func LendSlice[S ~[]E, E any](s S, site string) S {
	address, size := extent(s)
	lend(address, size, site)
	return s
}

// Appended records the memory accesses of the call s = append(old, ...).
func Appended[S ~[]E, E any](s, old S, site string) S {
	if unsafe.SliceData(s) != unsafe.SliceData(old) {
		ReadSlice(old, site)
		if live.Enabled {
			WriteSlice(Made(s, site), site)
		}
	} else if len(s) > len(old) {
		WriteSlice(s[len(old):], site)
	}
	return s
}

// Copy replaces the built-in copy.
func Copy[E any](site string, to, from []E) int {
	n := min(len(to), len(from))
	return copy(WriteSlice(to[:n], site), ReadSlice(from[:n], site))
}

// Elements replaces s in a range clause.
func Elements[S ~[]E, E any](s S, site string) iter.Seq2[int, E] {
	return func(yield func(int, E) bool) {
		for i := range s {
			if !yield(i, *Read(&s[i], site)) {
				return
			}
		}
	}
}

// ReadMap records a read of m's contents, which count as one variable.
func ReadMap[M ~map[K]V, K comparable, V any](m M, site string) M {
	mapAccess(reflect.ValueOf(m).UnsafePointer(), false, site)
	return m
}

// WriteMap records a write of m's contents.
func WriteMap[M ~map[K]V, K comparable, V any](m M, site string) M {
	mapAccess(reflect.ValueOf(m).UnsafePointer(), true, site)
	return m
}

// Global wraps each use of a package-level variable, so that the next execution starts with its old value.
func Global[T any](p *T) *T {
	sched.Global(p)
	return p
}
