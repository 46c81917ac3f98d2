package experiment

import (
	"path"
	"slices"
	"strings"
)

func (cfg *Config) accepts(b Benchmark) bool { return slices.ContainsFunc(cfg.accepted, b.named) }

// named reports whether the name is that of b or of a parent. The package, the prefix "Benchmark"
// and the number of CPUs are optional. The folder of a nested module names all its benchmarks.
func (b Benchmark) named(name string) bool {
	if strings.HasPrefix(b.Package, ".") && path.Clean(name) == path.Clean(b.Package) {
		return true
	}
	name = strings.TrimPrefix(strings.TrimPrefix(name, b.Package+"."), "Benchmark")
	name = strings.ReplaceAll(name, " ", "_") // as package testing does
	return name == b.String() || within(b.Bench, "Benchmark"+name)
}
