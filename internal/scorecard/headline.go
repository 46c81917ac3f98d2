package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/summary"
	"xidlab/internal/oltp"
	"xidlab/internal/parameter"
	"xidlab/internal/rank"
)

// headline returns the first sentence of the verdict.
func (c *Card) headline() string {
	ch, opening := c.choice, "Choose "+c.choice.alternatives()+c.condition
	if ch.outcome != incomplete && ch.outcome != noneLeft && len(c.run.Measured())+len(c.run.Store) == 0 {
		return "No recommendation: nothing was measured."
	}
	switch ch.outcome {
	case incomplete:
		return "No recommendation: the run is incomplete; continue it with xbench run -resume."
	case noneLeft:
		return "No recommendation: no variant is left."
	case nothingShared:
		return "No recommendation: no workload ran in full on every variant; -details shows what ran."
	case oneMeasured:
		opening = "No comparison: only " + c.Lines[0].Variant + " was measured"
		return strings.Join(present(opening, c.memory()), ", and ") + "."
	case oneLeft:
		if opening += " (no other such design is left in this run)"; c.condition == "" {
			opening = "Only " + ch.leader().Variant + " is left to choose"
		}
	case fewSamples:
		opening = ch.leader().Variant + " leads" + c.condition
	case allTie:
		opening = "No winner"
	}
	return strings.Join(present(opening, cmp.Or(c.memory(), c.gain())), ": ") + "."
}

// besideReader has the gain of a run whose headline is about memory.
func (c *Card) besideReader() string {
	if c.memory() == "" || c.gain() == "" {
		return ""
	}
	if len(c.cases[Store]) > 1 {
		return "Overall, " + c.gain() + "."
	}
	return "Beside it, " + c.gain() + "."
}

// gain returns a clause with the speed-up of the challenger and the transaction time at which it holds, or "".
func (c *Card) gain() string {
	l := c.challenger()
	if c.speedup(l).N == 0 {
		return ""
	}
	subject, s := l.Variant+" has", c.speedup(l)
	switch sole := c.wins(l) && len(only(c.Lines, c.wins)) == 1; {
	case c.choice.outcome == decided && !c.wins(l) && slices.Contains(c.choice.tied, l):
		subject = l.Variant + " only ties, with"
	case sole && c.choice.outcome != allTie && c.held() == nil:
		subject = "it has"
	}
	ratio := summary.Factor(s.Median) + "×"
	if !s.Short() && s.Spread() > vagueness { // the table has every interval
		ratio = s.times()
	}
	text := fmt.Sprintf("%s %s the throughput of %s", subject, ratio, c.Baseline)
	if !c.onStoreStage() {
		text += " " + c.phrase(c.deciding())
	}
	if settings := c.deciding(); len(settings) > 1 && slices.Contains(settings, Store) { // an older release's mean
		text += " (" + summary.Factor(l.Speedups[Store].Median) + "× in the store)"
	}
	if ns := c.transactionTime(l); ns > 0 {
		text += " when a transaction takes " + duration(ns)
	}
	work := " with " + duration(float64(typicalWork)) + " more work"
	switch s := c.withWork(l); {
	case s.N == 0:
		return text
	case s.Short(), s.Lo > 1+rank.Margin, s.Hi*(1+rank.Margin) < 1:
		return text + ", and " + s.times() + work
	default:
		return text + ", but no clear lead (" + c.cell(l, s) + ")" + work
	}
}

// transactionTime returns the CPU time of a commit in the store, in ns. It is that of l or the baseline, whichever is
// faster, because the other may wait for a lock. It is 0 if the store does not decide, or if commits wait for a log.
func (c *Card) transactionTime(l *Line) float64 {
	if !slices.Equal(c.deciding(), []Setting{Store}) || c.hasParameter("flush") {
		return 0
	}
	cpus := 1.0
	for _, b := range c.cases[Store] {
		cpus *= math.Pow(float64(busyCPUs(c.run, b.Row.Threads)), 1/float64(len(c.cases[Store])))
	}
	return 1e9 * cpus / max(c.rate(l), c.rate(c.Line(c.Baseline)))
}

// hasParameter reports whether any case of the store gives the parameter a value above 0.
func (c *Card) hasParameter(key string) bool {
	return slices.ContainsFunc(c.cases[Store], func(b rank.Case) bool {
		value, _ := b.Row.Param(key)
		x, _ := parameter.Number(value)
		return x > 0
	})
}

// addWork keeps a reader from taking the gain for that of a real engine, if the run has no figure for that.
func (c *Card) addWork() string {
	if l := c.challenger(); c.speedup(l).N == 0 || c.withWork(l).N > 0 || c.hasParameter(oltp.WorkKey) ||
		c.hasParameter("flush") {
		return ""
	}
	return "Longer transactions shrink the difference; measure that with -workload ycsb-a/work=20us."
}
