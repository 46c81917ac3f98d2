package live

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"

	"xidlab/internal/machine"
)

// findObject returns the start of the heap object that contains p, or 0. span is 0 unless p is
// in the heap or on a stack. The runtime promises to keep this function (go.dev/issue/67401).
//
//go:linkname findObject runtime.findObject
func findObject(p, refBase, refOff uintptr) (base, span, index uintptr)

// A memory maps the addresses of the program to simulated cache lines.
//
// Offsets within an object are the real ones, including the allocator's header, and each object
// starts on a line of its own. That is exact for size classes that are multiples of the line
// size. For the others the real position depends on all earlier allocations, and would not
// repeat. A package-level variable likewise shares no line with others. Stacks are private.
type memory struct {
	objects map[uintptr]*object // by base
	statics []*object           // by address
	cache   *[1 << 15]cached    // of objects and lines, by word address
	count   uint64              // of objects
	shadows map[shadowKey]unsafe.Pointer
	stalls  map[field]*contention
}

type cached struct {
	word   uintptr
	base   uintptr // of object
	object *object
	line   *machine.Line
}

func newMemory() memory {
	return memory{objects: map[uintptr]*object{}, cache: new([1 << 15]cached), shadows: map[shadowKey]unsafe.Pointer{}, stalls: map[field]*contention{}}
}

// An object is an allocation or a package-level variable.
type object struct {
	layout
	base  uintptr
	id    uint64
	owner *machine.Core   // of the lines that are nil, or nil
	lines []*machine.Line // made on first use
	tiny  bool            // the allocator may put other objects into the same block
}

const (
	tinySize   = 16
	objectCost = unsafe.Sizeof(object{}) + 64 // with its entry in the map
)

func (s *simulation) newObject(base uintptr) *object {
	s.count++
	s.machine.Allocate(objectCost)
	return &object{base: base, id: s.count}
}

// objectAt returns the object that contains p, or nil if p is on a stack.
func (s *simulation) objectAt(p unsafe.Pointer) *object {
	base, span, _ := findObject(uintptr(p), 0, 0)
	switch {
	case span == 0:
		return s.static(uintptr(p))
	case base == 0:
		return nil
	}
	o := s.objectFor(base)
	if o.tiny {
		o = s.objectFor(uintptr(p)&^7 | 1) // an odd key is no base
		o.base = uintptr(p) &^ 7
	}
	return o
}

func (s *simulation) objectFor(base uintptr) *object {
	o := s.objects[base]
	if o == nil {
		o = s.newObject(base)
		s.objects[base] = o
	}
	return o
}

// static returns the registered variable at an address, or else an object for its line.
func (s *simulation) static(address uintptr) *object {
	if i := s.staticsBelow(address + 1); i > 0 && address < s.statics[i-1].base+s.statics[i-1].of.Size() {
		return s.statics[i-1]
	}
	return s.objectFor(address &^ (machine.LineSize - 1))
}

func (s *simulation) staticsBelow(address uintptr) int {
	n, _ := slices.BinarySearchFunc(s.statics, address, func(o *object, a uintptr) int { return cmp.Compare(o.base, a) })
	return n
}

// line returns the line at an offset.
func (o *object) line(offset uintptr) *machine.Line {
	i := int(offset / machine.LineSize)
	if i >= len(o.lines) {
		current.machine.Allocate(2 * uintptr(i+1-len(o.lines)) * unsafe.Sizeof(o))
		o.lines = append(o.lines, make([]*machine.Line, i+1-len(o.lines))...)
	}
	if o.lines[i] == nil {
		o.lines[i] = &machine.Line{Seq: o.id<<32 + uint64(i)}
		current.machine.Allocate(unsafe.Sizeof(machine.Line{}))
		if o.owner != nil {
			o.lines[i].Own(o.owner)
		}
	}
	return o.lines[i]
}

func (s *simulation) entry(p unsafe.Pointer) *cached {
	word := uintptr(p) / 8
	return &s.cache[(word^word>>15)%uintptr(len(s.cache))]
}

// fill makes e the entry of p and returns it, or returns nil if p is on a stack.
func (s *simulation) fill(e *cached, p unsafe.Pointer, site string) *cached {
	o := s.objectAt(p)
	if o == nil {
		return nil
	}
	o.site = cmp.Or(o.site, site)
	*e = cached{uintptr(p) / 8, o.base, o, o.line(uintptr(p) - o.base)}
	return e
}

// placeOf returns the place of p, which has no line if p is on a stack.
func (s *simulation) placeOf(p unsafe.Pointer) machine.Place {
	e := s.entry(p)
	if e.word != uintptr(p)/8 && s.fill(e, p, "") == nil {
		return machine.Place{}
	}
	return machine.Place{Line: e.line, Account: e.object, Offset: uintptr(p) - e.base}
}

// Global registers a package-level variable.
func Global(p unsafe.Pointer, of reflect.Type, name string) {
	if of.Size() == 0 {
		return
	}
	o := current.newObject(uintptr(p))
	o.layout = layout{of: of, variable: name}
	current.statics = slices.Insert(current.statics, current.staticsBelow(o.base), o)
}
