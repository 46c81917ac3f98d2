package mvcc

import (
	"fmt"
	"slices"

	"xidlab/core"
)

// A Savepoint is a point that a transaction can go back to. It is a transaction of
// the manager's, with an xid of its own, which writes what comes after it and
// commits together with the whole ([core.GroupCommitter]), unless it was rolled
// back before.
type Savepoint struct {
	xid         core.Xid
	subs        int // how many there were before
	rows, vault int // what was declared before
}

// Savepoint sets one. It is within those that are set.
func (t *Txn[V]) Savepoint() (Savepoint, error) {
	if t.failed != nil {
		return Savepoint{}, t.failed
	}
	if t.s.groups == nil {
		return Savepoint{}, unsupported("GroupCommitter")
	}
	t.begin()
	p := Savepoint{t.s.m.Begin(), len(t.subs), len(t.writes.Rows), len(t.writes.Vault)}
	t.subs = append(t.subs, p.xid)
	t.points = append(t.points, p)
	return p, nil
}

// Release takes the savepoint away, and those within it: what was written since
// belongs to what is around it, and goes where that goes.
func (t *Txn[V]) Release(p Savepoint) error {
	if t.failed != nil {
		return t.failed
	}
	i, err := t.point(p)
	if err != nil {
		return err
	}
	t.points = t.points[:i]
	return nil
}

// RollbackTo takes the savepoint away and what was written since, also by released
// savepoints within it. What was read stays read.
func (t *Txn[V]) RollbackTo(p Savepoint) error {
	i, err := t.point(p)
	if err != nil {
		return err
	}
	for _, x := range slices.Backward(t.subs[p.subs:]) {
		if err := t.s.m.Rollback(x); err != nil {
			return err
		}
	}
	t.subs = t.subs[:p.subs]
	t.writes.Rows, t.writes.Vault = t.writes.Rows[:p.rows], t.writes.Vault[:p.vault]
	t.points = t.points[:i]
	t.failed = nil
	return nil
}

func (t *Txn[V]) point(p Savepoint) (int, error) {
	if i := slices.Index(t.points, p); i >= 0 {
		return i, nil
	}
	return 0, fmt.Errorf("mvcc: savepoint %d is not set", uint64(p.xid))
}
