//go:build !darwin && !windows

package result

// processorName returns "" on this system. On Linux, [reader.model] finds the name.
func processorName() string { return "" }
