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

// WriteMarkdown writes a summary in Markdown.
func (r *Result) WriteMarkdown(w io.Writer) error { return r.WriteMarkdownWithin(w, math.MaxInt) }

// WriteMarkdownWithin writes a summary of at most that many bytes. It leaves out notes and then the
// last rows, and says so. It writes nothing if not even the headline fits.
func (r *Result) WriteMarkdownWithin(w io.Writer, size int) error {
	const leastNotes = 50
	all := r.ordered()
	for rows, notes := len(all), len(r.Notes); ; {
		switch text := r.markdown(all, rows, notes); {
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

// markdown has the first rows. It drops notes from the middle, where those on single benchmarks are.
func (r *Result) markdown(all []outcome, rows, notes int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n%s\n\n", format.MarkdownText(r.Headline()), table(all, rows, format.MarkdownText).Markdown(), r.explanation())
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
	if rows < len(all) || notes < len(r.Notes) {
		fmt.Fprintf(&b, "- To fit its size limit, this summary leaves out %s and %s. The job's log has them.\n",
			format.Plural(len(all)-rows, "row"), format.Plural(len(r.Notes)-notes, "note"))
	}
	fmt.Fprintf(&b, "\nSeed %d, %v.\n", r.Seed, r.Took.Round(time.Second/10))
	return b.String()
}
