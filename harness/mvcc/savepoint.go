package mvcc

import (
	"fmt"
	"slices"

	"xidlab/core"
)

// A Savepoint is a point that a transaction can roll back to. It is a
// subtransaction with its own xid, which is used for all later writes. Unless it
// is rolled back, it commits together with its parent ([core.GroupCommitter]).
type Savepoint struct {
	xid         core.Xid
	subs        int // how many there were before
	rows, vault int // what was declared before

	written, claimed int // the lengths of the write sets before
}

// Savepoint sets a savepoint, nested inside the current ones.
func (t *Txn[V]) Savepoint() (Savepoint, error) {
	if t.failed != nil {
		return Savepoint{}, t.failed
	}
	if t.s.groups == nil {
		return Savepoint{}, unsupported("GroupCommitter")
	}
	if err := t.begin(); err != nil {
		return Savepoint{}, err
	}
	p := Savepoint{t.s.m.Begin(), len(t.subs), len(t.writes.Rows), len(t.writes.Vault), t.written.len, len(t.claimed)}
	t.subs = append(t.subs, p.xid)
	t.points = append(t.points, p)
	return p, nil
}

// Release removes the savepoint and those nested in it. Their writes now commit
// or roll back with the enclosing savepoint or transaction.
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

func (t *Txn[V]) point(p Savepoint) (int, error) {
	if i := slices.Index(t.points, p); i >= 0 {
		return i, nil
	}
	return 0, fmt.Errorf("mvcc: savepoint %d is not set", uint64(p.xid))
}
