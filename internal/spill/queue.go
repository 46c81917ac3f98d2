package spill

import "iter"

// A Queue returns values in the order in which they were added. All of them must be added before
// the first is taken.
type Queue[T any] struct {
	codec codec[T]
	tape  Tape
	item  []byte
}

// NewQueue returns an empty queue for values with the given fields; see [Coder].
func NewQueue[T any](s *Store, fields func(*Coder, *T)) *Queue[T] {
	return &Queue[T]{codec: codec[T]{fields: fields}, tape: Tape{store: s}}
}

// Add adds v at the end.
func (q *Queue[T]) Add(v T) {
	q.item = q.codec.encode(q.item[:0], v)
	q.tape.AppendItem(q.item)
}

// Next takes the first value, if there is one.
func (q *Queue[T]) Next() (T, bool) { return q.codec.decode(q.tape.TakeItem()) }

// Drain takes all values.
func (q *Queue[T]) Drain() iter.Seq[T] { return drain(q.Next) }

func drain[T any](next func() (T, bool)) iter.Seq[T] {
	return func(yield func(T) bool) {
		for v, ok := next(); ok && yield(v); v, ok = next() {
		}
	}
}
