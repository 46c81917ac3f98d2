package check

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"xidlab/core/coretest"
	"xidlab/internal/format"
)

// failureLines is the room for a failure of the suite. One of a recorded history follows it on the same screen.
const failureLines = 24

// writeSuite writes the result of the conformance suite for one variant.
func writeSuite(w io.Writer, variant string, r *coretest.Report) {
	fmt.Fprintf(w, "%s: conformance suite: %d passed, %d failed, %d skipped", variant, r.Passed, len(r.Failures), len(r.Skipped))
	if n := len(r.Warnings); n > 0 {
		fmt.Fprintf(w, ", %s", format.Plural(n, "warning"))
	}
	if r.NotRun > 0 {
		fmt.Fprintf(w, ", %d not run", r.NotRun)
	}
	fmt.Fprintln(w)
	if len(r.Failures) > 0 {
		suiteFailure(w, r)
		return
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(w, "  WARNING %s\n%s", warning.Check, format.Paragraph("    ", 4, warning.Text))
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

// suiteFailure writes one failure and counts the others, since one bug often fails dozens of checks.
// It takes the first, which is from the simplest layer, unless a call has blocked.
func suiteFailure(w io.Writer, r *coretest.Report) {
	f := r.Failures[0]
	if r.Blocked {
		f = r.Failures[len(r.Failures)-1]
	}
	var b strings.Builder
	for line := range strings.Lines(f.Text) {
		indent := "    "
		if strings.HasPrefix(line, " ") {
			indent += "  "
		}
		b.WriteString(format.Paragraph(indent, len(indent)+2, format.Line(line)))
	}
	fmt.Fprintf(w, "  FAIL %s\n%s", f.Check, fitFailure(b.String()))
	if more := len(r.Failures) - 1; more > 0 {
		fmt.Fprintf(w, "  and %s\n", format.Plural(more, "more failed check"))
	}
	fmt.Fprint(w, "  coretest.TestManager repeats the suite in a Go test\n\n")
}

// fitFailure shortens a text that ends in a line break to failureLines.
func fitFailure(text string) string {
	return strings.Join(format.Shorten(strings.Split(strings.TrimSuffix(text, "\n"), "\n"), failureLines, "    "), "\n") + "\n"
}
