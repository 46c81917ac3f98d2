package epoch

import "xidlab/core"

// Lookup is a few loads for a decided x. For an x in progress the first asker
// at a number pays one compare-and-swap; from then on the bound tells.
func (d *directory) Lookup(x core.Xid, at uint64) (bool, error) {
	if i := d.index(x); i < uint64(len(d.newest)) { // recent, written out to save a test
		if s, j := d.newest[i], d.offset(x); s != nil && j < uint64(len(s.words)) {
			w := word(s.words[j].Load())
			if w.committedBy(at) {
				return true, nil // also if s has been reused: see segment
			}
			if d.hides(x, w, at) && !s.retired.Load() {
				return false, nil
			}
		}
		return d.lookup(x, at)
	}
	return d.lookupOlder(x, at)
}

// lookupOlder is the fast path for a commit in a compacted segment. As part of Lookup, its walk of the
// trie would slow the lookups of recent xids.
func (d *directory) lookupOlder(x core.Xid, at uint64) (bool, error) {
	if s := d.older.get(uint64(x) >> (d.shift & 63)); s != nil && s.outcome != nil && !s.outcome.aborted.has(s.place(x, d.shift)) {
		return true, nil // compacted, written out to save two calls
	}
	return d.lookup(x, at)
}

// hides reports whether x, whose word w is not committed by at, stays invisible at that CSN
// without a push.
func (d *directory) hides(x core.Xid, w word, at uint64) bool {
	switch w.tag() {
	case inProgress, registered:
		return w.number() >= at // I1
	case aborted:
		return !d.prunes.reaches(x)
	}
	return w.tag() == committed
}

// compacted answers for an xid whose segment has no words in d. It finished before d was
// installed, so every snapshot with d has reached its CSN, and only an abort hides it.
func (d *directory) compacted(x core.Xid) (committed, known bool) {
	s := d.from(d.index(x))
	if s == nil {
		return true, x < d.end() // I4
	}
	if o := s.outcome; o != nil {
		committed = !o.aborted.has(s.place(x, d.shift))
		return committed, committed || !d.prunes.reaches(x)
	}
	return false, false
}

// lookup is the slow path of Lookup.
func (d *directory) lookup(x core.Xid, at uint64) (bool, error) {
	if committed, known := d.compacted(x); known {
		return committed, nil
	}
	for {
		s, c, w := d.load(x)
		switch w.tag() {
		case committed, forgotten, sealed:
			if w.number() <= at {
				return true, nil // of x: see segment
			}
		case aborted:
			if !s.reused() && d.forgottenAt(x, w, at) <= at {
				return true, nil
			}
		default:
			// Without a cell: Begin had not returned when d was current, so
			// it draws above at, whatever it draws (I4, I5).
			if c != nil && !d.m.raise(c, w, at) {
				continue
			}
		}
		if s.reused() {
			return d.m.outlived(x, at)
		}
		return false, nil
	}
}
