package isolation

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// An Outcome says whether a history satisfies a model.
type Outcome uint8

const (
	Undecided Outcome = iota // the history could not be proven to satisfy or to violate the model
	Kept                     // some order of the versions has no forbidden anomaly
	Violated                 // every order of the versions has a forbidden anomaly
)

func (o Outcome) String() string {
	switch o {
	case Kept:
		return "kept"
	case Violated:
		return "violated"
	}
	return "undecided"
}

// A Judgment is an outcome with its evidence.
type Judgment struct {
	Outcome   Outcome
	Anomalies []Anomaly // the evidence, if the outcome is Violated
	Reason    string    // the reason, if the outcome is Undecided
}

// The search for one model may take baseSteps, and stepsPerOp for each operation. A
// step is about one visit of an edge.
const (
	baseSteps  = 100_000_000
	stepsPerOp = 2_000
)

// Judge decides whether the whole history satisfies m, regardless of the requested
// levels.
func (v *Verdict) Judge(m Model) Judgment {
	var forbidden []Anomaly
	for _, a := range v.Anomalies {
		if m.forbids(&a) {
			forbidden = append(forbidden, a)
		}
	}
	if j, settled := v.settled(forbidden); settled {
		return j
	}
	j := v.judgeOrder(m)
	if j.Outcome == Kept {
		return v.keptUnless("")
	}
	return j
}

// JudgeAsked decides whether each transaction got the level that it asked for.
func (v *Verdict) JudgeAsked() Judgment {
	if j, settled := v.settled(v.Forbidden(false)); settled {
		return j
	}
	asked := v.view.levels()
	if len(asked) == 1 {
		return v.Judge(Model{Level: asked[0]})
	}
	// One version order must serve all levels. The search finds one for a single level.
	serves := func(l Level) bool {
		return v.holds(l, false) && !slices.ContainsFunc(asked, func(a Level) bool { return !Model{Level: l}.implies(Model{Level: a}) })
	}
	if v.open && !slices.ContainsFunc(Levels[:], serves) {
		return v.keptUnless("the transactions use different isolation levels, and the history does not determine the order of versions; check it against one level")
	}
	return v.keptUnless("")
}

// settled returns the judgment if it needs no order of versions.
func (v *Verdict) settled(forbidden []Anomaly) (j Judgment, ok bool) {
	if v.Committed == 0 {
		return Judgment{Reason: "no transaction committed"}, true
	}
	if v.History.Skipped > 0 { // a skipped operation may have written the value
		forbidden = slices.DeleteFunc(forbidden, func(a Anomaly) bool { return a.Phenomenon == Garbage })
		if len(forbidden) == 0 && v.view.findings[Garbage].Count > 0 {
			return v.keptUnless(""), true
		}
	}
	return Judgment{Outcome: Violated, Anomalies: forbidden}, len(forbidden) > 0
}

// keptUnless is Kept, unless there is a reason for doubt or the reader skipped operations.
func (v *Verdict) keptUnless(reason string) Judgment {
	if h := v.History; h.Skipped > 0 {
		reason = fmt.Sprintf("%s could not be read as a transaction, the first in line %d; remove operations that neither read nor write, and give the others a :value such as [[:r 1 2]]",
			format.Plural(h.Skipped, "client operation"), h.SkippedLine)
	}
	if reason != "" {
		return Judgment{Reason: reason}
	}
	return Judgment{Outcome: Kept}
}

// judgeOrder judges a model that forbids none of v.Anomalies.
func (v *Verdict) judgeOrder(m Model) Judgment {
	timed := v.view.all((*Txn).timed)
	switch {
	case m.Order == AnyOrder, m.Order == RealTimeOrder && timed:
		if v.exhausted[m] {
			return v.outOfSteps()
		}
		return Judgment{Outcome: Kept}
	case timed && v.holds(m.Level, true):
		return Judgment{Outcome: Kept}
	}
	j := v.sessions[m.Level]()
	if m.Order == RealTimeOrder && j.Outcome != Violated {
		return Judgment{Reason: cmp.Or(v.History.noRealTime, noTimes)}
	}
	return j
}

func (v *Verdict) judgeSessions(l Level) Judgment {
	if !v.view.all((*Txn).timed) && !v.view.all((*Txn).sequenced) {
		return Judgment{Reason: noTimes}
	}
	if l != Serializable && v.holds(Serializable, false) && v.sessions[Serializable]().Outcome == Kept {
		return Judgment{Outcome: Kept}
	}
	steps := v.steps
	switch outcome, a := v.view.decide(Model{l, SessionOrder}, &steps); outcome {
	case Violated:
		return Judgment{Outcome: Violated, Anomalies: []Anomaly{a}}
	case Undecided:
		return v.outOfSteps()
	}
	return Judgment{Outcome: Kept}
}

const noTimes = "the history does not say when every transaction was invoked and completed; record both"

func (v *Verdict) outOfSteps() Judgment {
	return Judgment{Reason: fmt.Sprintf("the search for an order of versions reached its limit of %s steps; record list appends, or read each key before writing it", format.Compact(v.steps))}
}

// all reports whether a condition holds for every transaction that counts as committed.
func (v *view) all(is func(*Txn) bool) bool {
	for t, in := range v.in {
		if in && !is(&v.h.Txns[t]) {
			return false
		}
	}
	return true
}

// search decides the plain and strict models that no known anomaly violates. It starts with
// the strongest, because an order for that serves the others.
func (v *Verdict) search() {
	v.exhausted = map[Model]bool{}
	known := len(v.Anomalies)
	untimed := v.view.all(func(tx *Txn) bool { return !tx.timed() }) // so that strict is plain
	var kept []Model
	for _, m := range slices.Backward(Models()) {
		strict := m.Order == RealTimeOrder
		if strict && untimed || !v.holds(m.Level, strict) || slices.ContainsFunc(kept, func(k Model) bool { return k.implies(m) }) {
			continue
		}
		if m.Order == SessionOrder {
			if v.sessions[m.Level]().Outcome == Kept {
				kept = append(kept, m)
			}
			continue
		}
		steps := v.steps
		switch outcome, a := v.view.decide(m, &steps); outcome {
		case Kept:
			kept = append(kept, m)
		case Undecided:
			v.exhausted[m] = true
			if untimed {
				v.exhausted[Model{m.Level, RealTimeOrder}] = true
			}
		case Violated:
			inferred := slices.DeleteFunc(v.Anomalies[known:], a.subsumes)
			v.Anomalies = append(v.Anomalies[:known+len(inferred)], a)
		}
	}
}

// subsumes reports whether every model that forbids b forbids a, among the same levels of
// transactions.
func (a *Anomaly) subsumes(b Anomaly) bool {
	return a.Level >= b.Level && !slices.ContainsFunc(Models(), func(m Model) bool { return m.forbids(&b) && !m.forbids(a) })
}
