//go:build !race

package check

// racesFound returns how many data races the race detector has reported.
func racesFound() int { return 0 }
