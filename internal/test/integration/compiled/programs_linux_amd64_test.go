package compiled

import (
	"fmt"
	"slices"
)

// A program brings a manager into some state, and then makes one call that is paused.
type program struct {
	state  state
	handle handle
	call   call
}

func (p program) String() string { return fmt.Sprintf("%s/%s/%s", p.state.name, p.handle, p.call.name) }

// A call is the call that is paused. Before it, the client takes a guard or begins a transaction if the call needs one.
type call struct {
	name   string
	before []func(*client)
	do     func(*client)
}

var calls = []call{
	{"Begin", nil, (*client).begin},
	{"Commit", []func(*client){(*client).begin, (*client).hold}, (*client).commit},
	{"Rollback", []func(*client){(*client).begin}, (*client).rollback},
	{"Retain", nil, (*client).retain},
	{"Snapshot", []func(*client){(*client).begin, (*client).snapshot, (*client).commit, (*client).release, (*client).begin}, (*client).snapshot},
	{"Release", []func(*client){(*client).hold}, (*client).release},
}

// The vacuum of the store changes rows too.
var vacuumCall = call{"Vacuum", nil, (*client).vacuum}

// A state is what has happened before the call. Its function calls open at some point, which opens the transaction or
// the guard that the call ends.
type state struct {
	name  string
	reach func(c roles, open func())
}

// The roles of a program are the clients that act before the pause.
type roles struct {
	own    *client // makes the call
	writer *client // commits during the pause, if it has a transaction
	reader *client // releases its guard during the pause, if it has one
	other  *client
}

// run makes c run transactions that the clients ask about. Of many, they ask about the first and the last few.
func (c *client) run(transactions int, finish func(*client)) {
	for i := range transactions {
		c.begin()
		if i == 0 || i >= transactions-3 {
			c.e.mention(c.xid)
		}
		finish(c)
	}
}

var (
	// The first call creates the manager's structures.
	first = state{"first", func(_ roles, open func()) { open() }}

	// Transactions that finish in order take the fast paths.
	steady = state{"steady", func(c roles, open func()) {
		c.own.read()
		c.own.run(4, (*client).commit)
		open()
		c.other.run(1, (*client).commit)
		c.writer.begin()
	}}

	// The call overtakes an older writer and an older reader, after aborts.
	overtaking = state{"overtaking", func(c roles, open func()) {
		c.writer.begin()
		c.own.run(2, (*client).commit)
		c.reader.hold()
		c.own.run(1, (*client).rollback)
		c.own.run(2, (*client).commit)
		c.other.run(3, (*client).commit)
		open()
	}}

	// The call ends the oldest transaction or guard. A prune waits for it, and the manager's windows have moved on.
	oldest = state{"oldest", func(c roles, open func()) {
		c.other.run(2, (*client).rollback)
		c.own.run(3, (*client).commit)
		open()
		c.other.run(150, (*client).commit)
		c.other.vacuum()
		c.reader.hold()
		c.writer.begin()
	}}
)

// prepare reaches the state of p. It returns the call, and the steps of the other clients during its pause. Each of
// these steps has its own client, because it may have to wait for the call.
//
// Readers would complete or undo some races before a writer could show them. So the readers come first only at the
// stop after a write. At the stop before the next write, the shared state is the same and the writers come first.
func (p program) prepare(e *execution, readersFirst bool) (call func(), others []func()) {
	c := roles{e.newClient(p.handle), e.newClient(bySession), e.newClient(p.handle), e.newClient(bySession)}
	p.state.reach(c, func() {
		for _, step := range p.call.before {
			step(c.own)
			e.mention(c.own.xid)
		}
	})
	e.mention(c.writer.xid)

	// A warm client has read just before the call, so the manager may have cached its snapshot. Only one kind of handle
	// is warm. The other kind must then read the shared state anew, and the answers of both must agree.
	warm := func() *client {
		w := e.newClient(p.handle)
		if p.handle == bySession {
			w.read()
		} else {
			w.peek()
			w.peek() // a manager may cache only a snapshot that repeats
		}
		return w
	}
	fresh, plain := func() *client { return e.newClient(bySession) }, func() *client { return e.newClient(byPlain) }
	readers := func() []func() { return []func(){fresh().read, plain().peek, warm().read, plain().vacuum} }
	writers := func() []func() {
		return []func(){c.writer.commit, c.other.write, c.reader.release, plain().vacuum}
	}
	holders := func() []func() { return []func(){plain().hold, warm().hold, plain().vacuum} }
	call = func() { p.call.do(c.own) }
	if readersFirst {
		return call, slices.Concat(readers(), holders(), writers())
	}
	return call, slices.Concat(writers(), readers(), holders())
}
