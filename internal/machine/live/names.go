package live

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
)

// A layout says what an object holds.
type layout struct {
	of       reflect.Type // nil if its allocation was not seen
	start    uintptr      // the offset of that value in the object
	array    bool         // more of them follow
	variable string       // the name of a package-level variable
	site     string       // the text and position of its allocation, or else of an access
}

// A field is a location in all objects of one layout.
type field struct {
	layout
	offset uintptr
}

// A contention is what the accesses of a field have cost.
type contention struct {
	job.Stall
	writes int // among the transfers
}

// Charge implements [machine.Account].
func (o *object) Charge(p machine.Place, transfers int, stall float64) {
	f, offset := field{layout: o.layout}, p.Offset
	if o.of != nil && offset >= o.start {
		if f.offset = offset; o.array {
			f.offset = o.start + (offset-o.start)%o.of.Size()
		}
	}
	s := current.stalls[f]
	if s == nil {
		s = new(contention)
		current.stalls[f] = s
	}
	s.Transfers += float64(transfers)
	s.Time += stall
	if p.Write {
		s.writes += transfers
	}
}

// Stalls returns the contention in the measured window, worst first. Each cache line is named
// after the field on it whose writes caused the most transfers.
func Stalls() []job.Stall {
	type named struct {
		field
		contention
	}
	var all []named
	for f, stall := range current.stalls {
		stall.Field = f.name()
		all = append(all, named{f, *stall})
	}
	slices.SortFunc(all, func(a, b named) int {
		return cmp.Or(cmp.Compare(b.writes, a.writes), worstFirst(a.Stall, b.Stall), cmp.Compare(a.offset, b.offset))
	})
	lineNames, sums := map[field]string{}, map[string]job.Stall{}
	for _, n := range all {
		line := field{n.layout, n.offset / machine.LineSize}
		name := cmp.Or(lineNames[line], n.Field)
		lineNames[line] = name
		sums[name] = job.Stall{Field: name, Transfers: sums[name].Transfers + n.Transfers, Time: sums[name].Time + n.Time}
	}
	return slices.SortedFunc(maps.Values(sums), worstFirst)
}

func worstFirst(a, b job.Stall) int {
	return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.Transfers, a.Transfers), cmp.Compare(a.Field, b.Field))
}

// name returns text such as "epoch.Manager.next" or "[]uint64 (log.go:12)".
func (f field) name() string {
	switch {
	case f.of == nil:
		return cmp.Or(f.site, "memory that a library allocated")
	case f.variable != "":
		return f.variable + path(f.of, f.offset)
	}
	fields := path(f.of, f.offset-min(f.start, f.offset))
	if f.of.Name() != "" && fields != "" {
		return typeName(f.of) + fields
	}
	name := typeName(f.of)
	if f.array {
		name = "[]" + name
	}
	return name + fields + f.site[max(strings.LastIndex(f.site, " ("), 0):]
}

// typeName omits type arguments and the fields of an unnamed struct.
func typeName(t reflect.Type) string {
	switch {
	case t.Name() != "":
		name, _, _ := strings.Cut(t.String(), "[")
		return name
	case t.Kind() == reflect.Pointer:
		return "*" + typeName(t.Elem())
	}
	return t.Kind().String()
}

// path returns the selectors that lead to an offset in t, up to a lock or an atomic variable.
func path(t reflect.Type, offset uintptr) string {
	switch {
	case strings.HasPrefix(t.PkgPath(), "xidlab/sim/sync"), t.Size() == 0:
	case t.Kind() == reflect.Array:
		return "[]" + path(t.Elem(), offset%t.Elem().Size())
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			if offset < f.Offset || offset >= f.Offset+f.Type.Size() {
				continue
			}
			if strings.HasPrefix(t.String(), "sync.Cell[") {
				return path(f.Type, offset)
			}
			return "." + f.Name + path(f.Type, offset-f.Offset)
		}
	}
	return ""
}
