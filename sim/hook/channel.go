package hook

import (
	"iter"
	"reflect"

	"xidlab/internal/sched"
)

// Go replaces the go statement.
func Go(f func()) { sched.Go(f) }

// Named follows the make of a channel. name is for reports. size stands for the channel in the list of
// those that a search has not filled.
func Named[C any](c C, name, size string) C {
	sched.Made(reflect.ValueOf(c), name, size)
	return c
}

// Full wraps the test of whether a batch has reached its size.
func Full(full bool, site string) bool {
	sched.Iterate()
	sched.Reached(site, full)
	return full
}

// A Case is a case of [Select].
type Case interface {
	request() reflect.SelectCase
	deliver(reflect.Value)
}

// A Transfer is a send or a receive. A receive that was chosen has its results.
type Transfer[T any] struct {
	Value T
	OK    bool

	operation reflect.SelectCase
}

func (t *Transfer[T]) request() reflect.SelectCase { return t.operation }

func (t *Transfer[T]) deliver(v reflect.Value) {
	reflect.ValueOf(&t.Value).Elem().Set(v)
	t.OK = true
}

// Default is the default case.
func Default() Case {
	return &Transfer[struct{}]{operation: reflect.SelectCase{Dir: reflect.SelectDefault}}
}

// From is the case <-c.
func From[T any](c <-chan T) *Transfer[T] {
	return &Transfer[T]{operation: reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}}
}

// To returns the function from v to the case c <- v. The two calls let v be of any type that
// is assignable to T.
func To[T any](c chan<- T) func(v T) Case {
	return func(v T) Case {
		return &Transfer[T]{operation: reflect.SelectCase{Dir: reflect.SelectSend, Chan: reflect.ValueOf(c), Send: reflect.ValueOf(&v).Elem()}}
	}
}

// Select replaces a select or send statement. It returns the index of the chosen case.
func Select(cases ...Case) int {
	requests := make([]reflect.SelectCase, len(cases))
	for i, c := range cases {
		requests[i] = c.request()
	}
	chosen, value, ok := sched.Select(requests...)
	if ok {
		cases[chosen].deliver(value)
	}
	return chosen
}

// Receive replaces <-c.
func Receive[T any](c <-chan T) T {
	v, _ := ReceiveOK(c)
	return v
}

// ReceiveOK replaces <-c where it has two results.
func ReceiveOK[T any](c <-chan T) (T, bool) {
	t := From(c)
	Select(t)
	return t.Value, t.OK
}

// Received replaces c in a range clause.
func Received[T any](c <-chan T) iter.Seq[T] {
	return func(yield func(T) bool) {
		for v, ok := ReceiveOK(c); ok && yield(v); v, ok = ReceiveOK(c) {
		}
	}
}

// Close replaces the built-in close.
func Close[T any](c chan<- T) { sched.Close(reflect.ValueOf(c)) }

// Len replaces the built-in len of a channel of any direction.
func Len[C any](c C) int { return sched.Len(reflect.ValueOf(c)) }
