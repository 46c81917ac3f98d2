package report

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/evidence"
	"xidlab/harness/plot"
	"xidlab/harness/result"
	"xidlab/internal/format"
	"xidlab/internal/scaling"
	"xidlab/internal/tabulate"
)

// predicted shows the newest prediction. It has no part in the recommendation.
func (m *model) predicted() *Section {
	s := &Section{ID: "predicted", Title: "Predictions"}
	f := m.newest(evidence.KindPrediction)
	if f == nil {
		s.note("Not predicted: run " + code("xbench predict"+m.with()) + ".")
	} else {
		m.curves(s, validatedPart(f))
	}
	if v := m.newest(evidence.KindValidation); v != nil {
		s.add(Heading{"validation", "Errors of the simulation"}, validationTable(v))
	} else if f != nil {
		s.note("No validation is saved: " + code("xbench predict -validate") + " prints the errors of the simulation.")
	}
	return s
}

// predictedAnswer returns the first sentence of the newest prediction, or nothing. It prefers a workload with work.
func (m *model) predictedAnswer() []string {
	f := m.newest(evidence.KindPrediction)
	if f == nil {
		return nil
	}
	f = validatedPart(f)
	curves := f.Prediction.Curves
	if len(curves) == 0 {
		return nil
	}
	at := max(slices.IndexFunc(curves, func(c evidence.Curve) bool { return c.Work > 0 }), 0)
	return []string{scaling.Answer(scaling.Lead(f, curves[at].Workload)) + " " + scaling.UpperLimit}
}

// validatedPart ends the curves of a file that does not say where its model holds. That model
// held for two threads, and failed for locks on many cores.
func validatedPart(f *evidence.File) *evidence.File {
	const most = 2
	if f.Prediction.Machine.Validated.Cores > 0 {
		return f
	}
	part, p := *f, *f.Prediction
	part.Prediction, p.Curves = &p, nil
	for _, c := range f.Prediction.Curves {
		if i := slices.IndexFunc(c.Points, func(pt evidence.Point) bool { return pt.Cores > most }); i >= 0 {
			p.Withheld = append(p.Withheld, evidence.Withheld{
				Variant: c.Variant, Workload: c.Workload, From: c.Points[i].Cores, To: c.Last().Cores,
				Reason: "the file is from an earlier model, whose locks failed validation; run xbench predict again",
			})
			c.Points = c.Points[:i]
		}
		if len(c.Points) > 0 {
			p.Curves = append(p.Curves, c)
		}
	}
	return &part
}

func (m *model) curves(s *Section, f *evidence.File) {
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
	m.predictions = plot.Predicted(f, m.variantNames())
	for i, curves := range p.Workloads() {
		m.drawn++
		s.add(Heading{fmt.Sprint("predicted-", i+1), curves[0].Workload})
		machines := scaling.Machines(p, curves[0].Workload)
		s.say(literal(scaling.Answer(scaling.Lead(f, curves[0].Workload)) + " " + scaling.Scope))
		if x, ok := p.Crossover(curves); ok && curves[0].Work == 0 {
			s.say(Text(x.Sentence(format.Code)))
		}
		for _, sentence := range p.Gaps(curves[0].Workload) {
			s.note(literal(sentence)) // the Markdown form has no captions
		}
		// The section has said what the caption says.
		s.add(&Figure{ID: fmt.Sprintf("figure-%d", m.drawn), Chart: m.predictions[i], Command: again(f), machine: p.Describe()}, limitTable(p, curves))
		for _, other := range machines[1:] {
			s.note(literal(strings.Join(slices.Insert(other.Gaps(curves[0].Workload), 0, other.Describe()), " ")))
			s.add(limitTable(other.Prediction, other.Curves))
		}
	}
}

func limitTable(p *evidence.Prediction, curves []evidence.Curve) *Table {
	return tableOf(tabulate.Limits(p, curves),
		"Predicted on "+literal(p.Machine.Name)+" at the end of each curve: "+
			"the cache line for which cores wait longest, and the share of their time.")
}

func validationTable(f *evidence.File) *Table {
	t := tableOf(tabulate.Targets(f.Validation),
		"Predictions against measurements that were not used to fit the simulated machine.")
	t.Command = again(f)
	return t
}

// predictedFailures is [openFailures] for a prediction: the simulated threads ran real code, so
// its violations stand until a newer prediction passes with at least as many cores.
func predictedFailures(f File, newer []File) []result.Failure {
	if f.kind() != evidence.KindPrediction {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.Evidence.Prediction.Failures), func(x result.Failure) bool {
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
