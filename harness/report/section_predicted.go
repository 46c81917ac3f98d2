package report

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// predicted shows the newest prediction. It has no part in the recommendation.
func (m *model) predicted() *section {
	s := &section{ID: "predicted", Title: "Predictions"}
	f := m.newest(evidence.KindPrediction)
	if f != nil {
		m.curves(s, f)
	}
	if v := m.newest(evidence.KindValidation); v != nil {
		s.add(heading{"validation", "Errors of the simulation"}, validationTable(v))
	} else if f != nil {
		s.note("No validation is saved: " + code("xbench predict -validate") + " prints the errors of the simulation.")
	}
	return s
}

// predictedAnswer returns the first sentence of the newest prediction, or nothing.
func (m *model) predictedAnswer() []string {
	if f := m.newest(evidence.KindPrediction); f != nil {
		if leads := scaling.Leads(f); len(leads) > 0 {
			return []string{scaling.Answer(leads[0]) + " " + scaling.UpperLimit}
		}
	}
	return nil
}

func (m *model) curves(s *section, f *evidence.File) {
	p := f.Prediction
	s.say("**These figures are predictions, not measurements**, and the recommendation does not use them. " + literal(p.Describe()))
	for _, v := range p.Variants() {
		if f.Designs.Changed(m.designs(), v) {
			s.note("The code of " + code(v) + " was different when it was predicted.")
		}
	}
	for _, sentence := range f.PredictionCaveats() {
		s.note(literal(sentence))
	}
	charts := plot.Predicted(f, m.variantNames())
	for i, curves := range p.Workloads() {
		m.drawn++
		s.add(heading{fmt.Sprint("predicted-", i+1), curves[0].Workload})
		machines := scaling.Machines(p, curves[0].Workload)
		s.say(literal(scaling.Answer(scaling.Lead(f, curves[0].Workload)) + " " + scaling.Scope))
		if x, ok := p.Crossover(curves); ok && curves[0].Work == 0 {
			s.say(richText(x.Sentence(format.Code)))
		}
		for _, sentence := range p.Gaps(curves[0].Workload) {
			s.note(literal(sentence)) // the Markdown form has no captions
		}
		// The section has said what the caption says.
		s.add(&figure{ID: fmt.Sprintf("figure-%d", m.drawn), Chart: charts[i], Command: again(f), machine: p.Describe()}, limitTable(p, curves))
		for _, other := range machines[1:] {
			s.note(literal(strings.Join(slices.Insert(other.Gaps(curves[0].Workload), 0, other.Describe()), " ")))
			s.add(limitTable(other.Prediction, other.Curves))
		}
	}
}

func limitTable(p *evidence.Prediction, curves []evidence.Curve) *dataTable {
	return limitsTable(curves).captioned(
		"Predicted on " + literal(p.Machine.Name) + " at the end of each curve: " +
			"the cache line for which cores wait longest, and the share of their time.")
}

func validationTable(f *evidence.File) *dataTable {
	t := targetsTable(f.Validation).captioned(
		"Predictions against measurements that were not used to fit the simulated machine.")
	t.Command = again(f)
	return t
}

// predictedFailures is [openFailures] for a prediction: the simulated threads ran real code, so
// its violations stand until a newer prediction passes with at least as many cores.
func predictedFailures(f File, newer []File) []evidence.Failure {
	if f.kind() != evidence.KindPrediction {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.Evidence.Prediction.Failures), func(x evidence.Failure) bool {
		passes := func(c evidence.Curve) bool {
			return c.Variant == x.Variant && c.Workload == x.Workload && c.Last().Cores >= x.Threads
		}
		passesWithoutFigure := func(w evidence.Withheld) bool {
			return w.Variant == x.Variant && w.Workload == x.Workload && w.To >= x.Threads
		}
		return slices.ContainsFunc(newer, func(n File) bool {
			return f.sameKind(n) && (slices.ContainsFunc(n.Evidence.Prediction.Curves, passes) || slices.ContainsFunc(n.Evidence.Prediction.Withheld, passesWithoutFigure))
		})
	})
}
