package commitlog

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/status"
)

// A long is a transaction that has outlived the others of its segment. Compaction moves its status word to a cell of its
// own, and lists that cell in the directory. So the transaction keeps about 50 bytes instead of an array, and a search
// for open transactions reads one word instead of a segment.
//
// For example, xid 5000 is the last open one of its segment, and two newer segments exist:
//
//  1. A compaction makes a new cell with a Watched word, and appends it to the segment's list of moved cells.
//  2. It replaces the word in the array by a Moved word with the index of that cell, by CAS. If a commit or a push
//     comes first, the CAS fails, nobody uses the cell, and a later compaction tries again.
//  3. It compacts the segment as if 5000 had committed at CSN 0, and lists the cell in the new directory. A lookup in a
//     compacted segment tries that list first. Older directories keep the array, and follow the Moved word.
//  4. Xid 5000 commits in the new cell. Once every guard sees that commit, a compaction removes the cell from the list.
//
// The move needs no helper, and is correct whether or not its compaction is installed:
//
//	I24 A Moved word never changes, and names a cell that was initialized before. An array with
//	    such a word is never reused.
//
// The new word needs no lower bound. A CSN that was obtained before the move is lost, because its CAS in the array fails.
// The next one is obtained after the move, so it is above every snapshot that has found the old word unfinished (I1, I22).
type long struct {
	xid core.Xid
	*longCell
}

type longCell struct {
	cell  status.Cell
	owner atomic.Bool // see NoteOwner
}

func (t *longCell) load() status.Word { return status.Word(t.cell.Load()) }

// longFrom returns the long transactions from x on.
func (d *Directory) longFrom(x core.Xid) []long {
	list := d.long
	if len(list) == 0 || x <= list[0].xid {
		return list
	} else if list[len(list)-1].xid < x {
		return nil
	}
	return list[sort.Search(len(list), func(i int) bool { return list[i].xid >= x }):]
}

// longIn returns the long transactions in [from, to).
func (d *Directory) longIn(from, to core.Xid) []long {
	list := d.longFrom(from)
	return list[:max(0, len(list)-len(d.longFrom(to)))]
}

// mayBeLong is a quick test that is true for every long transaction, and for few other xids.
func (d *Directory) mayBeLong(x core.Xid) bool {
	return d.longFilter.has(uint64(x) & (uint64(len(d.longFilter))*64 - 1))
}

// setLong replaces the long transactions of d, which is not published yet.
func (d *Directory) setLong(list []long) {
	if d.long, d.longFilter = list, nil; len(list) > 0 {
		size := uint64(64) << bits.Len(uint(len(list)-1))
		d.longFilter = newBitmap(int(size))
		for _, t := range list {
			d.longFilter.add(uint64(t.xid) & (size - 1))
		}
	}
}

// longAt returns the cell of x if d lists x as a long transaction, and otherwise nil.
func (d *Directory) longAt(x core.Xid) *longCell {
	if list := d.longFrom(x); len(list) > 0 && list[0].xid == x {
		return list[0].longCell
	}
	return nil
}

// NoteOwner records that the open transaction x has a slot for its snapshots.
func (d *Directory) NoteOwner(x core.Xid) {
	if t := d.longAt(x); t != nil {
		t.owner.Store(true)
	}
	d.Segment(x).noteOwner(x)
}

// IsOwner reports whether NoteOwner(x) was recorded. A note can be lost if it races with a compaction.
func (d *Directory) IsOwner(x core.Xid) bool {
	t := d.longAt(x)
	return t != nil && t.owner.Load() || d.Segment(x).IsOwner(x)
}

// Follow loads the word in c, which is a cell of s or of a long transaction. If the word was moved, Follow returns the
// new cell and its word. A Moved word is returned only from a reused array.
func (s *Segment) Follow(c *status.Cell) (*status.Cell, status.Word) {
	w := status.Word(c.Load())
	if w.State() == status.Moved {
		return s.movedTo(c, w)
	}
	return c, w
}

func (s *Segment) movedTo(c *status.Cell, w status.Word) (*status.Cell, status.Word) {
	if s.Reused() { // I13: the word belongs to the next generation
		return c, w
	}
	t := (*s.scan.moved.Load())[w.CSN()]
	return &t.cell, t.load()
}

// loadAndPush is [status.Words.LoadAndPush] for a cell of s, and follows a Moved word.
func (l *Log) loadAndPush(s *Segment, c *status.Cell, csn uint64) status.Word {
	w := l.words.LoadAndPush(c, csn)
	if w.State() == status.Moved {
		c, _ = s.movedTo(c, w)
		return l.words.LoadAndPush(c, csn)
	}
	return w
}

// resolved is Follow for scans. It also removes the link to a group that is decided.
func (l *Log) resolved(s *Segment, c *status.Cell) status.Word {
	c, w := s.Follow(c)
	if w.Linked() {
		return l.words.Resolve(c, w)
	}
	return w
}

// moveOpen moves the words of the open transactions out of the array of s, if s is old and they are few. It reports
// whether it has tried.
func (c *compaction) moveOpen(s *Segment) bool {
	d := c.d
	if s.first+3<<d.shift > d.end() || d.compactions < s.scan.recountAt.Load() || len(d.long) >= d.log.Thresholds.MostLong {
		return false
	}
	c.budget -= len(s.array)
	var open []core.Xid
	for x := s.first; s.Has(x); x++ {
		if !status.Word(s.array[d.offset(x)].Load()).Running() {
			continue
		}
		if open = append(open, x); len(open) > d.log.Thresholds.Long {
			s.scan.recountAt.Store(d.compactions + 16) // counting in each compaction would cost too much
			return false
		}
	}
	for _, x := range open {
		s.move(x, d.Cell(s, x))
	}
	return true
}

// move makes one attempt to move the word of x out of its cell c, so that readers cannot starve the compaction.
func (s *Segment) move(x core.Xid, c *status.Cell) {
	w := status.Word(c.Load())
	if !w.Running() || s.Reused() { // I13: never write to a reused array
		return
	}
	next := status.New(status.Watched, 0)
	if w.State() == status.Registered {
		next = status.New(status.Registered, 0)
	}
	old := s.scan.moved.Load()
	var list []long
	if old != nil {
		list = slices.Clip(*old)
	}
	i := slices.IndexFunc(list, func(t long) bool { return t.xid == x && t.load() == next }) // from a failed attempt
	if i < 0 {
		cell := new(longCell)
		cell.cell.Store(uint64(next))
		if i = len(list); !s.scan.moved.CompareAndSwap(old, new(append(list, long{x, cell}))) {
			return
		}
	}
	c.CompareAndSwap(uint64(w), uint64(status.New(status.Moved, uint64(i)))) // I24: after the cell is in the list
}

// relistEvery returns how many compactions share one change of the list, which copies it.
func (d *Directory) relistEvery() int { return 1 + len(d.long)/2048 }

func (d *Directory) relists() bool { return d.compactions%uint64(d.relistEvery()) == 0 }

// adopt adds the moved words of s to the long transactions. All other words of s have finished.
func (c *compaction) adopt(s *Segment) {
	if moved := s.scan.moved.Load(); moved != nil {
		for i, t := range *moved {
			if status.Word(c.d.Cell(s, t.xid).Load()) == status.New(status.Moved, uint64(i)) {
				c.adopted = append(c.adopted, t)
				if s.IsOwner(t.xid) {
					t.owner.Store(true)
				}
			}
		}
	}
}

// listLong gives the next directory its long transactions. It drops those that every guard sees (I14).
func (c *compaction) listLong(next *Directory) {
	seen := func(t long) bool {
		w := t.load()
		if !w.CountsAsCommitted() || w.CSN() > c.oldest {
			return false
		}
		c.dropped = max(c.dropped, w.CSN())
		return true
	}
	if c.d.relists() && (len(c.adopted) > 0 || slices.ContainsFunc(c.d.long, seen)) {
		list := slices.DeleteFunc(slices.Concat(c.d.long, c.adopted), seen)
		slices.SortFunc(list, func(a, b long) int { return cmp.Compare(a.xid, b.xid) })
		next.setLong(append([]long(nil), list...)) // the list may have shrunk a lot
	}
}
