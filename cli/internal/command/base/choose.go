package base

import (
	"fmt"
	"slices"
	"strconv"

	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/pin"
)

// ChosenCPUs returns the CPUs of the list, or all, best first.
func ChosenCPUs(list string, top pin.Topology) ([]int, error) {
	order := top.Order()
	if list == "" {
		return order, nil
	}
	ids, err := format.ParseCPUList(list)
	if err != nil {
		return nil, fmt.Errorf("-cpus: %w", err)
	}
	if len(ids) == 0 {
		return nil, fmt.Errorf("-cpus %q names no CPU: write it like 0-3,8", list)
	}
	for _, id := range ids {
		if !slices.Contains(order, id) {
			return nil, fmt.Errorf("-cpus %s: CPU %d does not exist or is not allowed to this process, which may use %s", list, id, format.CPUList(slices.Sorted(slices.Values(order))))
		}
	}
	return slices.DeleteFunc(order, func(id int) bool { return !slices.Contains(ids, id) }), nil
}

// ChosenThreads returns the numbers of the list, ascending, or the defaults for n CPUs.
func ChosenThreads(list string, n int) (threads []int, err error) {
	for _, s := range flagset.Split(list) {
		t, err := strconv.Atoi(s)
		if err != nil || t < 1 || t > 4096 {
			return nil, fmt.Errorf("-threads %s: %q is not a number of threads from 1 to 4096", list, s)
		}
		threads = append(threads, t)
	}
	if list == "" {
		return host.Threads(n), nil
	}
	slices.Sort(threads)
	return slices.Compact(threads), nil
}
