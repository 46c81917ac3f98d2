package commitlog

import "xidlab/core"

func (d *Directory) HasOlder() bool           { return d.older.root != nil }
func (d *Directory) HasFrame(x core.Xid) bool { return d.Segment(x).summary.frame.load() != nil }

func (d *Directory) Merged(x core.Xid) bool {
	s := d.Segment(x)
	return s != nil && s.merged != 0
}

func (d *Directory) Skip(x, limit core.Xid, csn uint64) (from, to core.Xid, passed uint64) {
	return d.skip(x, limit, csn)
}

// WordsKept returns the size of the arrays and frames, in units of 8 bytes.
func (d *Directory) WordsKept() (words int) {
	for i, s := d.next(0, true); s != nil; i, s = d.next(i+1, true) {
		if words += len(s.array); s.compacted() {
			f := s.summary.frame.load()
			words += len(f.bits) + 2*len(f.chunks)
		}
	}
	return words
}
