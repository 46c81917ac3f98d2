package sched

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"
)

// globals has the memory that an exploration restores before each execution.
//
// Code reaches that memory through a package-level variable. So all that a variable reaches is saved at its first use
// in the exploration, and an unused variable costs nothing. By then the execution may have changed a part of it through
// another variable. But that part was saved before the change, and the older copy is restored last.
var globals struct {
	walker
	restores []func()
}

// Global precedes each use of a package-level variable.
func Global[T any](p *T) {
	if Controlled() && !globals.seen[reference{reflect.TypeFor[*T](), unsafe.Pointer(p), 0}] {
		globals.visit = save
		globals.walk(reflect.ValueOf(p), "")
	}
}

func forgetGlobals() { globals.seen, globals.restores = nil, nil }

func save(v reflect.Value, _ string) bool {
	switch v.Kind() {
	case reflect.Pointer:
		saveElements(reflect.SliceAt(v.Type().Elem(), v.UnsafePointer(), 1))
	case reflect.Slice:
		saveElements(v.Slice(0, v.Cap()))
	case reflect.Map:
		saved := reflect.MakeMap(v.Type())
		live := reflect.ValueOf(v.Interface()) // the map, not the variable that holds it
		copyMap(saved, live)
		globals.restores = append(globals.restores, func() { copyMap(live, saved) })
	}
	return v.Type().PkgPath() != "sync"
}

func saveElements(live reflect.Value) {
	saved := reflect.MakeSlice(live.Type(), live.Len(), live.Len())
	reflect.Copy(saved, live)
	size := uintptr(live.Len()) * live.Type().Elem().Size()
	globals.restores = append(globals.restores, func() {
		// Unchanged memory may be read-only.
		if !bytes.Equal(bytesAt(live.UnsafePointer(), size), bytesAt(saved.UnsafePointer(), size)) {
			reflect.Copy(live, saved)
		}
	})
}

func copyMap(to, from reflect.Value) {
	to.Clear()
	for key, value := range from.Seq2() {
		to.SetMapIndex(key, value)
	}
}

func restoreGlobals() {
	for _, restore := range slices.Backward(globals.restores) {
		restore()
	}
}
