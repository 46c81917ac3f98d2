package mvcc

// A queue is a binary heap of items, each of which waits until a rising number reaches its key. The lowest key is
// first. Package container/heap is too slow for the vacuum beside many readers.
type queue[T any] struct {
	waiters  []waiter[T]
	position func(T) *int32 // returns where an item has its index plus 1, or 0 if it is not in the queue; may be nil
}

type waiter[T any] struct {
	item  T
	until uint64
}

func (q *queue[T]) add(item T, until uint64) {
	q.waiters = append(q.waiters, waiter[T]{})
	q.sift(len(q.waiters)-1, waiter[T]{item, until})
}

// remove takes out the waiter with the index position-1, unless position is 0.
func (q *queue[T]) remove(position int32) {
	if position == 0 {
		return
	}
	i, n := int(position-1), len(q.waiters)-1
	if q.position != nil {
		*q.position(q.waiters[i].item) = 0
	}
	last := q.waiters[n]
	if q.waiters[n], q.waiters = (waiter[T]{}), q.waiters[:n]; i < n {
		q.sift(i, last)
	}
}

// sift overwrites the waiter with the index i by w, and restores the order.
func (q *queue[T]) sift(i int, w waiter[T]) {
	for ws := q.waiters; i > 0 && w.until < ws[(i-1)/2].until; i = (i - 1) / 2 {
		q.set(i, &ws[(i-1)/2])
	}
	for ws, child := q.waiters, 2*i+1; child < len(ws); i, child = child, 2*child+1 {
		if child+1 < len(ws) && ws[child+1].until < ws[child].until {
			child++
		}
		if w.until <= ws[child].until {
			break
		}
		q.set(i, &ws[child])
	}
	q.set(i, &w)
}

func (q *queue[T]) set(i int, w *waiter[T]) {
	if q.waiters[i] = *w; q.position != nil {
		*q.position(w.item) = int32(i + 1)
	}
}

// release removes each item whose key is at most now, and calls f for it.
func (q *queue[T]) release(now uint64, f func(waiter[T])) {
	for len(q.waiters) > 0 && q.waiters[0].until <= now {
		w := q.waiters[0]
		q.remove(1)
		f(w)
	}
}

// absorb adds the waiters of another queue. It moves those of the shorter one, so each moves O(log n) times.
func (q *queue[T]) absorb(other []waiter[T]) {
	if len(other) > len(q.waiters) {
		q.waiters, other = other, q.waiters
	}
	for _, w := range other {
		q.add(w.item, w.until)
	}
}
