package stall

import (
	"fmt"
	"math"
	"slices"

	"xidlab/core"
	"xidlab/internal/catalog"
	"xidlab/internal/sched"
)

// A measurement is the outcome of one run. A run that blocks has only what it measured until then.
type measurement struct {
	stalled bool
	point   sched.StallPoint
	guarded bool // a guard or a serializable transaction lives to the end

	blocked Kind   // or ""
	wait    string // the blocked operation and its location

	bytes, growth int
	mark          core.Xid // the next xid after the first quarter of the run
	horizon       core.Xid
}

const (
	// noStall is the number of the write that selects the reference.
	noStall = math.MaxInt

	// stepLimit ends an operation that spins without yielding.
	stepLimit = 1 << 18

	// horizonPeriod is the number of guarded transactions for each call of OldestRequired.
	horizonPeriod = 16
)

// run stalls the call after the given write, and runs n transactions on another thread.
func (s scenario) run(write, n int) (m measurement, err error) {
	p := sched.NewPacer()
	defer p.Close()
	var t otherThread
	defer func() {
		failure := recover()
		if where, ok := failure.(sched.Stuck); ok && t.op != "" {
			m.blocked, m.wait = Blocks, fmt.Sprintf("%s waits in %s", t.op, where)
			err = t.f.Err
		} else if failure != nil {
			err = fmt.Errorf("panic: %v", failure)
		}
	}()

	f := catalog.NewFixture(s.open(), stateSize)
	s.state.Build(f)
	m.point, m.stalled = p.Stall(write, func() func() { return s.prepare(f, write == noStall) })
	if !m.stalled && write != noStall {
		return m, f.Err
	}
	m.guarded = s.need&(newGuard|oldGuard) != 0 || s.need == owner || len(f.Registered) > 0

	t = otherThread{p: p, f: f, load: s.load}
	t.transactions(1) // while the state's guards and deferred prunes still exist
	t.endState(s.need)
	t.transactions(n / 4)
	t.do("PeekNext", func() { m.mark = f.PeekNext() })
	before, err := reachableBytes(f.Manager)
	if err != nil {
		return m, err
	}
	t.transactions(n - n/4)
	if m.bytes, err = reachableBytes(f.Manager); err != nil {
		return m, err
	}
	m.growth = m.bytes - before
	t.do("OldestRequired", func() { m.horizon, _ = f.OldestRequired() })
	return m, f.Err
}

// prepare returns the call, or for the reference one that acquires what the call may hold.
func (s scenario) prepare(f *catalog.Fixture, reference bool) func() {
	f.Call = s.call
	if s.need&newTransaction != 0 {
		for range s.call { // one of the calls has to make a segment
			f.Must(f.Commit(f.Begin()))
		}
	}
	call := s.op.Prepare(f)
	if !reference {
		return call
	}
	return func() {
		if s.need&newGuard != 0 {
			f.Retain(core.None)
		}
		if s.need&newTransaction != 0 {
			f.Begin()
		}
		if s.need&effect != 0 {
			call()
		}
	}
}

// The otherThread runs after the stall. It panics with a [sched.Stuck] if it has to wait.
type otherThread struct {
	p    *sched.Pacer
	f    *catalog.Fixture
	load load
	op   string // the latest operation
}

func (t *otherThread) do(op string, call func()) {
	t.op = op
	if _, ok := t.p.Call(sched.Pace{First: stepLimit, Limit: stepLimit}, call); !ok {
		panic(sched.Stuck(fmt.Sprintf("a loop of more than %d steps", stepLimit)))
	}
}

func (t *otherThread) transactions(n int) {
	for i := range n {
		t.transaction()
		if t.load.guards && i%horizonPeriod == 0 {
			t.do("OldestRequired", func() { t.f.OldestRequired() })
		}
	}
}

func (t *otherThread) transaction() {
	f := t.f
	if t.load.session {
		if f.Session == nil {
			t.do("Open", func() { f.Session = core.Open(f.Manager) })
		}
		t.do("a session's transaction", func() { f.Transact(f.Session) })
		return
	}
	var x core.Xid
	var g core.Guard
	t.do("Begin", func() { x = f.Begin() })
	if t.load.guards {
		t.do("Retain", func() { g = f.Retain(x) })
	}
	t.do("Commit", func() { f.Must(f.Commit(x)) })
	if t.load.guards {
		t.do("Release", func() { g.Release() })
	}
}

// endState commits the open transactions and releases the guards that the call does not need,
// so that they cannot hide what it holds. Pins and serializable transactions stay, because
// ending them may take a lock. It also rolls back one transaction: aborts cost memory until
// a prune, so the load has none.
func (t *otherThread) endState(n need) {
	f := t.f
	var x core.Xid
	t.do("Begin", func() { x = f.Begin() })
	t.do("Rollback", func() { f.Must(f.Rollback(x)) })
	for _, x := range slices.Concat(f.Xids, f.Arguments) {
		if n&arguments != 0 && slices.Contains(f.Arguments, x) {
			continue
		}
		var status core.Status
		t.do("Status", func() { status = f.Status(x) })
		if status == core.Active && !slices.Contains(f.Registered, x) {
			t.do("Commit", func() { f.Must(f.Commit(x)) })
		}
	}
	for _, g := range f.Guards {
		t.do("Release of an older guard", func() { g.Release() })
	}
}
