package mvcc

import (
	"errors"
	"fmt"

	"xidlab/core"
)

// Fill creates a collection whose rows 0 to rows-1 have the value. The result is that of one transaction with a Put
// of each row, but Fill is several times faster. Nothing else may use the store meanwhile.
func (s *Store[V]) Fill(collection string, rows int, value V) error {
	first := Row(core.RowKey{Collection: collection})
	if rows < 1 || s.scopes.Load().has(&first) {
		return fmt.Errorf("mvcc: cannot fill %q with %d rows: give a new collection and 1 or more", collection, rows)
	}
	t, err := s.Begin(Snapshot)
	if err != nil {
		return err
	}
	sc := &scope[V]{collection: collection}
	s.addScope(s.scopes.Load(), sc)
	if s.opt.Unlatched && isWord[V]() {
		sc.addCopies(rows)
	}
	if _, err := t.Put(first, value); err != nil {
		return errors.Join(err, t.Rollback())
	}
	if err := t.Commit(); err != nil {
		return err
	}
	// The other rows are copies of the committed version. They need no vacuum, so they stay out of the backlog.
	stripes := sc.rows.stripes
	v := stripes[0].data.Read().chains.get(place{}).versions[0]
	v.xminHint = committed
	stride := len(stripes) // visits the rows in their order in memory: by stripe, or by id if they have copies
	if sc.filledRows != nil {
		stride = 1
	}
	for i := range stride {
		for id := i; id < rows; id += stride {
			if id > 0 {
				p := place{id: uint64(id)}
				d := sc.rows.stripe(p).data.Write()
				c := d.ensure(p, sc.chain(d, p))
				v.number = d.number()
				d.change(c, nil, func() effect { c.versions = append(c.versions, v); return effect{marks: true} })
			}
		}
	}
	return nil
}

// has reports whether the collection of k has its own tables, or chains in the shared ones. It takes no latch.
func (s *scopes[V]) has(k *Key) bool {
	for i := 0; s.shared != nil && i < len(s.shared.rows.stripes); i++ {
		for range s.shared.rows.stripes[i].data.Read().chains.in(k.sharedPlace().prefix()) {
			return true
		}
	}
	return s.own[k.row.Collection] != nil
}
