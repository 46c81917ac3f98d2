package render

import (
	"fmt"
	"io"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Scaling writes how throughput grows with threads, in the first mode with the most
// thread counts: a fitted curve where there is one. Other modes are in the JSON output.
func Scaling(out io.Writer, r *measured.Run) error {
	list := r.Scalings()
	if len(list) == 0 {
		return nil
	}
	mode := slices.MaxFunc(list, func(a, b measured.Scaling) int { return len(a.Threads) - len(b.Threads) }).Mode
	w := format.Columns(out)
	fmt.Fprintf(w, "\nScaling, %s: throughput relative to %s and, where possible,\na fit of the Universal Scalability Law (σ contention, κ coherency).\n", mode, format.Plural(list[0].Threads[0], "thread"))
	s := newSheet(group{}, r.Variants())
	doubtful := false
	var whys []string
	for _, c := range list {
		if c.Mode != mode {
			continue
		}
		s.put(c.Workload, c.Variant, c.String())
		doubtful = doubtful || c.Doubtful
		if c.Unfit != "" && !slices.Contains(whys, c.Unfit) {
			whys = append(whys, c.Unfit)
		}
	}
	s.table(w)
	for _, why := range whys {
		fmt.Fprintf(w, "No fit: %s.\n", why)
	}
	if doubtful {
		fmt.Fprintln(w, "* Unreliable: a point was affected by external load, or its threads may not have overlapped.")
	}
	return w.Flush()
}
