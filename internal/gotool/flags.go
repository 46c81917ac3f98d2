// Package gotool reads the settings and error logs of the go command, and writes its overlays.
package gotool

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Flags is GOFLAGS, split and unquoted.
type Flags []string

// goFlagField follows the go tool: quotes enclose a whole flag, and there are no escapes.
var goFlagField = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// ParseFlags splits the value of GOFLAGS.
func ParseFlags(text string) (f Flags) {
	for _, m := range goFlagField.FindAllStringSubmatch(text, -1) {
		f = append(f, m[1]+m[2]+m[3])
	}
	return f
}

func (f Flags) String() string {
	fields := slices.Clone(f)
	for i, flag := range f {
		switch {
		case !strings.ContainsAny(flag, " \t\r\n"):
		case strings.Contains(flag, "'"):
			fields[i] = `"` + flag + `"`
		default:
			fields[i] = "'" + flag + "'"
		}
	}
	return strings.Join(fields, " ")
}

// SplitFlag returns the name and value of -name=value. A bare flag is "true".
func SplitFlag(flag string) (name, value string) {
	name, value, ok := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	if !ok {
		value = "true"
	}
	return name, value
}

// Values returns every value of a flag, in order.
func (f Flags) Values(name string) (values []string) {
	for _, flag := range f {
		if n, value := SplitFlag(flag); n == name {
			values = append(values, value)
		}
	}
	return values
}

// Last returns the value of a flag that takes effect, or "".
func (f Flags) Last(name string) string {
	if values := f.Values(name); len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// TrimsPaths reports whether -trimpath is on.
func (f Flags) TrimsPaths() bool {
	on, _ := strconv.ParseBool(f.Last("trimpath")) // false if unset
	return on
}

// WithTags adds build tags to those of the flags.
func (f Flags) WithTags(tags string) Flags {
	if tags == "" {
		return f
	}
	all := strings.Fields(strings.ReplaceAll(f.Last("tags")+","+tags, ",", " "))
	return append(slices.Clone(f), "-tags="+strings.Join(all, ","))
}
