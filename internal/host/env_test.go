package host

import (
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/internal/evidence"
	"xidlab/internal/pin"
)

type fakeClock struct{ pin.Clock }

func (fakeClock) Name() string { return "fake" }

// machine makes a file system from pairs of name and content.
func machine(files ...string) fstest.MapFS {
	fsys := fstest.MapFS{}
	for i := 0; i < len(files); i += 2 {
		fsys[files[i]] = &fstest.MapFile{Data: []byte(files[i+1] + "\n")}
	}
	return fsys
}

func TestReadEnv(t *testing.T) {
	top := pin.Topology{CPUs: []pin.CPU{{ID: 0}, {ID: 1}, {ID: 2}}, Allowed: []int{0, 2}, SMT: "on"}
	e := readEnv(machine(
		"proc/cpuinfo", "processor\t: 0\nmodel name\t: Intel(R) Xeon(R) Platinum 8375C CPU @ 2.90GHz\nflags\t\t: fpu tsc",
		"proc/sys/kernel/osrelease", "6.1.0-test",
		"sys/devices/system/cpu/cpu0/cache/index0/level", "1",
		"sys/devices/system/cpu/cpu0/cache/index0/type", "Data",
		"sys/devices/system/cpu/cpu0/cache/index0/size", "48K",
		"sys/devices/system/cpu/cpu0/cache/index1/level", "2",
		"sys/devices/system/cpu/cpu0/cache/index1/type", "Unified",
		"sys/devices/system/cpu/cpu0/cpufreq/scaling_governor", "performance",
		"sys/devices/system/cpu/intel_pstate/no_turbo", "1",
		"sys/devices/system/cpu/vulnerabilities/meltdown", "Not affected",
		"sys/devices/system/cpu/vulnerabilities/spectre_v2", "Mitigation: Retpolines",
		"sys/devices/system/cpu/vulnerabilities/mds", "Vulnerable",
		"sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc",
		"proc/self/cgroup", "0::/a/b",
		"proc/self/mountinfo", "30 25 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw",
		"sys/fs/cgroup/a/cpu.max", "150000 100000",
		"sys/fs/cgroup/a/b/cpu.max", "max 100000",
	), top, fakeClock{})
	want := e // what the runtime says is not up for testing
	want.CPU, want.Online, want.Allowed, want.SMT, want.Nodes = "Intel(R) Xeon(R) Platinum 8375C CPU @ 2.90GHz", "0-2", "0,2", "on", 1
	want.Caches, want.Governor, want.Turbo, want.Hypervisor = "L1d 48K, L2 unknown", "performance", "off", "none"
	want.Kernel, want.Mitigations, want.Quota = "6.1.0-test", "mds: Vulnerable | spectre_v2: Retpolines", "1.5 CPUs"
	if runtime.GOOS != "linux" {
		want.Quota = evidence.Unknown
	}
	want.ClockSource, want.Clock = "tsc", "fake"
	if e != want {
		t.Errorf("got  %+v\nwant %+v", e, want)
	}
	if f := e.Fingerprint(); !strings.HasPrefix(f, "intel-xeon-platinum-8375c-2cpu-") {
		t.Errorf("fingerprint %s", f)
	}
}

func TestReadEnvHidden(t *testing.T) {
	e := readEnv(fstest.MapFS{}, pin.Topology{CPUs: []pin.CPU{{ID: 0, Core: -1, Package: -1, Node: -1}}, SMT: "unknown"}, fakeClock{})
	for name, got := range map[string]string{
		"cpu": e.CPU, "allowed": e.Allowed, "caches": e.Caches, "governor": e.Governor, "turbo": e.Turbo, "hypervisor": e.Hypervisor,
		"kernel": e.Kernel, "mitigations": e.Mitigations, "quota": e.Quota, "clock source": e.ClockSource,
	} {
		if got != "unknown" {
			t.Errorf("%s: %q is made up", name, got)
		}
	}
	if e.Nodes != pin.Unknown {
		t.Errorf("%d nodes", e.Nodes)
	}
	if f := e.Fingerprint(); !strings.HasPrefix(f, "unknown-1cpu-") {
		t.Errorf("fingerprint %s", f)
	}
}

func TestEnvDetails(t *testing.T) {
	cpuinfo := func(flags string) []string { return []string{"proc/cpuinfo", "model name : x\nflags : fpu " + flags} }
	for _, c := range []struct {
		name  string
		files []string
		get   func(sysReader) string
		want  string
	}{
		{"arm64", []string{"proc/cpuinfo", "CPU implementer\t: 0x41\nCPU part\t: 0xd40"}, sysReader.model, "implementer 0x41 part 0xd40"},
		{"kvm", append(cpuinfo("hypervisor"), "sys/devices/system/clocksource/clocksource0/available_clocksource", "tsc kvm-clock"), sysReader.hypervisor, "kvm"},
		{"named by its firmware", append(cpuinfo("hypervisor"), "sys/class/dmi/id/sys_vendor", "QEMU", "sys/class/dmi/id/product_name", "PC"), sysReader.hypervisor, "QEMU PC"},
		{"a guest of something", cpuinfo("hypervisor"), sysReader.hypervisor, "of unknown kind"},
		{"xen", []string{"sys/hypervisor/type", "xen"}, sysReader.hypervisor, "xen"},
		{"AMD's boost", []string{"sys/devices/system/cpu/cpufreq/boost", "1"}, sysReader.turbo, "on"},
		{"no flaws", []string{"sys/devices/system/cpu/vulnerabilities/mds", "Not affected"}, sysReader.mitigations, "none needed"},
	} {
		if got := c.get(sysReader{machine(c.files...)}); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestProcessorOffLinux(t *testing.T) {
	if runtime.GOOS != "darwin" && runtime.GOOS != "windows" {
		t.Skip("only macOS and Windows name the processor outside /proc")
	}
	e, old := ReadEnv(pin.Topology{}, fakeClock{}), readEnv(machine(), pin.Topology{}, fakeClock{})
	if e.CPU == evidence.Unknown || e.Fingerprint() != old.Fingerprint() {
		t.Errorf("got %+v\nwant a processor, and otherwise %+v", e, old)
	}
}
