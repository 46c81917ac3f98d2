package live

import (
	"reflect"
	"unsafe"

	"xidlab/internal/evidence"
	"xidlab/internal/machine"
)

// No function here lets its pointer escape, so instrumented code keeps its variables on the stack.

// Plain charges a plain access of size bytes at p. site names it.
func Plain(p unsafe.Pointer, size uintptr, write bool, site string) {
	s := current
	c := s.machine.Current
	if c == nil || size == 0 || p == nil {
		return
	}
	e := s.entry(p)
	if e.word != uintptr(p)/8 {
		e = s.fill(e, p, site)
	}
	// A hit leaves the pending work to the next miss, atomic or loop. What happens must not
	// depend on whether the entry was there, because that depends on real addresses.
	if e == nil && size <= machine.LineSize || e != nil && (uintptr(p)-e.base)%machine.LineSize+size <= machine.LineSize && c.Hit(e.line, write) {
		return
	}
	running()
	if size > machine.LineSize {
		c.Work(&evidence.Work{Line: float64(size) / machine.LineSize})
	}
	if e != nil {
		touch(c, e.object, uintptr(p)-e.base, size, write)
	}
}

// touch accesses each line of a range of o.
func touch(c *machine.Core, o *object, offset, size uintptr, write bool) {
	for end := offset + size; offset < end; offset = offset&^(machine.LineSize-1) + machine.LineSize {
		if i := int(offset / machine.LineSize); o.owner == c && (i >= len(o.lines) || o.lines[i] == nil) {
			continue // nobody else has touched it
		}
		switch place := (machine.Place{Line: o.line(offset), Account: o, Offset: offset}); {
		case c.Hit(place.Line, write):
		case write:
			c.Store(place)
		default:
			c.Load(place, false)
		}
	}
}

// mapEvents is the host's time for a map operation, whose order of iteration is made repeatable.
const mapEvents = 16

// Map charges an operation on the map m, whose contents count as one line.
func Map(m unsafe.Pointer, write bool, site string) {
	if c := running(); c != nil {
		c.Work(&evidence.Work{Map: 1})
		current.machine.Count(mapEvents)
		Plain(m, 1, write, site)
	}
}

// Load charges an atomic load at p. The caller performs it before its next call of this package.
func Load(p unsafe.Pointer) {
	if c := running(); c != nil {
		if place := current.placeOf(p); place.Line != nil {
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
	if place := current.placeOf(p); place.Line != nil {
		c.Update(place)
	} else {
		c.Work(&evidence.Work{Atomic: 1})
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
		c.Work(&evidence.Work{Alloc: 1, AllocLine: float64(size) / machine.LineSize})
		current.machine.Allocate(size)
	}
}
