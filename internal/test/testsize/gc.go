package testsize

import (
	"flag"
	"runtime/debug"
	"testing"
)

// RelaxGC makes the Go GC run less often until restore is called. Tests that make much garbage
// on a small heap otherwise spend a quarter of their time in it. Long runs and benchmarks keep
// the default.
func RelaxGC() (restore func()) {
	if Long() || flag.Lookup("test.bench").Value.String() != "" {
		return func() {}
	}
	was := debug.SetGCPercent(800)
	return func() { debug.SetGCPercent(was) }
}

// Main runs a package's tests under [RelaxGC].
func Main(m *testing.M) {
	flag.Parse()
	defer RelaxGC()()
	m.Run()
}
