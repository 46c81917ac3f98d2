package live

import (
	"reflect"
	"unsafe"

	"xidlab/internal/machine"
)

// No function here lets its pointer escape, so instrumented code keeps its variables on the stack.

// Plain charges a plain access of size bytes at p. site names it.
func Plain(p unsafe.Pointer, size uintptr, write bool, site string) {
	c := running()
	if c == nil || size == 0 || p == nil {
		return
	}
	if size > 8 {
		bulk(c, p, size, write, site)
	} else if place := current.placeOf(p, site); place.Line != nil {
		touch(c, place, write)
	}
}

func touch(c *machine.Core, place machine.Place, write bool) {
	if write {
		c.Store(place)
	} else {
		c.Load(place, false)
	}
}

func bulk(c *machine.Core, p unsafe.Pointer, size uintptr, write bool, site string) {
	if size > machine.LineSize {
		c.Work(&machine.Work{Line: float64(size) / machine.LineSize})
	}
	place := current.placeOf(p, site)
	if place.Line == nil {
		return
	}
	o := place.Account.(*object)
	for end := place.Offset + size; place.Offset < end; place.Offset = place.Offset&^(machine.LineSize-1) + machine.LineSize {
		if i := int(place.Offset / machine.LineSize); o.owner == c && (i >= len(o.lines) || o.lines[i] == nil) {
			continue // nobody else has touched it
		}
		place.Line = o.line(place.Offset)
		touch(c, place, write)
	}
}

// mapEvents is the host's time for a map operation, whose order of iteration is made repeatable.
const mapEvents = 16

// Map charges an operation on the map m, whose contents count as one line.
func Map(m unsafe.Pointer, write bool, site string) {
	if c := running(); c != nil {
		c.Work(&machine.Work{Map: 1})
		current.machine.Count(mapEvents)
		Plain(m, 1, write, site)
	}
}

// Load charges an atomic load at p. The caller performs it before its next call of this package.
func Load(p unsafe.Pointer) {
	if c := running(); c != nil {
		if place := current.placeOf(p, ""); place.Line != nil {
			c.Load(place, true)
		}
	}
}

// Update is Load for an atomic store or read-modify-write.
func Update(p unsafe.Pointer) {
	c := running()
	if c == nil {
		return
	}
	if place := current.placeOf(p, ""); place.Line != nil {
		c.Update(place)
	} else {
		c.Work(&machine.Work{Atomic: 1})
	}
}

// Allocated charges a new value of a type at p, or count of them in an array, unless it is on
// the stack or has been seen before. Its lines start in the running core's cache.
func Allocated(p unsafe.Pointer, of reflect.Type, count int, site string) {
	size := of.Size() * uintptr(max(count, 1))
	base, _, _ := findObject(uintptr(p), 0, 0)
	if base == 0 || size == 0 {
		return
	}
	if size < tinySize && current.objects[base] == nil {
		next, _, _ := findObject(base+tinySize, 0, 0)
		current.objectFor(base).tiny = next != base
	}
	o := current.objectAt(p)
	if o.of != nil {
		return
	}
	o.layout = layout{of: of, start: uintptr(p) - o.base, array: count > 0, site: site}
	if c := running(); c != nil {
		o.owner = c
		c.Work(&machine.Work{Alloc: 1, AllocLine: float64(size) / machine.LineSize})
		current.machine.Allocate(size)
	}
}
