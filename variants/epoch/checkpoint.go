package epoch

import "xidlab/core"

// CheckpointExcluded is a snapshot and a walk: what the snapshot does not include is
// excluded. If words are reused during the walk, it walks once more and keeps them.
func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
	d, high, at := m.capture()
	if excluded, err := d.excluded(high, at); err == nil {
		return high, excluded
	}
	m.keeping.Add(1) // before the capture: see retire
	defer m.keeping.Add(-1)
	d, high, at = m.capture()
	return high, d.excludedKept(high, at)
}

// CheckpointProjection moves the horizon on, captures it together with a snapshot, and
// walks once.
func (m *Manager) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	m.OldestRequired()
	if m.recycle {
		m.keeping.Add(1) // before the capture: see retire
		defer m.keeping.Add(-1)
	}
	d, high, at, cutoff := m.captureCutoff()
	return high, d.excludedKept(high, at), cutoff
}

// captureCutoff is capture, with the published horizon and the pins of the same instant.
// A retry is O(1), and means that another thread has published a horizon.
func (m *Manager) captureCutoff() (d *directory, high core.Xid, at uint64, cutoff core.Xid) {
	for {
		h := m.horizon.Load()
		d, high, at = m.capture()
		if m.horizon.Load() == h { // I8
			return d, high, at, min(h.xid, core.Xid(d.prunes.oldestPin))
		}
	}
}

// excludedKept is excluded, for a snapshot that cannot become too old.
func (d *directory) excludedKept(high core.Xid, at uint64) core.XidSet {
	excluded, err := d.excluded(high, at)
	if err != nil {
		panic("epoch: a checkpoint has lost words that it keeps")
	}
	return excluded
}

// excluded returns what the snapshot with this bound and number does not include.
func (d *directory) excluded(high core.Xid, at uint64) (set core.XidSet, err error) {
	d.spans(d.settled, high, false, nil, func(s *segment, x, end core.Xid) bool {
		for ; x < end && err == nil; x++ {
			if s != nil && s.collapsed() {
				place := s.place(x, d.shift)
				if x += core.Xid(s.outcome.aborted.next(place, place+uint64(end-x)) - place); x == end {
					break
				}
			}
			var ok bool
			ok, err = d.Lookup(x, at)
			if !ok {
				set = append(set, x)
			}
		}
		return err == nil
	})
	return set, err
}
