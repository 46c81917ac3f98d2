package render

import (
	"fmt"
	"io"
	"text/tabwriter"

	"xidlab/harness/result"
)

// writeScaling writes how throughput grows with threads, of the mode that was
// measured first: a fitted curve where there is one. Other modes are in the JSON
// output.
func writeScaling(out io.Writer, r *result.Run) error {
	list := r.Scalings()
	if len(list) == 0 {
		return nil
	}
	mode := list[0].Mode
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "\nScaling, %s: throughput as a multiple of that of %s;\nwhere there is a curve, its fit by the Universal Scalability Law (σ contention, κ coherency).\n", mode, threadsOf(list[0].Threads[0]))
	_, variants := largest(r)
	s := newSheet(group{}, variants)
	doubtful := false
	var whys []string
	for _, c := range list {
		if c.Mode != mode {
			continue
		}
		s.put(c.Workload, c.Variant, c.String())
		doubtful = doubtful || c.Doubtful
		if c.Unfit != "" {
			whys = add(whys, c.Unfit)
		}
	}
	s.table(w)
	if err := w.Flush(); err != nil {
		return err
	}
	for _, why := range whys {
		if _, err := fmt.Fprintf(out, "No curve: %s.\n", why); err != nil {
			return err
		}
	}
	if doubtful {
		_, err := fmt.Fprintln(out, "* In doubt: other work disturbed a point, or its threads may never have run at the same time.")
		return err
	}
	return nil
}

func threadsOf(n int) string {
	if n == 1 {
		return "1 thread"
	}
	return fmt.Sprintf("%d threads", n)
}

// add adds what is not there.
func add(list []string, s string) []string {
	for _, have := range list {
		if have == s {
			return list
		}
	}
	return append(list, s)
}
