//go:build !linux

package pin

// ThreadUsage returns Unknown in every field on this system.
func ThreadUsage() Usage { return unknownUsage }

// ProcessUsage returns Unknown in every field on this system.
func ProcessUsage() Usage { return unknownUsage }

// MachineUsage returns Unknown in every field on this system.
func MachineUsage() Disturbance { return Disturbance{Steal: Unknown, Pressure: Unknown} }

var unknownUsage = Usage{CPU: Unknown, RunDelay: Unknown, Voluntary: Unknown, Involuntary: Unknown, Faults: Unknown}
