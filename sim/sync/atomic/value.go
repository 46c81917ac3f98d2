package atomic

import (
	"fmt"
	"reflect"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// A Value is the scheduled form of the standard Value.
type Value struct{ v any }

func (a *Value) Load() any { return load(&a.v) }

func (a *Value) Store(val any) { a.set("Store", val, func() sched.Effect { return sched.Stored }) }

func (a *Value) Swap(new any) (old any) {
	a.set("Swap", new, func() sched.Effect {
		old = a.v
		return sched.Updated
	})
	return old
}

func (a *Value) CompareAndSwap(old, new any) (swapped bool) {
	checkType(old, new)
	a.set("CompareAndSwap", new, func() sched.Effect {
		if swapped = a.v == old; swapped {
			return sched.Updated
		}
		return sched.Loaded
	})
	return swapped
}

// set is one step that calls decide, and stores v unless the effect is a load.
func (a *Value) set(method string, v any, decide func() sched.Effect) {
	if live.Enabled {
		live.Update(unsafe.Pointer(&a.v))
	}
	var effect sched.Effect
	sched.Atomic(&a.v, func() sched.Effect {
		checkType(a.v, v)
		if effect = decide(); effect != sched.Loaded {
			a.v = v
		}
		return effect
	}, func() string {
		if effect == sched.Loaded {
			return method + "() = false"
		}
		return method + "(" + show(v) + ")"
	})
}

func checkType(old, new any) {
	if new == nil || old != nil && reflect.TypeOf(old) != reflect.TypeOf(new) {
		panic(fmt.Sprintf("sync/atomic: a Value that holds %T cannot take %T", old, new))
	}
}
