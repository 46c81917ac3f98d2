package sched

import (
	"math/rand/v2"
	"slices"
)

// A footprint names the objects that a step on channels or timers would write now. It may change
// while the step is pending, but only by a step that writes an object which it always has. So two
// steps with disjoint footprints commute.
type footprint func(add func(*header))

// A stamp is a thread's past at one of its steps. It is nil outside the threads.
type stamp struct{ clk, sync clock }

func (t *thread) stamp() *stamp {
	s := &stamp{t.clk, t.sync}
	t.sync[t.id]++
	return s
}

// transact is one step that writes all of f. It orders no plain memory.
func transact(name string, f footprint) *stamp {
	preempt()
	x := tick()
	if x == nil {
		perturb()
		return nil
	}
	x.cur.footprint = f
	x.pend(compound)
	return x.recordCompound(name)
}

// pend makes the current thread wait for its turn, for a step without a single object.
func (x *Execution) pend(k kind) {
	t := x.cur
	t.pending, t.on, t.ticks, t.seen = k, nil, 0, t.seen[:0]
	t.followFlushes()
	if x.detailed {
		x.locate(t)
	}
	x.turn(t)
}

func (x *Execution) recordCompound(name string) *stamp {
	t := x.cur
	set := make([]sighting, 0, 4)
	t.footprint(func(h *header) { set = append(set, sighting{obj: x.of(h, "channel")}) })
	i := x.recordSet(compound, set)
	for _, s := range set { // nothing reads these objects
		s.obj.wrote, s.obj.lastWrite = t.clk, i
	}
	if x.detailed {
		x.note("%s", name)
	}
	return t.stamp()
}

// overlaps reports whether the pending step of q writes an object of set.
func (x *Execution) overlaps(q *thread, set []sighting) (found bool) {
	q.footprint(func(h *header) { found = found || h.serial == x.serial && contains(set, h.obj) })
	return found
}

// follow is the step that ends the current thread's wait for the partner of w.
func (x *Execution) follow(w *waiter) {
	t := x.cur
	t.awaited = w
	x.pend(follow)
	t.clk.join(&w.partner.clk)
	t.sync.join(&w.partner.sync)
	x.recordPrivate(nil, follow)
	if t.background {
		t.pauses = 0 // it starts on another request
	}
	if x.detailed {
		x.note("%s", w.outcome())
		x.noteObject(w.names())
	}
}

// fairChoices is how many of a thread's selects with several ready cases the search varies.
const fairChoices = 12

// chooseFairly is [Choose] for a select. A loop around it relies on each case being chosen in the
// end, so later choices, and those outside the threads, are pseudo-random.
func chooseFairly(n int) int {
	if n == 1 {
		return 0
	}
	count := &controlled.selects
	if x := running.Load(); x != nil {
		if count = &x.cur.selects; *count < fairChoices {
			*count++
			return Choose(n)
		}
		x.idle++
	}
	*count++
	return int(rand.NewPCG(1, uint64(*count)).Uint64() % uint64(n))
}

// hasMoves reports whether x is run by [Execution.Reorder], and t has steps left.
func (x *Execution) hasMoves(t *thread) bool {
	r, ok := x.strategy.(*reorder)
	return ok && slices.ContainsFunc(r.plan, func(m move) bool { return m.thread == t.id })
}
