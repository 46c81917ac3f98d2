// Package waiters lets the callers of [core.Wait] sleep until a transaction has finished. Its table has no lock,
// so it keeps a lock-free commit lock-free.
package waiters

import (
	"context"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Table has a channel for each active transaction that somebody has waited for. The zero Table is empty.
//
// A waiter enters the channel, and then checks that the transaction is active. A commit or an abort finishes the
// transaction, and then looks for the channel. So at least one of them sees the other, and removes and closes the channel.
// For example, a waiter for xid 7 has found it active:
//
//  1. Xid 7 commits. Its Wake finds no channel.
//  2. The waiter enters a channel, and finds that 7 has finished.
//  3. It calls Wake itself, because the channel would otherwise stay for ever.
//
// A channel is closed only after its transaction has finished, so a waiter that is woken needs no further check. A waiter
// whose context ends leaves the channel to the other waiters. It goes when the transaction finishes.
type Table struct {
	roots atomic.Pointer[[1 << rootBits]root] // It is nil until the first waiter sleeps.
}

// rootBits is the number of low bits of an xid that select its tree.
const rootBits = 5

// A root has a cache line of its own. A change installs a new tree by CAS.
type root struct {
	tree atomic.Pointer[node]
	_    [56]byte
}

// A Manager is what a waiter needs of its manager.
type Manager interface {
	Status(x core.Xid) core.Status

	// Watch reports whether x, which has begun, is still unfinished. If so, the call that finishes x must call Wake
	// afterwards.
	Watch(x core.Xid) bool
}

// Wait implements [core.Waiter] for m.
func (t *Table) Wait(ctx context.Context, m Manager, x core.Xid) error {
	for {
		ended := ctx.Err() // It is read first, so x was still active after ctx had ended.
		switch s := m.Status(x); {
		case s == core.Committed || s == core.Aborted:
			return nil
		case s != core.Active:
			return core.FinishError("wait", x, s)
		case ended != nil:
			return ended
		}
		finished := t.enter(x)
		if !m.Watch(x) { // The finish may have looked for the channel before it was entered.
			t.Wake(x)
			return nil
		}
		if sync.Await(finished, ctx.Done()) {
			return nil
		}
	}
}

// enter returns the channel of x, and adds one if there is none.
func (t *Table) enter(x core.Xid) <-chan struct{} {
	if t.roots.Load() == nil {
		t.roots.CompareAndSwap(nil, new([1 << rootBits]root))
	}
	r := &t.roots.Load()[x%(1<<rootBits)]
	for {
		tree := r.tree.Load()
		if n := tree.find(x); n != nil {
			return n.finished
		}
		n := &node{xid: x, finished: sync.NewSignal()}
		if r.tree.CompareAndSwap(tree, tree.with(n, path(x))) {
			return n.finished
		}
	}
}

// Wake wakes the waiters of x, which must have finished. It is lock-free, apart from the Go runtime's own lock in a
// channel that it closes. If nobody waits for x, it only loads.
func (t *Table) Wake(x core.Xid) {
	if roots := t.roots.Load(); roots != nil {
		roots[x%(1<<rootBits)].wake(x)
	}
}

// WakeGroup is Wake for xs, and for self, which may be None.
func (t *Table) WakeGroup(self core.Xid, xs []core.Xid) {
	if t.roots.Load() == nil {
		return
	}
	t.Wake(self)
	for _, x := range xs {
		t.Wake(x)
	}
}

func (r *root) wake(x core.Xid) {
	for {
		tree := r.tree.Load()
		n := tree.find(x)
		if n == nil {
			return
		}
		if r.tree.CompareAndSwap(tree, tree.without(x, path(x))) { // Only the thread that removes a channel closes it.
			sync.Signal(n.finished)
			return
		}
	}
}
