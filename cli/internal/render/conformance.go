package render

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"xidlab/core/coretest"
	"xidlab/internal/format"
)

// detailedFailures limits the output: one bug often fails dozens of checks.
const detailedFailures = 3

// Conformance writes the result of the conformance suite for one variant.
func Conformance(w io.Writer, variant string, r *coretest.Report) {
	fmt.Fprintf(w, "%s: conformance suite: %d passed, %d failed, %d skipped", variant, r.Passed, len(r.Failures), len(r.Skipped))
	if r.NotRun > 0 {
		fmt.Fprintf(w, ", %d not run", r.NotRun)
	}
	fmt.Fprintln(w)
	for _, f := range r.Failures[:min(len(r.Failures), detailedFailures)] {
		fmt.Fprintf(w, "  FAIL %s\n", f.Check)
		for line := range strings.Lines(f.Text) {
			fmt.Fprint(w, format.Paragraph("    ", 6, format.Line(strings.TrimSpace(line))))
		}
	}
	if more := len(r.Failures) - detailedFailures; more > 0 {
		fmt.Fprintf(w, "  and %d more; coretest.TestManager shows all in a Go test\n", more)
	}
	counts := map[string]int{}
	for _, s := range r.Skipped {
		first, _, _ := strings.Cut(s.Lacks, ",")
		if !strings.Contains(first, " ") { // an interface
			first = "core." + first
		}
		counts[first]++
	}
	var needs []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		needs = append(needs, fmt.Sprintf("%s (%d)", name, counts[name]))
	}
	if len(needs) > 0 {
		fmt.Fprint(w, format.Paragraph("  skipped for lack of ", 4, strings.Join(needs, ", ")))
	}
	fmt.Fprintln(w)
}
