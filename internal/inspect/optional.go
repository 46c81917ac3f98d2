package inspect

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// optionalMethods have no interface that a design must name, so the compiler misses a mistake in them.
var optionalMethods = []struct {
	name       string
	signatures []string
	typos      int // how many make another name, such as Clone
}{
	{"Close", []string{"()", "() error"}, 1},
	{"HorizonLags", []string{"() bool"}, 4},
	{"MaxOpen", []string{"() int"}, 2},
	{"ListReaders", []string{"() ([]uint64, uint64)"}, 3},
	{"ForgetAborted", []string{"(uint64)"}, 4},
}

// mistypedMethods describes the methods of a design's type that nearly are optional ones.
func mistypedMethods(t reflect.Type) (mistakes []string) {
	own, ofPointer := signatures(t), signatures(reflect.PointerTo(t))
	for _, o := range optionalMethods {
		if slices.Contains(o.signatures, own[o.name]) {
			continue
		}
		if slices.Contains(o.signatures, ofPointer[o.name]) {
			mistakes = append(mistakes,
				"has "+o.name+" only on a pointer, so xbench ignores it: let New return a pointer")
		}
		for _, name := range slices.Sorted(maps.Keys(own)) {
			if format.EditDistance(strings.ToLower(name), strings.ToLower(o.name)) < o.typos {
				mistakes = append(mistakes, fmt.Sprintf("has a method %s%s, which xbench ignores: "+
					"the optional method is %s%s", name, own[name], o.name, o.signatures[0]))
			}
		}
	}
	return mistakes
}

// signatures returns those of the exported methods by their names.
func signatures(t reflect.Type) map[string]string {
	all := map[string]string{}
	for i := range t.NumMethod() {
		all[t.Method(i).Name] = strings.TrimPrefix(reflect.Zero(t).Method(i).Type().String(), "func")
	}
	return all
}
