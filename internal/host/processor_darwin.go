package host

import (
	"golang.org/x/sys/unix"
)

// processorName returns the processor's model, or "" if the system does not tell.
func processorName() string {
	name, err := unix.Sysctl("machdep.cpu.brand_string")
	if err != nil {
		return ""
	}
	return name
}
