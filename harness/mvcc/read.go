package mvcc

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/core"
)

// A Found is the result of a read.
type Found[V any] struct {
	Key     Key
	Value   V
	OK      bool    // the key has a value
	Version Version // the version read; if the key has no value, the version of its deletion (see Options.Buried)
}

// Get reads a key.
func (t *Txn[V]) Get(k Key) (f Found[V], err error) {
	if k.IsScope() {
		return f, fmt.Errorf("mvcc: %v is a scope; use Scan to read it", k)
	}
	if t.failed != nil {
		return f, t.failed
	}
	if t.level == Serializable { // saves a call and a copy of k at the other levels
		if err := t.record(k); err != nil {
			return f, err
		}
	}
	if err := t.statement(); err != nil {
		return f, err
	}
	defer t.endStatement()
	sc := t.s.scope(&k, false)
	p := sc.place(&k)
	st := sc.rows.stripe(p)
	st.latch.Lock()
	defer st.latch.Unlock()
	f.Key = k
	f.read(st.data.Read().chains.get(p), t)
	return f, t.failed
}

// Value is Get for a caller that needs only the value. It copies neither the key nor a [Found].
// At level Snapshot it usually takes no latch, if the store has [Options.Unlatched].
func (t *Txn[V]) Value(k *Key) (value V, ok bool, err error) {
	if t.level != Snapshot || t.failed != nil || k.kind != row {
		f, err := t.Get(*k)
		return f.Value, f.OK, err
	}
	sc := t.s.scope(k, false)
	if r := sc.filled(place{id: k.row.ID}); r != nil {
		if word, ok := t.readCopy(&r.copy); ok {
			return fromWord[V](word), true, nil
		}
	}
	p := sc.place(k)
	st := sc.rows.stripe(p)
	st.latch.Lock()
	defer st.latch.Unlock()
	if v, _ := sc.chain(st.data.Read(), p).find(t); v != nil {
		return v.value, true, nil
	}
	return value, false, nil
}

// record notes, at Serializable, that t reads a key or a scope: before it does or
// after, as long as t is active.
func (t *Txn[V]) record(k Key) error {
	switch {
	case t.level != Serializable:
		return nil
	case k.kind == row:
		return t.s.serial.RecordRead(t.xid, k.row)
	case k.kind == collection:
		return t.s.serial.RecordCollectionRead(t.xid, k.row.Collection)
	}
	return t.s.serial.RecordVaultRead(t.xid, k.vault)
}

// statement takes the snapshot of a statement that reads, at ReadCommitted.
func (t *Txn[V]) statement() error {
	if t.level != ReadCommitted {
		return nil
	}
	return t.retain()
}

func (t *Txn[V]) endStatement() {
	if t.level == ReadCommitted {
		t.release()
	}
}

// read fills f with what t sees of c. It writes in place, because a Found is too large to copy for every row.
func (f *Found[V]) read(c *chain[V], t *Txn[V]) {
	v, deletion := c.find(t)
	if f.Version = deletion; v != nil {
		f.Value, f.OK, f.Version = v.value, true, v.number
	}
}

// Scan reads a whole collection or scope, in key order. It returns the keys that
// have values. With Options.Buried it also returns, without a value, keys that
// were deleted or whose insert is not visible.
func (t *Txn[V]) Scan(scope Key) (all []Found[V], err error) {
	if !scope.IsScope() {
		return nil, fmt.Errorf("mvcc: %v is a key, not a scope", scope)
	}
	if t.failed != nil {
		return nil, t.failed
	}
	if err := t.record(scope); err != nil {
		return nil, err
	}
	if err := t.statement(); err != nil {
		return nil, err
	}
	defer t.endStatement()
	sc := t.s.scope(&scope, false)
	rows, prefix := &sc.rows, sc.place(&scope).prefix()
	for i := range rows.stripes {
		st := &rows.stripes[i]
		st.latch.Lock()
		for p, c := range st.data.Read().chains.in(prefix) {
			f := Found[V]{Key: scope.at(p)}
			if f.read(c, t); f.OK || t.s.opt.Buried {
				all = append(all, f)
			}
		}
		st.latch.Unlock()
	}
	slices.SortFunc(all, func(a, b Found[V]) int {
		return cmp.Or(cmp.Compare(a.Key.row.ID, b.Key.row.ID), cmp.Compare(a.Key.vault.Key, b.Key.vault.Key))
	})
	return all, t.failed
}

// sees reports whether what x did is visible to the current statement of t. The
// snapshot has t.xid as its owner, so that only savepoints are t's own affair.
// If the snapshot cannot answer at Serializable, sees sets t.failed.
func (t *Txn[V]) sees(x core.Xid) bool {
	if t.level != Serializable {
		return t.snap.Includes(x) || slices.Contains(t.subs, x)
	}
	// This snapshot loses its protection as soon as anyone finishes t.xid through the manager.
	included, err := t.snap.Lookup(x)
	if err != nil {
		t.failed = fmt.Errorf("mvcc: the manager no longer protects xid %d: %w; call Rollback", uint64(t.xid), err)
	}
	return included || slices.Contains(t.subs, x)
}
