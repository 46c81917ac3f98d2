package check

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/calllog"
	"xidlab/internal/format"
)

// An engine writes the failures of an engine behind an adapter in its own calls.
type engine struct {
	Saved    []string // the files that its checks have written
	Warnings []string // of the conformance suite

	name   string
	engine *calllog.Engine
}

// A finding is the failure of one check.
type finding struct {
	Failure *calllog.Failure
	Calls   []calllog.Call // all of the failed manager, if the check has logged them
	Threads bool           // the calls are those of several threads, and their times are in nanoseconds
	By      string         // the check
}

// Failure writes the gravest finding, and a line for each other promise that broke. It returns the first line.
func (e *engine) Failure(w io.Writer, findings []finding, advice string) string {
	slices.SortStableFunc(findings, func(a, b finding) int { return calllog.Compare(a.Failure, b.Failure) })
	first := findings[0]
	sentence, frames, _ := strings.Cut(format.Printable(first.Failure.String()), "\n")
	var b strings.Builder
	fmt.Fprintln(&b, "FAIL:", sentence)
	if frames != "" {
		b.WriteString(fitFailure(frames + "\n"))
	}
	b.WriteString(format.Paragraph("  ", 2, "Found in "+e.name+" by "+first.By+"."))
	if !first.Failure.Promise.OnlyLag() {
		advice = ""
	}
	for _, text := range []string{first.Failure.Hint(), advice} {
		if text != "" {
			b.WriteString(format.Paragraph("  ", 2, text))
		}
	}
	b.WriteString("\n" + e.calls(first))
	row := func(label, text string) {
		b.WriteString(format.Paragraph(fmt.Sprintf("%-10s", label), 10, format.Line(text)))
	}
	said := map[calllog.Promise]bool{first.Failure.Promise: true}
	for _, f := range findings {
		if other, _, _ := strings.Cut(f.Failure.String(), "\n"); !said[f.Failure.Promise] {
			said[f.Failure.Promise] = true
			row("also", other+" Found by "+f.By+".")
		}
	}
	for _, warning := range e.Warnings {
		row("WARNING", warning)
	}
	if e.Saved != nil {
		row("saved", strings.Join(e.Saved, "; ")+", in the calls of xidlab's adapter")
	}
	next := "xbench explore looks for the shortest example, and shows the source lines inside the calls"
	if n := len(first.Calls); n > 0 && first.Calls[n-1].Begun > 0 { // no program of explore reaches such ages
		next = "look for a ring, a window or a narrow counter that wraps within these ages"
		if first.Calls[0].Returned == calllog.Never {
			next += "; if the engine limits its running commits, declare that with MaxOpen"
		}
	}
	row("next", next)
	fmt.Fprintln(w, b.String())
	return sentence
}

// shownCalls is the room for the calls of a failure.
const shownCalls = 16

// calls returns a table of the calls that show a failure, and the latest ones before it.
func (e *engine) calls(f finding) string {
	f.Calls = slices.DeleteFunc(slices.Clone(f.Calls), func(c calllog.Call) bool { // a lookup changes nothing
		return c.Method == calllog.Sees && c.Returned != calllog.Never && !f.Failure.Involves(c)
	})
	shown := excerpt(f)
	if len(shown) == 0 {
		return ""
	}
	var b strings.Builder
	w, origin := format.Columns(&b), f.Calls[shown[0]].Called
	when := func(t int64) string { return format.Group(fmt.Sprint(t-origin), ",") }
	if f.Threads {
		fmt.Fprint(w, "from (ns)\tto\t")
	}
	fmt.Fprintln(w, "call\tline")
	previous := -1
	for _, i := range shown {
		c := f.Calls[i]
		if !f.Threads && i > previous+1 {
			fmt.Fprintf(w, "(%s)\t\n", format.Plural(i-previous-1, "other call"))
		} else if previous >= 0 && c.Begun > f.Calls[previous].Begun {
			fmt.Fprintf(w, "(%s)\t\n", format.Plural(int(c.Begun-f.Calls[previous].Begun), "later transaction"))
		}
		text, returned := c.Text(), "-"
		if f.Threads && c.Applied != calllog.Never {
			text += " (applied at " + when(c.Applied) + " ns)"
		}
		switch previous = i; {
		case c.Returned != calllog.Never:
			if returned = when(c.Returned); c.Result() != "" {
				text += " = " + c.Result()
			}
		case !f.Failure.Blames(c) || f.Failure.End() != calllog.Never: // or the first line says what has stopped it
			text += " is still running"
		}
		if f.Failure.Blames(c) {
			text += "  (!)"
		}
		if f.Threads {
			fmt.Fprintf(w, "%s\t%s\t", when(c.Called), returned)
		}
		fmt.Fprintf(w, "%s\t%s\n", text, format.Line(e.engine.Place(c)))
	}
	_ = w.Flush() // a Builder takes all
	if f.Threads {
		fmt.Fprintf(&b, "(%s of the recording left out)\n", format.Plural(len(f.Calls)-len(shown), "other call"))
	}
	return b.String() + "\n"
}

// excerpt returns the indexes of the calls to show, in order. It has the blamed calls and those that have not returned.
// Of one thread it adds the open readers and the latest calls. Of several it adds the calls that overlap a suspect.
func excerpt(f finding) (shown []int) {
	end := int64(calllog.Never)
	if len(f.Failure.Calls) > 0 {
		end = f.Failure.End()
	}
	take := func(most int, wanted func(c calllog.Call) bool) {
		for i, c := range slices.Backward(f.Calls) {
			if len(shown) < most && c.Called <= end && wanted(c) && !slices.Contains(shown, i) {
				shown = append(shown, i)
			}
		}
	}
	take(shownCalls, f.Failure.Involves)
	take(shownCalls/2, func(c calllog.Call) bool { return end == calllog.Never && c.Returned == calllog.Never })
	if f.Threads {
		for _, s := range suspects(f) {
			take(shownCalls/2, func(c calllog.Call) bool { return c.Called <= s.Returned && s.Called <= c.Returned })
		}
	} else {
		open := map[int64]bool{} // by the time of StartRead
		for _, r := range calllog.Readers(f.Calls) {
			open[r.Start.Called] = r.Ended >= end
		}
		take(shownCalls/2, func(c calllog.Call) bool { return open[c.Called] })
		take(shownCalls, func(calllog.Call) bool { return true })
	}
	slices.Sort(shown)
	return shown
}

// suspects returns the calls during which a race may have happened. A Discardable that stays behind shows long after
// its cause, which lies near the first commit that it has not reached.
func suspects(f finding) []calllog.Call {
	if f.Failure.Promise == calllog.ReachesLatest {
		unreached := func(c calllog.Call) bool {
			return c.Method == calllog.Commit && (c.TS > f.Failure.Got || c.TS == f.Failure.Other)
		}
		return f.Calls[slices.IndexFunc(f.Calls, unreached):][:1] // the failure names one
	}
	return f.Failure.Calls
}

// writeAdvice writes what a second run has shown about a failed variant, if anything.
func writeAdvice(w io.Writer, variant, advice string) {
	if advice != "" {
		fmt.Fprintln(w, format.Paragraph("", 2, variant+": "+advice))
	}
}
