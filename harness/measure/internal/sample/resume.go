package sample

import (
	"fmt"
	"slices"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// adopt goes on with rows that were measured before the run was interrupted.
//
// Slices of a group are pairs: one round's are neighbours in time. So what the last
// round did not do in the whole of a group is measured again.
func adopt(groups []group, rows []measured.Row) {
	before := map[string]*measured.Row{}
	for i := range rows {
		if len(rows[i].Slices) > 0 {
			before[rows[i].Name()] = &rows[i]
		}
	}
	for _, g := range groups {
		rounds, missing := 0, false
		for _, c := range g {
			switch row := before[c.row.Name()]; {
			case row == nil:
				missing = true // left out, or not reached in the first round
			case rounds == 0 || len(row.Slices) < rounds:
				rounds = len(row.Slices)
			}
		}
		if missing && rounds == 1 {
			continue
		}
		for _, c := range g {
			if row := before[c.row.Name()]; row != nil {
				c.resume(*row, rounds)
			}
		}
	}
}

// keepFailures drops the rows that failed before an interruption, and returns their
// errors. A second attempt could miss a rare violation.
func keepFailures(groups []group, failures []evidence.Failure) (errs []error) {
	for _, f := range failures {
		errs = append(errs, fmt.Errorf("%s: %s", f.Row, f.Error))
		for _, c := range slices.Concat(groups...) {
			c.dropped = c.dropped || c.row.Name() == f.Row
		}
	}
	return errs
}

// resume takes over a row with the slices of so many rounds.
func (c *cell) resume(row measured.Row, rounds int) {
	c.row = row
	c.row.Slices = slices.Clone(row.Slices[:rounds])
	c.before, c.rounds = &row, rounds
}

// blend takes figures that were means or medians over the slices before the
// interruption into row, weighted by the number of slices. (Of the slices that are
// measured again they hold both.) What was timed last is kept unless it was timed
// anew.
func (c *cell) blend(row *measured.Row) {
	if c.before == nil {
		return
	}
	if len(c.row.Slices) == c.rounds { // nothing new
		row.AllocsPerOp, row.BytesPerOp = c.before.AllocsPerOp, c.before.BytesPerOp
		row.Metrics, row.Counters = c.before.Metrics, c.before.Counters
		return
	}
	old := float64(c.rounds) / float64(len(c.row.Slices))
	mix := func(before, now float64) float64 { return old*before + (1-old)*now }
	row.AllocsPerOp, row.BytesPerOp = mix(c.before.AllocsPerOp, row.AllocsPerOp), mix(c.before.BytesPerOp, row.BytesPerOp)
	for _, m := range c.before.Metrics {
		if i := slices.IndexFunc(row.Metrics, func(n measured.Metric) bool { return n.Name == m.Name }); i >= 0 {
			row.Metrics[i].Value = mix(m.Value, row.Metrics[i].Value)
		} else {
			row.Metrics = append(row.Metrics, m)
		}
	}
	// A counter that is not there was 0.
	for i := range row.Counters {
		if !slices.ContainsFunc(c.before.Counters, func(n measured.Counter) bool { return n.Name == row.Counters[i].Name }) {
			row.Counters[i].Value = mix(0, row.Counters[i].Value)
		}
	}
	for _, m := range c.before.Counters {
		if i := slices.IndexFunc(row.Counters, func(n measured.Counter) bool { return n.Name == m.Name }); i >= 0 {
			row.Counters[i].Value = mix(m.Value, row.Counters[i].Value)
		} else {
			m.Value = mix(m.Value, 0)
			row.Counters = append(row.Counters, m)
		}
	}
}
