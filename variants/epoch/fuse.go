package epoch

import (
	"slices"

	"xidlab/core"
)

// What is kept of a collapsed segment that has aborts is a bit an xid, and a
// header of a quarter as much. So where many segments in a row have collapsed, one
// stands for all of them: every one of those that are a leaf of the trie together,
// but for those of which nothing is left. Who looks one of them up finds it, and the
// xid's place in it.
//
// The directory that has it is installed by a compaction as any other, and answers what the ones
// before it would, as to who has aborted. A sweep takes one segment out before it changes it. What
// is lost is some of what nobody has a right to (I14): min and max are those of all of them, so a
// snapshot that has outlived its words, and is not guarded, may be too old where it would not have
// been.

// fuse returns the changes, which ascend, with those that put segments together that
// are final with them. O(fan-out) for each leaf that something changes in, and the
// places that aborted in it, once.
func (d *directory) fuse(changes []change) []change {
	var fused []change
	for k, c := range changes {
		leaf := c.index >> d.older.bits
		if k == 0 || changes[k-1].index>>d.older.bits != leaf {
			fused = append(fused, d.fuseLeaf(leaf, changes)...)
		}
	}
	if fused == nil {
		return changes
	}
	changes = slices.DeleteFunc(changes, func(c change) bool {
		_, again := slices.BinarySearchFunc(fused, c, change.compare)
		return again
	})
	changes = append(changes, fused...)
	slices.SortFunc(changes, change.compare)
	return changes
}

// fuseLeaf is fuse, of the segments of one leaf, and returns only what it adds. A leaf
// that was fused before is left alone: a sweep is about to be through with it.
func (d *directory) fuseLeaf(leaf uint64, changes []change) []change {
	first, n := leaf<<d.older.bits, uint64(1)<<d.older.bits
	if core.Xid((first+n)<<d.shift) > d.end() {
		return nil // some are not made yet
	}
	if d.prunes.reaches(core.Xid(first << d.shift)) {
		return nil // a rule may cover the aborts of one segment by its lastAbort, and not those of all
	}
	var fused []change
	for i := first; i < first+n; i++ {
		s := d.segment(core.Xid(i << d.shift))
		if k, ok := slices.BinarySearchFunc(changes, change{index: i}, change.compare); ok {
			s = changes[k].s
		}
		if s == nil {
			continue
		}
		if s.unfinal() || s.fused != 0 {
			return nil
		}
		fused = append(fused, change{i, s})
	}
	if uint64(len(fused)) <= max(1, n-n/4-1) {
		return nil // the bitmap for the missing ones would be larger than the headers
	}
	one := newCollapsed(outcome{aborted: newBitmap(int(n << d.shift)), min: never})
	one.fused = uint8(d.older.bits)
	o := one.outcome
	for k, c := range fused {
		c.s.outcome.aborted.addTo(o.aborted, (c.index-first)<<d.shift)
		o.min = min(o.min, c.s.outcome.min)
		o.max = max(o.max, c.s.outcome.max)
		o.lastAbort = max(o.lastAbort, c.s.outcome.lastAbort)
		fused[k].s = one
	}
	return fused
}
