package mvcc

import (
	"slices"

	"xidlab/core"
)

// A hint is the outcome of a version's creator or deleter, as far as the store knows it. Writers
// and the vacuum read hints instead of asking the manager.
//
// The manager decides an outcome, and a hint only repeats it. A transaction hints its writes as
// aborted after the manager has accepted its rollback. Any hint may be missing, because anyone can
// finish an xid through the manager. So a writer asks the manager before it reports a conflict.
//
// A sessions-only manager keeps no outcomes, and only the transaction itself can finish its xid.
// There the hints of a rollback come first, and are never missing.
type hint uint8

const (
	unknown hint = iota
	committed
	aborted
)

// ask returns the outcome of x. It needs no latch, because a finished xid keeps its outcome while
// any version refers to it.
func ask(m core.Manager, x core.Xid) hint {
	switch m.Status(x) {
	case core.Committed:
		return committed
	case core.Aborted:
		return aborted
	}
	return unknown
}

// A write is a chain in which xid has created or ended a version.
type write[V any] struct {
	stripe *stripe[V]
	chain  *chain[V]
	xid    core.Xid
}

// abort hints the write as aborted. Later writes of the same transaction must have their hints
// already. It stops at a version of a later writer, which has set the hints itself.
// With undo, it also removes the marks.
func (w write[V]) abort(undo bool) {
	mark := w.xid
	if undo {
		mark = undone
	}
	w.stripe.latch.Lock()
	defer w.stripe.latch.Unlock()
	d := w.stripe.data.Write()
	for i := len(w.chain.versions) - 1; i >= 0; i-- {
		v := &w.chain.versions[i]
		if v.xmax == w.xid {
			v.xmax, v.xmaxHint = mark, aborted
		}
		if v.xmin == w.xid {
			v.xmin, v.xminHint = mark, aborted
		}
		d.revisit(w.chain, i)
		if v.xminHint != aborted {
			return
		}
	}
}

// A writeSet is a stack of the writes of a transaction. A short one does not allocate.
type writeSet[V any] struct {
	len    int
	newest [writesPerBlock]write[V] // write i is at i % writesPerBlock
	older  *writeSet[V]             // the set as it was when newest was last full
}

const writesPerBlock = 4

func (s *writeSet[V]) add(w write[V]) {
	if s.len > 0 && s.len%writesPerBlock == 0 {
		s.older = new(*s)
	}
	s.newest[s.len%writesPerBlock] = w
	s.len++
}

// abortFrom aborts and removes all but the first n writes, the newest first.
func (s *writeSet[V]) abortFrom(n int, undo bool) {
	for s.len > n {
		s.len--
		s.newest[s.len%writesPerBlock].abort(undo)
		if s.len > 0 && s.len%writesPerBlock == 0 {
			*s = *s.older
		}
	}
}

// abortFrom hints the writes since the savepoint p as aborted.
func (t *Txn[V]) abortFrom(p Savepoint) {
	for _, w := range slices.Backward(t.claimed[p.claimed:]) {
		w.abort(false) // a manager with unique keys records its aborts
	}
	t.claimed = t.claimed[:p.claimed]
	t.written.abortFrom(p.written, t.s.sessions != nil)
}
