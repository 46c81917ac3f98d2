package coretest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stack"
)

// A machine runs a program on a manager. It only chooses the calls; a [follow.Follower] judges each answer at once.
type machine struct {
	open   func() core.Manager
	have   capabilities
	client follow.Client
	want   *follow.Follower

	steps  int        // the ops so far, and the slot for the result of the current one; no op has slot 0
	next   core.Xid   // the latest result of PeekNext
	active []core.Xid // in the order of Begin
	known  []core.Xid // handed out, in order
	snaps  []int      // slots
	guards []int      // slots, also of released guards
	live   int        // the guards that are not released

	other   core.Manager
	foreign core.Snapshot // of other

	log   []exchange
	query exchange // the latest of ask
}

// An exchange is a call and its answer.
type exchange struct {
	follow.Call
	follow.Answer
}

func (e *exchange) String() string {
	var args []string
	for _, x := range e.Xids {
		args = append(args, follow.Name(x))
	}
	text := fmt.Sprintf("%v(%s)", e.Op, strings.Join(args, ", "))
	if e.Of == 0 && e.Op == follow.RetainSnapshot {
		text += " of a zero or foreign snapshot"
	} else if e.Of != 0 {
		text = fmt.Sprintf("s%d.%s", e.Of, text)
	}
	if e.Dst != 0 && e.OK() {
		return fmt.Sprintf("s%d = %s with the bound %s", e.Dst, text, follow.Name(e.X))
	}
	return text + " = " + e.Text(e.Op)
}

// A mismatch is an answer that the specification does not allow.
type mismatch struct {
	step int // how many ops of the program were run, that one included
	log  []exchange
	text string
}

func (m *mismatch) String() string {
	text := m.text
	for i := range m.log {
		text += fmt.Sprintf("\n  %3d  %v", i+1, &m.log[i])
	}
	return text
}

// runProgram returns the first mismatch of a program, or nil. It ends every program with an audit.
func runProgram(open func() core.Manager, prog []op) (found *mismatch) {
	m := open()
	defer lifecycle.Close(m)
	traits := follow.TraitsOf(m)
	traits.Watched = true
	k := &machine{
		open: open, have: capabilitiesOf(m),
		client: follow.NewClient(traits, len(prog)+1, 0), want: follow.New(traits, len(prog)+1, 0),
	}
	k.client.Manager, k.want.Explain = m, true
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *mismatch:
			found = p
		default:
			found = &mismatch{k.steps, k.log, "panic: " + stack.Panic(p)}
		}
		lifecycle.Close(k.other)
	}()
	k.watch()
	for _, o := range prog {
		k.steps++
		full := (o.code == opBegin || o.code == opAllocate) && len(k.active) >= core.MaxOpen(m) ||
			(o.code == opRetain || o.code == opRetainSnapshot) && k.live >= guardRoom(m)
		if i := instructions[o.code]; k.have.all(i.needs) && !full {
			i.do(k, o)
		}
		k.watch()
	}
	k.steps++
	k.audit()
	return nil
}

func (k *machine) fail(format string, args ...any) {
	panic(&mismatch{k.steps, k.log, fmt.Sprintf(format, args...)})
}

func (k *machine) watch() {
	var ok bool
	if k.next, ok = k.want.Watch(k.client.Manager); !ok {
		k.fail("PeekNext() = %s, want %s", follow.Name(k.next), k.want.Reason)
	}
}

// call makes a call that may change the manager, and enters it into the log.
func (k *machine) call(c follow.Call) *follow.Answer {
	e := exchange{Call: c}
	k.client.Do(&e.Call, &e.Answer)
	if k.log = append(k.log, e); c.Op.ShowsReserved() {
		k.watch()
	}
	last := &k.log[len(k.log)-1]
	k.judge(last)
	return &last.Answer
}

// ask makes a call that changes nothing. The log leaves it out.
func (k *machine) ask(op follow.Op, slot int, xs ...core.Xid) follow.Answer {
	k.query.Call = follow.Call{Op: op, Of: slot, Xids: append(k.query.Xids[:0], xs...)}
	k.client.Do(&k.query.Call, &k.query.Answer)
	k.judge(&k.query)
	return k.query.Answer
}

func (k *machine) judge(e *exchange) {
	if !k.want.Alone(&e.Call, &e.Answer) {
		k.fail("%v, want %s", e, k.want.Reason)
	}
	if e.OK() {
		return
	}
	if named, ok := errors.AsType[*core.XidError](e.Err); ok && named.Op == "" {
		k.fail("%v, but the error %q does not name the operation", e, e.Err)
	}
}

// audit compares everything that can be asked without changing anything.
func (k *machine) audit() {
	for _, x := range slices.Concat(k.known, []core.Xid{1}, k.corners()) {
		k.ask(follow.Status, 0, x)
	}
	k.ask(follow.OldestActive, 0)
	k.everyLookup(k.snaps...)
	if k.have.all(pins) {
		for _, x := range k.known {
			k.pinned(x)
		}
	}
}

// corners returns the xids at the edges of the valid ones and of the allocated ones.
func (k *machine) corners() []core.Xid {
	return []core.Xid{core.None, k.next - 1, k.next, k.next + 1, core.MaxXid, core.MaxXid + 1, ^core.Xid(0)}
}

func (k *machine) everyLookup(slots ...int) {
	xs := slices.Concat(k.known, k.corners())
	page := pageOf(xs)
	for _, slot := range slots {
		if err := checkPage(k.client.Snaps[slot], page); err != nil {
			k.fail("s%d: %v", slot, err)
		}
		for _, x := range xs {
			k.lookup(slot, x)
		}
	}
}

// lookup also checks that Includes agrees with Lookup.
func (k *machine) lookup(slot int, x core.Xid) {
	a := k.ask(follow.Includes, slot, x)
	yes, err := caught(func() bool { return k.client.Snaps[slot].Includes(x) })
	if yes != a.Yes || (err == nil) != a.OK() {
		k.fail("%v by Lookup, but Includes gives %v, %v", &k.query, yes, err)
	}
}

func (k *machine) pinned(x core.Xid) {
	k.ask(follow.PinCount, 0, x)
	k.ask(follow.OldestPinned, 0)
}
