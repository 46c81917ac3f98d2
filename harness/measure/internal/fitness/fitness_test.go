package fitness

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/internal/evidence"
	"xidlab/internal/pin"
)

// fit returns a bare machine of two cores that is fit for measuring, and its files.
func fit() (Machine, fstest.MapFS) {
	files := fstest.MapFS{}
	for name, content := range map[string]string{
		"proc/stat":                             "cpu  9 0 0 9 0 0 0 0 0 0\ncpu0 1000 0 100 5000 10 5 5 0 0 0\ncpu1 1000 0 100 5000 10 5 5 0 0 0\nintr 1\nctxt 5\n",
		"after":                                 "cpu  9 0 0 9 0 0 0 0 0 0\ncpu0 1001 0 100 5098 11 5 5 0 0 0\ncpu1 1000 0 101 5099 10 5 5 0 0 0\nintr 2\n",
		"proc/self/schedstat":                   "1 2 3",
		"proc/pressure/cpu":                     "some avg10=9.00 avg60=0.50 avg300=9.00 total=1\nfull avg10=0.00 avg60=90.00 avg300=0.00 total=0",
		"proc/loadavg":                          "0.07 0.61 1.60 3/97 27387",
		"proc/sys/kernel/perf_event_paranoid":   "2",
		"sys/bus/event_source/devices/cpu/type": "4",
		"sys/devices/system/cpu/cpu0/cpufreq/scaling_governor": "performance",
		"sys/devices/system/cpu/cpu1/cpufreq/scaling_governor": "performance",
		"sys/devices/system/cpu/cpu7/cpufreq/scaling_governor": "powersave", // not ours
	} {
		files[name] = &fstest.MapFile{Data: []byte(content + "\n")}
	}
	m := Machine{
		Root:     files,
		Env:      evidence.Env{Turbo: "off", Hypervisor: "none", Quota: "none", Nodes: 1, Clock: "tsc"},
		Topology: pin.Topology{CPUs: []pin.CPU{{ID: 0, Core: 0}, {ID: 1, Core: 1}, {ID: 7, Core: 3}}, Allowed: []int{0, 1}, SMT: "off"},
	}
	m.Pause = func() { files["proc/stat"] = files["after"] }
	return m, files
}

// get returns the finding about a subject.
func get(t *testing.T, list []Finding, subject string) Finding {
	t.Helper()
	for _, f := range list {
		if f.Subject == subject {
			return f
		}
	}
	t.Fatalf("nothing about %s in %+v", subject, list)
	return Finding{}
}

func TestFit(t *testing.T) {
	m, _ := fit()
	list := Check(m)
	for _, f := range list {
		if f.Level != Good || f.Do != "" || f.What == "" {
			t.Errorf("%+v: want good, and nothing to do", f)
		}
	}
	if f := get(t, list, "load"); f.What != "other processes used 0.02 of the 2 CPUs during a second" {
		t.Errorf("two ticks of the second were used: %q", f.What)
	}
}

func TestUnfit(t *testing.T) {
	set := func(name, content string) func(*Machine, fstest.MapFS) {
		return func(_ *Machine, files fstest.MapFS) { files[name] = &fstest.MapFile{Data: []byte(content)} }
	}
	guest := func(m *Machine, _ fstest.MapFS) { m.Env.Hypervisor = "kvm" }
	remove := func(name string) func(*Machine, fstest.MapFS) {
		return func(_ *Machine, files fstest.MapFS) { delete(files, name) }
	}
	both := func(fs ...func(*Machine, fstest.MapFS)) func(*Machine, fstest.MapFS) {
		return func(m *Machine, files fstest.MapFS) {
			for _, f := range fs {
				f(m, files)
			}
		}
	}
	for _, c := range []struct {
		name     string
		spoil    func(*Machine, fstest.MapFS)
		subject  string
		level    Level
		what, do string
	}{
		{"one CPU", func(m *Machine, _ fstest.MapFS) { m.Topology.Allowed = []int{1} }, "CPUs", Wrong, "only one", "taskset"},
		{"no permission to pin", func(m *Machine, _ fstest.MapFS) { m.PinErr = errors.New("pin to CPU 0: no") }, "pinning", Wrong, "pin to CPU 0: no", "seccomp"},
		{"a tight quota", func(m *Machine, _ fstest.MapFS) { m.Env.Quota = "1.5 CPUs" }, "CPU quota", Wrong, "limits this process to 1.5 of 2 CPUs", "cpu.max"},
		{"a wide quota", func(m *Machine, _ fstest.MapFS) { m.Env.Quota = "2 CPUs" }, "CPU quota", Good, "", ""},
		{"a hidden quota", func(m *Machine, _ fstest.MapFS) { m.Env.Quota = "unknown" }, "CPU quota", Unknown, "", "ask"},
		{"powersave on one", set("sys/devices/system/cpu/cpu1/cpufreq/scaling_governor", "powersave"), "governor", Wrong, "powersave on CPU 1", "cpupower"},
		{"a hidden governor", both(remove("sys/devices/system/cpu/cpu1/cpufreq/scaling_governor"), guest), "governor", Unknown, "as usual in a virtual machine", "ratios"},
		{"turbo", func(m *Machine, _ fstest.MapFS) { m.Env.Turbo = "on" }, "turbo", Wrong, "bad scaling", "no_turbo"},
		{"hidden turbo", func(m *Machine, _ fstest.MapFS) { m.Env.Turbo = "unknown" }, "turbo", Unknown, "", "×ref"},
		{"siblings", func(m *Machine, _ fstest.MapFS) { m.Topology.Allowed, m.Topology.CPUs[1].Core = nil, 0 }, "SMT", Wrong, "3 CPUs share 2 cores", "-cpus 0,7,"},
		{"hidden cores", func(m *Machine, _ fstest.MapFS) { m.Topology.CPUs[1].Core = pin.Unknown }, "SMT", Unknown, "", "ping-pong"},
		{"cores of a guest", guest, "SMT", Unknown, "two may share a core on the host", "dedicated"},
		{"hidden nodes", func(m *Machine, _ fstest.MapFS) { m.Env.Nodes = pin.Unknown }, "NUMA", Unknown, "", "ping-pong"},
		{"two nodes", func(m *Machine, _ fstest.MapFS) { m.Env.Nodes = 2 }, "NUMA", Good, "2 nodes", ""},
		{"no TSC", func(m *Machine, _ fstest.MapFS) { m.Env.Clock = "monotonic" }, "clock", Wrong, "monotonic", "dmesg"},
		{"load", set("after", "cpu0 1030 0 100 5070 10 5 5 0 0 0\ncpu1 1000 0 100 5100 10 5 5 0 0 0"), "load", Wrong, "other processes used 0.30 of the 2 CPUs during a second, up to 30 % of one", "top"},
		{"load of the last minute", set("proc/pressure/cpu", "some avg10=0.00 avg60=12.30 avg300=0 total=1"), "load", Wrong, "waited for a CPU 12 % of the time (load average 0.07)", "top"},
		{"waiting for a disk is idle", set("after", "cpu0 1000 0 100 5000 110 5 5 0 0 0\ncpu1 1000 0 100 5100 10 5 5 0 0 0"), "load", Good, "other processes used 0.00", ""},
		{"hidden load", remove("proc/stat"), "load", Unknown, "", "top"},
		{"load in another form", set("after", "cpu0 1 2\ncpu1 x\ncpux"), "load", Unknown, "", "top"},
		{"steal", set("after", "cpu0 1000 0 100 5090 10 5 5 10 0 0\ncpu1 1000 0 100 5100 10 5 5 0 0 0"), "steal", Wrong, "took up to 10 % of a CPU", "dedicated"},
		{"never any steal, in a guest", guest, "steal", Unknown, "no steal time was ever reported", "empty loop"},
		{"some steal, long ago", both(guest, set("proc/stat", "cpu0 1000 0 100 5000 10 5 5 3 0 0"), set("after", "cpu0 1000 0 100 5100 10 5 5 3 0 0")), "steal", Good, "at most 0 %", ""},
		{"no accounting", both(remove("proc/self/schedstat"), remove("proc/pressure/cpu")), "accounting", Unknown, "run delay (CONFIG_SCHED_INFO), pressure (CONFIG_PSI, psi=1)", "repeat"},
		{"no PMU", remove("sys/bus/event_source/devices/cpu/type"), "PMU", Unknown, "no hardware counters", "-explain"},
		{"no permission for the PMU", set("proc/sys/kernel/perf_event_paranoid", "3"), "PMU", Unknown, "perf_event_paranoid is 3", "sysctl"},
		{"a PMU by another name", both(remove("sys/bus/event_source/devices/cpu/type"), set("sys/bus/event_source/devices/armv8_pmuv3_0/type", "8")), "PMU", Good, "", ""},
	} {
		m, files := fit()
		c.spoil(&m, files)
		list := Check(m)
		f := get(t, list, c.subject)
		if f.Level != c.level || !strings.Contains(f.What, c.what) || !strings.Contains(f.Do, c.do) || (f.Level == Good) != (f.Do == "") {
			t.Errorf("%s: %+v, want %s with %q and %q", c.name, f, c.level, c.what, c.do)
		}
		if first := list[0].Level; c.level != Good && first == Good {
			t.Errorf("%s: the good is first: %+v", c.name, list)
		}
	}
}

func TestNothingIsKnown(t *testing.T) {
	m := Machine{
		Root: fstest.MapFS{}, Env: evidence.Env{Turbo: "unknown", Hypervisor: "unknown", Quota: "unknown", Nodes: pin.Unknown, Clock: "tsc"},
		Topology: pin.Topology{CPUs: []pin.CPU{{ID: 0, Core: -1, Package: -1, Node: -1}, {ID: 1, Core: -1, Package: -1, Node: -1}}, SMT: "unknown"},
		Pause:    func() {},
	}
	list := Check(m)
	if n := list.Count(Wrong); n != 0 || list.Err() != nil {
		t.Errorf("%d things are wrong, of which nothing is known: %+v", n, list)
	}
	if n := list.Count(Unknown); n != 9 {
		t.Errorf("%d things are unknown, want all but CPUs, pinning and the clock: %+v", n, list)
	}
	var out bytes.Buffer
	if err := list.Write(&out); err != nil || !strings.HasSuffix(out.String(), "\n0 wrong, 9 unknown, 3 good\n") || strings.Count(out.String(), "→") != 9 {
		t.Errorf("%v\n%s", err, out.String())
	}
}
