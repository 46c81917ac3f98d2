package stall

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"xidlab/core"
)

// reachableBytes returns the size of the memory that m reaches. It counts slices up to their
// capacity and maps by their entries. It does not look into closures, channels or the types of
// the standard package sync. An unsafe pointer outside an atomic.Pointer is an error.
func reachableBytes(m core.Manager) (int, error) {
	w := walker{seen: map[span]bool{}}
	w.walk(reflect.ValueOf(m))
	// Pointers into an object overlap it, so the spans are merged.
	slices.SortFunc(w.spans, func(a, b span) int { return cmp.Compare(a.start, b.start) })
	end := uintptr(0)
	for _, s := range w.spans {
		if stop := s.start + s.size; stop > end {
			w.bytes += stop - max(s.start, end)
			end = stop
		}
	}
	return int(w.bytes), w.err
}

// A span is the target of a pointer, slice or map.
type span struct {
	start, size uintptr
	layout      *layout // of the reference
}

type walker struct {
	seen  map[span]bool
	spans []span
	bytes uintptr // outside the spans: map entries, strings, and values in interfaces
	err   error
}

// enter records the target of v, and reports whether it is new.
func (w *walker) enter(v reflect.Value, size uintptr, l *layout) bool {
	s := span{v.Pointer(), size, l}
	if s.start == 0 || w.seen[s] {
		return false
	}
	w.seen[s], w.spans = true, append(w.spans, s)
	return true
}

func (w *walker) walk(v reflect.Value) {
	if v.Kind() == reflect.Pointer && v.IsNil() {
		return
	}
	t := v.Type()
	l := layoutOf(t)
	switch {
	case l.flat:
		return
	case l.atomicTarget != nil:
		w.walk(reflect.NewAt(l.atomicTarget, v.Field(l.fields[0]).UnsafePointer()))
		return
	}
	switch t.Kind() {
	case reflect.Pointer:
		if w.enter(v, t.Elem().Size(), l) {
			w.walk(v.Elem())
		}
	case reflect.Slice:
		if w.enter(v, uintptr(v.Cap())*t.Elem().Size(), l) && !layoutOf(t.Elem()).flat {
			w.elements(v.Slice(0, v.Cap()))
		}
	case reflect.Array:
		w.elements(v)
	case reflect.Struct:
		for _, i := range l.fields {
			w.walk(v.Field(i))
		}
	case reflect.Map:
		if w.enter(v, 0, l) {
			w.bytes += uintptr(v.Len()) * (t.Key().Size() + t.Elem().Size())
			for key, value := range v.Seq2() {
				w.walk(key)
				w.walk(value)
			}
		}
	case reflect.Interface:
		if e := v.Elem(); e.IsValid() {
			if e.Kind() != reflect.Pointer {
				w.bytes += e.Type().Size()
			}
			w.walk(e)
		}
	case reflect.String:
		w.bytes += uintptr(v.Len())
	case reflect.UnsafePointer:
		if !v.IsNil() {
			w.err = fmt.Errorf("cannot measure the memory behind an %v: use a typed pointer", t)
		}
	}
}

func (w *walker) elements(v reflect.Value) {
	for i := range v.Len() {
		w.walk(v.Index(i))
	}
}

// A layout tells where the values of a type refer to other memory.
type layout struct {
	flat         bool         // nowhere
	fields       []int        // of a struct: those that are not flat
	atomicTarget reflect.Type // the T of an atomic.Pointer[T]
}

// layouts is a cache. It needs no lock because a process runs one check at a time.
var layouts = map[reflect.Type]*layout{}

func layoutOf(t reflect.Type) *layout {
	if l := layouts[t]; l != nil {
		return l
	}
	l := new(layout)
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface, reflect.String, reflect.UnsafePointer:
	case reflect.Array:
		l.flat = t.Len() == 0 || layoutOf(t.Elem()).flat
	case reflect.Struct:
		for i := range t.NumField() {
			if !layoutOf(t.Field(i).Type).flat {
				l.fields = append(l.fields, i)
			}
		}
		l.flat = len(l.fields) == 0 || t.PkgPath() == "sync" || t.String() == "sched.header"
		if t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer[") {
			l.atomicTarget = t.Field(0).Type.Elem().Elem() // the field is a [0]*T
		}
	default:
		l.flat = true
	}
	layouts[t] = l
	return l
}
