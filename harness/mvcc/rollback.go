package mvcc

import (
	"errors"
	"slices"

	"xidlab/core"
)

// undone replaces the mark of a transaction that rolls back. No snapshot includes it.
const undone = core.MaxXid + 1

// A pruneDelay makes a rollback safe against the prunes of other stores and of the caller.
//
// For example, xid 7 replaces a row and rolls back. A prune makes 7 count as committed. If the row still had that
// mark, readers would see the aborted version, and a vacuum would remove the committed one. So the rollback removes
// its marks. It must wait for the manager's answer first, because a caller may have committed 7 there.
//
// A guard or a pin of 7 lasts from before the manager's Rollback until the marks are gone. An earlier prune does not
// cover the abort. A later one waits for the guard, or skips the pinned xid. So whoever finds the mark under its latch
// knows that 7 is not pruned.
type pruneDelay struct {
	session core.Session // holds the guard, or is nil
	guard   core.Guard

	pinner core.Pinner // has pinned xid and subs, or is nil
	xid    core.Xid
	subs   []core.Xid
}

// pinnerOfRollbacks returns m if its pins are likely to cost less than a guard, and otherwise nil. A manager that
// compacts a log has snapshots of constant size. Others usually copy their active set for each guard.
func pinnerOfRollbacks(m core.Manager) core.Pinner {
	if p, ok := m.(core.Pinner); ok && !core.Collapses(m) {
		return p
	}
	return nil
}

// guarded reports whether t holds a guard until it ends.
func (t *Txn[V]) guarded() bool { return t.level == Snapshot && t.s.retainer != nil }

// delayPrunes precedes the rollback of x, which may be None, and of the savepoints from p on.
func (t *Txn[V]) delayPrunes(x core.Xid, p Savepoint) pruneDelay {
	switch {
	case t.guarded(), t.written.len == p.written, t.s.opt.KeepAborted:
		return pruneDelay{}
	case t.s.pinner != nil:
		d := pruneDelay{pinner: t.s.pinner, xid: x, subs: t.subs[p.subs:]}
		_ = d.pinner.Pin(x) // fails only for a value that is no xid
		for _, sub := range d.subs {
			_ = d.pinner.Pin(sub)
		}
		return d
	case t.s.retainer == nil:
		return pruneDelay{}
	}
	if t.session != nil {
		if _, err := t.session.Retain(); err == nil {
			return pruneDelay{session: t.session}
		}
	}
	return pruneDelay{guard: t.s.retainer.Retain(core.None)}
}

func (d *pruneDelay) end() {
	if d.session != nil {
		_ = d.session.Release() // cannot fail after a Retain
	}
	d.guard.Release()
	if d.pinner != nil {
		for _, sub := range slices.Backward(d.subs) {
			d.pinner.Unpin(sub)
		}
		d.pinner.Unpin(d.xid)
	}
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
		var delay pruneDelay
		if !t.guarded() { // saves the copy of an empty result
			delay = t.delayPrunes(t.xid, Savepoint{})
		}
		errs := make([]error, 0, 1) // on the stack
		for _, x := range slices.Backward(t.subs) {
			errs = append(errs, t.s.m.Rollback(x))
		}
		if err = errors.Join(append(errs, t.rollbackXid())...); err == nil {
			t.abortFrom(Savepoint{})
		} else {
			t.abortByStatus()
		}
		delay.end()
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
	delay := t.delayPrunes(core.None, p)
	defer delay.end()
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
