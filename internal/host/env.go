package host

import (
	"cmp"
	"embed"
	"io/fs"
	"os"
	"path"
	"runtime"
	"strconv"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/pin"
)

// ReadEnv describes this machine. It never fails; values that it cannot determine are marked as
// unknown (see [evidence.Env]). Its GOMAXPROCS is the number of allowed CPUs, however many a command uses,
// so all commands give one machine the same fingerprint.
func ReadEnv(top pin.Topology, clock pin.Clock) evidence.Env {
	if runtime.GOOS == "linux" || runtime.GOOS == "android" {
		return readEnv(os.DirFS("/"), top, clock)
	}
	var empty embed.FS // /proc and /sys describe the machine only on Linux
	e := readEnv(empty, top, clock)
	e.CPU = cmp.Or(strings.TrimSpace(processorName()), evidence.Unknown)
	return e
}

func readEnv(root fs.FS, top pin.Topology, clock pin.Clock) evidence.Env {
	online := make([]int, len(top.CPUs))
	for i, c := range top.CPUs {
		online[i] = c.ID
	}
	allowed := evidence.Unknown
	if top.Allowed != nil {
		allowed = format.CPUList(top.Allowed)
	}
	r := sysReader{root}
	return evidence.Env{
		OS:          runtime.GOOS,
		Arch:        runtime.GOARCH,
		CPU:         r.model(),
		Online:      format.CPUList(online),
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
		GOMAXPROCS:  len(top.Order()),
		ClockSource: r.line(clocksource + "current_clocksource"),
		Clock:       clock.Name(),
	}
}

// A sysReader reads what the kernel says under /proc and /sys.
type sysReader struct{ root fs.FS }

const (
	sysCPUs     = "sys/devices/system/cpu/"
	clocksource = "sys/devices/system/clocksource/clocksource0/"
)

// text returns the content of a file, or "".
func (r sysReader) text(name string) string {
	b, err := fs.ReadFile(r.root, name)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

// line returns the content of a one-line file, or "unknown".
func (r sysReader) line(name string) string {
	return cmp.Or(r.text(name), evidence.Unknown)
}

// cpuinfo returns the first value of a key in /proc/cpuinfo.
func (r sysReader) cpuinfo(key string) (value string, ok bool) {
	for line := range strings.Lines(r.text("proc/cpuinfo")) {
		k, v, _ := strings.Cut(line, ":")
		if strings.TrimSpace(k) == key {
			return strings.TrimSpace(v), true
		}
	}
	return "", false
}

func (r sysReader) model() string {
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
	return evidence.Unknown
}

func (r sysReader) caches() string {
	var found []string
	for i := 0; ; i++ {
		dir := sysCPUs + "cpu0/cache/index" + strconv.Itoa(i) + "/"
		level, size := r.text(dir+"level"), r.text(dir+"size")
		if level == "" {
			break
		}
		suffix := map[string]string{"Data": "d", "Instruction": "i"}[r.text(dir+"type")]
		found = append(found, "L"+level+suffix+" "+cmp.Or(size, evidence.Unknown))
	}
	return cmp.Or(strings.Join(found, ", "), evidence.Unknown)
}

func (r sysReader) turbo() string {
	for _, c := range []struct{ file, on, off string }{
		{sysCPUs + "intel_pstate/no_turbo", "0", "1"},
		{sysCPUs + "cpufreq/boost", "1", "0"},
	} {
		switch r.text(c.file) {
		case c.on:
			return "on"
		case c.off:
			return "off"
		}
	}
	return evidence.Unknown
}

func (r sysReader) hypervisor() string {
	if kind := r.text("sys/hypervisor/type"); kind != "" {
		return kind
	}
	flags, ok := r.cpuinfo("flags")
	if !ok {
		return evidence.Unknown // only x86 tells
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

func (r sysReader) mitigations() string {
	const dir = sysCPUs + "vulnerabilities"
	entries, err := fs.ReadDir(r.root, dir)
	if err != nil {
		return evidence.Unknown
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

func (r sysReader) quota() string {
	tightest, known := cgroupQuota(r.root)
	switch {
	case tightest > 0:
		return strconv.FormatFloat(tightest, 'g', 4, 64) + " CPUs"
	case known:
		return "none"
	}
	return evidence.Unknown
}
