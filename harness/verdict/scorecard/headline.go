package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

var refusals = map[string]string{
	verdict.Incomplete:    "the run is incomplete; continue it with xbench run -resume",
	verdict.NoneLeft:      "no variant is left",
	verdict.NothingShared: "no workload ran in full on every variant; -details shows what ran",
}

// Headline returns the first sentence of the verdict.
func Headline(v *verdict.Verdict) string {
	if v.Focus() == nil {
		s := v.Columns[verdict.Store]
		return "Choose by the value of " + and(strings.Split(v.Run.Facts.Swept, ",")) +
			when(v.Timestamps, ", among the designs for rows with commit timestamps and no xids") +
			" (measured with " + Threads(s, "worker") + " on " + format.Plural(s.CPUs, "CPU") + ")."
	}
	v = v.Focus()
	switch outcome := v.Choice.Outcome; {
	case outcome != verdict.Incomplete && outcome != verdict.NoneLeft && v.Baseline == "":
		return "No recommendation: nothing was measured."
	case refusals[outcome] != "":
		return "No recommendation: " + refusals[outcome] + "."
	case opensWithChange(v):
		return changes(v)[0]
	case outcome == verdict.OneMeasured:
		return strings.Join(present("No comparison: only "+v.Lines[0].Variant+" was measured", memory(v)),
			", and ") + "."
	}
	condition := when(v.Timestamps, " if your rows have commit timestamps and no xids")
	return strings.Join(present(opening(v, condition, strings.Clone), cmp.Or(memory(v), gain(v))), ": ") + "."
}

// opening names the choice. first changes the words that start a sentence.
func opening(v *verdict.Verdict, condition string, first func(string) string) string {
	switch outcome := v.Choice.Outcome; {
	case v.Leader == nil:
		return first("No two variants can be compared")
	case outcome == verdict.FewSamples:
		return v.Leader.Variant + " leads" + condition
	case outcome == verdict.AllTie:
		// The gain that follows is over the baseline, which may be ruled out and then has no part in the tie.
		among := when(!slices.Contains(v.Choice.Tied, v.Baseline), " among "+settingsOf(v.Choice.Tied, "and"))
		return first("No winner") + among + when(opensWithDoubt(v), ", as this run cannot tell which is fastest")
	case outcome == verdict.OneLeft && !v.Timestamps:
		return first("Only ") + v.Leader.Variant + " is left to choose"
	}
	return first("Choose ") + settingsOf(v.Choice.Chosen, "or") + condition +
		when(v.Choice.Outcome == verdict.OneLeft, " (no other such design is left in this run)") +
		when(opensWithDoubt(v), ", but this run cannot tell which is fastest")
}

// opensWithDoubt reports whether the opening says that the run cannot tell. It does not if memory follows it.
func opensWithDoubt(v *verdict.Verdict) bool { return v.CannotTell && v.Reader == nil }

// speedup returns a clause with the gain of the challenger, which must have one.
func speedup(v *verdict.Verdict, interval bool) string {
	l, subject := v.Challenger, v.Challenger.Variant+" has"
	losesTie := v.Choice.Outcome == verdict.Decided && !l.Wins && l.Tied
	soleWinner := l.Wins && v.Choice.Outcome != verdict.AllTie &&
		len(those(v, func(l *verdict.Line) bool { return l.Wins })) == 1
	afterMemory := v.Reader != nil && v.Choice.At == "" // the opening is in another sentence
	switch {
	case v.CannotTell:
	case losesTie:
		subject = l.Variant + " only ties, with"
	case soleWinner && !afterMemory:
		subject = "it has"
	}
	return fmt.Sprintf("%s %s the throughput of %s", subject, times(v.Gain, interval), v.Baseline)
}

// gain adds the scope to that clause, and the gain of a longer transaction. It is "" if there is no gain.
func gain(v *verdict.Verdict) string {
	f := v.Gain
	if f == nil {
		return ""
	}
	store := v.Challenger.Columns[verdict.Store]
	text := sentences(speedup(v, v.CannotTell), when(!v.OnStage(f.Scope), where(v, f.Scope)), Conditions(f),
		when(len(f.Settings) > 1 && slices.Contains(f.Settings, verdict.Store),
			"("+times(store, false)+" in the store)")) + allocates(v, ", and")
	return text + withWork(v)
}

// withWork continues a clause on the gain with that of a longer transaction, or is "".
func withWork(v *verdict.Verdict) string {
	work := " with " + duration(float64(verdict.TypicalWork)) + " more work"
	if v.WorkTies {
		ties := v.Challenger.Tied && v.Line(v.Baseline).Tied
		w := v.WithWork
		interval, isRange := format.Interval(w.Median, w.Lo, w.Hi, format.Factor)
		figure := when(w.Unreliable, "?") + format.Factor(w.Median) + when(isRange, "×, ") + interval
		return ", " + cmp.Or(when(ties, "and"), "but") + " no clear " + cmp.Or(when(v.Leader.Variant == v.Baseline, "difference"), "lead") +
			" (" + figure + ")" + work
	}
	return when(v.WithWork != nil, ", and "+times(v.WithWork, true)+work)
}

// values returns a paragraph for each value of a parameter.
func values(v *verdict.Verdict) (list []string) {
	for _, part := range v.Values {
		text := "At " + part.Choice.At + ", " + opening(part, "", strings.ToLower) +
			when(part.Choice.Outcome == verdict.FewSamples, ", in too few samples for a choice")
		if part.Gain != nil {
			text += ": " + speedup(part, true) + takes(part.Gain)
		}
		if f := part.Fewer; f != nil {
			text += ", but " + times(f, true) + " " + when(len(part.Scope.Cases) > 1, "on "+f.Cases[0].FullName()+" ") +
				"with " + Threads(f.Scope, "worker")
		}
		for _, f := range []*verdict.Figure{part.OverOwn, part.WithXids} {
			if f != nil {
				text += "; " + f.Of + " has " + times(f, true) + " the throughput of " + f.Over
			}
		}
		if part.MoreBytes {
			text += "; " + allocates(part, part.Gain.Of)
		}
		list = append(list, sentences(append([]string{text + ".", imprecision(part), pauses(part), commitTimes(part)},
			responses(part)...)...))
	}
	return list
}

// perVariant joins what figure says about the challenger and the baseline. It is "" if both lack one.
func perVariant(v *verdict.Verdict, figure func(*verdict.Line) string) string {
	var parts []string
	for _, l := range []*verdict.Line{v.Challenger, v.Line(v.Baseline)} {
		if l != nil && figure(l) != missing {
			parts = append(parts, figure(l)+" with "+l.Variant)
		}
	}
	return and(parts)
}

// held words a metric of a variant beside the long reader. The memory cap makes it a lower bound.
func held(name string, text func(float64) string) func(*verdict.Line) string {
	return func(l *verdict.Line) string {
		row := cmp.Or(l.Held, new(measured.Row))
		if x, ok := row.Metric(name); ok {
			return when(slices.ContainsFunc(row.Slices, func(s measured.Slice) bool { return s.Capped }), "≥") + text(x)
		}
		return missing
	}
}

var (
	heapGrowth  = held(verdict.HeapGrowth, func(mib float64) string { return format.Digits(mib) + " MiB" })
	oldVersions = held(oltp.RetainedVersions, func(n float64) string { return format.Compact(int(n)) })
)

// memory returns a clause about the long reader, or "". Such a reader mainly costs memory, so that comes first.
func memory(v *verdict.Verdict) string {
	growth := perVariant(v, heapGrowth)
	if growth == "" {
		return ""
	}
	hold, _ := v.Reader.Param("hold")
	hold += when(len(v.Columns[verdict.Store].Cases) > 1, " beside "+v.Reader.FullName())
	return fmt.Sprintf("a reader that stays open for %s grows the heap by %s", hold, growth)
}

// besideReader has the throughput of a run whose headline is about memory.
func besideReader(v *verdict.Verdict) string {
	if !v.Swept {
		scope := cmp.Or(when(len(v.Scope.Cases) > 1, "Overall, "), "Beside it, ")
		return when(memory(v) != "" && v.Gain != nil, scope+gain(v)+".")
	} else if v.Focus() == nil {
		return ""
	}
	change := perVariant(v.Focus(), func(l *verdict.Line) string {
		if f := v.Line(l.Variant).Slowed; f != nil {
			return fmt.Sprintf("%+.0f%%", 100*(f.Median-1))
		}
		return missing
	})
	return when(change != "", "That reader changes the throughput by about "+change+".")
}

// quantile words p50 or p99 of a variant at a rate.
func quantile(rate, q float64) func(*verdict.Line) string {
	return func(l *verdict.Line) string {
		r, measured := l.Responses[rate]
		if s, ok := r.Quantiles[q]; ok {
			return duration(s.Median) + format.Attached(" ", s.Median, s.Lo, s.Hi, duration)
		}
		return cmp.Or(when(!measured, missing), when(r.Saturated(), "overloaded"), "too noisy")
	}
}

// responses returns a sentence for each rate that the user has asked for.
func responses(v *verdict.Verdict) (list []string) {
	for _, r := range v.Rates {
		quoted := verdict.Only(v.Lines, func(l *verdict.Line) bool {
			return l.Responses[r.Rate].Case != nil && (l == v.Challenger || l.Variant == v.Baseline)
		})
		keptUp := verdict.Only(quoted, func(l *verdict.Line) bool { return !l.Responses[r.Rate].Saturated() })
		clause := func(q float64) string {
			precise := func(l *verdict.Line) bool { return l.Responses[r.Rate].Quantiles[q].N > 0 }
			telling := len(keptUp) < len(quoted) || slices.ContainsFunc(quoted, precise)
			return cmp.Or(when(telling, perVariant(v, quantile(r.Rate, q))), "too noisy")
		}
		text := "the response time p50 is " + clause(0.5) + "; p99 is " + clause(0.99)
		text = cmp.Or(when(len(keptUp) == 0, and(verdict.Names(quoted))+" cannot keep up"), text)
		list = append(list, when(len(quoted) > 0, "At "+format.Scaled(r.Rate)+" "+unit(r)+"s/s, "+text+"."))
	}
	return list
}

func unit(r verdict.Response) string { return cmp.Or(r.Case.Unit, "op") }
