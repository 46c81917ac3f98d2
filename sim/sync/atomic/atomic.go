// Package atomic has the API of the standard sync/atomic, with operations that the model
// checker schedules. xbench explore -with substitutes it for the standard package.
//
// The types have the standard sizes, and a variable is identified by its address. Outside an
// exploration the operations share one lock. With the predict tag they run on the simulated
// machine of xbench predict.
package atomic

import (
	"fmt"
	"reflect"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// Scheduled versions of the standard atomic types.
type (
	Bool struct {
		_ [0]uint32
		variable[bool]
	}
	Int32          struct{ number[int32] }
	Int64          struct{ number[int64] }
	Uint32         struct{ number[uint32] }
	Uint64         struct{ number[uint64] }
	Uintptr        struct{ number[uintptr] }
	Pointer[T any] struct{ variable[*T] }
)

type variable[T comparable] struct{ v T }

func (a *variable[T]) Load() T                        { return load(&a.v) }
func (a *variable[T]) Store(val T)                    { store(&a.v, val) }
func (a *variable[T]) Swap(new T) T                   { return swap(&a.v, new) }
func (a *variable[T]) CompareAndSwap(old, new T) bool { return cas(&a.v, old, new) }

type integer interface {
	int32 | int64 | uint32 | uint64 | uintptr
}

type number[T integer] struct{ variable[T] }

func (a *number[T]) Add(delta T) T { return add(&a.v, delta) }
func (a *number[T]) And(mask T) T  { return and(&a.v, mask) }
func (a *number[T]) Or(mask T) T   { return or(&a.v, mask) }

func load[T any](p *T) (v T) {
	if live.Enabled {
		live.Load(unsafe.Pointer(p))
		return *p
	}
	sched.Atomic(p, func() sched.Effect {
		v = *p
		return sched.Loaded
	}, func() string { return "Load() = " + show(v) })
	return v
}

func store[T any](p *T, v T) {
	if live.Enabled {
		live.Update(unsafe.Pointer(p))
		*p = v
		return
	}
	sched.Atomic(p, func() sched.Effect {
		*p = v
		return sched.Stored
	}, func() string { return "Store(" + show(v) + ")" })
}

func cas[T comparable](p *T, old, new T) (swapped bool) {
	if live.Enabled {
		live.Update(unsafe.Pointer(p))
		if swapped = *p == old; swapped {
			*p = new
		}
		return swapped
	}
	sched.Atomic(p, func() sched.Effect {
		if swapped = *p == old; !swapped {
			return sched.Loaded
		}
		*p = new
		return sched.Updated
	}, func() string { return fmt.Sprintf("CompareAndSwap(%s, %s) = %v", show(old), show(new), swapped) })
	return swapped
}

func modify[T comparable](p *T, method string, operand T, f func(old T) (new, result T)) (result T) {
	if live.Enabled {
		live.Update(unsafe.Pointer(p))
		*p, result = f(*p)
		return result
	}
	sched.Atomic(p, func() sched.Effect {
		old := *p
		if *p, result = f(old); *p == old {
			return sched.Kept
		}
		return sched.Updated
	}, func() string { return fmt.Sprintf("%s(%s) = %s", method, show(operand), show(result)) })
	return result
}

func swap[T comparable](p *T, v T) T {
	return modify(p, "Swap", v, func(old T) (T, T) { return v, old })
}

func add[T integer](p *T, delta T) T {
	return modify(p, "Add", delta, func(old T) (T, T) { return old + delta, old + delta })
}

func and[T integer](p *T, mask T) T {
	return modify(p, "And", mask, func(old T) (T, T) { return old & mask, old })
}

func or[T integer](p *T, mask T) T {
	return modify(p, "Or", mask, func(old T) (T, T) { return old | mask, old })
}

// show formats a value without addresses, which differ between runs, and without calling
// its methods.
func show[T any](value T) string {
	switch v := reflect.ValueOf(value); {
	case !v.IsValid(), (v.Kind() == reflect.Pointer || v.Kind() == reflect.UnsafePointer) && v.IsNil():
		return "nil"
	case v.CanInt():
		return fmt.Sprint(v.Int())
	case v.CanUint():
		return fmt.Sprint(v.Uint())
	case v.Kind() == reflect.Bool:
		return fmt.Sprint(v.Bool())
	}
	return "a value"
}
