package result

import (
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"unicode"

	"xidlab/internal/cgroup"
	"xidlab/internal/pin"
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

const unknown = "unknown"

// ReadEnv describes this machine. It never fails; values that it cannot determine are marked as
// unknown (see [Env]).
func ReadEnv(top pin.Topology, clock pin.Clock) Env {
	if runtime.GOOS == "linux" || runtime.GOOS == "android" {
		return readEnv(os.DirFS("/"), top, clock)
	}
	var empty embed.FS // /proc and /sys describe the machine only on Linux
	e := readEnv(empty, top, clock)
	e.CPU = cmp.Or(strings.TrimSpace(processorName()), unknown)
	return e
}

func readEnv(root fs.FS, top pin.Topology, clock pin.Clock) Env {
	online := make([]int, len(top.CPUs))
	for i, c := range top.CPUs {
		online[i] = c.ID
	}
	allowed := unknown
	if top.Allowed != nil {
		allowed = pin.FormatCPUList(top.Allowed)
	}
	r := reader{root}
	return Env{
		OS:          runtime.GOOS,
		Arch:        runtime.GOARCH,
		CPU:         r.model(),
		Online:      pin.FormatCPUList(online),
		Allowed:     allowed,
		SMT:         top.SMT,
		Nodes:       top.Nodes(),
		Caches:      r.caches(),
		Governor:    r.line("sys/devices/system/cpu/cpu0/cpufreq/scaling_governor"),
		Turbo:       r.turbo(),
		Hypervisor:  r.hypervisor(),
		Kernel:      r.line("proc/sys/kernel/osrelease"),
		Mitigations: r.mitigations(),
		Quota:       r.quota(),
		Go:          runtime.Version(),
		GOMAXPROCS:  runtime.GOMAXPROCS(0),
		ClockSource: r.line(clocksource + "current_clocksource"),
		Clock:       clock.Name(),
	}
}

// Fingerprint identifies the machine by a few readable words and a hash of all fields. It is a
// valid folder name. Absolute times and rates are comparable only between runs with the same
// fingerprint. On macOS and Windows it leaves out the processor, which older files do not name.
func (e Env) Fingerprint() string {
	e.CPU = e.identifyingCPU()
	h := sha256.New()
	for _, field := range []string{
		e.OS, e.Arch, e.CPU, e.Online, e.Allowed, e.SMT, strconv.Itoa(e.Nodes), e.Caches, e.Governor, e.Turbo,
		e.Hypervisor, e.Kernel, e.Mitigations, e.Quota, e.Go, strconv.Itoa(e.GOMAXPROCS), e.ClockSource, e.Clock,
	} {
		fmt.Fprintf(h, "%q\n", field)
	}
	return slug(e.CPU) + "-" + strconv.Itoa(e.CPUs()) + "cpu-" + hex.EncodeToString(h.Sum(nil))[:10]
}

// identifyingCPU returns the processor as every release records it on this machine. Older releases read only
// /proc, so they know neither the processor nor the kernel on macOS and Windows. Under Wine they know both.
func (e Env) identifyingCPU() string {
	if (e.OS == "darwin" || e.OS == "windows") && e.Kernel == unknown {
		return unknown
	}
	return e.CPU
}

// Differences lists the fields in which two machines differ, in field order, such as "governor:
// performance, powersave". It returns nil if and only if their fingerprints are equal and they
// do not name different processors.
func (e Env) Differences(other Env) (list []string) {
	if e.CPU == unknown || other.CPU == unknown {
		e.CPU, other.CPU = e.identifyingCPU(), other.identifyingCPU()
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
	if list == unknown {
		list = e.Online
	}
	ids, err := pin.ParseCPUList(list)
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
		return unknown
	}
	return strings.Join(kept[:min(len(kept), 4)], "-")
}

// A reader reads what the kernel says under /proc and /sys.
type reader struct{ root fs.FS }

const (
	cpus        = "sys/devices/system/cpu/"
	clocksource = "sys/devices/system/clocksource/clocksource0/"
)

// text returns the content of a file, or "".
func (r reader) text(name string) string {
	b, err := fs.ReadFile(r.root, name)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

// line returns the content of a one-line file, or "unknown".
func (r reader) line(name string) string {
	return cmp.Or(r.text(name), unknown)
}

// cpuinfo returns the first value of a key in /proc/cpuinfo.
func (r reader) cpuinfo(key string) (value string, ok bool) {
	for line := range strings.Lines(r.text("proc/cpuinfo")) {
		k, v, _ := strings.Cut(line, ":")
		if strings.TrimSpace(k) == key {
			return strings.TrimSpace(v), true
		}
	}
	return "", false
}

func (r reader) model() string {
	for _, key := range []string{"model name", "cpu model", "cpu"} { // x86; mips; power
		if model, ok := r.cpuinfo(key); ok && model != "" {
			return model
		}
	}
	implementer, ok1 := r.cpuinfo("CPU implementer") // arm64 has numbers only
	part, ok2 := r.cpuinfo("CPU part")
	if ok1 && ok2 {
		return "implementer " + implementer + " part " + part
	}
	return unknown
}

func (r reader) caches() string {
	var found []string
	for i := 0; ; i++ {
		dir := cpus + "cpu0/cache/index" + strconv.Itoa(i) + "/"
		level, size := r.text(dir+"level"), r.text(dir+"size")
		if level == "" {
			break
		}
		suffix := map[string]string{"Data": "d", "Instruction": "i"}[r.text(dir+"type")]
		found = append(found, "L"+level+suffix+" "+cmp.Or(size, unknown))
	}
	return cmp.Or(strings.Join(found, ", "), unknown)
}

func (r reader) turbo() string {
	for _, c := range []struct{ file, on, off string }{
		{cpus + "intel_pstate/no_turbo", "0", "1"},
		{cpus + "cpufreq/boost", "1", "0"},
	} {
		switch r.text(c.file) {
		case c.on:
			return "on"
		case c.off:
			return "off"
		}
	}
	return unknown
}

func (r reader) hypervisor() string {
	if kind := r.text("sys/hypervisor/type"); kind != "" {
		return kind
	}
	flags, ok := r.cpuinfo("flags")
	if !ok {
		return unknown // only x86 tells
	}
	if !strings.Contains(" "+flags+" ", " hypervisor ") {
		return "none"
	}
	sources := r.text(clocksource + "available_clocksource")
	switch {
	case strings.Contains(sources, "kvm-clock"):
		return "kvm"
	case strings.Contains(sources, "hyperv"):
		return "hyperv"
	}
	if vendor := r.text("sys/class/dmi/id/sys_vendor"); vendor != "" {
		return strings.TrimSpace(vendor + " " + r.text("sys/class/dmi/id/product_name"))
	}
	return "of unknown kind"
}

func (r reader) mitigations() string {
	const dir = cpus + "vulnerabilities"
	entries, err := fs.ReadDir(r.root, dir)
	if err != nil {
		return unknown
	}
	var found []string
	for _, e := range entries {
		if state := r.line(path.Join(dir, e.Name())); state != "Not affected" {
			found = append(found, e.Name()+": "+strings.TrimPrefix(state, "Mitigation: "))
		}
	}
	if len(found) == 0 {
		return "none needed"
	}
	return strings.Join(found, " | ")
}

func (r reader) quota() string {
	tightest, known := cgroup.Quota(r.root)
	switch {
	case tightest > 0:
		return strconv.FormatFloat(tightest, 'g', 4, 64) + " CPUs"
	case known:
		return "none"
	}
	return unknown
}
