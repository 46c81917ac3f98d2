package sched

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A walker visits the values that are reachable from a root, except through closures and
// unsafe pointers.
type walker struct {
	// visit reports whether to descend. field names the innermost struct field around v.
	visit func(v reflect.Value, field string) bool
	// zeros adds a zero element for each type of pointer, slice and map.
	zeros bool
	seen  map[reference]bool
}

type reference struct {
	typ     reflect.Type
	address unsafe.Pointer
	length  int
}

// opaque lists standard packages whose internal state is not the program's.
var opaque = []string{"embed", "expvar", "internal", "log", "os", "reflect", "regexp", "runtime", "testing", "time", "unicode"}

func isOpaque(t reflect.Type) bool {
	root, _, _ := strings.Cut(t.PkgPath(), "/")
	mapped := t.Kind() == reflect.Array && t.Size() >= 1<<28 // such a type stands for memory of any length
	return mapped || slices.Contains(opaque, root) || t == reflect.TypeFor[strings.Replacer]() || t == reflect.TypeFor[object]()
}

func (w *walker) first(r reference) bool {
	if w.seen == nil {
		w.seen = map[reference]bool{}
	}
	old := w.seen[r]
	w.seen[r] = true
	return !old
}

func (w *walker) walk(v reflect.Value, field string) {
	if !v.IsValid() || isOpaque(v.Type()) {
		return
	}
	if k := v.Kind(); k == reflect.Pointer || k == reflect.Slice || k == reflect.Map {
		r := reference{typ: v.Type()}
		if w.zeros && !scheduledTypes[r] && !isOpaque(r.typ.Elem()) && w.first(r) {
			w.walk(reflect.Zero(r.typ.Elem()), field)
		}
		if r.address = v.UnsafePointer(); k == reflect.Slice {
			r.length = v.Len()
		}
		if v.IsNil() || k == reflect.Pointer && isOpaque(r.typ.Elem()) || !w.first(r) {
			return
		}
	}
	if !w.visit(v, field) {
		return
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		w.walk(v.Elem(), field)
	case reflect.Struct:
		if !v.CanAddr() {
			addressable := reflect.New(v.Type()).Elem()
			addressable.Set(v)
			v = addressable
		}
		for f, value := range v.Fields() {
			w.walk(reflect.NewAt(f.Type, value.Addr().UnsafePointer()).Elem(), v.Type().String()+"."+f.Name)
		}
	case reflect.Array, reflect.Slice:
		if v.Type().Elem().Kind() <= reflect.Complex128 { // numbers lead nowhere, and may be mapped beyond a file's end
			return
		}
		for i := range v.Len() {
			if e := v.Index(i); i == 0 || !e.IsZero() {
				w.walk(e, field)
			}
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			w.walk(key, field)
			w.walk(value, field)
		}
	}
}

// Unscheduled names an uninstrumented channel, lock or atomic that is reachable from root.
// It returns "" if it finds none.
func Unscheduled[T any](root T) (found string) {
	w := walker{zeros: true, visit: func(v reflect.Value, field string) bool {
		switch from := v.Type().PkgPath(); {
		case found != "", from == "xidlab/internal/sched", from == "xidlab/internal/sync", from == "xidlab/sim/sync":
			return false
		case v.Kind() == reflect.Chan && !instrumented, v.Kind() == reflect.Struct && (from == "sync" || from == "sync/atomic"):
			found = field + " (" + v.Type().String() + ")"
		}
		return true
	}}
	w.walk(reflect.ValueOf(root), "")
	for r := range w.seen {
		if found == "" && r.address == nil {
			scheduledTypes[r] = true
		}
	}
	return found
}

// scheduledTypes saves later walks through the zero elements of types in which [Unscheduled] has found nothing.
var scheduledTypes = map[reference]bool{}
