package pin

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"

	"xidlab/internal/format"
)

// alikePercent is the least speed of a core, relative to the next faster one of its type. Some ordinary processors
// report another frequency for each core, over a wide range but in small steps.
const alikePercent = 85

// readCoreTypes returns [Topology.CoreTypes] for the online CPUs. Linux lists Intel's types by their performance
// counters. Arm's types differ in their capacity, and AMD's in their highest frequency.
func readCoreTypes(sys fs.FS, online []int) (types [][]int) {
	for _, unit := range []string{"cpu_core", "cpu_atom", "cpu_lowpower"} {
		ids, _ := format.ParseCPUList(readLine(sys, "devices/"+unit+"/cpus")) // an unreadable list has no CPUs
		if ids = slices.DeleteFunc(ids, func(id int) bool { return !slices.Contains(online, id) }); len(ids) > 0 {
			types = append(types, ids)
		}
	}
	if len(types) > 1 && len(slices.Concat(types...)) == len(online) {
		return types
	}
	for _, file := range []string{"cpu_capacity", "cpufreq/cpuinfo_max_freq"} {
		if types = groupBySpeed(sys, online, file); len(types) > 1 {
			return types
		}
	}
	return nil
}

// groupBySpeed groups the CPUs by the number in a file of each. It returns nil unless all have one.
func groupBySpeed(sys fs.FS, ids []int, file string) (types [][]int) {
	speed := map[int]int{}
	for _, id := range ids {
		if speed[id] = readInt(sys, fmt.Sprintf("devices/system/cpu/cpu%d/%s", id, file)); speed[id] <= 0 {
			return nil
		}
	}
	ids = slices.SortedFunc(slices.Values(ids), func(a, b int) int { return cmp.Compare(speed[b], speed[a]) })
	for len(ids) > 0 {
		n := 1
		for n < len(ids) && speed[ids[n]]*100 >= speed[ids[n-1]]*alikePercent {
			n++
		}
		types, ids = append(types, slices.Sorted(slices.Values(ids[:n]))), ids[n:]
	}
	return types
}

// coreType returns the index of a CPU's type in CoreTypes, or Unknown.
func (t Topology) coreType(id int) int {
	return slices.IndexFunc(t.CoreTypes, func(ids []int) bool { return slices.Contains(ids, id) })
}
