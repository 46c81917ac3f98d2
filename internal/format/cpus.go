package format

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ParseCPUList reads a list of CPUs such as "0-3,8", in the kernel's notation.
// The empty string is the empty list. The result is ascending, without repeats.
func ParseCPUList(list string) ([]int, error) {
	const most = 1 << 16 // no kernel numbers CPUs beyond; bounds what "0-999999999" costs
	var ids []int
	for part := range strings.SplitSeq(strings.TrimSpace(list), ",") {
		if part == "" && len(strings.TrimSpace(list)) == 0 {
			break
		}
		first, last, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			last = first
		}
		lo, err1 := strconv.ParseUint(first, 10, 32)
		hi, err2 := strconv.ParseUint(last, 10, 32)
		if err1 != nil || err2 != nil || lo > hi || hi >= most {
			return nil, fmt.Errorf("CPU list %q: %q is not a CPU or a range; write it like 0-3,8", list, part)
		}
		for id := lo; id <= hi; id++ {
			ids = append(ids, int(id))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// CPUList is the inverse of [ParseCPUList]: "0-3,8".
func CPUList(ids []int) string {
	var b strings.Builder
	for i := 0; i < len(ids); {
		j := i
		for j+1 < len(ids) && ids[j+1] == ids[j]+1 {
			j++
		}
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(strconv.Itoa(ids[i]))
		if j > i {
			b.WriteString("-" + strconv.Itoa(ids[j]))
		}
		i = j + 1
	}
	return b.String()
}
