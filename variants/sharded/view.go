package sharded

import (
	"math/bits"
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// A cut is the state of the manager at one instant, without the windows.
type cut struct {
	m       *Manager
	backlog *backlog
	at      uint64
	classes uint64   // bit k is set if the window of class k has an active Xid; unused with over 64 shards
	low     core.Xid // everything below had committed
	aborted core.Xid // nothing below had aborted
	young   core.Xid // the smallest base of a window, or high
	high    core.Xid // next at the time; a snapshot that reuses the view may have a larger bound
}

// A view is an immutable copy of the active Xids. Its size does not grow with the number of idle shards.
// Each active Xid is in exactly one place: in the backlog, in a window, or among those from high on.
type view struct {
	cut
	windows []window // those with an active Xid, by class
}

// newView returns a view with a copy of the windows. Up to two of them share the view's allocation.
func newView(c *cut, windows []window) *view {
	if len(windows) > 2 {
		v := &view{*c, make([]window, len(windows))}
		copy(v.windows, windows)
		return v
	}
	one := new(struct {
		view
		inline [2]window
	})
	copy(one.inline[:], windows)
	one.cut, one.windows = *c, one.inline[:len(windows)]
	return &one.view
}

// owner returns self if it is active in a snapshot of v with the bound high, and otherwise None.
func (v *view) owner(self, high core.Xid) core.Xid {
	if self != core.None && self < high && v.next(self) == self {
		return self
	}
	return core.None
}

// window returns the window of class k, or nil.
func (v *view) window(k int) *window {
	if v.m.shift > 6 {
		if i, ok := sort.Find(len(v.windows), func(i int) int { return k - v.m.class(v.windows[i].base) }); ok {
			return &v.windows[i]
		}
	} else if bit := uint64(1) << (k & 63); v.classes&bit != 0 {
		return &v.windows[bits.OnesCount64(v.classes&(bit-1))]
	}
	return nil
}

// next returns the first Xid of the class of x that is at least x, and was active or has begun since.
func (v *view) next(x core.Xid) core.Xid {
	k := v.m.class(x)
	if x <= v.backlog.high && v.backlog.count > 0 {
		list := v.backlog.lists[k]
		if i, _ := ledger.Find(list, x); i < len(list) {
			return list[i]
		}
	}
	if w := v.window(k); w != nil {
		return w.next(x, v.m.shift)
	}
	return max(x, v.m.after(k, v.high))
}

// Lookup implements [core.View]. It takes O(log n) for an Xid that is as old as a listed one, and otherwise O(1).
func (v *view) Lookup(x core.Xid, at uint64) (bool, error) {
	m := v.m
	k := m.class(x)
	if x >= v.young { // this is next(x) == x, written out to save two calls for each row
		if x >= v.high || m.shift > 6 && v.next(x) == x {
			return false, nil
		}
		if bit := uint64(1) << (k & 63); m.shift <= 6 && v.classes&bit != 0 {
			if w := v.windows[bits.OnesCount64(v.classes&(bit-1))]; x >= w.base && !w.finished(x, m.shift) {
				return false, nil
			}
		}
	}
	if b := v.backlog; x <= b.high && x >= b.low {
		if _, listed := ledger.Find(b.lists[k], x); listed {
			return false, nil
		}
	}
	if x < v.aborted {
		return true, nil
	}
	if committed, known := m.indexes[k].Committed(x, at); known {
		return committed, nil
	}
	return m.committed(x, at)
}

// RolledBack implements [core.View].
func (v *view) RolledBack(x core.Xid, at uint64) (bool, error) { return v.m.rolledBack(x, at) }

// InProgress implements [core.View].
func (v *view) InProgress(_, high core.Xid, _ uint64) (core.XidSet, error) {
	listed := v.backlog.sorted()
	set := core.XidSet(slices.Clone(listed))
	for _, w := range v.windows {
		set = w.appendActive(set, v.high, v.m.shift)
	}
	if v.backlog.high < v.young {
		slices.Sort(set[len(listed):])
	} else {
		slices.Sort(set)
	}
	for x := v.high; x < high; x++ {
		set = append(set, x)
	}
	return set, nil
}

// A solid is the view of a snapshot all of whose Xids from low to high were
// active: what the bounds do not include is not included. It is the manager
// itself, so it costs no allocation.
type solid Manager

// Lookup implements [core.View].
func (*solid) Lookup(core.Xid, uint64) (bool, error) { return false, nil }

// RolledBack implements [core.View].
func (v *solid) RolledBack(x core.Xid, at uint64) (bool, error) {
	return (*Manager)(v).rolledBack(x, at)
}

// InProgress implements [core.View].
func (*solid) InProgress(low, high core.Xid, _ uint64) (core.XidSet, error) {
	var set core.XidSet
	for x := low; x < high; x++ {
		set = append(set, x)
	}
	return set, nil
}

// An idle is the view of a snapshot when nothing was active. It is the manager
// itself, like solid.
type idle Manager

// Lookup implements [core.View].
func (v *idle) Lookup(x core.Xid, at uint64) (bool, error) {
	m := (*Manager)(v)
	if committed, known := m.indexes[m.class(x)].Committed(x, at); known {
		return committed, nil
	}
	return m.committed(x, at)
}

// RolledBack implements [core.View].
func (v *idle) RolledBack(x core.Xid, at uint64) (bool, error) {
	return (*Manager)(v).rolledBack(x, at)
}

// InProgress implements [core.View].
func (*idle) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) { return nil, nil }

// committed reports whether x, which had finished by the instant at, counted as
// committed then.
func (m *Manager) committed(x core.Xid, at uint64) (bool, error) {
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fates.Read().aborts.Committed(x, at)
}

// rolledBack reports whether x, the owner of a snapshot of the instant at, has
// rolled back by now.
func (m *Manager) rolledBack(x core.Xid, at uint64) (bool, error) {
	if m.indexes[m.class(x)].RulesOut(x, at) {
		return false, nil
	}
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	gone, err := s.fates.Read().aborts.RolledBack(x, at)
	if err != nil && m.status(s, x) == core.Active {
		return false, nil
	}
	return gone, err
}
