package mvcc

import (
	"fmt"
	"slices"

	"xidlab/core"
)

// The index of unique keys has a chain for each, whose versions are claims: made
// by who wrote the row, ended by who deleted the row or gave it another key.
//
// Whether a key is free is not for a snapshot to say, which does not see the claim
// of a transaction that is active, or has committed since: the manager decides by
// what has become of them by now. At Snapshot and above a key that was freed after
// the snapshot is refused as well, by first-committer-wins: the transaction may
// have read that it was held.

// claim takes a unique key for the row k, or says who holds it.
func (t *Txn[V]) claim(k Key, name string) error {
	p := place{name: name}
	st := t.s.scope(k).claims.stripe(p)
	own := core.NewXidSet(append(slices.Clone(t.subs), t.xid)...)
	st.latch.Lock()
	defer st.latch.Unlock()
	d := st.data.Write()
	c := d.chains.get(p)
	if c != nil {
		for _, v := range c.versions {
			if v.xminHint == aborted || v.xmaxHint == committed {
				continue
			}
			// The latch keeps others from claiming the key between this check and our claim.
			held := t.s.reserver.ReservesUniqueKey(v.xmin, v.xmax, own)
			if held {
				return &KeyError{k, v.xmin, fmt.Errorf("%w %q", ErrDuplicate, name)}
			}
		}
	}
	if _, _, other := head(c, t, outcome{}); other != core.None && t.level != ReadCommitted {
		return &KeyError{k, other, ErrConflict}
	}
	c, _ = d.add(p, version[struct{}]{xmin: t.writer()})
	t.claimed = append(t.claimed, write[struct{}]{st, c, t.writer()})
	return nil
}

// free ends the claim of a row that t has just ended. Nobody else can have done
// that, nor made another claim: he would have had to write the row first. So the
// row's claim is the newest one that is not hinted as aborted.
func (t *Txn[V]) free(k Key, name string) {
	p := place{name: name}
	st := t.s.scope(k).claims.stripe(p)
	st.latch.Lock()
	defer st.latch.Unlock()
	d := st.data.Write()
	c := d.chains.get(p)
	i := len(c.versions) - 1
	for c.versions[i].xminHint == aborted {
		i--
	}
	c.versions[i].xmax, c.versions[i].xmaxHint = t.writer(), unknown
	d.markDirty(p, c)
	t.claimed = append(t.claimed, write[struct{}]{st, c, t.writer()})
}
