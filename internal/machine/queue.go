package machine

import (
	"math"
	"slices"
)

// A queue is a binary heap of the runnable cores, earliest first. A simulation spends much
// of its time here, so it avoids the interface calls of container/heap.
type queue []entry

type entry struct {
	at   float64
	core *Core
}

func (q *queue) push(c *Core) {
	*q = append(*q, entry{})
	q.rise(c, len(*q)-1)
}

// advance reorders a queued core whose time has become earlier.
func (q queue) advance(c *Core) {
	q.rise(c, slices.IndexFunc(q, func(e entry) bool { return e.core == c }))
}

// rise puts c at index i or above.
func (q queue) rise(c *Core, i int) {
	for ; i > 0 && c.now < q[(i-1)/2].at; i = (i - 1) / 2 {
		q[i] = q[(i-1)/2]
	}
	q[i] = entry{c.now, c}
}

func (q *queue) pop() *Core {
	h := *q
	first, last := h[0].core, h[len(h)-1]
	h = h[:len(h)-1]
	*q = h
	i := 0
	for child := 1; child < len(h); child = 2*i + 1 {
		if child+1 < len(h) && h[child+1].at < h[child].at {
			child++
		}
		if last.at <= h[child].at {
			break
		}
		h[i], i = h[child], child
	}
	if len(h) > 0 {
		h[i] = last
	}
	return first
}

// earliest returns the time of the first core, or infinity.
func (q queue) earliest() float64 {
	if len(q) == 0 {
		return math.Inf(1)
	}
	return q[0].at
}
