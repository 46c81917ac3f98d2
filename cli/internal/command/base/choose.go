package base

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/workloads"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/harness/workload"
	"xidlab/internal/pin"
)

// ChosenLoads returns the workloads of a command's flags -workload, -trace and -pace.
func ChosenLoads(by workloads.Command, names, file, paceText string) (loads []workload.Load, err error) {
	pace, err := parsePace(paceText)
	if err != nil {
		return nil, err
	}
	var entries []workloads.Entry
	if names != "" || file == "" {
		if entries, err = workloads.Choose(by, flagset.Split(names)); err != nil {
			return nil, err
		}
	}
	for _, e := range entries {
		if e.Name == workloads.BuiltinTrace {
			t, err := trace.Pgbench()
			if err == nil {
				e.Load, err = replay.NewLoad(e.Name, t, pace)
			}
			if err != nil {
				return nil, err
			}
		}
		loads = append(loads, e.Load)
	}
	if file != "" {
		t, err := trace.ReadFile(file)
		if err != nil {
			return nil, err
		}
		l, err := replay.NewLoad(TraceName(file), t, pace)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		loads = append(loads, l)
	}
	if pace > 0 && !slices.ContainsFunc(loads, func(l workload.Load) bool { _, replays := l.(*replay.Load); return replays }) {
		return nil, fmt.Errorf("-pace %s: no trace is replayed; add -trace FILE, or -workload %s", paceText, workloads.BuiltinTrace)
	}
	return loads, nil
}

// TraceName names a workload after the file of its trace, as the name of a
// benchmark may be, and so that it hides no other.
func TraceName(file string) string {
	base := filepath.Base(file)
	name := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_' || r == '.' {
			return r
		}
		return '-'
	}, strings.TrimSuffix(base, filepath.Ext(base)))
	known, _ := workload.Find(name)
	if known != nil || name == workloads.BuiltinTrace || !strings.ContainsFunc(name, unicode.IsLetter) {
		name = "trace-" + name
	}
	return name
}

// PaceMax is the pace of as fast as possible.
const PaceMax = "max"

// parsePace reads "max" as 0, "1x" and "1" as 1.
func parsePace(s string) (float64, error) {
	if s == PaceMax {
		return 0, nil
	}
	pace, err := strconv.ParseFloat(strings.TrimSuffix(s, "x"), 64)
	if err != nil || !(pace > 0) || math.IsInf(pace, 0) {
		return 0, fmt.Errorf("-pace %q: want max, or a multiple of the recorded pace such as 1x", s)
	}
	return pace, nil
}

// ChosenCPUs returns the CPUs of the list, or all, best first.
func ChosenCPUs(list string, top pin.Topology) ([]int, error) {
	order := top.Order()
	if list == "" {
		return order, nil
	}
	ids, err := pin.ParseCPUList(list)
	if err != nil {
		return nil, fmt.Errorf("-cpus: %w", err)
	}
	if len(ids) == 0 {
		return nil, fmt.Errorf("-cpus %q names no CPU: write it like 0-3,8", list)
	}
	for _, id := range ids {
		if !slices.Contains(order, id) {
			return nil, fmt.Errorf("-cpus %s: CPU %d does not exist or is not allowed to this process, which may use %s", list, id, pin.FormatCPUList(slices.Sorted(slices.Values(order))))
		}
	}
	return slices.DeleteFunc(order, func(id int) bool { return !slices.Contains(ids, id) }), nil
}

// ChosenThreads returns the numbers of the list, ascending; by default 1 to n,
// only the powers of two of which, and n, if n is large.
func ChosenThreads(list string, n int) (threads []int, err error) {
	for _, s := range flagset.Split(list) {
		t, err := strconv.Atoi(s)
		if err != nil || t < 1 || t > 4096 {
			return nil, fmt.Errorf("-threads %s: %q is not a number of threads from 1 to 4096", list, s)
		}
		threads = append(threads, t)
	}
	if list == "" {
		for t := 1; t < n; t++ {
			if n <= 4 || t&(t-1) == 0 {
				threads = append(threads, t)
			}
		}
		threads = append(threads, n)
	}
	slices.Sort(threads)
	return slices.Compact(threads), nil
}

// Choose returns the elements named in a comma-separated list, in the order of all.
// An empty list selects everything.
func Choose[T any](kind, list string, all []T, name func(T) string) (chosen []T, err error) {
	var known []string
	for _, x := range all {
		known = append(known, name(x))
		if list == "" || slices.Contains(flagset.Split(list), name(x)) {
			chosen = append(chosen, x)
		}
	}
	for _, n := range flagset.Split(list) {
		if err := workload.CheckName(kind, n, known); err != nil {
			return nil, err
		}
	}
	return chosen, nil
}
