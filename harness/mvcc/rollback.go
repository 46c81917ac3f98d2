package mvcc

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
)

// undone replaces the mark of a transaction that rolls back. No snapshot includes it.
const undone = core.MaxXid + 1

// delayPrunes precedes each write and savepoint at read committed and at the serializable level. The first call takes a
// guard that lasts until t ends. At snapshot isolation, the guard of t's snapshot does the same job.
//
// For example, xid 7 replaces a row and aborts. A prune makes 7 count as committed. If the row still had that mark,
// readers would see the aborted version, and a vacuum would remove the committed one. So Rollback removes the marks.
// But anyone can abort 7 through the manager, long before Rollback is called.
//
// The guard is older than the abort of any xid that leaves a mark. An earlier prune does not cover that abort, and a
// later one waits for the guard. So whoever finds the mark under its latch knows that 7 is not pruned. A pin would do
// that too, but no vacuum can remove versions by their CSNs beside a pin.
func (t *Txn[V]) delayPrunes() error {
	switch {
	case t.delays, t.s.retainer == nil, t.s.opt.KeepAborted:
		return nil
	case t.level == Serializable && t.session != nil: // at read committed, the statements need the session's guard
		if _, err := t.session.Retain(); err != nil {
			return err
		}
	default:
		t.delay = t.s.retainer.Retain(core.None)
	}
	t.delays = true
	if t.level == Serializable && !t.sees(t.xid) { // this xid is older than the guard, so it may be pruned already
		t.failed = fmt.Errorf("mvcc: xid %d is %w; call Rollback", uint64(t.xid), core.ErrNotActive)
	}
	return t.failed
}

// allowPrunes releases the guard of delayPrunes.
func (t *Txn[V]) allowPrunes() {
	if t.level == Serializable && t.session != nil {
		t.release()
	}
	t.delay.Release()
}

// Rollback aborts t and discards its writes. It removes the xids of t from the store before any prune can forget
// them. If t was already finished through the manager, that outcome stands, and Rollback returns the manager's error.
func (t *Txn[V]) Rollback() (err error) {
	t.unwatch()
	switch {
	case t.xid == core.None:
	case t.s.sessions != nil:
		t.abortFrom(Savepoint{}) // first, as core.SessionManager requires
		err = errors.Join(t.rollbackXid())
	default:
		errs := make([]error, 0, 1) // on the stack
		for _, x := range slices.Backward(t.subs) {
			errs = append(errs, t.s.m.Rollback(x))
		}
		if err = errors.Join(append(errs, t.rollbackXid())...); err == nil {
			t.abortFrom(Savepoint{})
		} else {
			t.abortByStatus()
		}
	}
	t.end()
	return err
}

// RollbackTo removes the savepoint and undoes all writes since it was set,
// including those of released nested savepoints. Reads made since the savepoint still
// count for serializability.
func (t *Txn[V]) RollbackTo(p Savepoint) error {
	i, err := t.point(p)
	if err != nil {
		return err
	}
	for _, x := range slices.Backward(t.subs[p.subs:]) {
		if err := t.s.m.Rollback(x); err != nil {
			if x != t.subs[len(t.subs)-1] { // the later savepoints have aborted, and must leave no new mark
				t.failed = errors.Join(t.failed, err)
			}
			t.abortByStatus()
			return err
		}
	}
	t.abortFrom(p) // only now, because the manager may have committed these writes
	t.subs = t.subs[:p.subs]
	t.writes.Rows, t.writes.Vault = t.writes.Rows[:p.rows], t.writes.Vault[:p.vault]
	t.points = t.points[:i]
	t.failed = nil
	return nil
}

// undoes reports whether a rollback removes its marks, besides setting their hints.
func (s *Store[V]) undoes() bool { return s.sessions != nil || !s.opt.KeepAborted }

// abortFrom aborts and forgets the writes since the savepoint p.
func (t *Txn[V]) abortFrom(p Savepoint) {
	for _, w := range slices.Backward(t.claimed[p.claimed:]) {
		w.abort(t.s.undoes())
	}
	t.claimed = t.claimed[:p.claimed]
	t.written.abortFrom(p.written, t.s.undoes())
}

// abortByStatus aborts the writes of those xids that the manager reports as aborted. If a caller has finished one
// xid of t through the manager, the others can have a different outcome.
func (t *Txn[V]) abortByStatus() {
	var last outcome
	hasAborted := func(x core.Xid) bool {
		if x != last.xid {
			last = outcome{x, ask(t.s.m, x)}
		}
		return last.hint == aborted
	}
	for _, w := range slices.Backward(t.claimed) {
		if hasAborted(w.xid) {
			w.abort(t.s.undoes())
		}
	}
	for set := &t.written; set != nil; set = set.older {
		for _, w := range slices.Backward(set.newest[:(set.len-1)%writesPerBlock+1]) {
			if hasAborted(w.xid) {
				w.abort(t.s.undoes())
			}
		}
	}
}
