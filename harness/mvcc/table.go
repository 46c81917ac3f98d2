package mvcc

import (
	"maps"
	"slices"

	"xidlab/core"
	"xidlab/internal/sync"
)

// A Version numbers the versions of one key in the order in which they were
// written, including deletions. 0 is the initial state.
type Version uint64

// A version of a key is created by xmin and ended by xmax: deleted, or replaced by
// the next. Both may be active, committed or aborted.
type version[V any] struct {
	value      V
	name       string // the unique key that the row holds, or ""
	number     Version
	deletion   Version // of who deleted it last; 0 if that was a replacement
	xmin, xmax core.Xid
}

// A chain is the versions of one key, the oldest first. Of versions whose creators
// have not aborted, each but the last is ended by the creator of the next, or by
// somebody who committed before that one wrote.
//
// The vacuum may remove a version and leave an older one: xids are not in the order
// of commits. So the last deletion is the largest number of those that it removed
// and those that are still there.
type chain[V any] struct {
	versions []version[V]
	buried   Version // the last deletion that the vacuum removed; every snapshot sees it
}

// A table is the chains of one scope.
type table[V any] struct{ stripes []stripe[V] }

// A stripe is some chains and the latch that guards them.
type stripe[V any] struct {
	latch sync.Mutex
	data  sync.Cell[striped[V]]
	_     [64]byte // no two latches on one cache line
}

type striped[V any] struct {
	chains  map[place]*chain[V]
	written Version // drawn so far, for every key of the stripe
}

func newTable[V any](stripes int) table[V] {
	t := table[V]{make([]stripe[V], stripes)}
	for i := range t.stripes {
		t.stripes[i].data.Write().chains = map[place]*chain[V]{}
	}
	return t
}

func (t *table[V]) stripe(p place) *stripe[V] {
	return &t.stripes[p.hash()%uint64(len(t.stripes))]
}

// places returns where there are chains, in order.
func (d *striped[V]) places() []place {
	return slices.SortedFunc(maps.Keys(d.chains), place.compare)
}

// number draws the number of a new version.
func (d *striped[V]) number() Version {
	d.written++
	return d.written
}

// add puts a new version at the end of the chain at p.
func (d *striped[V]) add(p place, v version[V]) Version {
	v.number = d.number()
	c := d.chains[p]
	if c == nil {
		c = &chain[V]{}
		d.chains[p] = c
	}
	c.versions = append(c.versions, v)
	return v.number
}

// find returns the version that somebody sees who sees the transactions of sees;
// or nil, and the number of the deletion that he sees, if any.
func (c *chain[V]) find(sees func(core.Xid) bool) (*version[V], Version) {
	if c == nil {
		return nil, 0
	}
	for i := len(c.versions) - 1; i >= 0; i-- {
		v := &c.versions[i]
		switch {
		case !sees(v.xmin):
		case v.xmax == core.None || !sees(v.xmax):
			return v, 0
		default:
			return nil, max(v.deletion, c.buried) // what is older was ended before v was created
		}
	}
	return nil, c.buried
}
