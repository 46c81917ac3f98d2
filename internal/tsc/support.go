package tsc

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A processor is what CPUID says about the counter.
type processor struct {
	vendor           string
	invariant        bool // the counter runs at a constant rate in every power state
	lfenceSerializes bool // AMD's LFenceAlwaysSerializing bit
}

// cpuidResult is the output of the CPUID instruction.
type cpuidResult struct{ eax, ebx, ecx, edx uint32 }

// identify decodes the processor's description.
func identify(cpuid func(leaf uint32) cpuidResult) processor {
	const (
		lastExtendedLeaf           = 0x8000_0000
		powerLeaf, invariantBit    = 0x8000_0007, 1 << 8 // EDX
		featureLeaf, serializesBit = 0x8000_0021, 1 << 2 // EAX
	)
	var vendor []byte
	id := cpuid(0)
	for _, r := range []uint32{id.ebx, id.edx, id.ecx} {
		vendor = append(vendor, byte(r), byte(r>>8), byte(r>>16), byte(r>>24))
	}
	last := cpuid(lastExtendedLeaf).eax // a leaf above it may return another leaf's data
	return processor{
		vendor:           string(vendor),
		invariant:        last >= powerLeaf && cpuid(powerLeaf).edx&invariantBit != 0,
		lfenceSerializes: last >= featureLeaf && cpuid(featureLeaf).eax&serializesBit != 0,
	}
}

// A fence is the instruction sequence on each side of RDTSC. It must be dispatch serializing:
// no later instruction starts until every earlier one has completed.
type fence uint8

const (
	// mfenceLfence is MFENCE, LFENCE. AMD's MFENCE always serializes dispatch, and so does
	// Intel's LFENCE. The Go runtime's cputicks uses the pair for the same reason.
	// RDTSCP is no substitute: it lets later instructions start before the reading.
	mfenceLfence fence = iota

	// lfence is LFENCE alone, which does not wait for the store buffer.
	lfence
)

// fence returns the cheapest fence that is known to order a reading on p.
//
// AMD's LFENCE serializes dispatch if CPUID says so, or if bit 1 of MSR C001_1029 is set.
// Linux tries to set that bit, but a hypervisor may ignore the write, and a process cannot
// read the MSR. So only CPUID counts. The vendors are those for which Linux sets
// X86_FEATURE_LFENCE_RDTSC, in arch/x86/kernel/cpu.
func (p processor) fence() (fence, error) {
	switch p.vendor {
	case "GenuineIntel", "CentaurHauls", "  Shanghai  ":
		return lfence, nil
	case "AuthenticAMD", "HygonGenuine":
		if p.lfenceSerializes {
			return lfence, nil
		}
		return mfenceLfence, nil
	}
	return mfenceLfence, fmt.Errorf("for processors of vendor %q, no fence instruction is known that orders reads of the time stamp counter", p.vendor)
}

// clockSourcesFile lists the clock sources that Linux can use.
const clockSourcesFile = "/sys/devices/system/clocksource/clocksource0/available_clocksource"

// supported returns why the processor or the kernel rules the counter out, or nil. sources and
// readErr are the result of reading clockSourcesFile.
func supported(p processor, sources []byte, readErr error) error {
	if !p.invariant {
		return errors.New("the processor reports no invariant time stamp counter")
	}
	if _, err := p.fence(); err != nil {
		return err
	}
	if readErr != nil {
		return fmt.Errorf("cannot tell whether the kernel trusts the time stamp counter: %w", readErr)
	}
	// The kernel drops a counter that it has seen drift. A listed one may still be skewed.
	if names := strings.Fields(string(sources)); !slices.Contains(names, "tsc") {
		return fmt.Errorf("the kernel does not list the time stamp counter as stable: its clock sources are %q", names)
	}
	return nil
}
