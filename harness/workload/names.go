package workload

import (
	"fmt"
	"strings"

	"xidlab/internal/format"
)

// CheckName returns nil if name is in known, and otherwise an error that suggests a similar name
// if there is one. kind is the noun used in the error, such as "workload" or "variant".
func CheckName(kind, name string, known []string) error {
	best, distance := "", 1+max(2, len(name)/2)
	for _, k := range known {
		if k == name {
			return nil
		}
		d := format.EditDistance(name, k)
		if strings.HasPrefix(k, name) && name != "" {
			d = 1 // what was typed is an abbreviation
		}
		if d < distance {
			best, distance = k, d
		}
	}
	if best != "" {
		return fmt.Errorf("unknown %s %q: did you mean %q?", kind, name, best)
	}
	return fmt.Errorf("unknown %s %q: known are %s", kind, name, strings.Join(known, ", "))
}
