package gate

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"xidlab/internal/format"
)

// WriteMarkdown writes a summary in Markdown. In a large suite, it shows the findings and counts the other rows.
func (r *Result) WriteMarkdown(w io.Writer) error { return r.WriteMarkdownWithin(w, math.MaxInt) }

// WriteMarkdownWithin writes a summary of at most that many bytes. It leaves out notes and then the
// last rows, and says so. It writes nothing if not even the headline fits.
func (r *Result) WriteMarkdownWithin(w io.Writer, size int) error {
	const leastNotes = 50
	all, wanted := shorten(r.ordered(), largeSuite, r.isFinding)
	notes := len(r.Notes)
	if wanted < len(all) { // each new or skipped benchmark has a note too
		notes = min(notes, leastNotes)
	}
	for rows := wanted; ; {
		switch text := r.markdown(all, wanted, rows, notes); {
		case len(text) <= size:
			_, err := io.WriteString(w, text)
			return err
		case notes > leastNotes:
			notes = leastNotes
		case rows > 0:
			rows = rows * 3 / 4
		case notes > 0:
			notes /= 2
		default:
			return nil
		}
	}
}

// markdown has the first wanted rows. It drops notes from the middle, where those on single benchmarks are.
func (r *Result) markdown(all []outcome, wanted, rows, notes int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n", format.MarkdownText(r.Headline()))
	if wanted > 0 || len(all) == 0 {
		fmt.Fprintln(&b, table(all, rows, format.MarkdownText).Markdown())
	}
	if wanted < len(all) {
		fmt.Fprintf(&b, "%s\n\n", notListed(all[wanted:]))
	}
	fmt.Fprintf(&b, "%s\n\n", r.explanation())
	for _, o := range all[:rows] {
		if lines := o.Profile.lines(); len(lines) > 0 {
			fmt.Fprintf(&b, "- %s\n", format.MarkdownText(o.profileHeading()))
			for _, line := range lines {
				fmt.Fprintf(&b, "  - %s\n", format.MarkdownText(line))
			}
		}
	}
	for _, n := range slices.Concat(r.Notes[:notes-notes/2], r.Notes[len(r.Notes)-notes/2:]) {
		fmt.Fprintf(&b, "- %s\n", format.MarkdownText(n))
	}
	if rows < wanted || notes < len(r.Notes) {
		fmt.Fprintf(&b, "- To fit its size limit, this summary leaves out %s and %s. The job's log has them.\n",
			format.Plural(wanted-rows, "row"), format.Plural(len(r.Notes)-notes, "note"))
	}
	fmt.Fprintf(&b, "\nSeed %d, %v.\n", r.Seed, r.Took.Round(time.Second/10))
	return b.String()
}
