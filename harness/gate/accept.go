package gate

import (
	"fmt"
	"slices"
	"strings"
)

// accept applies [Options.Accept].
func (e *Experiment) accept(reports []Report) {
	for _, name := range e.Accept {
		used := false
		for i := range reports {
			if r := &reports[i]; r.named(name) && (r.Verdict == Fail || r.Verdict == Inconclusive) {
				r.Accepted, used = true, true
			}
		}
		if !used {
			e.note(fmt.Sprintf("-accept %s has no effect: no benchmark of that name fails or is inconclusive", name))
		}
	}
}

func (cfg *Config) accepts(b Benchmark) bool { return slices.ContainsFunc(cfg.accepted, b.named) }

// named reports whether the name is that of b or of a parent. The package, the prefix "Benchmark"
// and the number of CPUs are optional.
func (b Benchmark) named(name string) bool {
	name = strings.TrimPrefix(strings.TrimPrefix(name, b.Package+"."), "Benchmark")
	name = strings.ReplaceAll(name, " ", "_") // as package testing does
	return name == b.String() || within(b.Bench, "Benchmark"+name)
}
