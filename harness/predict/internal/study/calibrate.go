package study

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Measurement is the part of a run that validates the model.
type Measurement struct {
	run        *measured.Run
	rows       []*measured.Row // of the headline mode
	unpinned   []*measured.Row // with several threads
	workloads  map[string]Workload
	references []evidence.Case // of the contended ones
	atomic     float64         // nanoseconds of an uncontended fetch-add
	omitted    []string
}

// NewMeasurement selects the rows of r. find returns the workload of a row, or why the row
// cannot be simulated. The error says what r lacks.
func NewMeasurement(r *measured.Run, find func(variant, workload string) (w Workload, omitted string)) (*Measurement, error) {
	m := &Measurement{run: r, workloads: map[string]Workload{}}
	reasons, counts := []string(nil), map[string]int{}
	usable := func(row *measured.Row) bool {
		reason := ""
		switch {
		case row.Threads > min(cmp.Or(r.Facts.Procs, r.Env.CPUs()), evidence.MaxCores):
			reason = "more threads than CPUs, or than the simulator has"
		case len(undisturbed(row)) == 0:
			reason = "every sample was affected by external load"
		case row.Variant != measured.Reference:
			var w Workload
			if w, reason = find(row.Variant, row.FullName()); reason == "" {
				m.workloads[w.Name] = w
			}
		}
		if counts[reason]++; reason != "" && counts[reason] == 1 {
			reasons = append(reasons, reason)
		}
		return reason == ""
	}
	m.rows = slices.DeleteFunc(r.Headline(), func(row *measured.Row) bool { return !usable(row) })
	unpinned := *r
	unpinned.Rows = slices.DeleteFunc(slices.Clone(r.Rows), func(row measured.Row) bool { return row.Pinned || row.Threads == 1 })
	m.unpinned = slices.DeleteFunc(unpinned.Headline(), func(row *measured.Row) bool {
		return len(undisturbed(row)) == 0 || !slices.ContainsFunc(m.rows, func(o *measured.Row) bool {
			return o.Variant == row.Variant && o.Threads == row.Threads && o.FullName() == row.FullName()
		})
	})
	for i := range r.Rows {
		switch row := &r.Rows[i]; {
		case row.Variant != measured.Reference || len(row.Slices) == 0:
		case row.Workload == measured.FetchAddPadded && row.Threads == 1 && usable(row):
			m.atomic = significant(1e9 / m.caseOf(row).Measured)
		case kernels[row.Workload] != nil && row.Threads > 1 && usable(row):
			m.references = append(m.references, m.caseOf(row))
		}
	}
	for _, reason := range reasons {
		m.omitted = append(m.omitted, fmt.Sprintf("%s left out: %s.", format.Plural(counts[reason], "case"), reason))
	}
	has := func(test func(*measured.Row) bool) bool { return slices.ContainsFunc(m.rows, test) }
	hasReference := func(name string) bool {
		return slices.ContainsFunc(m.references, func(c evidence.Case) bool { return c.Workload == name })
	}
	lacks := ""
	switch {
	case !has(func(row *measured.Row) bool { return row.Threads == 1 }):
		lacks = "no usable one-thread case to calibrate on"
	case !has(func(row *measured.Row) bool { return row.Threads > 1 }):
		lacks = "no usable case with several threads to validate on"
	case m.atomic == 0 || !hasReference(measured.FetchAdd) || !hasReference(measured.PingPong):
		m.references = nil
		m.omitted = append(m.omitted, "The run lacks undisturbed reference cases, so the latencies are not fitted: they are those of -machine.")
		return m, nil
	default:
		return m, nil
	}
	if len(reasons) > 0 {
		lacks += " (" + format.First(reasons, 2) + ")"
	}
	return nil, errors.New("it has " + lacks + ": measure with xbench run -workload all on an idle machine, with 1, 2 and more threads")
}

// undisturbed returns the rates of the samples that ran in parallel, without external load.
func undisturbed(row *measured.Row) (rates []float64) {
	for _, s := range row.Slices {
		if s.Contaminated() == "" && !s.Apart() {
			rates = append(rates, s.Rate())
		}
	}
	return rates
}

func (m *Measurement) caseOf(row *measured.Row) evidence.Case {
	rate := stats.Summarize(undisturbed(row))
	return evidence.Case{
		Workload: row.FullName(), Subject: row.Variant, Threads: row.Threads, Measured: rate.Median, Samples: rate.N, Low: rate.Lo, High: rate.Hi,
		Fitted: row.Threads == 1 || row.Variant == measured.Reference,
	}
}

// Trial calibrates s.Machine on the one-thread and reference rows, and predicts the other rows.
// The times of spinning, sleeping and waking, and the ratios between latencies, stay as they are.
func (m *Measurement) Trial(ctx context.Context, simulate Simulator, s Settings) (*evidence.Trial, error) {
	p := &s.Machine
	p.Levels = slices.Clone(p.Levels)
	last := &p.Levels[len(p.Levels)-1]
	last.Cores = max(last.Cores, min(m.run.Env.CPUs(), evidence.MaxCores))
	p.Name, p.Basis = m.run.Env.Fingerprint(), fmt.Sprintf("Calibrated on a run with %s, starting from the profile %s.", format.Plural(m.run.Env.CPUs(), "CPU"), p.Name)
	p.NoCounter = m.run.Env.Arch != "amd64" || slices.ContainsFunc(m.run.Designs, func(d evidence.Design) bool { return d.Fallback != "" })
	if last.Cores > m.run.Env.CPUs() {
		p.Basis += " The other cores are assumed to behave alike; real machines of this size may have slower cache-line transfers."
	}
	t := &evidence.Trial{Omitted: m.omitted}
	var err error
	if t.Cases, err = m.fitLatencies(ctx, p, s.Seed); err != nil {
		return nil, err
	}
	alone, work, err := m.predict(ctx, simulate, s, slices.DeleteFunc(slices.Clone(m.rows), func(row *measured.Row) bool { return row.Threads > 1 }))
	if err != nil {
		return nil, err
	}
	fitCosts(ctx, p, alone, work, m.workloads)
	together, _, err := m.predict(ctx, simulate, s, slices.DeleteFunc(slices.Clone(m.rows), func(row *measured.Row) bool { return row.Threads == 1 }))
	if err != nil {
		return nil, err
	}
	t.Machine, t.Cases = *p, slices.Concat(evidence.Cases(t.Cases), alone, together)
	t.Machine.Band = significant(min(max(t.Judged().Band(), p.Band), maxBand))
	unpinned := together
	if m.rows[0].Pinned {
		if unpinned, _, err = m.predict(ctx, simulate, s, m.unpinned); err != nil {
			return nil, err
		}
	}
	t.BusyLocks = unpinned.Without(func(c evidence.Case) bool { return !c.Locks })
	p.Validated = evidence.Validity{} // that of another machine
	published := Validity(*p)
	t.Machine.Validated = evidence.Validity{
		Cores:     validUpTo(published.Cores, together.Without(func(c evidence.Case) bool { return c.Locks })),
		BusyLocks: validUpTo(published.BusyLocks, t.BusyLocks),
	}
	return t, nil
}

// ErrFailed marks a variant that fails in the simulator.
var ErrFailed = errors.New("fails on the simulated machine")

// predict simulates rows.
func (m *Measurement) predict(ctx context.Context, simulate Simulator, s Settings, rows []*measured.Row) (cases evidence.Cases, results []machine.Result, err error) {
	var jobs []job.Job
	for _, row := range rows {
		cases = append(cases, m.caseOf(row))
		jobs = append(jobs, s.jobs(row.Variant, m.workloads[row.FullName()], row.Threads, row.Pinned)...)
	}
	outcomes, err := simulate.run(ctx, jobs)
	if err != nil {
		return nil, nil, err
	}
	for i, o := range outcomes {
		if o.Lacks != "" {
			o.Failure = "it lacks " + o.Lacks
		}
		if o.Failure != "" {
			return nil, nil, fmt.Errorf("%s %w, on %s: %s", jobs[i].Variant, ErrFailed, jobs[i].Workload, o.Failure)
		}
	}
	for i := range cases {
		seeds := outcomes[i*s.Seeds:][:s.Seeds]
		cases[i].Predicted, results = point(cases[i].Threads, 1, seeds).Rate, append(results, seeds[0].Result)
		cases[i].Locks = slices.ContainsFunc(seeds, hasBusyLocks)
	}
	return cases, results, nil
}

// fitLatencies fits Hold, and one factor for all transfers, to the reference rows.
func (m *Measurement) fitLatencies(ctx context.Context, p *evidence.Profile, seed uint64) (cases []evidence.Case, err error) {
	cases, base, scale := slices.Clone(m.references), *p, 1.0
	base.Levels = slices.Clone(p.Levels)
	loss := func(float64) (sum float64) {
		for i, l := range base.Levels {
			p.Levels[i].Transfer = significant(min(max(scale*l.Transfer, minParameter), maxParameter))
		}
		p.Share = significant(min(max(scale*base.Share, minParameter), maxParameter))
		tight := *p
		tight.Costs.Atomic = m.atomic
		for i, c := range cases {
			rate, failed := kernels[c.Workload].rate(tight, 0, c.Threads, seed, fitEvents*int64(c.Threads))
			cases[i].Predicted, err, sum = rate, cmp.Or(err, failed), sum+misfit(rate, c.Measured)
		}
		return sum
	}
	minimize(ctx, []*float64{&scale, &p.Hold}, 1.01, loss)
	return cases, cmp.Or(ctx.Err(), err)
}

// priorWeight pulls a cost toward that of the starting profile with the weight of a fifth of a
// row, so that a run with few rows still gives plausible costs.
const priorWeight = 0.2

// fitCosts fits the costs of work to one-thread rows, and updates their predictions. All variants
// share the costs. With one core, time is linear in them.
func fitCosts(ctx context.Context, p *evidence.Profile, cases []evidence.Case, counts []machine.Result,
	workloads map[string]Workload) {
	params := append(p.Costs.Fields(), &p.Counter)
	var prior []float64
	for _, cost := range params {
		prior = append(prior, *cost)
	}
	loss := func(float64) (sum float64) {
		for i, r := range counts {
			outside := float64(workloads[cases[i].Workload].Work)
			cases[i].Predicted = 1e9 / (r.Work.Time(&p.Costs) + r.Readings*p.Counter + outside)
			sum += misfit(cases[i].Predicted, cases[i].Measured)
		}
		for i, cost := range params {
			sum += priorWeight * misfit(*cost, prior[i])
		}
		return sum
	}
	minimize(ctx, params, 1.01, loss)
}
