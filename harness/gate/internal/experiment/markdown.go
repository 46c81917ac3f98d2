package experiment

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"xidlab/internal/format"
)

// WriteMarkdownWithin writes a summary with the text of [Result.WriteTable], and collapsed statistics. To fit in size
// bytes, it leaves out statistics, then notes and then the last rows, and says so. It writes nothing if not even the
// headline fits.
func (r *Result) WriteMarkdownWithin(w io.Writer, size int) error {
	const leastNotes = 50
	const largeSuite = 100 // the statistics of more benchmarks leave out those with unchanged code
	all := r.ordered()
	d, lead := r.digest(all), format.MarkdownText(r.lead(all))
	if len(all) > largeSuite {
		all = slices.DeleteFunc(all, func(o outcome) bool { return o.Identical })
	}
	for full, rows, notes := len(all), len(d.rows), len(d.remarks)+len(r.Notes); ; {
		switch text := r.markdown(lead, all, d, full, rows, notes); {
		case len(text) <= size:
			_, err := io.WriteString(w, text)
			return err
		case full > 0:
			full /= 2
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

// markdown has so many rows of each table. It drops notes from the middle, where those on single benchmarks are.
func (r *Result) markdown(lead string, all []outcome, d digest, full, rows, notes int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n\n", lead, format.MarkdownText(r.Headline()))
	if rows > 0 {
		fmt.Fprintln(&b, r.table(shortTable, d.rows[:rows], format.MarkdownText).Markdown())
	}
	if d.rest != "" {
		fmt.Fprintf(&b, "%s\n\n", d.rest)
	}
	for _, o := range d.rows[:rows] {
		if heading, lines := o.why(); len(lines) > 0 {
			fmt.Fprintf(&b, "- %s\n", format.MarkdownText(heading))
			for _, line := range lines {
				fmt.Fprintf(&b, "  - %s\n", format.MarkdownText(line))
			}
		}
	}
	var every []string
	for _, m := range d.remarks {
		every = append(every, m.String())
	}
	every = append(every, r.Notes...)
	for _, n := range slices.Concat(every[:notes-notes/2], every[len(every)-notes/2:]) {
		fmt.Fprintf(&b, "- %s\n", format.MarkdownText(n))
	}
	if full < len(all) || notes < len(every) {
		fmt.Fprintf(&b, "- To fit its size limit, this summary leaves out the statistics of %s. "+
			"It also leaves out %s and %s, which are in the job's log.\n", format.Plural(len(all)-full, "benchmark"),
			format.Plural(len(d.rows)-rows, "row"), format.Plural(len(every)-notes, "note"))
	}
	if full > 0 {
		fmt.Fprintf(&b, "\n<details><summary>Statistics</summary>\n\n%s\n%s</details>\n",
			r.table(fullTable, all[:full], format.MarkdownText).Markdown(), r.legend())
	}
	fmt.Fprintf(&b, "\nSeed %d, %v.\n", r.Seed, r.Took.Round(time.Second/10))
	return b.String()
}

// legend says how to read the statistics, if there are any.
func (r *Result) legend() string {
	if !slices.ContainsFunc(r.Benchmarks, func(b Report) bool { return b.measured() }) {
		return ""
	}
	return fmt.Sprintf(`FAIL needs an e-value (strength of evidence) of %.4g for "slower", a change of at least %s, `+
		`and a confirming second measurement; PASS needs an e-value of 20 for "not slower by %s". `+
		"A slowdown of over twofold fails sooner, if every sample shows it.\n\n",
		r.Rule.perTest(0, r.Long > 0).FailAt(), signed(r.Rule.Threshold), format.Percent(2*r.Rule.Threshold))
}
