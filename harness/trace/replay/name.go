package replay

import (
	"path/filepath"
	"strings"
	"unicode"

	"xidlab/harness/internal/workload"
)

// Builtin is the name of the replay of [trace.Pgbench].
const Builtin = "pgbench-mixed"

// Name names a workload after the file of its trace, as the name of a
// benchmark may be, and so that it hides no other.
func Name(file string) string {
	base := filepath.Base(file)
	name := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_' || r == '.' {
			return r
		}
		return '-'
	}, strings.TrimSuffix(base, filepath.Ext(base)))
	known, _ := workload.Find(name)
	if known != nil || name == Builtin || !strings.ContainsFunc(name, unicode.IsLetter) {
		name = "trace-" + name
	}
	return name
}
