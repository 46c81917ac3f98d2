package pin

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/affinity"
	"xidlab/internal/format"
)

// A CPU is one logical processor, by the kernel's numbering. Core, Package and
// Node are Unknown where the system does not reveal them.
type CPU struct {
	ID      int // the CPU's number, as in taskset and /proc/cpuinfo
	Core    int // physical core, unique within its package
	Package int // socket
	Node    int // NUMA node
}

// A Topology describes the CPUs of this machine.
type Topology struct {
	CPUs    []CPU  // the online CPUs, in ascending order of ID
	Allowed []int  // IDs that this process may run on, ascending; nil if unknown
	SMT     string // "on", "off" or "unknown"

	// CoreTypes has the IDs for each type of core of a hybrid processor, the fastest type first.
	// It is nil if the cores are alike, or if the system does not tell.
	CoreTypes [][]int
}

// ReadTopology reads the topology from sysfs, and never fails. Without sysfs, the result lists the
// allowed CPUs or else as many as the Go runtime reports, and everything else is unknown.
func ReadTopology() Topology {
	allowed, err := affinity.Allowed()
	if err != nil {
		allowed = nil
	}
	return readTopology(os.DirFS("/sys"), allowed)
}

func readTopology(sys fs.FS, allowed []int) Topology {
	t := Topology{Allowed: allowed, SMT: readSMT(sys)}
	ids, err := format.ParseCPUList(readLine(sys, "devices/system/cpu/online"))
	if err != nil || len(ids) == 0 {
		ids = allowed
	}
	if len(ids) == 0 {
		for id := range runtime.NumCPU() {
			ids = append(ids, id)
		}
	}
	t.CoreTypes = readCoreTypes(sys, ids)
	nodes := readNodes(sys)
	for _, id := range ids {
		dir := path.Join("devices/system/cpu", "cpu"+strconv.Itoa(id), "topology")
		cpu := CPU{ID: id, Core: readInt(sys, path.Join(dir, "core_id")), Package: readInt(sys, path.Join(dir, "physical_package_id")), Node: Unknown}
		if node, ok := nodes[id]; ok {
			cpu.Node = node
		}
		t.CPUs = append(t.CPUs, cpu)
	}
	correctCores(sys, t.CPUs)
	return t
}

// correctCores numbers each core by its lowest CPU, unless core_id already agrees with the kernel's lists of SMT
// siblings. On arm64, core_id can restart in each cluster of a package.
func correctCores(sys fs.FS, cpus []CPU) {
	lowest, agree := make([]int, len(cpus)), true
	for i, c := range cpus {
		list := readLine(sys, fmt.Sprintf("devices/system/cpu/cpu%d/topology/thread_siblings_list", c.ID))
		siblings, _ := format.ParseCPUList(list)
		if len(siblings) == 0 {
			return // without every list, only core_id is left
		}
		lowest[i], agree = siblings[0], agree && c.Core != Unknown
		for j, other := range cpus[:i] {
			agree = agree && (c.Package == other.Package && c.Core == other.Core) == (lowest[i] == lowest[j])
		}
	}
	if !agree {
		for i := range cpus {
			cpus[i].Core = lowest[i]
		}
	}
}

// Nodes returns the number of NUMA nodes with online CPUs, or Unknown.
func (t Topology) Nodes() int {
	seen := map[int]bool{}
	for _, c := range t.CPUs {
		if c.Node == Unknown {
			return Unknown
		}
		seen[c.Node] = true
	}
	return len(seen)
}

// Order returns the online, allowed CPUs in the order in which workers should use them. One CPU of
// every core comes before any SMT sibling, and each of these two groups is ordered by type of core, NUMA
// node and package. A CPU whose core is unknown counts as a separate core.
func (t Topology) Order() []int {
	type place struct{ pkg, core int }
	type ranked struct {
		CPU
		sibling int // how many CPUs of the same core come before this one
	}
	siblings := map[place]int{}
	var order []ranked
	for _, c := range t.CPUs {
		if t.Allowed != nil && !slices.Contains(t.Allowed, c.ID) {
			continue
		}
		r := ranked{CPU: c}
		if c.Core != Unknown {
			at := place{c.Package, c.Core}
			r.sibling = siblings[at]
			siblings[at]++
		}
		order = append(order, r)
	}
	slices.SortStableFunc(order, func(a, b ranked) int {
		return cmp.Or(
			cmp.Compare(a.sibling, b.sibling),
			cmp.Compare(t.coreType(a.ID), t.coreType(b.ID)),
			cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Package, b.Package),
			cmp.Compare(a.ID, b.ID),
		)
	})
	ids := make([]int, len(order))
	for i, r := range order {
		ids[i] = r.ID
	}
	return ids
}

func readSMT(sys fs.FS) string {
	switch readLine(sys, "devices/system/cpu/smt/active") {
	case "1":
		return "on"
	case "0":
		return "off"
	}
	return "unknown"
}

// readNodes maps CPUs to NUMA nodes.
func readNodes(sys fs.FS) map[int]int {
	nodes := map[int]int{}
	entries, err := fs.ReadDir(sys, "devices/system/node")
	if err != nil {
		return nodes
	}
	for _, e := range entries {
		number, ok := strings.CutPrefix(e.Name(), "node")
		node, err := strconv.Atoi(number)
		if !ok || err != nil {
			continue
		}
		ids, err := format.ParseCPUList(readLine(sys, path.Join("devices/system/node", e.Name(), "cpulist")))
		if err != nil {
			continue
		}
		for _, id := range ids {
			nodes[id] = node
		}
	}
	return nodes
}

// readLine returns the content of a one-line file, or "".
func readLine(sys fs.FS, name string) string {
	b, err := fs.ReadFile(sys, name)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

// readInt returns the number in a one-line file. The kernel writes -1 for what
// it does not know, which is Unknown too.
func readInt(sys fs.FS, name string) int {
	n, err := strconv.Atoi(readLine(sys, name))
	if err != nil || n < 0 {
		return Unknown
	}
	return n
}
