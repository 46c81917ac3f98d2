package commitlog

import (
	"slices"

	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
)

// merge extends a compaction's sorted changes so that the bitmap-only segments in each leaf of the trie share one
// Segment. That saves their headers, each a quarter of a bitmap's size. A sweep splits off any segment that it changes.
//
// The merged summary has the min and max of all its parts. So an unguarded snapshot whose array was
// reused may be too old sooner than without the merge. No guard is affected (I14).
func (d *Directory) merge(changes []change) []change {
	var merged []change
	for k, c := range changes {
		leaf := c.index >> d.older.bits
		if k == 0 || changes[k-1].index>>d.older.bits != leaf {
			merged = append(merged, d.mergeLeaf(leaf, changes)...)
		}
	}
	if merged == nil {
		return changes
	}
	changes = slices.DeleteFunc(changes, func(c change) bool {
		_, again := slices.BinarySearchFunc(merged, c, change.compare)
		return again
	})
	changes = append(changes, merged...)
	slices.SortFunc(changes, change.compare)
	return changes
}

// mergeLeaf returns the changes that merge one leaf, or nil if the leaf is not ready. It also leaves alone a leaf that
// is partly merged, because a sweep is still splitting that leaf.
func (d *Directory) mergeLeaf(leaf uint64, changes []change) []change {
	first, n := leaf<<d.older.bits, uint64(1)<<d.older.bits
	if core.Xid((first+n)<<d.shift) > d.end() {
		return nil // some of its segments do not exist yet
	}
	if d.prunes.MayCover(core.Xid(first << d.shift)) {
		return nil // a rule may cover one segment's lastAbort, but not the larger lastAbort after a merge
	}
	var merged []change
	for i := first; i < first+n; i++ {
		s := d.Segment(core.Xid(i << d.shift))
		if k, ok := slices.BinarySearchFunc(changes, change{index: i}, change.compare); ok {
			s = changes[k].s
		}
		if s == nil {
			continue
		}
		if s.hasCSNs() || s.merged != 0 {
			return nil
		}
		merged = append(merged, change{i, s})
	}
	if uint64(len(merged)) <= max(1, n-n/4-1) {
		return nil // too few segments remain: a merged bitmap would be larger than the headers that it saves
	}
	one := newCompacted(summary{aborted: newBitmap(int(n << d.shift)), min: clock.Never})
	one.merged = uint8(d.older.bits)
	sum := one.summary
	for k, c := range merged {
		c.s.summary.aborted.addTo(sum.aborted, (c.index-first)<<d.shift)
		sum.min = min(sum.min, c.s.summary.min)
		sum.max = max(sum.max, c.s.summary.max)
		sum.lastAbort = max(sum.lastAbort, c.s.summary.lastAbort)
		merged[k].s = one
	}
	return merged
}
