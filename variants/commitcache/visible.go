package commitcache

import (
	"slices"

	"xidlab/core"
)

// An answer says whether an xid had finished at a snapshot's instant.
type answer uint8

const (
	no answer = iota
	yes
	discarded // it has finished and its CSN is gone; never said to a registered snapshot
)

func answerOf(finished bool) answer {
	if finished {
		return yes
	}
	return no
}

// finishedBy reports whether x has a CSN up to at, which was published before the call.
func (m *Manager) finishedBy(x core.Xid, at uint64) answer {
	e := m.cache.entry(x)
	if csn, cached := e.get(x); cached {
		return answerOf(csn <= at)
	}
	if uint64(x) > m.maxEvictedXid.Load() {
		return no // not evicted (I3), so it had no CSN at the miss (I2)
	}
	if csn, delayed := m.prepared.findDelayed(x); delayed {
		return answerOf(csn != 0 && csn <= at)
	}
	// x has finished (I3), but perhaps only since the miss.
	if csn, cachedNow := e.get(x); cachedNow {
		return answerOf(csn <= at)
	}
	if m.maxEvictedCSN.Load() <= at {
		return yes
	}
	return m.old.finishedBy(x, at)
}

// A view is the manager as a [core.BatchView], so a snapshot allocates nothing.
type view Manager

// finished is finishedBy for a snapshot that may be unregistered.
func (v *view) finished(x core.Xid, at uint64) (bool, error) {
	if a := (*Manager)(v).finishedBy(x, at); a != discarded {
		return a == yes, nil
	}
	v.commitQueue.Lock()
	lost := *v.lost.Read()
	v.commitQueue.Unlock()
	if at < lost.maxCSN && x >= lost.minXid {
		return false, core.ErrTooOld
	}
	return true, nil
}

// Lookup implements [core.View].
func (v *view) Lookup(x core.Xid, at uint64) (bool, error) {
	if v.cache.entry(x).committedBy(x, at) {
		return true, nil
	}
	if finished, err := v.finished(x, at); !finished {
		return false, err
	}
	return v.book.Committed(x, at)
}

// VisiblePrefix implements [core.BatchView]. It stops at the first row with an xid that
// neither the snapshot's low bound nor the cache proves committed.
func (v *view) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	_, _, low, _, at := s.Parts()
	c := v.cache
	visible = visible[:len(rows)]
	for i, row := range rows {
		if row.Xmin >= low && !c.entry(row.Xmin).committedBy(row.Xmin, at) ||
			row.Xmax >= low && !c.entry(row.Xmax).committedBy(row.Xmax, at) {
			return i
		}
		visible[i] = row.Xmax == core.None
	}
	return len(rows)
}

// RolledBack implements [core.View].
func (v *view) RolledBack(x core.Xid, at uint64) (bool, error) { return v.book.RolledBack(x, at) }

// InProgress implements [core.View] in O(high-low). Beyond [Manager.longWalk] xids it scans
// the cache and the old-commit map instead.
func (v *view) InProgress(low, high core.Xid, at uint64) (set core.XidSet, err error) {
	m := (*Manager)(v)
	end := min(high, low+m.longWalk())
	for x := low; x < end; x++ {
		finished, err := v.finished(x, at)
		if err != nil {
			return nil, err
		}
		if !finished {
			set = append(set, x)
		}
	}
	if end == high {
		return set, nil
	}
	m.commitQueue.Lock() // no xid moves between the places that are searched
	defer m.commitQueue.Unlock()
	if lost := m.lost.Read(); at < lost.maxCSN && high > lost.minXid {
		return nil, core.ErrTooOld
	}
	prepared := slices.DeleteFunc(m.prepared.below(high), func(x core.Xid) bool { return x < end })
	return core.NewXidSet(slices.Concat(set, prepared, m.finishedAfter(at, end, high))...), nil
}
