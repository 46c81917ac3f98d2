package study

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
)

// A Workload is one that can be simulated.
type Workload struct {
	Name, Unit string
	Trace      string        // see [job.Job]
	Work       time.Duration // that it adds to each unit
}

// Settings apply to every simulation.
type Settings struct {
	Machine evidence.Profile
	Seed    uint64
	Seeds   int     // simulations of each point
	Length  float64 // of a simulation, as a multiple of the default
}

// The default length of a simulation. A design that scales reaches the limit on events first.
const (
	virtualTime   = 4e6
	eventsPerCore = 250_000
	memoryLimit   = 128 << 20
	leastUnits    = 200 // of each core, if its work alone would leave fewer
)

// jobs returns the simulations of one point.
func (s Settings) jobs(variant string, w Workload, cores int, pinned bool) (jobs []job.Job) {
	limits := machine.Limits{
		Time:   s.Length * max(virtualTime, leastUnits*float64(w.Work)),
		Events: int64(s.Length * eventsPerCore * float64(cores+2)),
		Memory: int64(s.Length * memoryLimit),
	}
	for i := range s.Seeds {
		jobs = append(jobs, job.Job{Variant: variant, Workload: w.Name, Trace: w.Trace, Cores: cores, Pinned: pinned, Seed: s.Seed + uint64(i), Machine: s.Machine, Limits: limits})
	}
	return jobs
}

// Sweep predicts every variant on every workload with each of the ascending numbers of cores.
func Sweep(ctx context.Context, simulate Simulator, s Settings, variants []string, workloads []Workload, cores []int) (*evidence.Prediction, error) {
	var jobs []job.Job
	for _, w := range workloads {
		for _, v := range variants {
			for _, n := range cores {
				jobs = append(jobs, s.jobs(v, w, n, false)...)
			}
		}
	}
	outcomes, err := simulate.run(ctx, jobs)
	if err != nil {
		return nil, err
	}
	p := &evidence.Prediction{Machine: s.Machine, Seed: s.Seed, Seeds: s.Seeds, Length: s.Length, Curves: []evidence.Curve{}}
	p.Machine.Validated = Validity(s.Machine)
	size := len(cores) * s.Seeds
	for at := 0; at < len(jobs); at += size {
		addCurve(p, workloads[at/size/len(variants)], jobs[at:at+size], outcomes[at:at+size])
	}
	return p, nil
}

// addCurve adds the outcomes of one variant and workload to p.
func addCurve(p *evidence.Prediction, w Workload, jobs []job.Job, outcomes []job.Outcome) {
	variant := jobs[0].Variant
	for i, o := range outcomes {
		if o.Lacks != "" {
			p.Skipped = append(p.Skipped, evidence.Skip{Variant: variant, Workload: w.Name, Lacks: o.Lacks})
			return
		}
		if o.Failure != "" {
			row := fmt.Sprint("seed ", jobs[i].Seed)
			p.Failures = append(p.Failures, evidence.Failure{Variant: variant, Workload: w.Name, Threads: jobs[i].Cores, Row: row, Error: o.Failure})
			return
		}
	}
	c := evidence.Curve{Variant: variant, Workload: w.Name, Unit: w.Unit, Work: w.Work}
	for at := 0; at < len(jobs); at += p.Seeds {
		cores, seeds := jobs[at].Cores, outcomes[at:at+p.Seeds]
		if reason := withheld(p.Machine.Validated, jobs[at], seeds); reason != "" {
			p.Withheld = append(p.Withheld, evidence.Withheld{Variant: variant, Workload: w.Name, From: cores, To: jobs[len(jobs)-1].Cores, Reason: reason})
			break
		}
		c.Hypothetical = c.Hypothetical || p.Machine.NoCounter && seeds[0].Readings > 0
		pt := point(cores, p.Machine.Band, seeds)
		if w.Work > 0 { // no manager can be faster than the work alone
			pt.High = min(pt.High, max(pt.Rate, float64(cores)/w.Work.Seconds()))
		}
		c.Points = append(c.Points, pt)
	}
	if len(c.Points) > 0 {
		p.Curves = append(p.Curves, c)
	}
}

// ErrTooShort marks a simulation that counted no work. That says nothing about the variant.
var ErrTooShort = errors.New("no operation completed in the simulated time: raise -length")

// run returns outcomes that each have a rate, a failure or a missing capability.
func (simulate Simulator) run(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
	outcomes, err := simulate(ctx, jobs)
	if err != nil {
		return nil, err
	}
	for i, o := range outcomes {
		if o.Failure == "" && o.Lacks == "" && !(o.Units > 0) {
			return nil, fmt.Errorf("%s on %s: %w", jobs[i].Variant, jobs[i].Workload, ErrTooShort)
		}
	}
	return outcomes, nil
}

const (
	// A point is steady if its seeds, and the second halves of their windows, agree within this factor.
	steadyWithin = 2
	maxDrift     = 100.0 // keeps the band of a stalled simulation above 0
)

// point reduces the outcomes of several seeds to their lower median.
func point(cores int, band float64, outcomes []job.Outcome) evidence.Point {
	sorted := slices.SortedStableFunc(slices.Values(outcomes), func(a, b job.Outcome) int { return cmp.Compare(a.Rate(), b.Rate()) })
	median := sorted[(len(sorted)-1)/2]
	p := evidence.Point{Cores: cores, Rate: median.Rate(), Low: median.Rate(), High: median.Rate()}
	for _, o := range outcomes {
		late := o.Rate() * max(o.Late, 1/maxDrift)
		p.Low, p.High = min(p.Low, o.Rate(), late), max(p.High, o.Rate(), late)
		p.Unsteady = p.Unsteady || o.Short
	}
	p.Unsteady = p.Unsteady || p.High > steadyWithin*p.Low
	p.Low, p.High = p.Low/band, p.High*band
	if len(median.Stalls) > 0 {
		s := median.Stalls[0]
		p.Line = &evidence.HotLine{Field: s.Field, Transfers: s.Transfers / median.Units, Waiting: s.Time / median.Time / float64(cores)}
	}
	return p
}
