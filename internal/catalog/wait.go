package catalog

import (
	"context"

	"xidlab/core"
)

// An impatient context ends just when its caller would sleep. So a wait takes all its steps, and needs no other thread.
type impatient struct {
	context.Context
	polled, ended bool
}

func (c *impatient) Done() <-chan struct{} {
	c.ended = true
	done := make(chan struct{})
	close(done)
	return done
}

func (c *impatient) Err() error {
	if c.ended || c.polled {
		return context.Canceled
	}
	c.polled = true
	return nil
}

func waitImpatiently(f *Fixture, x core.Xid) {
	f.Allow(context.Canceled, core.Wait(&impatient{Context: context.Background()}, f.Manager, x))
}
