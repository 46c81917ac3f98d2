package host

import (
	"golang.org/x/sys/windows/registry"
)

// processorName returns the processor's model, or "" if the system does not tell.
func processorName() string {
	const first = `HARDWARE\DESCRIPTION\System\CentralProcessor\0`
	key, err := registry.OpenKey(registry.LOCAL_MACHINE, first, registry.QUERY_VALUE)
	if err != nil {
		return ""
	}
	defer key.Close()
	name, _, err := key.GetStringValue("ProcessorNameString")
	if err != nil {
		return ""
	}
	return name
}
