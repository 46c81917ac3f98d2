package sched

// Reorder runs program in an interleaving equivalent to x, whose threads have all ended.
// The operations in returns return in that order, and each operation is called as late as
// [Op.CallsBefore] permits. It reports whether the threads took the same steps and ended.
//
// That is so, with the same results, if the threads communicate only through scheduled
// types. Otherwise x does not stand for the other interleavings.
func (x *Execution) Reorder(program Program, returns []int) bool {
	defer Control()()
	r := &reorder{}
	for _, c := range x.choices {
		r.choices[c.thread] = append(r.choices[c.thread], c.n)
	}
	planned := make([]bool, len(x.events))
	plan := func(past *clock) {
		for i := range x.events {
			if e := &x.events[i]; !planned[i] && e.kind != await && (past == nil || e.n <= past[e.thread]) {
				planned[i] = true
				r.plan = append(r.plan, move{int(e.thread), -1})
			}
		}
	}
	for _, p := range returns {
		plan(&x.ops[p].clk)
		r.plan = append(r.plan, move{int(x.ops[p].thread), p})
	}
	plan(nil)
	for p := range x.opCount {
		r.plan = append(r.plan, move{int(x.ops[p].thread), p})
	}
	y := newExecution(&Config{MaxSteps: x.maxSteps})
	defer y.close()
	y.planned = true
	y.run(program, r)
	r.skipReturned(y)
	return y.failure == nil && !y.discarded && !r.deviated && len(r.plan) == 0
}

// A choice is a result of Choose.
type choice struct{ thread, n int }

// A move runs a thread for one access, or, if op is not negative, until op has returned.
type move struct{ thread, op int }

// reorder is the strategy of Reorder.
type reorder struct {
	replay
	plan    []move
	choices [maxActors][]int
}

func (r *reorder) skipReturned(x *Execution) {
	for len(r.plan) > 0 && r.plan[0].op >= 0 && r.plan[0].op < x.opCount && x.ops[r.plan[0].op].returned {
		r.plan = r.plan[1:]
	}
}

func (r *reorder) pick(x *Execution, enabled mask) int {
	if r.skipReturned(x); len(r.plan) == 0 || enabled&bit(r.plan[0].thread) == 0 {
		return -1
	}
	m := r.plan[0]
	if !x.threads[m.thread].calling {
		if m.op >= 0 {
			return -1 // one access too many
		}
		r.plan = r.plan[1:]
	}
	return m.thread
}

func (r *reorder) choose(x *Execution, n int) int {
	left := r.choices[x.cur.id]
	if len(left) == 0 || left[0] >= n {
		r.deviated = true
		return 0
	}
	r.choices[x.cur.id] = left[1:]
	return left[0]
}

// awaitCall makes the call of an operation a scheduling point without an event.
func (x *Execution) awaitCall(t *thread) {
	t.pending, t.on, t.calling = read, nil, true
	x.turn(t)
	t.calling = false
}

const fairSteps = 1 << 19

// Terminates reports whether program ends when schedule is continued by a fair scheduler.
// If so, a [Livelock] under schedule shows only an unfair schedule or a long computation.
func Terminates(program Program, schedule Schedule) bool {
	defer Control()()
	x := newExecution(&Config{MaxSteps: len(schedule) + fairSteps})
	defer x.close()
	x.run(program, &fair{prefix: replay{schedule: schedule}})
	// A scan of a huge table is still finding new variables.
	return len(x.events) < x.maxSteps || x.used > fairSteps/16 || x.returned
}

// fair follows a schedule, and then picks threads at random.
type fair struct {
	walk
	prefix replay
}

func (f *fair) current() strategy {
	if f.prefix.at < len(f.prefix.schedule) {
		return &f.prefix
	}
	return &f.walk
}

func (f *fair) pick(x *Execution, enabled mask) int { return f.current().pick(x, enabled) }
func (f *fair) choose(x *Execution, n int) int      { return f.current().choose(x, n) }

// Rerun is [Replay] without the details for a report.
func Rerun(program Program, schedule Schedule) *Execution {
	defer Control()()
	x := newExecution(&Config{MaxSteps: len(schedule) + defaultSteps})
	defer x.close()
	x.run(program, &replay{schedule: schedule})
	return x
}
