package sched

import (
	"fmt"
	"iter"
	"slices"
)

// A goroutine is a thread that the program has started with [Go].
//
// It lives from that call until the setup of the next execution, and so in up to three phases.
// During the setup and after the threads it runs in one fixed order; see [Settle]. In between it
// is scheduled like any thread, except that it may still wait when the execution ends.
//
// It changes phase only while it waits, and every wait is a loop that looks at the phase anew.
// A wait for its turn has no such loop, so [Execution.untilEnd] breaks it off.
//
// With n threads, the kth goroutine is actor 2n+k, after the store buffers, and reports call it
// thread n+k. All starts are dependent, so equivalent executions agree on k.
type goroutine struct {
	thread
	waiter *waiter // of the channel operation that blocks it outside the threads, or nil
}

// Go is the go statement. Unless the process is [Controlled], it starts a real goroutine.
func Go(f func()) { spawn(f, here("the goroutine started by ")) }

// here returns prefix and [Where] if the execution is for a report, and otherwise "".
func here(prefix string) string {
	if Controlled() && controlled.detailed {
		return prefix + Where()
	}
	return ""
}

func spawn(f func(), origin string) {
	if !Controlled() {
		goUncontrolled(f)
		return
	}
	x := tick()
	if pacing.Load() != nil {
		panic(Undecided(Where() + " starts a goroutine or a timer, which only the model checker's searches schedule: leave out -starvation"))
	}
	if x == nil {
		newGoroutine(f, origin)
		return
	}
	parent := x.cur
	x.access(&controlled.starts, write, "goroutines")
	if x.detailed {
		x.note("go")
		if x.noteObject(fmt.Sprintf("%c", 'A'+x.Threads())); origin == clockOrigin {
			x.noteObject("the clock")
		}
	}
	past := parent.stamp()
	x.starting = true
	defer func() { x.starting, x.cur = false, parent }()
	x.adopt(newGoroutine(f, origin), past)
}

func newGoroutine(f func(), origin string) *goroutine {
	g := &goroutine{thread: thread{background: true, origin: origin, ancestry: ancestry(), op: -1}}
	g.resume, g.stop = iter.Pull(func(yield func(struct{}) bool) {
		g.yield = yield
		defer g.exit()
		f()
	})
	controlled.goroutines = append(controlled.goroutines, g)
	controlled.changes++
	return g
}

// exit is deferred at the bottom of g. Outside the threads, a panic goes on in the caller that
// waits for g.
func (g *goroutine) exit() {
	p, x := recover(), running.Load()
	g.done = true
	if x != nil {
		g.finish(x, p)
		return
	}
	switch p.(type) {
	case nil, threadsEnded:
	case Undecided, Stuck:
		panic(p)
	default:
		panic(failureOf(p, ", in a goroutine"))
	}
}

// finish ends the body of t, which has panicked with p unless that is nil.
func (t *thread) finish(x *Execution, p any) {
	t.done = true
	if _, unwound := p.(unwind); p != nil && !unwound && !x.unwinding {
		x.failPanic(t, p, "")
		x.over = true
	}
	x.endLoans()
	if !x.starting && !x.over {
		x.decide()
	}
}

// adopt makes g a thread of x that follows past, and runs it up to its first access.
func (x *Execution) adopt(g *goroutine, past *stamp) {
	if len(x.threads) == x.bodies {
		x.addBuffers()
	}
	if len(x.threads) == maxActors {
		x.fail(Uncontrolled, nil, fmt.Sprintf("the manager%s%d goroutines: start fewer in builds with the sim tag", OverLimit, maxActors-2*x.bodies))
		x.over = true
		return
	}
	g.id, g.x, g.clk, g.sync = len(x.threads), x, past.clk, past.sync
	g.sync[g.id] = 1
	x.threads, x.cur = append(x.threads, &g.thread), &g.thread
	g.resume()
}

// adoptGoroutines adopts those that the setup has left.
func (x *Execution) adoptGoroutines() {
	for _, g := range controlled.goroutines {
		if !g.done && !x.over {
			x.adopt(g, new(stamp))
		}
	}
}

// park passes control from the goroutine t to the code that resumed it.
func (t *thread) park() {
	if !t.yield(struct{}{}) {
		panic(unwind{})
	}
}

// threadsEnded is the panic of a goroutine that waited for its turn when the execution ended.
type threadsEnded struct{}

// untilEnd runs wait, and reports false if the caller has outlived x meanwhile.
func (x *Execution) untilEnd(wait func()) (ok bool) {
	if x.cur.background {
		defer func() {
			if !ok && running.Load() == nil {
				_ = recover() // only turn runs after the end, and it panics with threadsEnded
			}
		}()
	}
	wait()
	return true
}

// stopping makes the accesses of deferred calls do nothing while goroutines are unwound.
var stopping = &Execution{unwinding: true, over: true}

func stopGoroutines() {
	if len(controlled.goroutines) == 0 {
		return
	}
	running.Store(stopping)
	defer running.Store(nil)
	for _, g := range controlled.goroutines {
		g.stop()
	}
	controlled.goroutines = nil
}

// lane returns the thread that schedules and reports name for an actor.
func (x *Execution) lane(actor int) int {
	if actor >= x.bodies {
		return actor - x.bodies
	}
	return actor
}

// actor is the inverse of lane for threads and goroutines.
func (x *Execution) actor(lane int) int {
	if lane >= x.bodies {
		return lane + x.bodies
	}
	return lane
}

// Threads returns the number of the program's threads and goroutines.
func (x *Execution) Threads() int { return max(x.bodies, len(x.threads)-x.bodies) }

// Origin says what has started a goroutine of an execution that was replayed. It is "" for a thread of the program.
func (x *Execution) Origin(thread int) string { return x.threads[x.actor(thread)].origin }

// callersDone reports whether each of the program's own threads has ended or is suspended.
func (x *Execution) callersDone() bool {
	return !slices.ContainsFunc(x.threads[:x.bodies], func(t *thread) bool { return !t.done && !x.suspended(t) })
}
