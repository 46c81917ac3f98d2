package evidence

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode"

	"xidlab/internal/format"
)

// An Env describes the machine on which a run was measured. A value that cannot be determined is
// "unknown" or -1.
type Env struct {
	OS          string `json:"os"`
	Arch        string `json:"arch"`
	CPU         string `json:"cpu"`          // processor model, as the kernel names it
	Online      string `json:"online"`       // CPUs that are online, such as "0-3"
	Allowed     string `json:"allowed"`      // CPUs that this process may use
	SMT         string `json:"smt"`          // "on" or "off"
	Nodes       int    `json:"nodes"`        // NUMA nodes
	Caches      string `json:"caches"`       // caches of CPU 0, such as "L1d 32K, L1i 32K, L2 512K, L3 32768K"
	Governor    string `json:"governor"`     // CPU frequency governor
	Turbo       string `json:"turbo"`        // "on" or "off"
	Hypervisor  string `json:"hypervisor"`   // "none", or a description of the hypervisor
	Kernel      string `json:"kernel"`       // kernel release
	Mitigations string `json:"mitigations"`  // mitigations of the CPU vulnerabilities that affect this processor
	Quota       string `json:"quota"`        // cgroup CPU quota: "none", or a number of CPUs
	Go          string `json:"go"`           // version of the toolchain
	GOMAXPROCS  int    `json:"gomaxprocs"`   // the value of GOMAXPROCS when the Env was read
	ClockSource string `json:"clock_source"` // the kernel's clock source
	Clock       string `json:"clock"`        // the clock used for the measurements
}

// Unknown is the text of a field of [Env] that cannot be determined.
const Unknown = "unknown"

// Fingerprint identifies the machine by a few readable words and a hash of all fields. It is a
// valid folder name. Absolute times and rates are comparable only between runs with the same
// fingerprint. On macOS and Windows it leaves out the processor, which older files do not name.
func (e Env) Fingerprint() string {
	e.CPU = e.IdentifyingCPU()
	h := sha256.New()
	for _, field := range []string{
		e.OS, e.Arch, e.CPU, e.Online, e.Allowed, e.SMT, strconv.Itoa(e.Nodes), e.Caches, e.Governor, e.Turbo,
		e.Hypervisor, e.Kernel, e.Mitigations, e.Quota, e.Go, strconv.Itoa(e.GOMAXPROCS), e.ClockSource, e.Clock,
	} {
		fmt.Fprintf(h, "%q\n", field)
	}
	return slug(e.CPU) + "-" + strconv.Itoa(e.CPUs()) + "cpu-" + hex.EncodeToString(h.Sum(nil))[:10]
}

// IdentifyingCPU returns the processor as every release records it on this machine. Older releases read only
// /proc, so they know neither the processor nor the kernel on macOS and Windows. Under Wine they know both.
func (e Env) IdentifyingCPU() string {
	if (e.OS == "darwin" || e.OS == "windows") && e.Kernel == Unknown {
		return Unknown
	}
	return e.CPU
}

// Differences lists the fields in which two machines differ, in field order, such as "governor:
// performance, powersave". It returns nil if and only if their fingerprints are equal and they
// do not name different processors.
func (e Env) Differences(other Env) (list []string) {
	if e.CPU == Unknown || other.CPU == Unknown {
		e.CPU, other.CPU = e.IdentifyingCPU(), other.IdentifyingCPU()
	}
	a, b := reflect.ValueOf(e), reflect.ValueOf(other)
	for i := range a.NumField() {
		if x, y := a.Field(i).Interface(), b.Field(i).Interface(); x != y {
			list = append(list, fmt.Sprintf("%s: %v, %v", a.Type().Field(i).Tag.Get("json"), x, y))
		}
	}
	return list
}

// CPUs returns the number of CPUs that the process may use. If that is unknown, it returns the
// number of online CPUs, or 0 if that is unknown too.
func (e Env) CPUs() int {
	list := e.Allowed
	if list == Unknown {
		list = e.Online
	}
	ids, err := format.ParseCPUList(list)
	if err != nil {
		return 0
	}
	return len(ids)
}

// slug keeps of a processor's name what is telling in a folder's name.
func slug(model string) string {
	words := strings.FieldsFunc(strings.ToLower(model), func(r rune) bool {
		return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	kept := words[:0]
	for _, w := range words {
		switch w {
		case "r", "tm", "c", "cpu", "processor", "core", "with":
		default:
			kept = append(kept, w)
		}
	}
	if len(kept) == 0 {
		return Unknown
	}
	return strings.Join(kept[:min(len(kept), 4)], "-")
}
