// Package testsize lets tests choose between a quick search and the long one that
// .ci/long runs, and keeps tests that compile programs out of the quick run.
package testsize

import (
	"os"
	"testing"
)

// Long reports whether the environment variable XIDLAB_LONG is 1.
func Long() bool { return os.Getenv("XIDLAB_LONG") == "1" }

// Compiles skips t unless the environment variable XIDLAB_COMPILE is 1. It must be the first
// line of a test that compiles whole programs, or spends its time in the go command on modules
// of its own: that is how .ci/run finds the test.
func Compiles(t *testing.T) {
	if os.Getenv("XIDLAB_COMPILE") != "1" {
		t.Skip("runs the go command on whole programs: run with XIDLAB_COMPILE=1, or .ci/run compile")
	}
}

// Slow is [Compiles] for a test that computes for many seconds, and has no quick size.
func Slow(t *testing.T) {
	if os.Getenv("XIDLAB_COMPILE") != "1" {
		t.Skip("is slow: run with XIDLAB_COMPILE=1, or .ci/run compile")
	}
}

// Pick returns long if [Long] is true, and quick otherwise.
func Pick[T ~int | ~int64 | ~uint64](quick, long T) T {
	if Long() {
		return long
	}
	return quick
}
