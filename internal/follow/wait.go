package follow

import (
	"context"
	"reflect"

	"xidlab/core"
	"xidlab/internal/sched"
)

// A canceler is a context whose steps the model checker schedules.
type canceler struct {
	context.Context
	done  chan struct{}
	first sched.Mutex // The first Cancel takes it, and closes done.
	ended bool        // It belongs to first.
}

func newCanceler() *canceler {
	c := &canceler{Context: context.Background(), done: make(chan struct{})}
	sched.Made(reflect.ValueOf(c.done), "the Done channel of a context", "")
	return c
}

func (c *canceler) Done() <-chan struct{} { return c.done }

func (c *canceler) Err() error {
	chosen, _, _ := sched.Select(
		reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c.done)},
		reflect.SelectCase{Dir: reflect.SelectDefault})
	if chosen == 0 {
		return context.Canceled
	}
	return nil
}

func (c *canceler) cancel() {
	c.first.Lock()
	defer c.first.Unlock()
	if !c.ended {
		c.ended = true
		sched.Close(reflect.ValueOf(c.done))
	}
}

// OpenContexts gives each key a new context, which calls of Wait and Cancel need. It follows Reset.
func (k *Client) OpenContexts() {
	k.contexts = k.contexts[:0]
	for range k.keys {
		k.contexts = append(k.contexts, newCanceler())
	}
}

// wait follows the return of a Wait.
func (f *Follower) wait(c *Call, a *Answer) bool {
	if a.OK() {
		f.shown(c.Xid(), core.Committed) // The manager may have discarded a reserved xid.
	} else if !a.is(Canceled) {
		f.shown(c.Xid(), a.Refused.Status)
	}
	var ended error
	if f.canceled[c.Of] {
		ended = context.Canceled
	}
	returns, want := f.Spec.WaitResult(c.Xid(), ended)
	if !returns {
		return f.no("no return yet, because %s is active and the context has not ended", Name(c.Xid()))
	}
	return f.same(a, want)
}
