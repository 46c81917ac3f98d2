package verdict

import (
	"cmp"
	"slices"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Response has the response times of a variant at one rate.
type Response struct {
	measured.Response
	Case      *measured.Row
	Disturbed bool
	// Quantiles has 0.5 and 0.99 in ns. It lacks one that is too noisy, and both if the variant did not keep up.
	Quantiles map[float64]stats.Summary
}

// noisy is the spread beyond which the interval of a response time says too little.
const noisy = 0.5

// readResponses takes one case for the rates that the user has asked for. It is that of the clients if the store stage
// decides, and otherwise the first of the verdict's cases that has intervals.
func (d *decider) readResponses() {
	clients := storeRun(d.Run, d.Run.Clients).Measured()
	rows := Only(slices.Concat(clients, d.Run.Headline()), func(row *measured.Row) bool {
		return slices.ContainsFunc(row.Responses, func(r measured.Response) bool { return len(r.Samples) > 0 })
	})
	counts := func(row *measured.Row) bool {
		return slices.ContainsFunc(d.Scope.Cases, func(c *measured.Row) bool { return c.FullName() == row.FullName() })
	}
	if !d.OnStage(d.Scope) {
		rows = append(Only(rows, counts), rows...)
	}
	for _, l := range d.Lines {
		own := func(row *measured.Row) bool { return row.Variant == l.Variant }
		for _, row := range Only(clients, own) {
			if list := d.responses(row); len(list) > 0 {
				l.Client = &list[0]
			}
		}
		for _, row := range Only(rows, own) {
			if row.FullName() == rows[0].FullName() && row.Threads == rows[0].Threads {
				l.Responses = map[float64]Response{}
				for _, r := range d.responses(row) {
					l.Responses[r.Rate] = r
					if !slices.ContainsFunc(d.Rates, func(have Response) bool { return have.Rate == r.Rate }) {
						d.Rates = append(d.Rates, r)
					}
				}
			}
		}
	}
	slices.SortFunc(d.Rates, func(a, b Response) int { return cmp.Compare(a.Rate, b.Rate) })
}

// responses leaves out the closed loop. A quantile gets the interval of its median in the samples. That interval grows
// to include the quantile of all requests, so a few stalls make it noisy and are not hidden.
func (d *decider) responses(row *measured.Row) (list []Response) {
	for _, x := range row.Responses {
		r := Response{x, row, d.Run.Disturbed(row, x.Slices...), map[float64]stats.Summary{}}
		for _, q := range []float64{0.5, 0.99} {
			var times []float64
			for _, sample := range x.Samples {
				ns, _ := sample.At(q)
				times = append(times, ns)
			}
			if ns, ok := x.Latency.At(q); ok && times != nil && !r.Disturbed && !x.Saturated() {
				if s := recentred(stats.Summarize(times), ns); !s.Short() && s.Spread() <= noisy {
					r.Quantiles[q] = s
				}
			}
		}
		if x.Rate > 0 {
			list = append(list, r)
		}
	}
	return list
}
