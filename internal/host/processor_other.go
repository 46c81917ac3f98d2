//go:build !darwin && !windows

package host

// processorName returns "" on this system. On Linux, [sysReader.model] finds the name.
func processorName() string { return "" }
