package pin

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestCoreTypes(t *testing.T) {
	const capacity, frequency, alike = "cpu_capacity", "cpufreq/cpuinfo_max_freq", "[] [0 1 2 3]"
	for _, c := range []struct {
		name, core, atom, file string
		speeds                 []int
		want                   string // the types and the order
	}{
		{name: "Intel", core: "2-3", atom: "0-1,9", want: "[[2 3] [0 1]] [2 0 1 3]"},
		{name: "Intel with the slow cores offline", core: "0-3", atom: "4-7", want: alike},
		{name: "Intel with an unlisted CPU", core: "2-3", atom: "0", want: alike},
		{name: "Arm", file: capacity, speeds: []int{300, 790, 1024, 1024}, want: "[[2 3] [1] [0]] [2 1 0 3]"},
		{name: "AMD", file: frequency, speeds: []int{3.3e6, 5e6, 5.1e6, 5.1e6}, want: "[[1 2 3] [0]] [1 2 0 3]"},
		{name: "favoured cores", file: frequency, speeds: []int{4.7e6, 5.3e6, 5.9e6, 5.9e6}, want: alike},
		{name: "a missing file", file: capacity, speeds: []int{300, 1024, 1024}, want: alike},
	} {
		sys := sysfs("1", "0-3", map[int]map[int]int{0: {0: 0, 1: 1, 2: 2, 3: 2}}).(fstest.MapFS)
		sys["devices/cpu_core/cpus"] = &fstest.MapFile{Data: []byte(c.core)}
		sys["devices/cpu_atom/cpus"] = &fstest.MapFile{Data: []byte(c.atom)}
		for id, speed := range c.speeds {
			sys[fmt.Sprintf("devices/system/cpu/cpu%d/%s", id, c.file)] = &fstest.MapFile{Data: fmt.Appendln(nil, speed)}
		}
		if top := readTopology(sys, nil); fmt.Sprint(top.CoreTypes, top.Order()) != c.want {
			t.Errorf("%s: types %v in the order %v, want %s", c.name, top.CoreTypes, top.Order(), c.want)
		}
	}
}
