package costs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
)

// A bound is a performance target: the most that an operation should cost, as a sum of multiples of
// other measurements in the same run. Each field is the factor for one measurement. The zero bound is
// no target.
type bound struct {
	F1    float64 // an uncontended fetch-add with one thread
	L     float64 // a cache-line transfer between two CPUs, which is half of a round trip
	Alone float64 // the same operation with one thread
	Idle  float64 // the same operation and thread count with no other transaction open
	C     float64 // an interface call that loads and tests a word
	R     float64 // a load and a comparison
}

// String returns a formula such as "8 F1 + 0.5 L", or "" for the zero bound.
func (b bound) String() string {
	var terms []string
	for _, t := range []struct {
		times float64
		of    string
	}{{b.F1, "F1"}, {b.C, "C"}, {b.R, "R"}, {b.L, "L"}, {b.Alone, "x 1 thread"}, {b.Idle, "x 0 active"}} {
		if t.times > 0 {
			terms = append(terms, strconv.FormatFloat(t.times, 'g', -1, 64)+" "+t.of)
		}
	}
	return strings.Join(terms, " + ")
}

// An aim is a line of the table of costs.
type aim struct {
	variant string
	label   string
	load    string // see workload.Find
	idle    string // the load that bound.Idle speaks of
	first   bool   // the figure is the first worker's, as the others do something else
	bounds  [2]bound
}

// The variants that the aims are of. The second has blocks of one xid, ordered
// in real time; the third uses its memory again, and has an aim for that alone.
const (
	blocks   = "epoch"
	ordered  = "epoch-ordered"
	recycled = "epoch-recycle"
)

// threads are those of a line, in the order of aim.bounds.
var threads = [2]int{1, 2}

// serializable is the label of the line about serializable transactions. What these
// allocate is no part of the lines about memory: what overlaps with a thread that is
// put off its CPU is remembered, whatever that takes.
const serializable = "serializable, 4 reads, 2 writes"

// unchanged is a bound for what must not become slower with a second thread; the
// rest is left to noise.
var unchanged = bound{Alone: 1.25}

// aims is the table of results/listings/costs.md. The package comment derives it.
func aims() []aim {
	lines := []aim{
		{variant: blocks, label: "Begin, Commit", load: "txn", bounds: [2]bound{{F1: 2, C: 6}, unchanged}},
	}
	lines = append(lines, beside(blocks, bound{F1: 3, C: 11}, bound{F1: 3, C: 11, L: 0.5})...)
	lines = append(lines, beside(ordered, bound{F1: 4, C: 11}, bound{F1: 4, C: 11, L: 1.5})...)
	for _, l := range []aim{
		{label: "fresh Snapshot(None), 0 active", load: "fresh-snapshot/active=0", bounds: [2]bound{{C: 4}, {Alone: 1.2}}},
		{label: "fresh Snapshot(None), 4096 active", load: "fresh-snapshot/active=4096", bounds: [2]bound{{C: 4}, {Alone: 1.2}}},
		{label: "Includes, on the log, 4096 xids", load: "includes-log", bounds: [2]bound{{C: 3}, unchanged}},
		{label: "Includes, in progress, again", load: "includes-active", bounds: [2]bound{{C: 3}, unchanged}},
		{label: "Includes, below all unfinished", load: "includes-old", bounds: [2]bound{{R: 2}, unchanged}},
		{label: "Status, decided", load: "status", bounds: [2]bound{{C: 2}, unchanged}},
		{label: "AllocateCommitted, write-only", load: "autocommit", bounds: [2]bound{{F1: 1, C: 4}, unchanged}},
		{label: "Begin, Rollback, pruned every 1024", load: "rollback", bounds: [2]bound{{F1: 2, C: 8}, {Alone: 1.5}}},
		{label: "writer beside a reader", load: "writer-reader", first: true, bounds: [2]bound{{}, {Alone: 2.5}}},
		{label: "reader beside a writer", load: "reader-writer", first: true, bounds: [2]bound{{}, {Alone: 2.5}}},
		{label: "OldestActive, 4096 active", load: "oldest-active", bounds: [2]bound{{C: 3}, {C: 3}}},
		{label: "Retain, Release", load: "guard", bounds: [2]bound{{F1: 3, C: 8}, unchanged}},
		{label: serializable, load: "serializable", bounds: [2]bound{{F1: 52, C: 107}, {F1: 52, C: 107, L: 8}}},
	} {
		l.variant = blocks
		lines = append(lines, l)
	}
	for _, l := range lines {
		switch l.load {
		case "txn", "txn-snapshot/active=0", "autocommit", "rollback", "guard": // the rest draws no xids, or the same
			if l.variant == blocks {
				lines = append(lines, aim{variant: recycled, label: l.label, load: l.load})
			}
		}
	}
	return lines
}

// beside returns the lines of a transaction beside others that are open.
func beside(variant string, one, two bound) (lines []aim) {
	const idle = "txn-snapshot/active=0"
	for _, active := range []int{0, 16, 256, 4096} {
		l := aim{
			variant: variant, idle: idle,
			label:  fmt.Sprintf("Begin, Snapshot, Commit, %d active", active),
			load:   fmt.Sprintf("txn-snapshot/active=%d", active),
			bounds: [2]bound{{Idle: 1.25}, {Idle: 1.25}},
		}
		if active == 0 {
			l.bounds = [2]bound{one, two}
		}
		lines = append(lines, l)
	}
	return lines
}

// aimsOf returns the lines of a variant. One that there are no aims for has the
// lines of the first, without bounds.
func aimsOf(variant string) (lines []aim) {
	as := variant
	if !slices.Contains(Variants(), variant) {
		as = blocks
	}
	for _, l := range aims() {
		if l.variant != as {
			continue
		}
		if as != variant {
			l.variant, l.bounds = variant, [2]bound{}
		}
		lines = append(lines, l)
	}
	return lines
}

// Variants returns the names of the variants that have performance targets.
func Variants() []string { return []string{blocks, ordered, recycled} }

// Workloads names the workloads that the cost table needs.
func Workloads() []string { return format.Distinct(aims(), func(l aim) string { return l.load }) }

// Threads returns the thread counts of the cost table that can be measured on the given number of
// CPUs. It returns at least one.
func Threads(cpus int) []int {
	return slices.DeleteFunc(slices.Clone(threads[:]), func(n int) bool { return n > max(cpus, 1) })
}

// Wanted reports whether the cost table needs the benchmark case. It is meant for Config.Wanted of
// package measure.
func Wanted(variant, load string, _ int) bool {
	return slices.ContainsFunc(aimsOf(variant), func(l aim) bool { return l.load == load })
}
