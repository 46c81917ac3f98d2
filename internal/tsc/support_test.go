package tsc

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"strings"
	"testing"
)

// fakeCPUID describes a processor whose extended leaves end at last. Other leaves have all bits set.
func fakeCPUID(vendor string, last, powerEDX, featureEAX uint32) func(uint32) cpuidResult {
	part := func(i int) uint32 { return binary.LittleEndian.Uint32([]byte(vendor[4*i:])) }
	return func(leaf uint32) cpuidResult {
		switch {
		case leaf == 0:
			return cpuidResult{ebx: part(0), edx: part(1), ecx: part(2)}
		case leaf == 0x8000_0000:
			return cpuidResult{eax: last}
		case leaf == 0x8000_0007 && leaf <= last:
			return cpuidResult{edx: powerEDX}
		case leaf == 0x8000_0021 && leaf <= last:
			return cpuidResult{eax: featureEAX}
		}
		return cpuidResult{^uint32(0), ^uint32(0), ^uint32(0), ^uint32(0)}
	}
}

func TestFenceChoice(t *testing.T) {
	for _, c := range []struct {
		vendor           string
		last, featureEAX uint32
		want             fence
	}{
		{"GenuineIntel", 0x8000_0008, 0, lfence},
		{"CentaurHauls", 0x8000_0008, 0, lfence},
		{"  Shanghai  ", 0x8000_0008, 0, lfence},
		{"AuthenticAMD", 0x8000_0021, 1 << 2, lfence},
		{"AuthenticAMD", 0x8000_0023, ^uint32(1 << 2), mfenceLfence},
		{"AuthenticAMD", 0x8000_0020, 0, mfenceLfence}, // no such leaf
		{"HygonGenuine", 0x8000_0021, 1 << 2, lfence},
		{"HygonGenuine", 0x8000_001f, 0, mfenceLfence},
	} {
		p := identify(fakeCPUID(c.vendor, c.last, 1<<8, c.featureEAX))
		if got, err := p.fence(); got != c.want || err != nil {
			t.Errorf("%+v: fence %d, error %v", c, got, err)
		}
		if err := supported(p, []byte("kvm-clock tsc acpi_pm \n"), nil); err != nil {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestUnsupported(t *testing.T) {
	intel := fakeCPUID("GenuineIntel", 0x8000_0008, 1<<8, 0)
	for _, c := range []struct {
		cpuid   func(uint32) cpuidResult
		sources string
		readErr error
		want    string
	}{
		{fakeCPUID("GenuineIntel", 0x8000_0008, ^uint32(1<<8), 0), "tsc", nil, "no invariant"},
		{fakeCPUID("GenuineIntel", 0x8000_0006, 0, 0), "tsc", nil, "no invariant"},
		{fakeCPUID("SomeoneElse!", 0x8000_0021, 1<<8, 1<<2), "tsc", nil, `vendor "SomeoneElse!"`},
		{intel, "kvm-clock tsc-early\n", nil, "does not list"},
		{intel, "", nil, "does not list"},
		{intel, "", fs.ErrNotExist, "cannot tell"},
		{intel, "", fs.ErrPermission, "cannot tell"},
		{intel, "tsc", errors.New("read failed half way"), "cannot tell"},
	} {
		err := supported(identify(c.cpuid), []byte(c.sources), c.readErr)
		if err == nil || !strings.Contains(err.Error(), c.want) || c.readErr != nil && !errors.Is(err, c.readErr) {
			t.Errorf("sources %q, error %v: got %v, want an error with %q", c.sources, c.readErr, err, c.want)
		}
	}
}
