// Package parameter reads and writes the parameters in the name of a variant or workload, such as
// "sharded/shards=4" or "ycsb-a/reads=80/flush=1ms".
package parameter

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/internal/format"
)

// A Kind is a type of value. Every value is held as a number.
type Kind int

const (
	Integer Kind = iota
	PowerOfTwo
	Real
	Duration // in nanoseconds
	Bool     // 0 or 1
)

var kindNames = [...]string{
	"a whole number such as 64, 10k or 1M", "a power of two", "a number", "a duration such as 100us", "true or false",
}

// A Spec describes one parameter.
type Spec struct {
	Key               string
	Kind              Kind
	Min, Max, Default float64
	About             string
	Note              string // a remark for xbench list, which starts with "; "
	Percent           bool
}

// Values holds parameters by their keys.
type Values map[string]float64

// Parse reads the parameters of a name. Its error lists the valid ones.
func Parse(name string, specs []Spec) (Values, error) {
	parts, values := strings.Split(name, "/"), Values{}
	for _, part := range parts[1:] {
		key, text, _ := strings.Cut(part, "=")
		key = strings.ToLower(key)
		i := slices.IndexFunc(specs, func(s Spec) bool { return s.Key == key })
		cause := fmt.Sprintf("unknown parameter %q", key)
		if _, twice := values[key]; twice {
			cause = key + " is given twice"
		} else if i >= 0 {
			if specs[i].Percent {
				text = strings.TrimSuffix(text, "%")
			}
			x, ok := specs[i].Kind.parse(text)
			if ok && specs[i].Min <= x && x <= specs[i].Max {
				values[key] = math.Abs(x) // "-0" is 0
				continue
			}
			if cause = key + " is out of range"; !ok {
				cause = key + " must be " + kindNames[specs[i].Kind]
			}
		}
		return nil, fmt.Errorf("%q: %s; %s takes %s", name, cause, parts[0], describe(specs))
	}
	return values, nil
}

func describe(specs []Spec) string {
	if len(specs) == 0 {
		return "no parameters"
	}
	var list []string
	for _, s := range specs {
		if s.Kind == Bool {
			list = append(list, s.Key+"="+s.Range())
		} else {
			list = append(list, s.Key+"=N ("+s.Range()+")")
		}
	}
	return format.List(list, "and")
}

// Range describes the valid values.
func (s Spec) Range() string {
	span := "from " + s.Kind.Format(s.Min) + " to " + s.Kind.Format(s.Max)
	switch s.Kind {
	case Bool:
		return "true or false"
	case PowerOfTwo:
		return "a power of two " + span
	}
	return span
}

// Name appends the values to base, in the order of specs. Equal values therefore give equal names.
func (v Values) Name(base string, specs []Spec) string {
	for _, s := range specs {
		if x, ok := v[s.Key]; ok {
			base += "/" + s.Key + "=" + s.Kind.Format(x)
		}
	}
	return base
}

// WithDefaults returns a value for each of specs.
func (v Values) WithDefaults(specs []Spec) Values {
	all := Values{}
	for _, s := range specs {
		x, ok := v[s.Key]
		if !ok {
			x = s.Default
		}
		all[s.Key] = x
	}
	return all
}

// Defaults writes the defaults of specs for a result file, as in "/block=64/padding=true".
func Defaults(specs []Spec) string { return Values{}.WithDefaults(specs).Name("", specs) }

// Recorded returns specs with the defaults that [Defaults] wrote for an earlier run.
func Recorded(specs []Spec, defaults string) []Spec {
	specs = slices.Clone(specs)
	for i, s := range specs {
		_, text := Cut(defaults, s.Key)
		if x, ok := s.Kind.parse(text); ok {
			specs[i].Default = x
		}
	}
	return specs
}

// Complete adds the defaults to a name. It returns a name that does not fit specs as it is.
func Complete(name string, specs []Spec) string {
	values, err := Parse(name, specs)
	if err != nil {
		return name
	}
	return values.WithDefaults(specs).Name(Base(name), specs)
}

func (k Kind) parse(text string) (x float64, ok bool) {
	switch text = strings.ToLower(text); k {
	case Bool:
		i := slices.Index([]string{"false", "true"}, text)
		return float64(i), i >= 0
	case Duration:
		d, err := time.ParseDuration(text)
		return float64(d), err == nil
	case Real:
		x, err := strconv.ParseFloat(text, 64)
		return x, err == nil && math.Abs(x) < 1e15
	}
	if digits, kilo := strings.CutSuffix(text, "k"); kilo && k == PowerOfTwo {
		x, ok = Real.parse(digits)
		x *= 1024
	} else {
		x, ok = Real.parse(suffixes.Replace(text))
	}
	return x, ok && x == math.Trunc(x) && (k == Integer || x > 0 && bits.OnesCount64(uint64(x)) == 1)
}

var suffixes = strings.NewReplacer("k", "e3", "m", "e6", "_", "")

// Format writes a value as it is typed.
func (k Kind) Format(x float64) string {
	switch {
	case k == Bool:
		return strconv.FormatBool(x != 0)
	case k == Duration && x != 0:
		return strings.Replace(time.Duration(x).String(), "µ", "u", 1)
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// Number reads a value that is a number or a duration.
func Number(text string) (x float64, ok bool) {
	if x, ok = Real.parse(text); ok {
		return x, true
	}
	return Duration.parse(text)
}

// Base returns a name without its parameters.
func Base(name string) string {
	base, _, _ := strings.Cut(name, "/")
	return base
}

// Keys returns the keys of a name's parameters.
func Keys(name string) (keys []string) {
	for _, part := range strings.Split(name, "/")[1:] {
		if key, _, ok := strings.Cut(part, "="); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// Cut takes one parameter out of a name. Its value is "" if the name lacks it.
func Cut(name, key string) (rest, value string) {
	before, after, _ := strings.Cut(name, "/"+key+"=")
	value = Base(after)
	return before + after[len(value):], value
}
