package verdict

import (
	"cmp"
	"math"

	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Repeat is a run that is expected to tell a tie from a lead.
type Repeat struct{ Minutes, Rounds int }

// judgeTies finds the ties without evidence. A variant ties by not losing, which noise alone can achieve.
func (d *decider) judgeTies() {
	d.FeaturedImprecise = d.shortfall(d.Featured) > 0
	factor := d.shortfall(d.Choice)
	gainIsTied := d.Gain != nil && d.Challenger.Tied && d.Line(d.Baseline).Tied
	if gainIsTied && d.Choice.Outcome != FewSamples {
		ofGain := furtherSamples(d.Gain.Summary)
		d.CannotTell, factor = ofGain > 0, max(factor, ofGain)
	}
	if factor > 0 {
		d.CannotTell = d.CannotTell || d.Choice.Outcome == AllTie
		seconds := cmp.Or(d.Run.Facts.Duration, 10)
		d.Repeat = &Repeat{int(math.Ceil(factor * seconds / 60)), int(factor * float64(d.Choice.Rounds))}
	}
}

// shortfall returns the highest [furtherSamples] of the ties in a ranking.
func (d *decider) shortfall(ch measured.Choice) (factor float64) {
	tied := Only(d.lines(ch.Tied), func(l *Line) bool { return !l.Folded })
	if len(tied) < 2 { // the others are variants of that design
		return 0
	}
	for _, l := range tied {
		factor = max(factor, furtherSamples(d.ratio(d.Line(ch.Ranked[0]), l, ch.Basis...)))
	}
	return factor
}

// furtherSamples returns 0 if the interval of a ratio rules out a lead that matters. Otherwise it returns how many
// times more samples should either do that, or show a lead beyond [rank.Margin].
//
// An interval narrows with the square root of the samples. The estimate is uncertain too, so the interval must fit
// into half of the room that the estimate leaves.
func furtherSamples(s stats.Summary) float64 {
	if s.N == 0 || max(s.Hi, 1/s.Lo) <= 1+vagueness {
		return 0
	}
	lead, width := math.Abs(math.Log(s.Median)), math.Log(s.Hi/s.Lo)/2
	room := max(math.Log(1+vagueness)-lead, lead-math.Log(1+rank.Margin))
	return min(max(4*width*width/(room*room), 2), 1e4)
}
