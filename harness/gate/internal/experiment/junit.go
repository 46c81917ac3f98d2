package experiment

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"xidlab/internal/format"
)

type junitSuite struct {
	XMLName  xml.Name    `xml:"testsuite"`
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
	Out      string      `xml:"system-out"`
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Failure *junitMessage `xml:"failure,omitempty"`
	Error   *junitMessage `xml:"error,omitempty"`
	Skipped *junitMessage `xml:"skipped,omitempty"`
	Out     string        `xml:"system-out,omitempty"`
}

type junitMessage struct {
	Message string `xml:"message,attr"`
	Body    string `xml:",chardata"`
}

// WriteJUnit writes a test suite with a test case for each benchmark. Inconclusive, accepted, new
// and removed benchmarks count as skipped. The suite's output has the headline and the notes.
func (r *Result) WriteJUnit(w io.Writer) error {
	s := junitSuite{Name: "xbench gate", Time: fmt.Sprintf("%.3f", r.Took.Seconds()), Out: r.Headline()}
	for _, n := range r.Notes {
		s.Out += "\nnote: " + format.Printable(n)
	}
	for _, o := range r.outcomes() {
		c := junitCase{Class: format.Printable(cmp.Or(o.Package, "gaps")), Name: format.Printable(o.junitName()), Out: o.figures()}
		reason := format.Printable(o.words())
		message := &junitMessage{reason, strings.TrimSpace(fmt.Sprintf("%s: %s\n%s", o.Verdict, reason, c.Out))}
		switch o.Verdict {
		case Pass:
			c.Out = strings.TrimSpace(c.Out + "\n" + reason)
		case Fail:
			for _, line := range o.Profile.lines() {
				message.Body += "\n" + format.Printable(line)
			}
			c.Failure = message
			s.Failures++
		case Error:
			c.Error = message
			s.Errors++
		default:
			c.Skipped = message
			s.Skipped++
		}
		s.Cases = append(s.Cases, c)
	}
	s.Tests = len(s.Cases)
	data, err := xml.MarshalIndent(s, "", " ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, data)
	return err
}

// junitName is the name that go test prints.
func (o outcome) junitName() string {
	switch {
	case o.Bench == "":
		return o.name()
	case o.CPUs > 1:
		return fmt.Sprintf("%s-%d%s", o.Bench, o.CPUs, o.qualifier)
	}
	return o.Bench + o.qualifier
}

// figures describes the measurements, if there are any.
func (o outcome) figures() string {
	switch t, nanos, blocks, _ := o.deciding(); {
	case t.N > 0:
		now := nanos[A] * (1 + t.Slowdown) // as in the table; under load, the median of B can be far from that
		return fmt.Sprintf("%s ns/op, %s before (%s), %d blocks of 4 samples", number(now), number(nanos[A]), signed(t.Slowdown), blocks)
	case o.Nanos[B] > 0:
		return number(o.Nanos[B]) + " ns/op, one sample"
	}
	return ""
}
