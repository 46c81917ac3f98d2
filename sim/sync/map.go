package sync

import (
	"maps"
	"slices"
	"sync"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
	"xidlab/sim/internal/order"
)

// A Map is a [sync.Map] under the model checker. The model checker treats the whole map as one
// variable, so a Range depends on every insertion. A write synchronizes only with
// later operations on the same key.
type Map struct {
	entries map[any]any
	_       [unsafe.Sizeof(sync.Map{}) - unsafe.Sizeof(uintptr(0))]byte
}

type mapEntry struct {
	m   *Map
	key any
}

// access is one step that returns the entry of key. If when accepts the entry, the step also
// replaces it with *value, or deletes it if value is nil.
func (m *Map) access(method string, key any, value *any, when func(old any, found bool) bool) (old any, found bool) {
	if live.Enabled {
		old, found = m.entries[key]
		live.SyncMap(unsafe.Pointer(m), len(m.entries), order.Hash(key), when(old, found))
	}
	sched.Step(m, "Map", method, func() bool {
		old, found = m.entries[key]
		sched.Acquire(mapEntry{m, key})
		switch {
		case !when(old, found):
			return false
		case value == nil:
			delete(m.entries, key)
		case m.entries == nil:
			m.entries = map[any]any{key: *value}
		default:
			m.entries[key] = *value
		}
		order.Insert(key)
		m.release(key, value == nil)
		return true
	})
	return old, found
}

func (m *Map) release(key any, deleted bool) {
	sched.Release(mapEntry{m, key})
	if deleted {
		sched.Release(m) // a Range observes the absence
	}
}

func never(any, bool) bool           { return false }
func always(any, bool) bool          { return true }
func present(_ any, found bool) bool { return found }
func absent(_ any, found bool) bool  { return !found }

func (m *Map) Load(key any) (value any, ok bool) { return m.access("Load", key, nil, never) }
func (m *Map) Store(key, value any)              { m.access("Store", key, &value, always) }
func (m *Map) Delete(key any)                    { m.access("Delete", key, nil, present) }

func (m *Map) Swap(key, value any) (previous any, loaded bool) {
	return m.access("Swap", key, &value, always)
}

func (m *Map) LoadAndDelete(key any) (value any, loaded bool) {
	return m.access("LoadAndDelete", key, nil, present)
}

func (m *Map) LoadOrStore(key, value any) (actual any, loaded bool) {
	if old, found := m.access("LoadOrStore", key, &value, absent); found {
		return old, true
	}
	return value, false
}

func (m *Map) CompareAndSwap(key, old, new any) (swapped bool) {
	return m.replace("CompareAndSwap", key, old, &new)
}

func (m *Map) CompareAndDelete(key, old any) (deleted bool) {
	return m.replace("CompareAndDelete", key, old, nil)
}

func (m *Map) replace(method string, key, old any, value *any) bool {
	equal := func(v any, found bool) bool { return found && v == old }
	return equal(m.access(method, key, value, equal))
}

func (m *Map) Clear() {
	sched.Step(m, "Map", "Clear", func() bool {
		for key := range m.entries {
			m.release(key, true)
		}
		clear(m.entries)
		return true
	})
}

// Range visits the keys in ascending or descending order, and does not see a
// consistent snapshot. It finds the next key in one step and loads the value in
// another. It misses keys that are inserted in the part that it has already visited.
func (m *Map) Range(f func(key, value any) bool) {
	if live.Enabled { // the loop below takes quadratic time
		for _, key := range slices.SortedFunc(maps.Keys(m.entries), order.Compare) {
			if value, found := m.Load(key); found && !f(key, value) {
				break
			}
		}
		return
	}
	sign := 1
	if sched.Descending() {
		sign = -1
	}
	var last *any
	for {
		var next *any
		sched.Step(m, "Map", "Range", func() bool {
			sched.Acquire(m)
			for key := range m.entries {
				if (last == nil || sign*order.Compare(key, *last) > 0) && (next == nil || sign*order.Compare(key, *next) < 0) {
					next = &key
				}
			}
			return false
		})
		if last = next; next == nil {
			return
		}
		if value, found := m.access("Range", *next, nil, never); found && !f(*next, value) {
			return
		}
	}
}
