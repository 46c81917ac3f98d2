package sched

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"
)

// A channel is the [Shadow] of a Go channel. As in the runtime, an operation that cannot proceed
// joins a queue, and its partner completes it. So the operation's first step never blocks. Its
// second step only waits for the partner's first, and races with nothing.
//
// The kth receive gets the value of the kth send, whichever arrives first. So a send depends only
// on other sends, and a receive on other receives. A select, close or len depends on both. An
// operation may complete a queued select, so it also depends on all channels of that select.
//
// The partners are those of the Go memory model. A receive follows its send, or the close. With
// capacity C, which may be 0, send k+C follows receive k.
type channel struct {
	sends, receives header

	buffer   []message
	unused   int      // slots that have never held a value
	freed    []*stamp // the receives that emptied the other free slots, oldest first
	closed   bool
	closedBy *stamp
	queue    []offer
	known    bool

	name string // for reports; see [Made]
	size string // its name among the [Sizes], or ""
}

type message struct {
	value reflect.Value
	sent  *stamp
}

// A waiter is a send, receive or select.
type waiter struct {
	cases    []reflect.SelectCase
	channels []*channel  // of each case; nil for a nil channel and for default
	few      [2]*channel // saves an allocation for them
	arrived  *stamp

	done    bool
	chosen  int
	value   reflect.Value
	ok      bool // false if the channel was closed
	partner *stamp
}

// An offer is one case of a waiter.
type offer struct {
	*waiter
	index int
}

func (q offer) sending() bool { return q.cases[q.index].Dir == reflect.SelectSend }

func (q offer) complete(value reflect.Value, ok bool, partner *stamp) {
	q.done, q.chosen, q.value, q.ok, q.partner = true, q.index, value, ok, partner
	for _, c := range q.channels {
		if c != nil {
			c.queue = slices.DeleteFunc(c.queue, func(other offer) bool { return other.waiter == q.waiter })
		}
	}
}

// channelOf returns the shadow of v, or nil. It starts with what package initialization has left
// in the real channel.
func channelOf(v reflect.Value) *channel {
	if !v.IsValid() || v.IsNil() {
		return nil
	}
	address := v.UnsafePointer()
	c := Shadow[channel](address)
	if c.known {
		return c
	}
	c.known, c.unused = true, v.Cap()-v.Len()
	c.name = cmp.Or(initialization.channels[address], "a channel")
	both := reflect.NewAt(reflect.ChanOf(reflect.BothDir, v.Type().Elem()), unsafe.Pointer(&address)).Elem()
	for range v.Len() {
		value, _ := both.Recv()
		both.Send(value)
		c.buffer = append(c.buffer, message{value: value})
	}
	if v.Len() == 0 {
		zero, _ := both.TryRecv()
		c.closed = zero.IsValid()
	}
	return c
}

// first returns the sender or receiver that has waited longest.
func (c *channel) first(sending bool) (offer, bool) {
	for _, q := range c.queue {
		if q.sending() == sending {
			return q, true
		}
	}
	return offer{}, false
}

// anyOffer chooses among the cases of a select that names c more than once.
func (c *channel) anyOffer(fits func(offer) bool) offer {
	if len(c.queue) == 1 {
		return c.queue[0]
	}
	offers := slices.DeleteFunc(slices.Clone(c.queue), func(o offer) bool { return !fits(o) })
	return offers[chooseFairly(len(offers))]
}

func (c *channel) hasRoom() bool { return c.unused+len(c.freed) > 0 }

func (c *channel) ready(sending bool) bool {
	_, waits := c.first(!sending)
	return c.closed || waits || sending && c.hasRoom() || !sending && len(c.buffer) > 0
}

// perform completes q, which is ready, and the waiter that it unblocks.
func (c *channel) perform(q offer) {
	other, waits := c.first(!q.sending())
	if waits {
		other = c.anyOffer(func(o offer) bool { return o.waiter == other.waiter && o.sending() == other.sending() })
	}
	switch {
	case !q.sending() && len(c.buffer) > 0:
		c.take(q)
		if waits {
			c.put(other)
		}
	case c.closed:
		q.complete(reflect.Value{}, false, c.closedBy)
	case q.sending() && c.hasRoom():
		c.put(q)
		if waits {
			c.take(other)
		}
	case q.sending():
		handOver(q, other)
	default:
		handOver(other, q)
	}
}

func handOver(sender, receiver offer) {
	receiver.complete(sender.cases[sender.index].Send, true, sender.arrived)
	sender.complete(reflect.Value{}, true, receiver.arrived)
}

func (c *channel) put(sender offer) {
	var freedBy *stamp
	if c.unused > 0 {
		c.unused--
	} else {
		freedBy, c.freed = c.freed[0], c.freed[1:]
	}
	c.buffer = append(c.buffer, message{sender.cases[sender.index].Send, sender.arrived})
	if c.size != "" {
		Reached(c.size, !c.hasRoom())
	}
	sender.complete(reflect.Value{}, true, freedBy)
}

func (c *channel) take(receiver offer) {
	m := c.buffer[0]
	c.buffer, c.freed = c.buffer[1:], append(c.freed, receiver.arrived)
	receiver.complete(m.value, true, m.sent)
}

// whole is the footprint of an operation that depends on all others on c, which may be nil.
func (c *channel) whole(add func(*header)) {
	if c != nil {
		add(&c.sends)
		add(&c.receives)
		c.selects(add)
	}
}

// selects is the footprint of the selects that wait on c.
func (c *channel) selects(add func(*header)) {
	for _, q := range c.queue {
		for _, other := range q.channels {
			if other != nil && len(q.cases) > 1 {
				add(&other.sends)
				add(&other.receives)
			}
		}
	}
}

func (w *waiter) footprint(add func(*header)) {
	for i, c := range w.channels {
		switch {
		case c == nil || len(w.cases) > 1:
			c.whole(add)
		case w.cases[i].Dir == reflect.SelectSend:
			add(&c.sends)
			c.selects(add)
		default:
			add(&c.receives)
			c.selects(add)
		}
	}
}

// arrive performs any ready case, or else the default, or else joins the queues.
func (w *waiter) arrive() {
	var ready []offer
	for i, c := range w.channels {
		if q := (offer{w, i}); c != nil && c.ready(q.sending()) {
			ready = append(ready, q)
		}
	}
	if len(ready) > 0 {
		q := ready[chooseFairly(len(ready))]
		w.channels[q.index].perform(q)
		controlled.changes++
		return
	}
	if i := slices.IndexFunc(w.cases, isDefault); i >= 0 {
		w.done, w.chosen = true, i
		return
	}
	for i, c := range w.channels {
		if c != nil {
			c.queue = append(c.queue, offer{w, i})
		}
	}
	controlled.changes++
}

func isDefault(c reflect.SelectCase) bool { return c.Dir == reflect.SelectDefault }

// wait returns when w is complete.
func (w *waiter) wait() {
	for {
		switch x := tick(); {
		case w.done && (x == nil || w.partner == nil):
			return
		case x != nil:
			if x.untilEnd(func() { x.follow(w) }) {
				return
			}
		case controlled.current != nil:
			g := controlled.current
			g.waiter = w
			g.park()
			g.waiter = nil
		default:
			block(func() string { return "for " + w.names() + ", which no goroutine serves" })
		}
	}
}

func (w *waiter) String() string {
	switch {
	case len(w.cases) != 1:
		return "select"
	case w.cases[0].Dir == reflect.SelectSend:
		return "send"
	}
	return "receive"
}

// outcome describes the completed w.
func (w *waiter) outcome() string {
	switch dir := w.cases[w.chosen].Dir; {
	case dir == reflect.SelectDefault:
		return "default"
	case !w.ok:
		return "closed"
	case dir == reflect.SelectSend:
		return "sent"
	}
	return "received"
}

// Select is [reflect.Select], except that the value is valid only if ok is set. The search tries
// each case that is ready. A send or a receive is a Select of one case.
func Select(cases ...reflect.SelectCase) (chosen int, value reflect.Value, ok bool) {
	if !Controlled() {
		if !slices.ContainsFunc(cases, isDefault) {
			if chosen, value, ok = reflect.Select(append(slices.Clip(cases), reflect.SelectCase{Dir: reflect.SelectDefault})); chosen < len(cases) {
				return chosen, value, ok
			}
			startDelayed()
		}
		waitOutside(func() { chosen, value, ok = reflect.Select(cases) })
		return chosen, value, ok
	}
	w := &waiter{cases: cases}
	w.channels = w.few[:0]
	for _, c := range cases {
		w.channels = append(w.channels, channelOf(c.Chan))
	}
	w.arrived = transact(w.String(), w.footprint)
	w.arrive()
	if x := running.Load(); x != nil && x.detailed {
		if x.noteObject(w.names()); len(cases) > 1 && w.done && w.partner == nil {
			x.details[len(x.details)-1].text += ": " + w.outcome()
		}
	}
	w.wait()
	sent := cases[w.chosen].Dir == reflect.SelectSend
	if sent && !w.ok {
		panic(misuseError("send on closed channel"))
	}
	return w.chosen, w.value, w.ok && !sent
}

// Close closes the channel v.
func Close(v reflect.Value) {
	if !Controlled() {
		v.Close()
		return
	}
	if v.IsNil() {
		panic(misuseError("close of nil channel"))
	}
	c := channelOf(v)
	by := transact("close", c.whole)
	running.Load().noteObject(c.name)
	if c.closed {
		panic(misuseError("close of closed channel"))
	}
	c.closed, c.closedBy = true, by
	for len(c.queue) > 0 {
		c.anyOffer(func(o offer) bool { return o.waiter == c.queue[0].waiter }).complete(reflect.Value{}, false, by)
	}
	controlled.changes++
}

// Len returns the number of values in the channel v.
func Len(v reflect.Value) int {
	if !Controlled() || v.IsNil() {
		return v.Len()
	}
	c := channelOf(v)
	transact("len", c.whole)
	running.Load().noteObject(c.name)
	return len(c.buffer)
}
