package compare

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// Write writes the comparison for people: a table for each mode, with the reasons of
// what is undecided below, and at the end what the columns mean.
func Write(w io.Writer, c *Comparison) error {
	var b strings.Builder
	fmt.Fprintf(&b, "A  %s\nB  %s\n", c.A.title(), c.B.title())
	allocs := slices.ContainsFunc(c.Lines, func(l Line) bool { return l.AllocsA != l.AllocsB })
	align := []byte("lrlrrrrrrrl")
	if c.A.Variant != "" {
		align[2] = '-'
	}
	if !allocs {
		align[9] = '-'
	}
	var modes, whys []string
	for _, l := range c.Lines {
		if !slices.Contains(modes, l.Mode) {
			modes = append(modes, l.Mode)
		}
	}
	unit := " ns/op"
	if c.Relative {
		unit = " ÷" + result.Baseline
	}
	for _, mode := range modes {
		t := format.Table{Align: string(align)}
		t.Row("workload", "thr", "variant", "A"+unit, "B"+unit, "B/A", "interval", "n", "lag-1", "allocs/op", "")
		for _, l := range c.Lines {
			if l.Mode != mode {
				continue
			}
			verdict := string(l.Verdict)
			if l.Why != "" {
				at := slices.Index(whys, l.Why)
				if at < 0 {
					at, whys = len(whys), append(whys, l.Why)
				}
				verdict += fmt.Sprintf(" %d", at+1)
			}
			n := strconv.Itoa(l.N)
			if l.Dropped > 0 {
				n += "/" + strconv.Itoa(l.N+l.Dropped)
			}
			lag, interval := "-", "-"
			if l.Lag != nil {
				lag = strconv.FormatFloat(*l.Lag, 'f', 2, 64)
			}
			if l.Ratio != 0 {
				interval = format.OrDash(l.Lo, 4) + " to " + format.OrDash(l.Hi, 4)
			}
			t.Row(
				l.Workload, strconv.Itoa(l.Threads), l.Variant, format.OrDash(l.A, 4), format.OrDash(l.B, 4), format.OrDash(l.Ratio, 4), interval, n, lag,
				counted(l.AllocsA)+" "+counted(l.AllocsB), verdict,
			)
		}
		fmt.Fprintf(&b, "\n%s\n%s", mode, &t)
	}
	for i, why := range whys {
		fmt.Fprintf(&b, "undecided %d: %s\n", i+1, why)
	}
	fmt.Fprintf(&b, "\nB against A: %d slower, %d faster, %d the same within %g %%, %d undecided.\n", c.Count(Slower), c.Count(Faster), c.Count(Same), 100*c.Margin, c.Count(Undecided))
	what, sample := "time of a worker per op, median over slices", "slices"
	if c.Relative {
		what = "time per op over that of " + result.Baseline + " on the same machine, median over pairs of slices"
	}
	if c.Paired {
		sample = "pairs of neighbouring slices"
	}
	legend := fmt.Sprintf("A, B: %s. The intervals of B/A all hold together with %s, each with %s. n: %s, of all that there are, disturbed ones too. lag-1: autocorrelation.",
		what, stats.Percent(c.Confidence), stats.Percent(c.Each), sample)
	if allocs {
		legend += " allocs/op: of A and of B, counted."
	}
	b.WriteString(format.Paragraph("", 0, legend))
	for _, warning := range c.Warnings {
		b.WriteString(format.Paragraph("", 0, warning))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (s Side) title() string {
	parts := []string{}
	if s.Variant != "" {
		parts = append(parts, s.Variant)
	}
	if s.File != "" {
		parts = append(parts, s.File)
	}
	return strings.Join(append(parts, s.Started.UTC().Format("2006-01-02 15:04:05Z")), ", ")
}

func counted(x float64) string {
	switch {
	case x < 0:
		return "?"
	case x == 0:
		return "0"
	}
	return format.OrDash(x, 4)
}
