// Package scaling finds the number of cores at which a predicted curve stops scaling, and puts that into words.
package scaling

import (
	"cmp"
	"slices"

	"xidlab/harness/evidence"
)

// Machines returns p and then its other machines, as far as they have curves for the workload.
func Machines(p *evidence.Prediction, workload string) (list []Machine) {
	for _, on := range slices.Concat([]*evidence.Prediction{p}, p.Others) {
		for _, curves := range on.Workloads() {
			if curves[0].Workload == workload {
				list = append(list, Machine{on, curves})
			}
		}
	}
	return list
}

// A Machine is one simulated machine with its curves for one workload.
type Machine struct {
	*evidence.Prediction
	Curves []evidence.Curve
}

// leastShare is the share of its rate that each core must keep. So twice the cores must give 1.5 times the rate.
const leastShare = 0.75

// A reach says how far a variant scales, over all machines. A number of cores is 0 if no machine has that outcome.
type reach struct {
	from, to int      // the range of cores in which it stops
	stopsOn  []string // the machines on which it does
	unsteady bool     // a figure that decides this did not settle

	busy   int // the fewest cores beyond which its locks are too busy for the model
	busyOn string

	scales   int // the most cores up to which it scales without stopping
	scalesOn string
}

// reachOf leaves out the machines that cannot run the variant.
func reachOf(variant string, machines []Machine) (r reach) {
	for _, m := range machines {
		i := slices.IndexFunc(m.Curves, func(c evidence.Curve) bool { return c.Variant == variant })
		if i < 0 || m.Curves[i].Hypothetical {
			continue
		}
		c := m.Curves[i]
		tooBusy := slices.ContainsFunc(m.Withheld, func(w evidence.Withheld) bool {
			return w.Variant == variant && w.Workload == c.Workload && w.From <= m.Machine.Validated.Cores
		})
		if from, to, unsteady := stop(c.Points); from > 0 {
			r.from, r.to = min(cmp.Or(r.from, from), from), max(r.to, to)
			r.stopsOn, r.unsteady = append(r.stopsOn, m.Machine.Name), r.unsteady || unsteady
			continue
		}
		if c.Last().Cores > r.scales {
			r.scales, r.scalesOn = c.Last().Cores, m.Machine.Name
		}
		if tooBusy && (r.busy == 0 || c.Last().Cores < r.busy) {
			r.busy, r.busyOn = c.Last().Cores, m.Machine.Name
		}
	}
	return r
}

// stop returns the cores of the last point that scales, or 0 if all do. If the next point has over twice as many, the
// curve may stop anywhere up to that one. Each point is compared with one that has at most half its cores, so that
// noise between close points decides nothing.
func stop(points []evidence.Point) (from, to int, unsteady bool) {
	for i, p := range points {
		half := slices.IndexFunc(points, func(q evidence.Point) bool { return 2*q.Cores > p.Cores }) - 1
		if half < 0 {
			continue
		}
		base, before := points[half], points[i-1].Cores
		if p.Rate/float64(p.Cores) >= leastShare*base.Rate/float64(base.Cores) {
			continue
		}
		if to = before; p.Cores > 2*before {
			to = p.Cores
		}
		return before, to, p.Unsteady || base.Unsteady
	}
	return 0, 0, false
}
