package contract

import (
	"iter"
	"math/bits"
	"slices"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// A Copy is the immutable set of xids that were unfinished at one instant: all from
// xmax on, and a list of smaller ones. It implements [core.BatchView] and [Reader].
//
// A database overwrites one buffer per connection, but a [core.Snapshot] has no end of
// life. To avoid allocating a list each time, a Copy keeps the list's recent tail as a
// bitmap and shares the rest with its predecessor if that is equal.
type Copy struct {
	older  *list
	recent uint64 // bit i stands for xmax-1-i
	xmax   core.Xid
	low    core.Xid // every smaller xid had committed
	at     uint64
}

// window is the number of bits in Copy.recent.
const window = ledger.CopyWindow

type list struct {
	book     *Book
	xids     []core.Xid
	min, max core.Xid
	order    Order
}

// An Order says how a list of xids is searched.
type Order bool

const (
	Unsorted Order = false // linear search
	Sorted   Order = true  // binary search
)

// A Copier makes the copies of one connection. The zero value is ready for use.
type Copier struct {
	list *list
	slab []Copy
	used int // copies of slab
}

// Copy returns a copy of active, whose xids are below xmax, at b's current instant.
// Like a plain copy, it reads all of active. A shared commit lock is enough.
func (p *Copier) Copy(b *Book, active []core.Xid, xmax core.Xid, order Order) *Copy {
	var recent uint64
	n := len(active)
	for ; n > 0 && xmax-active[n-1] <= window; n-- {
		recent |= 1 << ((xmax - 1 - active[n-1]) % window)
	}
	if p.list == nil || !equal(p.list.xids, active[:n]) {
		p.list = newList(b, active[:n], order)
		if n > ledger.SmallBuffer { // one copy keeps the lists of its whole slab alive
			p.slab, p.used = make([]Copy, 1), 0
		}
	} else if c := &p.slab[p.used-1]; c.at == b.Now() && c.xmax == xmax {
		return c
	}
	if p.used == len(p.slab) {
		p.slab, p.used = make([]Copy, ledger.SlabCopies), 0
	}
	c := &p.slab[p.used]
	p.used++
	c.older, c.recent, c.xmax, c.at = p.list, recent, xmax, b.Now()
	c.low = min(c.firstRecent(), c.older.min, b.OldestAborted())
	return c
}

func newList(b *Book, xids []core.Xid, order Order) *list {
	l := &list{book: b, xids: append([]core.Xid(nil), xids...), min: core.MaxXid + 1, order: order}
	if n := len(xids); n > 0 && order == Sorted {
		l.min, l.max = xids[0], xids[n-1]
	} else if n > 0 {
		l.min, l.max = slices.Min(xids), slices.Max(xids)
	}
	return l
}

// covering returns a part of l that has all its xids in [from, limit).
func (l *list) covering(from, limit core.Xid) []core.Xid {
	switch {
	case from > l.max || limit <= l.min:
		return nil
	case l.order == Sorted:
		i, _ := ledger.Find(l.xids, from)
		n, _ := ledger.Find(l.xids[i:], limit)
		return l.xids[i : i+n]
	}
	return l.xids
}

// equal is slices.Equal at the speed of a memory copy: only array comparison is vectorized.
func equal(a, b []core.Xid) bool {
	const n = ledger.CompareBlock
	for len(a) >= n && len(a) == len(b) && *(*[n]core.Xid)(a) == *(*[n]core.Xid)(b) {
		a, b = a[n:], b[n:]
	}
	return slices.Equal(a, b)
}

// CopyOf returns the Copy behind s, or nil if s is not a snapshot of b's model.
func (b *Book) CopyOf(s core.Snapshot) *Copy {
	view, _, _, _, _ := s.Parts()
	if c, ok := view.(*Copy); ok && c.older.book == b {
		return c
	}
	return nil
}

// Fill makes s the snapshot of c with the bound next, owned by self if that was active.
func (c *Copy) Fill(s *core.Snapshot, self, next core.Xid) {
	if self == core.None || self >= next || !c.unfinished(self) {
		self = core.None
	}
	core.SetSnapshot(s, c, self, c.low, next, c.at)
}

// At implements [Reader].
func (c *Copy) At() uint64 { return c.at }

// Xmax returns the xid from which on all were unfinished.
func (c *Copy) Xmax() core.Xid { return c.xmax }

// Empty reports whether every xid below Xmax had finished.
func (c *Copy) Empty() bool { return c.recent == 0 && len(c.older.xids) == 0 }

func (c *Copy) firstRecent() core.Xid { return c.xmax - core.Xid(bits.Len64(c.recent)) }

func (c *Copy) unfinished(x core.Xid) bool {
	l := c.older
	switch {
	case x >= c.xmax || c.recent>>(c.xmax-1-x)&1 != 0:
		return true
	case x < l.min || x > l.max:
		return false
	case l.order == Sorted:
		_, found := ledger.Find(l.xids, x)
		return found
	}
	xids := l.xids
	for ; len(xids) > 4; xids = xids[4:] { // the Go compiler does not unroll loops
		if xids[0] == x || xids[1] == x || xids[2] == x || xids[3] == x {
			return true
		}
	}
	return slices.Contains(xids, x)
}

// listed yields older, which is a part of c's list, and then the xids of the bitmap.
func (c *Copy) listed(older []core.Xid) iter.Seq[core.Xid] {
	return func(yield func(core.Xid) bool) {
		for _, x := range older {
			if !yield(x) {
				return
			}
		}
		for set := c.recent; set != 0 && yield(c.xmax-1-core.Xid(bits.TrailingZeros64(set))); {
			set &= set - 1
		}
	}
}

// Lookup implements [core.View].
func (c *Copy) Lookup(x core.Xid, at uint64) (bool, error) {
	if c.unfinished(x) {
		return false, nil
	}
	b := c.older.book
	if committed, known := b.index[0].Committed(x, at); known { // saves a call for each row
		return committed, nil
	}
	return b.Committed(x, at)
}

// RolledBack implements [core.View].
func (c *Copy) RolledBack(x core.Xid, at uint64) (bool, error) { return c.older.book.RolledBack(x, at) }

// InProgress implements [core.View].
func (c *Copy) InProgress(_, high core.Xid, _ uint64) (core.XidSet, error) {
	set := slices.Sorted(c.listed(c.older.xids))
	for x := c.xmax; x < high; x++ {
		set = append(set, x)
	}
	return set, nil
}

// VisiblePrefix implements [core.BatchView].
func (c *Copy) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	cut := ledger.Cut{Active: c.older.xids, Listed: c.firstRecent(), Indexes: c.older.book.index[:]}
	return cut.VisiblePrefix(s, rows, visible)
}

// FirstHidden implements [Reader].
func (c *Copy) FirstHidden(from, limit core.Xid) core.Xid {
	b := c.older.book
	for x := range c.listed(c.older.covering(from, limit)) {
		if from <= x && x < limit && !b.HasAborted(x) {
			limit = x
			if c.older.order == Sorted && x <= c.older.max {
				break // every xid that follows is larger
			}
		}
	}
	return b.FirstCommitted(max(from, c.xmax), limit)
}
