package sync

import (
	"unsafe"

	"xidlab/internal/sched"
)

// A Once is a [sync.Once] under the model checker. The function passed to the first Do returns
// before any call of Do returns.
type Once struct {
	started, done bool
	_             [2]uint32
}

func (o *Once) Do(f func()) {
	first := false
	poll(o, "Once", "Do", func() (over, changed bool) {
		first, o.started = !o.started, true
		return first || o.done, first
	})
	if first {
		defer sched.Step(o, "Once", "Do", func() bool {
			o.done = true
			sched.Release(o)
			return true
		})
		f()
	}
}

// OnceFunc is a [sync.OnceFunc] under the model checker.
func OnceFunc(f func()) func() {
	get := OnceValue(func() bool { f(); return true })
	return func() { get() }
}

// OnceValue is a [sync.OnceValue] under the model checker.
func OnceValue[T any](f func() T) func() T {
	get := OnceValues(func() (T, bool) { return f(), true })
	return func() T { v, _ := get(); return v }
}

// OnceValues is a [sync.OnceValues] under the model checker.
func OnceValues[T1, T2 any](f func() (T1, T2)) func() (T1, T2) {
	type result struct {
		once     Once
		first    T1
		second   T2
		panicked any
	}
	lasting := new(result)
	return func() (T1, T2) {
		r := lasting
		// The closure may outlive the execution, and its result must not.
		if s := sched.Shadow[result](unsafe.Pointer(r)); s != nil && !r.once.done {
			r = s
		}
		r.once.Do(func() {
			defer func() { r.panicked = recover() }()
			r.first, r.second = f()
		})
		if r.panicked != nil {
			panic(r.panicked)
		}
		return r.first, r.second
	}
}
