// Package order sorts map keys in a way that repeats from one execution to the next.
package order

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"io"
	"reflect"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// ranks numbers pointers, from 1, in the order in which they were first part of a key.
type ranks map[unsafe.Pointer]int

func currentRanks() *ranks {
	if live.Enabled {
		return live.Shadow[ranks](nil)
	}
	return sched.Shadow[ranks](nil)
}

// Insert must be called with each key that may contain a pointer, when it enters a map.
func Insert[K any](key K) {
	if r := currentRanks(); r != nil {
		if *r == nil {
			*r = ranks{}
		}
		v := reflect.ValueOf(key)
		compare(v, v, func(p, _ unsafe.Pointer) int {
			if (*r)[p] == 0 {
				(*r)[p] = len(*r) + 1
			}
			return 0
		})
	}
}

// Compare orders keys by value, and pointers by their first Insert. Other pointers come
// first, by address, which repeats if they were allocated before the exploration.
func Compare[K comparable](a, b K) int {
	return compare(reflect.ValueOf(a), reflect.ValueOf(b), func(p, q unsafe.Pointer) int {
		if r := currentRanks(); r != nil && (*r)[p] != (*r)[q] {
			return cmp.Compare((*r)[p], (*r)[q])
		}
		return cmp.Compare(uintptr(p), uintptr(q))
	})
}

// Hash returns a hash of a key that repeats from one process to the next. It hashes a pointer
// by its first Insert, and other keys by their text.
func Hash[K comparable](key K) uint64 {
	Insert(key)
	h := fnv.New64a()
	if v := reflect.ValueOf(key); v.Kind() == reflect.Pointer {
		fmt.Fprint(h, (*currentRanks())[v.UnsafePointer()])
	} else {
		fmt.Fprintf(h, "%#v", key)
	}
	return h.Sum64() >> 16
}

func compare(a, b reflect.Value, pointers func(p, q unsafe.Pointer) int) (c int) {
	switch k := a.Kind(); {
	case k != b.Kind() || k == reflect.Invalid:
		return cmp.Compare(k, b.Kind())
	case a.Type() != b.Type():
		return cmp.Compare(a.Type().String(), b.Type().String())
	case a.CanInt():
		return cmp.Compare(a.Int(), b.Int())
	case a.CanUint():
		return cmp.Compare(a.Uint(), b.Uint())
	case k == reflect.String:
		return cmp.Compare(a.String(), b.String())
	case k == reflect.Pointer || k == reflect.UnsafePointer || k == reflect.Chan:
		return pointers(a.UnsafePointer(), b.UnsafePointer())
	case k == reflect.Interface:
		return compare(a.Elem(), b.Elem(), pointers)
	case k == reflect.Struct:
		for i := 0; c == 0 && i < a.NumField(); i++ {
			c = compare(a.Field(i), b.Field(i), pointers)
		}
		return c
	case k == reflect.Array:
		for i := 0; c == 0 && i < a.Len(); i++ {
			c = compare(a.Index(i), b.Index(i), pointers)
		}
		return c
	}
	return cmp.Compare(fmt.Sprintf("%#v", a), fmt.Sprintf("%#v", b))
}

// Write writes an encoding of key that is the same for equal keys. It has only the integers and
// strings, so keys that differ in a pointer collide.
func Write[K comparable](w io.Writer, key K) { write(w, reflect.ValueOf(key)) }

func write(w io.Writer, v reflect.Value) {
	switch k := v.Kind(); {
	case v.CanInt():
		fmt.Fprint(w, v.Int(), ",")
	case v.CanUint():
		fmt.Fprint(w, v.Uint(), ",")
	case k == reflect.String:
		fmt.Fprint(w, v.String(), ",")
	case k == reflect.Interface:
		write(w, v.Elem())
	case k == reflect.Struct:
		for _, field := range v.Fields() {
			write(w, field)
		}
	case k == reflect.Array:
		for i := range v.Len() {
			write(w, v.Index(i))
		}
	}
}
