package gate

import (
	"bufio"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/internal/format"
)

// counts are how many benchmarks have each verdict.
func (r *Result) counts() (pass, fail, inconclusive int) {
	for _, b := range r.Benchmarks {
		switch b.Verdict {
		case Pass:
			pass++
		case Fail:
			fail++
		default:
			inconclusive++
		}
	}
	return pass, fail, inconclusive
}

// Headline says in one line how it went.
func (r *Result) Headline() string {
	pass, fail, inconclusive := r.counts()
	against := "itself"
	if r.Commit != "" {
		against = r.Base
		if !strings.HasPrefix(r.Commit, r.Base) {
			against += " (" + r.Commit[:12] + ")"
		}
	}
	return fmt.Sprintf("%s: against %s, %d of %d benchmarks pass, %d fail, %d are inconclusive", r.Verdict, against, pass, len(r.Benchmarks), fail, inconclusive)
}

// ordered returns the reports, the worst first.
func (r *Result) ordered() []Report {
	rank := map[Verdict]int{Fail: 0, Inconclusive: 1, Pass: 2}
	all := slices.Clone(r.Benchmarks)
	slices.SortStableFunc(all, func(a, b Report) int { return cmp.Compare(rank[a.Verdict], rank[b.Verdict]) })
	return all
}

func (r *Result) table() *format.Table {
	t := &format.Table{Align: "llrrrrrrrl", Stroke: "-"}
	packages := map[string]bool{}
	for _, b := range r.Benchmarks {
		packages[b.Package] = true
	}
	name := func(b Benchmark) string {
		if len(packages) == 1 {
			return b.String()
		}
		return b.ID()
	}
	t.Row("benchmark", "verdict", "base ns/op", "ns/op", "change", "blocks", "dropped", "slower", "not slower", "")
	t.Rule()
	for _, b := range r.ordered() {
		row := []string{name(b.Benchmark), string(b.Verdict), "", "", "", strconv.Itoa(b.First.N + b.Confirmed.N), strconv.Itoa(b.Dropped), evidence(b.First.ForFail), evidence(b.First.ForPass), b.words()}
		if b.First.N > 0 {
			row[2], row[3], row[4] = number(b.Nanos[A]), number(b.Nanos[B]), signed(b.First.Slowdown)
		}
		t.Row(row...)
	}
	for _, b := range r.New {
		t.Row(name(b), "new", "", "", "", "", "", "", "", "the base does not have it")
	}
	for _, s := range r.Skipped {
		t.Row(name(s.Benchmark), "skipped", "", "", "", "", "", "", "", s.words())
	}
	return t
}

// words say why.
func (s *Skipped) words() string {
	if s.Reason == "" {
		return "it skips itself on both sides"
	}
	return "it skips itself on both sides: " + s.Reason
}

// String says in a line how far a benchmark is.
func (b Report) String() string {
	t, phase := b.First, ""
	if b.Confirming {
		t, phase = b.Confirmed, "confirming, "
	}
	change := "-"
	if t.N > 0 {
		change = signed(t.Slowdown)
	}
	line := fmt.Sprintf("%v: %s%d blocks, %s, evidence %s for slower, %s for not slower", b.Benchmark, phase, t.N, change, evidence(t.ForFail), evidence(t.ForPass))
	if b.Dropped > 0 {
		line += fmt.Sprintf(", %d dropped", b.Dropped)
	}
	if b.Verdict != Undecided {
		line = fmt.Sprintf("%-4s  %s", b.Verdict, line)
	}
	return line
}

// words are what there is to say about a benchmark beside its numbers.
func (b *Report) words() string {
	var parts []string
	if b.Reason != "" {
		parts = append(parts, b.Reason)
	}
	for _, e := range b.Exact {
		if e.Shrank {
			parts = append(parts, e.String())
		}
	}
	return strings.Join(parts, "; ")
}

func number(ns float64) string {
	switch {
	case ns < 100:
		return fmt.Sprintf("%.2f", ns)
	case ns < 10000:
		return fmt.Sprintf("%.0f", ns)
	}
	return fmt.Sprintf("%.4g", ns)
}

func evidence(e float64) string {
	switch {
	case e < 0.1:
		return "<0.1"
	case e < 10:
		return fmt.Sprintf("%.1f", e)
	}
	return fmt.Sprintf("%.4g", e)
}

// explanation says how to read the table.
func (r *Result) explanation() string {
	return fmt.Sprintf("FAIL takes evidence of %.4g for slower and a change of %s, and a confirmation; PASS takes 20 for not slower by %s.",
		r.Rule.FailAt(), signed(r.Rule.Threshold), format.Percent(2*r.Rule.Threshold))
}

// WriteTable writes the table for people.
func (r *Result) WriteTable(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s\n", r.table(), r.explanation())
	for _, n := range r.Notes {
		fmt.Fprintf(&b, "note: %s\n", n)
	}
	fmt.Fprintf(&b, "seed %d, %v\n%s\n", r.Seed, r.Took.Round(time.Second/10), r.Headline())
	_, err := io.WriteString(w, b.String())
	return err
}

// WriteMarkdown writes a summary for a page.
func (r *Result) WriteMarkdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n%s\n%s\n\n", r.Headline(), r.table().Markdown(), r.explanation())
	for _, n := range r.Notes {
		fmt.Fprintf(&b, "- %s\n", n)
	}
	fmt.Fprintf(&b, "\nSeed %d, %v.\n", r.Seed, r.Took.Round(time.Second/10))
	_, err := io.WriteString(w, b.String())
	return err
}

// WriteJSON writes everything that is known.
func (r *Result) WriteJSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", " ")
	return enc.Encode(r)
}

// WriteAnnotations writes commands of GitHub Actions: an error for each FAIL, and
// a notice for what is inconclusive.
func (r *Result) WriteAnnotations(w io.Writer) error {
	out := bufio.NewWriter(w)
	for _, b := range r.ordered() {
		kind := "error"
		switch b.Verdict {
		case Pass:
			continue
		case Inconclusive:
			kind = "notice"
		}
		fmt.Fprintf(out, "::%s title=%s::%s\n", kind, escape(fmt.Sprintf("%s: %v", b.Verdict, b.Benchmark), true), escape(b.Reason, false))
	}
	return out.Flush()
}

// escape quotes what would end a command of GitHub Actions, or a property of one.
func escape(s string, property bool) string {
	s = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
	if property {
		s = strings.NewReplacer(":", "%3A", ",", "%2C").Replace(s)
	}
	return s
}

type junitSuite struct {
	XMLName  xml.Name    `xml:"testsuite"`
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Failure *junitMessage `xml:"failure,omitempty"`
	Skipped *junitMessage `xml:"skipped,omitempty"`
	Out     string        `xml:"system-out,omitempty"`
}

type junitMessage struct {
	Message string `xml:"message,attr"`
}

// WriteJUnit writes a test suite with a test case for each benchmark. What is
// inconclusive is skipped, in its terms.
func (r *Result) WriteJUnit(w io.Writer) error {
	pass, fail, inconclusive := r.counts()
	s := junitSuite{
		Name: "xbench gate", Tests: pass + fail + inconclusive, Failures: fail, Skipped: inconclusive,
		Time: fmt.Sprintf("%.3f", r.Took.Seconds()),
	}
	for _, b := range r.Benchmarks {
		c := junitCase{Class: b.Package, Name: b.Bench}
		if b.CPUs > 1 {
			c.Name += fmt.Sprintf("-%d", b.CPUs)
		}
		switch b.Verdict {
		case Fail:
			c.Failure = &junitMessage{b.Reason}
		case Inconclusive:
			c.Skipped = &junitMessage{b.Reason}
		}
		if b.First.N > 0 {
			c.Out = fmt.Sprintf("%s ns/op, %s before (%s), %d blocks", number(b.Nanos[B]), number(b.Nanos[A]), signed(b.First.Slowdown), b.First.N)
		}
		s.Cases = append(s.Cases, c)
	}
	for _, k := range r.Skipped {
		s.Cases = append(s.Cases, junitCase{Class: k.Benchmark.Package, Name: k.Benchmark.Bench, Skipped: &junitMessage{k.words()}})
		s.Tests++
		s.Skipped++
	}
	data, err := xml.MarshalIndent(s, "", " ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, data)
	return err
}
