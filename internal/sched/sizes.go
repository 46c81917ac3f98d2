package sched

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
