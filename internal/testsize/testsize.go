// Package testsize lets tests choose between a quick search and the long one that
// .ci/long runs.
package testsize

import "os"

// Long reports whether the environment variable XIDLAB_LONG is 1.
func Long() bool { return os.Getenv("XIDLAB_LONG") == "1" }

// Pick returns long if [Long] is true, and quick otherwise.
func Pick[T ~int | ~int64 | ~uint64](quick, long T) T {
	if Long() {
		return long
	}
	return quick
}
