package epoch

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
)

// What is kept of a collapsed segment that has aborts is a bit an xid at most, and a
// header of a quarter as much. So where many segments in a row have collapsed, one
// stands for all of them: every one of those that are a leaf of the trie together,
// but for those of which nothing is left. Who looks one of them up finds it, and the
// xid's place in it.
//
// Nothing about it is new to others. The directory that has it is installed by a trim
// as any other, under the turn; it answers what the ones before it would, as to who
// has aborted; and as only the holder of the turn changes what is final, what it was
// made from is what it replaces. A prune takes one segment out, before it condemns
// something there. What is lost is some of what nobody has a right to (I14): min and
// max are those of all of them, so a snapshot that has outlived its words, and is not
// guarded, may be too old where it would not have been.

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

// fewFused is the part of a leaf's segments up to which they are left as they are: one
// that stands for all needs 8 bytes for each, of whatever nothing is left.
const fewFused = 8

// fuseLeaf is fuse, of the segments of one leaf, and returns only what it adds. A leaf
// that was fused before is left alone: a prune is about to be through with it.
func (d *directory) fuseLeaf(leaf uint64, changes []change) []change {
	first, n := leaf<<d.older.bits, uint64(1)<<d.older.bits
	if core.Xid((first+n)<<d.shift) > d.end() {
		return nil // some are not made yet
	}
	one := &segment{fused: uint8(d.older.bits), outcome: &outcome{min: never}}
	o := one.outcome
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
	if uint64(len(fused)) <= max(1, n/fewFused) {
		return nil
	}
	aborts := newBitmap(int(n << d.shift))
	for k, c := range fused {
		c.s.outcome.aborted.addTo(aborts, (c.index-first)<<d.shift)
		o.min = min(o.min, c.s.outcome.min)
		o.max = max(o.max, c.s.outcome.max)
		fused[k].s = one
	}
	o.aborted = aborts.set()
	if invariants.Enabled && o.aborted.bitmap(64*len(aborts)).len() != aborts.len() {
		panic("epoch: aborts are lost where segments are put together")
	}
	return fused
}

// apart returns what s is the outcome of, as far as the segment that begins at first
// is concerned.
func (d *directory) apart(s *segment, first core.Xid) outcome {
	o := *s.outcome
	if s.fused != 0 {
		o.aborted = o.aborted.cut(s.place(first, d.shift), 1<<d.shift)
	}
	return o
}
