package sched

import (
	"maps"
	"slices"
)

// sizes outlives the executions.
var sizes = map[string]bool{}

// Reached notes whether a channel or a batch of the program has just been found full.
func Reached(size string, full bool) {
	if Controlled() && !sizes[size] {
		sizes[size] = full
	}
}

// Sizes returns the channels and batches that were used since its last call, and whether each was ever full.
func Sizes() map[string]bool {
	used := sizes
	sizes = map[string]bool{}
	return used
}

var unchecked = map[string]bool{}

// UsesUnchecked notes that the program has run code which is not instrumented.
func UsesUnchecked(code string) {
	if Controlled() {
		unchecked[code] = true
	}
}

// Unchecked returns all such code since its last call.
func Unchecked() []string {
	defer clear(unchecked)
	return slices.Collect(maps.Keys(unchecked))
}
