package hook

import (
	"iter"
	"maps"
	"slices"

	"xidlab/internal/sched"
	"xidlab/sim/internal/order"
)

// Key records that a key is inserted into a map, so that keys that contain pointers
// can be iterated in a reproducible order.
func Key[K any](key K) K {
	order.Insert(key)
	return key
}

// Entries replaces m in a range clause. It iterates in ascending or descending key order,
// and omits entries that are added meanwhile.
func Entries[M ~map[K]V, K comparable, V any](m M, site string) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		keys := slices.SortedFunc(maps.Keys(ReadMap(m, site)), order.Compare)
		if len(keys) > 1 && sched.Descending() {
			slices.Reverse(keys)
		}
		for _, k := range keys {
			if v, ok := m[k]; ok && !yield(k, v) {
				return
			}
			ReadMap(m, site)
		}
	}
}

// All replaces [maps.All].
func All[M ~map[K]V, K comparable, V any](m M) iter.Seq2[K, V] {
	return Entries(m, "a map"+sched.Site())
}

// Keys replaces [maps.Keys].
func Keys[M ~map[K]V, K comparable, V any](m M) iter.Seq[K] {
	all := All(m)
	return func(yield func(K) bool) { all(func(k K, _ V) bool { return yield(k) }) }
}

// Values replaces [maps.Values].
func Values[M ~map[K]V, K comparable, V any](m M) iter.Seq[V] {
	all := All(m)
	return func(yield func(V) bool) { all(func(_ K, v V) bool { return yield(v) }) }
}

// DeleteFunc replaces [maps.DeleteFunc].
func DeleteFunc[M ~map[K]V, K comparable, V any](m M, del func(K, V) bool) {
	for k, v := range All(m) {
		if del(k, v) {
			delete(WriteMap(m, "a map"+sched.Site()), k)
		}
	}
}
