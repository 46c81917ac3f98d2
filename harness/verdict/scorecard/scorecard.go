// Package scorecard puts a [verdict.Verdict] into sentences and tables. It decides nothing, and computes no ratio.
package scorecard

import (
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Text returns the verdict, the short table and the warnings for a terminal with this many columns. With details, the
// whole table and the limits follow.
func Text(v *verdict.Verdict, details bool, width int) (text string) {
	for _, p := range Recommendation(v) {
		if p == manyCores(v) { // a command with a line break cannot be pasted
			text += format.Line(p) + "\n"
		} else {
			text += paragraph(width, "", p)
		}
	}
	disclaimer := Disclaimer(v)
	if t := ShortTable(v); t != nil {
		doubtful := func(l *verdict.Line) bool { return l.Checked() != verdict.Passed || !l.Eligible() }
		if v.Run.Scorecard && !slices.ContainsFunc(v.Lines, doubtful) { // a sentence replaces the column of the checks
			t.Columns = t.Columns[:len(t.Columns)-1]
			disclaimer = sentences(modelsNote(v), "All passed checks, which are no proof.")
		}
		text += "\n" + t.String() + paragraph(width, "", sentences(t.Caption, when(details, t.Legend)))
	}
	text += paragraph(width, "", sentences(disclaimer, when(!details, "More with -details.")))
	for i, warning := range Warnings(v) {
		text += when(i == 0, "\n") + paragraph(width, "Warning: ", warning)
	}
	if details {
		text += "\n" + Details(v, width)
	}
	return text
}

// Details returns the whole table with its legend, and the limits.
func Details(v *verdict.Verdict, width int) (text string) {
	if t := WholeTable(v); t != nil {
		text = paragraph(width, "", t.Title+" "+t.Caption) + t.String() + paragraph(width, "", t.Legend)
	}
	return text + paragraph(width, "", sentences(Limits(v)...))
}

func paragraph(width int, label, text string) string {
	return when(text != "", format.Within(width, label, 2, format.Line(text)))
}

func when(applies bool, text string) string {
	if applies {
		return text
	}
	return ""
}

func present(list ...string) []string {
	return verdict.Only(list, func(s string) bool { return s != "" })
}

func sentences(list ...string) string { return strings.Join(present(list...), " ") }

func and(list []string) string { return format.List(list, "and") }

// settingsOf lists variants. A variant that differs from the one before it only in its last value gets just that value,
// as in "sharded/shards=2, 4 or 8".
func settingsOf(variants []string, conjunction string) string {
	list := slices.Clone(variants)
	for i := 1; i < len(list); i++ {
		if at := strings.LastIndex(variants[i], "=") + 1; at > 0 && strings.LastIndex(variants[i-1], "=")+1 == at {
			list[i] = strings.TrimPrefix(variants[i], variants[i-1][:at])
		}
	}
	return format.List(list, conjunction)
}

// those names the variants that selected accepts.
func those(v *verdict.Verdict, selected func(*verdict.Line) bool) []string {
	return verdict.Names(verdict.Only(v.Lines, selected))
}

// missing is the text of a figure that was not measured.
const missing = "-"

// times words a figure, as in "1.20×". With precise, it adds the interval and any doubt, as in "1.20× (±5%)". A loss
// and a vague figure always get these. A loss that has no interval gets the number of its samples.
func times(f *verdict.Figure, precise bool) string {
	if f == nil {
		return missing
	}
	interval, _ := format.Interval(f.Median, f.Lo, f.Hi, format.Factor)
	if f.Short() {
		interval = when(f.Median < 1, format.Plural(f.N, "sample"))
	}
	remarks := strings.Join(present(interval, when(f.Unreliable, "unreliable")), ", ")
	needed := precise || f.Median < 1 || f.Vague()
	return format.Factor(f.Median) + "×" + when(needed && remarks != "", " ("+remarks+")")
}

func duration(ns float64) string {
	x, unit := format.Duration(ns)
	return format.Significant(x, 2) + " " + unit
}

// Threads counts those of a scope, as in "2 and 256 workers".
func Threads(s verdict.Scope, noun string) string {
	counts := format.Distinct(s.Cases, func(row *measured.Row) string { return strconv.Itoa(row.Threads) })
	return and(counts) + " " + noun + when(!slices.Equal(counts, []string{"1"}), "s")
}

// workloadOf names the family of a case. A mix of the user's in the store keeps its parameters.
func workloadOf(v *verdict.Verdict) func(*measured.Row) string {
	return func(row *measured.Row) string {
		if v.OwnMix && row.Facts.Kind.OnStore() {
			return row.FullName()
		}
		return row.Workload
	}
}

var phrases = map[verdict.Setting]string{
	verdict.Alone: "alone", verdict.Trace: "on the trace", verdict.Sessions: "with sessions",
	verdict.Store: "in the store",
}

func phrasesOf(settings []verdict.Setting) string {
	var list []string
	for _, s := range settings {
		list = append(list, phrases[s])
	}
	return and(list)
}

// where names the workloads of a scope. It completes "it has 2× the throughput".
func where(v *verdict.Verdict, s verdict.Scope) string {
	switch names := format.Distinct(s.Cases, (*measured.Row).FullName); {
	case v.OwnMix && slices.Contains(s.Settings, verdict.Store), len(v.Named) > 0 && !v.Run.Scorecard:
		if len(names) > 2 {
			return "in the mean of " + format.Plural(len(names), "workload") + " at " + Threads(s, "thread")
		}
		return "on " + and(names) + " at " + Threads(s, "thread")
	case s.InStore():
		return phrases[verdict.Store]
	case len(s.Settings) > 2:
		return "in the mean of the speed-ups"
	}
	return "when measured " + phrasesOf(s.Settings)
}

// Conditions says on how many CPUs and at which transaction time a figure holds.
func Conditions(f *verdict.Figure) string { return "on " + format.Plural(f.CPUs, "CPU") + takes(f) }

func takes(f *verdict.Figure) string {
	return when(f.Transaction > 0, " when a transaction takes "+duration(f.Transaction))
}
