//go:build sim

package search

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
)

// failures collects the violations of a run. It prints and saves the shortest of each kind.
type failures struct {
	Dir     string // for the files
	Command string // runs xbench explore on these variants
	Test    bool   // Command runs a Go test instead, which keeps only the failure that it prints

	Subjects  []string // that have failed, in that order
	Unwritten error    // the first

	of map[string][]failure
}

// A failure is what one job has found.
type failure struct {
	search  string // the job's name
	program string // its name
	kind
	text    string          // if there is no report
	report  *explore.Report // or nil
	file    []byte          // the report as a file for Replay
	written string          // the line that names its files, or ""
	cut     bool            // it is not minimal
}

// A kind tells the failures of different bugs apart.
type kind struct {
	name    string // or
	promise int    // 1 + the one that an engine has broken
}

// Add takes the outcome of a job, whether it has failed or not. Of the parts of one search it keeps the shortest failure.
func (fs *failures) Add(j *searchJob, o *outcome) {
	f := failure{search: j.String(), program: j.Program.Name, name: "failure without a schedule", text: o.Error}
	if v := o.Violation; v != nil {
		f.name, f.report, f.cut, f.file = v.Kind, v.Report, v.Cut, encodeViolation(j, o)
		if told := v.Report.Engine; told != nil && told.Promise != nil { // the adapter has one kind for many promises
			f.kind = kind{promise: 1 + int(*told.Promise)}
		}
	} else if o.Error == "" {
		return
	}
	all := fs.of[j.subject()]
	if slices.ContainsFunc(all, func(g failure) bool { return g.search == f.search && byRank(g, f) <= 0 }) {
		return
	}
	if fs.of == nil {
		fs.of = map[string][]failure{}
	}
	if all == nil {
		fs.Subjects = append(fs.Subjects, j.subject())
	}
	fs.of[j.subject()] = append(slices.DeleteFunc(all, func(g failure) bool { return g.search == f.search }), f)
}

// byRank breaks a tie by the names, so that the order in which the jobs end does not matter.
func byRank(a, b failure) int {
	return cmp.Or(slices.Compare(a.rank(), b.rank()), len(a.search)-len(b.search), cmp.Compare(a.search, b.search))
}

// rank is least for the failure that is easiest to read: a minimal one with few steps, but with some.
func (f *failure) rank() []int {
	switch r := f.report; {
	case r == nil:
		return []int{3}
	case strings.Contains(r.Failure, horizon.Behind):
		return []int{2, math.MaxInt, len(r.Events) + len(r.Before) + len(r.Ops) + len(r.After)}
	case len(r.Events) == 0:
		return []int{2, len(r.Before)}
	case f.cut && r.Engine == nil: // an engine's calls may not show it
		return []int{1, 1, len(r.Events) + len(r.Before) + len(r.Ops)}
	case f.cut:
		return []int{1, 0, len(r.Events) + len(r.Before) + len(r.Ops)}
	default:
		return []int{0, len(r.Events) + len(r.Before) + len(r.Ops)}
	}
}

// readable returns the form of r that people read. For an engine with commit timestamps, that is in the engine's calls.
func readable(r *explore.Report) *explore.Report {
	if r.Engine == nil {
		return r
	}
	shown := *r.Engine
	shown.Seed, shown.Replay = r.Seed, r.Replay
	shown.Found = strings.TrimSuffix(cmp.Or(r.Program, "a program")+" on "+r.Variant+", "+r.Found, ", ")
	return &shown
}

// byKind returns the shortest failure of each kind in order, and the number of failures of each.
func (fs *failures) byKind(subject string) (shortest []failure, counts map[kind]int) {
	counts = map[kind]int{}
	for _, f := range slices.SortedStableFunc(slices.Values(fs.of[subject]), byRank) {
		if counts[f.kind]++; counts[f.kind] == 1 {
			shortest = append(shortest, f)
		}
	}
	return shortest, counts
}

// Tell sets [evidence.Search.Told].
func (fs *failures) Tell(e *evidence.Explore) {
	for _, subject := range fs.Subjects {
		shortest, _ := fs.byKind(subject)
		for _, f := range shortest {
			if s := e.Find(f.program, subject); s != nil && f.report != nil {
				s.Told = readable(f.report).Failure
			}
		}
	}
}

// otherKinds is how many further kinds of failure get a line.
const otherKinds = 2

// Print writes the shortest failure of each manager, and counts its others by their kind.
func (fs *failures) Print(w io.Writer) {
	for _, subject := range fs.Subjects {
		shortest, counts := fs.byKind(subject)
		first := shortest[0]
		if first.report == nil {
			fmt.Fprint(w, format.Paragraph("FAIL ", len("FAIL "), format.Line(first.search+": "+first.text)))
		} else {
			fs.write(&first)
			_ = readable(first.report).WriteText(w) // the command reports a failed write of its output
		}
		fmt.Fprint(w, first.written)
		kind := fmt.Sprintf("the kind %q", first.name)
		if first.report != nil && first.report.Engine != nil { // the name is that of the adapter's failure
			kind = "this kind"
		}
		fmt.Fprintf(w, "similar   %s of %s in all\n", format.Plural(counts[first.kind], "failure"), kind)
		for i, f := range shortest[1:] {
			if i == otherKinds {
				fmt.Fprintf(w, "also      %s\n", format.Plural(len(shortest)-1-otherKinds, "further kind"))
				break
			}
			example := format.Line(f.text)
			if f.report != nil {
				if example = format.Line(readable(f.report).Failure); !fs.Test {
					fs.write(&f)
					example += "\n          " + f.report.Replay
				}
			}
			fmt.Fprintf(w, "also      %d × %s\n", counts[f.kind], example)
		}
		fmt.Fprintln(w)
	}
}
