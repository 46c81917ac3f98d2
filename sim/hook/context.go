package hook

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xidlab/internal/sched"
	"xidlab/sim/sync"
)

// A cancelable is a context on scheduled channels and timers. The standard contexts that cannot
// be canceled do not synchronize, and stay as they are.
type cancelable struct {
	context.Context // the parent, with this context under cancelableKey
	done            chan struct{}
	deadline        time.Time // or zero

	mu         sync.Mutex
	err, cause error // set before done is closed
	callbacks  []*func()
	timer      *Timer // or nil
}

type cancelableKey struct{}

// origin returns the cancelable whose channel ctx has, or nil.
func origin(ctx context.Context) *cancelable {
	if c, ok := ctx.Value(cancelableKey{}).(*cancelable); ok && c.done == ctx.Done() {
		return c
	}
	return nil
}

func newCancelable(parent context.Context) *cancelable {
	c := &cancelable{done: Named(make(chan struct{}), "the Done channel of a context", "")}
	c.Context = context.WithValue(parent, cancelableKey{}, c)
	c.deadline, _ = parent.Deadline()
	inherit := func() { c.cancel(parent.Err(), Cause(parent)) }
	switch p := origin(parent); {
	case p != nil:
		p.onCancel(&inherit)
	case parent.Done() == nil:
	case parent.Err() != nil:
		inherit()
	default:
		Go(func() {
			if Select(From(parent.Done()), From(c.done)) == 0 {
				inherit()
			}
		})
	}
	return c
}

func (c *cancelable) Done() <-chan struct{}       { return c.done }
func (c *cancelable) Deadline() (time.Time, bool) { return c.deadline, !c.deadline.IsZero() }

func (c *cancelable) Err() error {
	if Select(From(c.done), Default()) == 0 {
		return c.err
	}
	return nil
}

// onCancel calls f when c is canceled, or at once if it was.
func (c *cancelable) onCancel(f *func()) {
	canceled := false
	sched.Step(c, "Context", "derive", func() bool {
		if canceled = c.err != nil; !canceled {
			c.callbacks = append(c.callbacks, f)
			sched.Release(f)
		}
		return !canceled
	})
	if canceled {
		Receive(c.done)
		(*f)()
	}
}

// cancel holds mu throughout, so that a second call also returns only after all is canceled.
func (c *cancelable) cancel(err, cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return
	}
	var callbacks []*func()
	sched.Step(c, "Context", "cancel", func() bool {
		c.err, c.cause = err, cmp.Or(cause, err)
		callbacks, c.callbacks = c.callbacks, nil
		return true
	})
	Close(c.done)
	for _, f := range callbacks {
		sched.Acquire(f)
		(*f)()
	}
	if c.timer != nil {
		c.timer.Stop()
	}
}

// Cause replaces [context.Cause].
func Cause(ctx context.Context) error {
	err := ctx.Err()
	if c := origin(ctx); c != nil && err != nil {
		return c.cause
	}
	return err
}

// WithCancel replaces [context.WithCancel].
func WithCancel(parent context.Context) (context.Context, context.CancelFunc) {
	c, cancel := WithCancelCause(parent)
	return c, func() { cancel(nil) }
}

// WithCancelCause replaces [context.WithCancelCause].
func WithCancelCause(parent context.Context) (context.Context, context.CancelCauseFunc) {
	c := newCancelable(parent)
	return c, func(cause error) { c.cancel(context.Canceled, cause) }
}

// WithDeadline replaces [context.WithDeadline].
func WithDeadline(parent context.Context, t time.Time) (context.Context, context.CancelFunc) {
	return WithDeadlineCause(parent, t, nil)
}

// WithDeadlineCause replaces [context.WithDeadlineCause].
func WithDeadlineCause(parent context.Context, t time.Time, cause error) (context.Context, context.CancelFunc) {
	return expiring(parent, t, Until(t), cause)
}

// WithTimeout replaces [context.WithTimeout].
func WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return WithTimeoutCause(parent, d, nil)
}

// WithTimeoutCause replaces [context.WithTimeoutCause].
func WithTimeoutCause(parent context.Context, d time.Duration, cause error) (context.Context, context.CancelFunc) {
	return expiring(parent, Now().Add(d), d, cause)
}

func expiring(parent context.Context, deadline time.Time, left time.Duration, cause error) (context.Context, context.CancelFunc) {
	if earlier, ok := parent.Deadline(); ok && earlier.Before(deadline) {
		return WithCancel(parent)
	}
	c := newCancelable(parent)
	c.deadline = deadline
	expire := func() { c.cancel(context.DeadlineExceeded, cause) }
	if left <= 0 {
		expire()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.timer = AfterFunc(left, expire)
	}
	return c, func() { c.cancel(context.Canceled, nil) }
}

// AfterCancel replaces [context.AfterFunc].
func AfterCancel(ctx context.Context, f func()) (stop func() bool) {
	c, callback := newCancelable(ctx), func() { Go(f) }
	c.onCancel(&callback)
	return func() (stopped bool) {
		sched.Step(c, "Context", "stop", func() bool {
			stopped, c.callbacks = slices.Contains(c.callbacks, &callback), nil
			return stopped
		})
		return stopped
	}
}
