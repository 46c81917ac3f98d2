package build

import (
	"cmp"
	"fmt"
	"go/types"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"xidlab/internal/parameter"
)

// options describes the struct that a design's New takes. Its zero value stands for a New without one.
type options struct {
	name              string // of the type, in the design's package
	pointer, variadic bool
	specs             []parameter.Spec
	fields            []string // of each spec
}

// optionsOf accepts an exported struct of the package, or a pointer to one, as the only parameter of New.
func optionsOf(constructor types.Object) (o options) {
	f, ok := constructor.Type().(*types.Signature)
	if !ok || f.Params().Len() != 1 {
		return options{}
	}
	t := f.Params().At(0).Type()
	if o.variadic = f.Variadic(); o.variadic {
		t = t.(*types.Slice).Elem()
	}
	if p, ok := t.(*types.Pointer); ok {
		t, o.pointer = p.Elem(), true
	}
	scope := constructor.Pkg().Scope()
	for _, name := range scope.Names() {
		if n, ok := scope.Lookup(name).(*types.TypeName); ok && n.Exported() && types.Identical(n.Type(), t) {
			o.name = name
		}
	}
	fields, ok := t.Underlying().(*types.Struct)
	if !ok || o.name == "" {
		return options{}
	}
	for field := range fields.Fields() {
		if spec, ok := specOf(field); ok {
			o.specs, o.fields = append(o.specs, spec), append(o.fields, field.Name())
		}
	}
	return o
}

var smallIntegers = map[types.BasicKind]float64{
	types.Int8: math.MaxInt8, types.Uint8: math.MaxUint8, types.Int16: math.MaxInt16, types.Uint16: math.MaxUint16,
}

// specOf reports false for a field that cannot be a parameter.
func specOf(field *types.Var) (parameter.Spec, bool) {
	s := parameter.Spec{Key: strings.ToLower(field.Name()), Max: math.MaxInt32}
	switch basic, ok := field.Type().Underlying().(*types.Basic); {
	case !ok || !field.Exported():
		return s, false
	case types.Unalias(field.Type()).String() == "time.Duration":
		s.Kind, s.Max = parameter.Duration, float64(24*time.Hour)
	case basic.Info()&types.IsInteger != 0:
		s.Max = cmp.Or(smallIntegers[basic.Kind()], s.Max)
	case basic.Info()&types.IsFloat != 0:
		s.Kind = parameter.Real
	case basic.Info()&types.IsBoolean != 0:
		s.Kind = parameter.Bool
	default:
		return s, false
	}
	return s, true
}

func (o options) required() bool { return o.name != "" && !o.variadic }

// argument returns the source of New's argument, in a file that imports the design as pkg.
func (o options) argument(pkg string, values parameter.Values) string {
	if len(values) == 0 && !o.required() {
		return ""
	}
	var fields []string
	for i, s := range o.specs {
		if x, ok := values[s.Key]; ok {
			if s.Kind == parameter.Duration {
				s.Kind = parameter.Integer
			}
			fields = append(fields, o.fields[i]+": "+s.Kind.Format(x))
		}
	}
	if o.pointer {
		pkg = "&" + pkg
	}
	return fmt.Sprintf("%s.%s{%s}", pkg, o.name, strings.Join(fields, ", "))
}

// Tune adds a variant such as "mine/slots=16" to the program of a verified design. It returns that variant's name,
// with the parameters in the order of the fields.
func (d *Design) Tune(name string) (string, error) {
	if len(d.options.specs) == 0 {
		return "", fmt.Errorf("variant %q: %s takes no parameters; let its New take an exported struct, whose "+
			"exported numbers, durations and booleans become parameters", name, d.Variant)
	}
	values, err := parameter.Parse(name, d.options.specs)
	if err != nil {
		return "", fmt.Errorf("variant %w", err)
	}
	if !slices.ContainsFunc(d.settings, func(have parameter.Values) bool { return maps.Equal(have, values) }) {
		d.settings = append(d.settings, values)
	}
	return values.Name(d.Variant, d.options.specs), nil
}

// anyNew is the source of a function that calls New with zero options, or with none. The two sides of the gate
// share it, and the base may not have the options yet.
const anyNew = `
func xbenchNew() (m %[1]s, failure error) {
	f, args := xbenchReflect.ValueOf(New), []xbenchReflect.Value{}
	if t := f.Type(); t.NumIn() == 1 && !t.IsVariadic() {
		if args = append(args, xbenchReflect.Zero(t.In(0))); t.In(0).Kind() == xbenchReflect.Pointer {
			args[0] = xbenchReflect.New(t.In(0).Elem())
		}
	}
	results := f.Call(args)
	if len(results) > 1 && !results[1].IsNil() {
		return m, results[1].Interface().(error)
	}
	return results[0].Interface().(%[1]s), nil
}
`
