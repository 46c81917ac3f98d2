package report

import (
	"slices"
	"strconv"
	"time"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// recommend fills the first screen from the main run.
func (m *model) recommend(r *Report, only []string) {
	var sentences, caveats []string
	failed, unlabelled := m.failed(), m.subjects()
	failed = slices.DeleteFunc(failed, func(v string) bool { return only != nil && !slices.Contains(only, v) })
	if r.excluded = failed; len(failed) > 0 {
		sentences = append(sentences, exclusion(failed))
	}
	for i, f := range m.files { // every plot gets the same exclusions
		if k := slices.Index(m.runs, f.Run); k >= 0 {
			m.runs[k] = verdict.Excluding(f.Run, failed)
			m.files[i].Run = m.runs[k]
		}
	}
	if len(m.runs) == 0 {
		sentences = append(sentences, "No recommendation: these files compare no workloads; measure them with xbench run.")
	} else if card := verdict.Decide(m.runs[0]); card != nil {
		sentences, caveats = scorecard.Recommendation(card), scorecard.Warnings(card)
		if others := slices.DeleteFunc(slices.Clone(failed), func(v string) bool { return card.Line(v) != nil }); len(others) > 0 {
			caveats = append(caveats, exclusion(others))
		}
		m.openWith(card, r)
		unlabelled = slices.DeleteFunc(unlabelled, func(v string) bool { return card.Line(v) != nil })
	} else if s := verdict.NewMatrix(m.runs[0].Without(failed)); s == nil {
		sentences = append(sentences, "No recommendation: no variant is left.")
	} else {
		sentences = append(sentences, "No recommendation: the trace's pace sets the throughput, so compare the latencies.")
		caveats = append(scorecard.MatrixNotes(s), scorecard.CheckNotes(s.Run.Checks)...)
		r.Overview = m.overview(s.Run)
		unlabelled = slices.DeleteFunc(unlabelled, func(v string) bool { return slices.Contains(s.Variants, v) })
	}
	r.Answer = literals(sentences)
	r.Caveats = literals(slices.Concat(m.predictedAnswer(), caveats, m.designs().Notes(unlabelled), m.otherObjections()))
	if len(m.runs) > 1 {
		main := m.runs[0]
		r.Caveats = append(r.Caveats, literal("Based on the run of "+main.Started.UTC().Format(time.DateTime)+" UTC, the most complete of "+strconv.Itoa(len(m.runs))+" runs."))
	}
	if slices.IndexFunc(m.runs, func(run *measured.Run) bool { return run.Partial }) > 0 {
		r.Caveats = append(r.Caveats, "Another run in this report is incomplete.")
	}
	if names := m.unchecked(); len(names) > 0 {
		who := ""
		if len(names) < len(m.variants) {
			who = " of " + and(format.Codes(names))
		}
		r.Caveats = append(r.Caveats, richText("Correctness"+who+" was not checked: run "+format.Code(historyCheck+m.with())+"."))
	}
}

func literals(sentences []string) (texts []richText) {
	for _, s := range sentences {
		texts = append(texts, literal(s))
	}
	return texts
}

func exclusion(failed []string) string {
	return "Excluded for failing a correctness check: " + and(failed) + "."
}

// with returns the -with flags of the main run, for the end of a suggested command.
func (m *model) with() string {
	if len(m.runs) == 0 {
		return ""
	}
	return scorecard.WithFlags(m.runs[0].Command)
}
