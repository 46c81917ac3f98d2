package sched

import (
	"fmt"
	"iter"
	"sync/atomic"
	"time"
)

// running is the execution under way, if there is one: then every access of a
// scheduled type in the process belongs to it.
var running atomic.Pointer[Execution]

// explorations counts the calls of Explore and Replay under way: between
// executions, programs set up and clean up, and have to repeat themselves.
var explorations atomic.Int32

var serials atomic.Uint64

// An Execution is one run of a program under one schedule. It is valid during
// the call of visit that it is given to, and is used again after it.
//
// Its goal is to make a schedule the only cause of what a program does, so that a search can repeat and vary it. Each
// thread is a coroutine. Before a shared access, it records that access as pending and hands control over. The strategy
// then picks one thread whose pending access can run. For example, two threads increment x without a lock:
//
//	A: t := x.Load(); x.Store(t+1)
//	B: u := x.Load(); x.Store(u+1)
//
// The first execution lets A run to its end, and then B, so x is 2. B's load depends on A's store, and nothing else
// orders the two. The [tree] therefore tries B at the decision before that store. That gives A.Load, B.Load, B.Store,
// A.Store, in which x is 1. The stores also run in the other order, and B also runs first. The two loads are
// independent, so their order is never varied. Four executions thus stand for all six interleavings.
//
// These invariants hold:
//
//   - I1: one thread runs at a time, and it loses control only before an access. All code between two accesses is one
//     step. That is sound only for code without data races, so each access to a [Cell], or to plain memory in rewritten
//     code, is checked for one.
//   - I2: the same decisions give the same events. [Explore] runs some executions twice, and the tree compares the
//     enabled threads whenever it repeats a path. A difference is the failure [Uncontrolled].
//   - I3: thread.clk orders dependent accesses, and tells the search which orders it must still try. thread.sync orders
//     only what synchronizes in Go's memory model, and finds the data races. Neither may stand for the other.
//   - I4: a thread that waits for a lock, a channel or a change is not enabled. So waiting takes no steps, and a state
//     in which a call waits, nothing can run and no timer helps is a deadlock.
type Execution struct {
	serial   uint64
	strategy strategy
	maxSteps int
	suspend  *Suspension
	detailed bool // collect what reports show
	planned  bool // by Reorder: calls are scheduling points, and waits are skipped
	flaws    flaws

	workers []*thread // as many as were ever needed
	threads []*thread // of this execution: those with a body, then their buffers and the goroutines if any
	bodies  int
	buffers [MaxThreads]storeBuffer
	cur     *thread
	next    *thread

	starting  bool // threads run up to their first accesses
	over      bool // no more decisions
	unwinding bool // threads that have not ended are made to
	returned  bool // the program's threads ended by themselves
	discarded bool // the strategy broke it off
	idle      int  // waits that nobody had declared (see spin and Pause), and calls of Draw

	standstills int // times that no thread was enabled

	events    []event
	node      int32 // the strategy's, of the event that comes next
	decisions Schedule
	choices   []choice
	memory    memory
	objects   []*object
	used      int
	sets      [][]sighting // of await and compound events
	ops       [MaxOps]opRecord
	opCount   int
	failure   *Failure
	details   []detail // as events
	deviated  bool     // the replayed schedule did not fit
}

// An event is one access, as it happened.
type event struct {
	thread  int8
	op      int8
	kind    kind
	free    bool // of a lock: it found no writer
	private bool // it touched only its thread's store buffer
	n       uint16
	node    int32
	set     int32 // of an await or compound: in sets
	obj     *object
	clk     clock // dependence, the event included
}

// A thread is a coroutine that runs one body after the other.
type thread struct {
	id     int
	x      *Execution
	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool

	body func()
	done bool
	op   int8 // the operation under way, or -1

	// The access that it will make when it is next picked.
	pending   kind
	on        *object
	footprint footprint // of a compound
	awaited   *waiter   // of a follow

	background bool      // it is a goroutine
	origin     string    // of a goroutine, in a detailed execution; see [Execution.Origin]
	ancestry   []uintptr // of a goroutine

	clk  clock // dependence
	sync clock // synchronization

	seen  []sighting // what it has read since it last wrote
	waits []sighting // what an await waits for
	spun  bool       // the wait was found out, not declared
	free  bool       // it was the last that could go on: no more waits for it

	buffer *storeBuffer // nil until the execution's first plain store

	where detail // of the pending access, if details are wanted

	transient
}

// transient is the part of a thread that is zero when an execution starts.
type transient struct {
	calling   bool // it is in awaitCall
	ticks     int  // instrumented accesses since its last step
	pauses    int  // in the current operation
	pausedAt  int  // positive while it is in Pause: the order of arrival
	draws     int
	selects   int           // see chooseFairly
	slept     time.Duration // since its last reading of the clock
	direction int           // see Descending; 0 until chosen
}

// A sighting is an object as a thread has read it.
type sighting struct {
	obj     *object
	version uint32
}

// A strategy decides.
type strategy interface {
	// begin starts an execution.
	begin(*Execution)
	// pick returns one of the enabled threads, or -1 to break off.
	pick(x *Execution, enabled mask) int
	// choose returns a number below n.
	choose(x *Execution, n int) int
	// before is told of an event that is about to be recorded. The thread's
	// clock does not know it yet; after is that clock when it does.
	before(x *Execution, e *event, after *clock)
	// end is told that no thread can go on.
	end(*Execution)
	// again prepares another execution; false if there is no more to do.
	again(*Execution) bool
}

type unwind struct{}

func newExecution(cfg *Config) *Execution {
	x := &Execution{maxSteps: cfg.MaxSteps, suspend: cfg.Suspend, flaws: cfg.flaws}
	if x.maxSteps <= 0 {
		x.maxSteps = defaultSteps
	}
	return x
}

// close ends the coroutines.
func (x *Execution) close() {
	for _, t := range x.workers {
		t.stop()
	}
}

// run executes program once.
func (x *Execution) run(program Program, s strategy) {
	x.serial = serials.Add(1)
	x.strategy = s
	x.used, x.opCount, x.idle, x.standstills = 0, 0, 0, 0
	x.events, x.decisions, x.sets, x.details = x.events[:0], x.decisions[:0], x.sets[:0], x.details[:0]
	x.over, x.unwinding, x.discarded, x.failure, x.node = false, false, false, nil, -1
	x.choices = x.choices[:0]
	x.memory.reset()
	resetControlled()
	controlled.detailed = x.detailed
	bodies := x.start(program)
	for len(x.workers) < len(bodies) {
		x.workers = append(x.workers, x.worker(len(x.workers)))
	}
	x.threads, x.bodies = append(x.threads[:0], x.workers[:len(bodies)]...), len(bodies)
	s.begin(x)
	running.Store(x)
	x.starting = true
	for i, t := range x.threads {
		t.body, t.done, t.op, t.on, t.buffer = bodies[i], false, -1, nil, nil
		t.clk, t.sync, t.transient = clock{}, clock{}, transient{}
		t.sync[i] = 1
		t.seen, t.waits, t.spun, t.free = t.seen[:0], t.waits[:0], false, false
	}
	for _, t := range x.threads {
		x.cur = t
		t.resume()
	}
	x.adoptGoroutines()
	if initialization.where != "" && controlled.ticks > 0 {
		x.idle++
	}
	x.starting = false
	if !x.over { // a thread may have panicked before its first access
		x.decide()
	}
	for !x.over {
		x.cur = x.next
		x.cur.resume()
	}
	x.unwinding, x.returned = true, x.callersDone()
	for _, t := range x.threads[:x.bodies] {
		if !t.done {
			x.cur = t
			t.resume()
		}
	}
	x.cur = nil
	running.Store(nil)
}

// start returns the bodies of the threads; none if the program panicked.
func (x *Execution) start(program Program) (bodies []func()) {
	defer func() {
		if p := recover(); p != nil {
			x.failPanic(nil, p, ", before the threads start")
			x.over = true
		}
	}()
	if bodies = program(); len(bodies) > MaxThreads {
		panic(fmt.Sprintf("%d threads; at most %d are possible", len(bodies), MaxThreads))
	}
	return bodies
}

func (x *Execution) worker(id int) *thread {
	t := &thread{id: id, x: x}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		for {
			t.run()
			if !yield(struct{}{}) {
				return
			}
		}
	})
	return t
}

// run runs the body to its end, and decides who goes on.
func (t *thread) run() {
	x := t.x
	if t.body == nil {
		return // stopped before its first body
	}
	defer func() { t.finish(x, recover()) }()
	t.body()
}

// decide settles which thread makes the next access, or that none does.
func (x *Execution) decide() {
	if len(x.events) >= x.maxSteps {
		x.fail(Livelock, x.cur, fmt.Sprintf("not finished after %d accesses", len(x.events)))
		x.over = true
		return
	}
	enabled := x.enabled()
	if enabled == 0 {
		enabled = x.lastResort()
	}
	if enabled == 0 {
		x.over = true
		x.settle()
		x.strategy.end(x)
		return
	}
	t := x.strategy.pick(x, enabled)
	if t < 0 {
		x.over, x.discarded = true, true
		return
	}
	flush := t >= x.bodies && !x.threads[t].background
	x.decisions = append(x.decisions, Decision{N: x.lane(t), Flush: flush})
	if flush {
		x.flush(x.threads[t-x.bodies])
		x.decide()
		return
	}
	x.next = x.threads[t]
}

// enabled returns the threads whose access can be made now.
func (x *Execution) enabled() (m mask) {
	for i, t := range x.threads {
		if !t.done && t.ready() && !x.suspended(t) {
			m |= bit(i)
		}
	}
	return m
}

func (x *Execution) suspended(t *thread) bool {
	return x.suspend != nil && x.actor(x.suspend.Thread) == t.id && int(t.clk[t.id]) >= x.suspend.After
}

func (t *thread) ready() bool {
	if t.atBarrier() && !t.buffer.done {
		return false
	}
	switch t.pending {
	case lock, rlock, announce, acquire:
		return t.on.opens(t.pending)
	case follow:
		return t.awaited.done
	case standstill:
		return t.x.hasMoves(t)
	case await:
		for _, s := range t.waits {
			if s.obj.version != s.version {
				return true
			}
		}
		return false
	}
	return true
}

// step makes the current thread wait for its turn to access h.
func (x *Execution) step(k kind, h *header, what string) *object {
	t := x.cur
	if len(t.seen) >= spinLength {
		x.spin(t)
	}
	o := x.of(h, what)
	t.pending, t.on, t.ticks = k, o, 0
	t.followFlushes()
	if x.detailed {
		x.locate(t)
	}
	x.turn(t)
	return o
}

func (x *Execution) turn(t *thread) {
	x.endLoans()
	if !x.starting && !x.over {
		x.decide()
		if !x.over && x.next == t {
			return
		}
	}
	if t.background {
		if t.park(); x.over {
			panic(threadsEnded{})
		}
		return
	}
	t.yield(struct{}{})
	if x.unwinding {
		panic(unwind{})
	}
}

// record enters what the current thread has just done, or is about to: nothing
// comes between. It returns the event, for details.
func (x *Execution) record(o *object, k kind) {
	t := x.cur
	x.events = append(x.events, event{thread: int8(t.id), op: t.op, kind: k, free: o.writer < 0, n: t.clk[t.id] + 1, node: x.node, set: -1, obj: o})
	i := int32(len(x.events) - 1)
	e := &x.events[i]
	after := &e.clk
	*after = t.clk
	after[t.id]++
	after.join(&o.wrote)
	if k.writes() {
		after.join(&o.read)
	}
	x.strategy.before(x, e, after)
	t.clk = *after
	if k.writes() {
		o.wrote, o.read = t.clk, clock{}
		for j := range x.threads {
			o.reads[j] = -1
		}
		o.lastWrite = i
		o.version++
		t.seen = t.seen[:0]
	} else {
		x.noteRead(o, i)
		if k == read || k == miss {
			t.seen = append(t.seen, sighting{o, o.version})
		}
	}
	x.synchronize(t, o, k)
}

// noteRead makes the next write of o depend on event i.
func (x *Execution) noteRead(o *object, i int32) {
	e := &x.events[i]
	o.read.join(&e.clk)
	o.reads[e.thread] = i
}

// synchronize hands on what threads know of plain memory, as the Go memory model
// says: an access that observes another knows what that one's thread knew.
func (x *Execution) synchronize(t *thread, o *object, k kind) {
	switch k {
	case read, lock, take, rlock, rtake:
		if !x.flaws.deafLoads {
			t.sync.join(&o.released)
		}
	case acquire:
		t.sync.join(&o.released)
		if !x.flaws.deafWriters {
			t.sync.join(&o.rreleased)
		}
	case update:
		t.sync.join(&o.released)
		o.released = t.sync
		t.sync[t.id]++
	case write, unlock:
		o.released = t.sync
		t.sync[t.id]++
	case runlock:
		o.rreleased.join(&t.sync)
		t.sync[t.id]++
	}
}

// settle says how an execution ended in which no thread can go on.
func (x *Execution) settle() {
	if !x.callersDone() {
		x.fail(Deadlock, nil, "")
		for _, t := range x.threads {
			if !t.done && !x.suspended(t) && t.pending != standstill {
				x.failure.Waiting = append(x.failure.Waiting, t.waiting())
			}
		}
		return
	}
	if x.suspend != nil {
		return // who is suspended may hold what it likes
	}
	for _, o := range x.objects[:x.used] {
		if o.isLock && !o.mayStayHeld && (o.writer >= 0 || o.readers != 0) {
			x.fail(LeakedLock, nil, fmt.Sprintf("%s is still held after all threads have ended", o.name()))
		}
	}
}

func (t *thread) waiting() Waiting {
	w := Waiting{Thread: t.x.lane(t.id), Op: int(t.op), For: kindNames[t.pending], Holder: -1, on: t.on}
	switch {
	case t.pending == await && len(t.waits) > 0:
		w.on = t.waits[0].obj
	case t.pending == follow:
		w.Object, w.For = t.awaited.names(), t.awaited.String()
	case t.pending == acquire: // it waits for readers, and is itself the writer
	case t.on != nil && t.on.writer != setupThread:
		w.Holder = t.x.lane(int(t.on.writer))
	}
	w.where = t.where.where
	if w.on != nil {
		w.Object = w.on.name()
	}
	return w
}

// fail keeps the first failure.
func (x *Execution) fail(k FailureKind, t *thread, text string) {
	if x.failure != nil {
		return
	}
	if (k == Deadlock || k == Livelock) && x.suspend == nil && initialization.where != "" {
		k, text = Uncontrolled, "a call may wait for what "+initialization.where+" starts during package initialization: start it in New"
	}
	x.failure = &Failure{Kind: k, Text: text, Thread: -1, Op: -1}
	if t != nil {
		x.failure.Thread, x.failure.Op = x.lane(t.id), int(t.op)
	}
}
