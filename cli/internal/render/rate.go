package render

import (
	"fmt"
	"io"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Responses writes the response times of requests, if they were measured. It shows the times in a
// closed loop together with those at each fixed rate.
func Responses(out io.Writer, r *measured.Run) error {
	groups, variants := largest(r)
	w := format.Columns(out)
	doubtful, saturated := false, false
	for _, g := range groups {
		s := newSheet(g, variants)
		for _, row := range g.rows {
			for _, response := range row.Responses {
				mark := ""
				if response.Saturated() {
					mark, saturated = mark+" !", true
				}
				if r.Disturbed(row, response.Slices...) {
					mark, doubtful = mark+" *", true
				}
				s.put(response.Loop(), row.Variant, responseTimes(response.Latency)+mark)
				s.name = fmt.Sprintf("%s, requests of %.3g %ss", row.FullName(), response.Ops(), row.Unit)
			}
		}
		if len(s.whats) > 0 && g.name == groups[0].name {
			fmt.Fprintf(w, "\nResponse times of requests (batches of ops): p50, p99, p99.9 < maximum, in µs. In a closed loop, a\nrequest starts when the previous one ends; at a fixed rate, it is timed from its scheduled start.\n")
		}
		s.write(w)
	}
	if saturated {
		fmt.Fprintf(w, "\n! The variant cannot sustain this rate: response times grow with the length of the run.\n")
	}
	if doubtful {
		fmt.Fprintf(w, "\n* Unreliable: all samples were affected by external load. The times include stalls of\n  the machine.\n")
	}
	return w.Flush()
}

// responseTimes writes the quantiles that there were enough requests for.
func responseTimes(l measured.Latency) string {
	var parts []string
	for _, q := range []float64{.5, .99, .999} {
		if ns, ok := l.At(q); ok {
			parts = append(parts, format.Fixed(ns/1e3, 2))
		}
	}
	return strings.Join(append(parts, "< "+format.Fixed(l.Max/1e3, 2)), " ")
}
