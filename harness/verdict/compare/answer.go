package compare

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/stats"
)

// Write prints the answer, and then the tables. The store comes first, because it is closest to a database.
func (f Finding) Write(w io.Writer) error {
	answer := sentence(f.comparison, "case")
	if f.Store != nil {
		answer = sentence(f.Store, "store case") + " " + sentence(f.comparison, "other case")
	}
	var b strings.Builder
	b.WriteString(format.Paragraph("", 2, format.Line(answer)))
	if remedy := f.remedy(); remedy != "" {
		b.WriteString(format.Line(remedy) + "\n") // a command must stay in one line
	}
	if b.WriteString("\n"); f.Store != nil {
		b.WriteString("THE STORE\n")
		write(&b, f.Store)
		b.WriteString("\nTHE OTHER CASES\n")
	}
	write(&b, f.comparison)
	_, err := io.WriteString(w, b.String())
	return err
}

// sentence counts the verdicts, the worst first. noun names one case.
func sentence(c *comparison, noun string) string {
	a, b := cmp.Or(c.A.Variant, "A"), cmp.Or(c.B.Variant, "B")
	total := len(c.Lines) + len(c.OnlyA) + len(c.OnlyB)
	share := func(n int) string {
		switch {
		case n < total:
			return fmt.Sprintf("%d of %s", n, format.Plural(total, noun))
		case n == 1:
			return "the only " + noun
		}
		return "all " + format.Plural(total, noun)
	}
	var decided, open []string
	for _, v := range []struct {
		verdict    change
		is, linker string
	}{{slower, "slower", "than"}, {faster, "faster", "than"}, {same, "as fast", "as"}} {
		if n := c.Count(v.verdict); n > 0 && decided == nil {
			decided = append(decided, fmt.Sprintf("%s is %s %s %s in %s", b, v.is, v.linker, a, share(n)))
		} else if n > 0 {
			decided = append(decided, fmt.Sprintf("%s in %d", v.is, n))
		}
	}
	if decided == nil {
		decided = []string{fmt.Sprintf("No %s decides whether %s is faster than %s", noun, b, a)}
	}
	for _, rest := range []struct {
		n    int
		what string
	}{{c.Count(undecided), "undecided"}, {len(c.OnlyA) + len(c.OnlyB), "on one side only"}} {
		if rest.n > 0 {
			open = append(open, fmt.Sprint(rest.n, " ", rest.what))
		}
	}
	if len(c.Problems) > 0 {
		open = append(open, format.Plural(len(c.Problems), "problem")+" in the files")
	}
	if open == nil {
		return format.List(decided, "and") + "."
	}
	return format.List(decided, "and") + " (" + strings.Join(open, ", ") + ")."
}

// remedy returns the command for the cases that lack only samples or precision, or "".
func (f Finding) remedy() string {
	samples, where := 0, ""
	for _, c := range []*comparison{f.comparison, f.Store} {
		for _, l := range cmp.Or(c, new(comparison)).Lines {
			need := stats.Need(1 - (1-c.Each)/2)
			if l.Verdict == undecided && (l.N < need || l.Lo <= 1+c.Margin && l.Hi >= 1/(1+c.Margin)) {
				if samples = max(samples, 2*need, 2*l.N); l.Dropped > l.N { // external load costs some
					where = " on an idle machine"
				}
			}
		}
	}
	switch {
	case samples == 0, f.GoTest: // the reasons of such cases name a -count
		return ""
	case len(f.command) < 2:
		return fmt.Sprintf("To decide more, repeat both runs%s with -slices %d.", where, samples)
	}
	command := slices.Concat(format.WithoutFlags(f.command, "variant", "slices", "baseline"),
		[]string{"-variant", f.A.Variant + "," + f.B.Variant, "-slices", fmt.Sprint(samples)})
	return "This command decides more" + where + ": " + format.Command(command)
}
