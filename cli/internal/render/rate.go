package render

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"xidlab/harness/result"
)

// writeResponses writes the response times of requests, if they were measured, the
// closed loop beside the rates.
func writeResponses(out io.Writer, r *result.Run) error {
	groups, variants := largest(r)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	doubtful, saturated := false, false
	for _, g := range groups {
		s := newSheet(g, variants)
		for _, row := range g.rows {
			for _, response := range row.Responses {
				mark := ""
				if response.Saturated() {
					mark, saturated = mark+" !", true
				}
				if response.Doubtful() {
					mark, doubtful = mark+" *", true
				}
				s.put(response.Loop(), row.Variant, responseTimes(response.Latency)+mark)
				s.name = fmt.Sprintf("%s, requests of %.3g %ss", row.FullName(), response.Ops(), row.Unit)
			}
		}
		if len(s.whats) > 0 && g.name == groups[0].name {
			fmt.Fprintf(w, "\nResponse times of requests, which are batches: p50, p99, p99.9 < the longest, in µs. In a closed\nloop a thread begins the next when the last has ended; at a rate, times count since each was due.\n")
		}
		s.write(w)
	}
	if saturated {
		fmt.Fprintf(w, "\n! The rate is beyond what could be done: times grow for as long as it lasts.\n")
	}
	if doubtful {
		fmt.Fprintf(w, "\n* In doubt: other work disturbed all of the slices. A stall of the machine counts as one of the\n  variant.\n")
	}
	return w.Flush()
}

// responseTimes writes the quantiles that there were enough requests for.
func responseTimes(l result.Latency) string {
	var parts []string
	for _, q := range []float64{.5, .99, .999} {
		if ns, ok := l.At(q); ok {
			parts = append(parts, micros(ns))
		}
	}
	return strings.Join(append(parts, "< "+micros(l.Max)), " ")
}

// micros writes about three digits of microseconds.
func micros(ns float64) string {
	switch us := ns / 1e3; {
	case us < 10:
		return strconv.FormatFloat(us, 'f', 2, 64)
	case us < 100:
		return strconv.FormatFloat(us, 'f', 1, 64)
	default:
		return strconv.FormatFloat(us, 'f', 0, 64)
	}
}
