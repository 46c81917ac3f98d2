package sched

// MaxThreads is how many threads a program may have.
const MaxThreads = 8

// maxActors counts threads and their store buffers.
const maxActors = 2 * MaxThreads

// MaxOps is how many operations a program may bracket with [Call] and [Return].
const MaxOps = 64

// A clock is a vector clock: how many events of each thread it knows.
type clock [maxActors]uint16

func (c *clock) join(d *clock) {
	for i, n := range d {
		c[i] = max(c[i], n)
	}
}

// A mask is a set of threads.
type mask uint16

func bit(t int) mask { return 1 << t }
