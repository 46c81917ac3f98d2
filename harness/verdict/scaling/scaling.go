// Package scaling finds the number of cores at which a predicted curve stops scaling, and puts that into words.
package scaling

import (
	"slices"

	"xidlab/internal/evidence"
	"xidlab/internal/parameter"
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

// fewCurves is the most that a sentence or a slide has room for. A prediction of all variants has more.
const fewCurves = 8

// Lead returns what the first sentence and the slide show of a workload that has curves. If these are many, it keeps
// those of the three main designs and of the user's. It takes the machine on which the fewest figures are missing.
func Lead(f *evidence.File, workload string) Machine {
	machines := Machines(f.Prediction, workload)
	many := len(machines[0].Curves) > fewCurves
	minor := func(c evidence.Curve) bool {
		main := slices.Contains([]string{"rwmutex", "sharded", "epoch"}, parameter.Base(c.Variant))
		return many && !main && f.Designs.Of(c.Variant).Source == ""
	}
	lead, most := machines[0], 0
	for _, m := range machines {
		m.Curves = slices.DeleteFunc(slices.Clone(m.Curves), minor)
		points := 0
		for _, c := range m.Curves {
			points += len(c.Points)
		}
		if points > most {
			lead, most = m, points
		}
	}
	return lead
}

// Leads returns the [Lead] of each workload. Those with work come first, because they are closest to an engine.
func Leads(f *evidence.File) (leads []Machine) {
	for _, withWork := range []bool{true, false} {
		for _, curves := range f.Prediction.Workloads() {
			if curves[0].Work > 0 == withWork {
				leads = append(leads, Lead(f, curves[0].Workload))
			}
		}
	}
	return leads
}

// endsEarly reports whether the figures of a variant are withheld from some number of cores on.
func (m Machine) endsEarly(variant string) bool {
	return slices.ContainsFunc(m.Withheld, func(w evidence.Withheld) bool {
		return w.Variant == variant && w.Workload == m.Curves[0].Workload
	})
}

// leastGain is what twice the cores must give a curve that scales.
const leastGain = 1.5

// stop returns the first point beyond which the rate never grows by leastGain, although the cores at least double.
// It returns -1 if there is none. Noise between close points therefore decides nothing.
func stop(points []evidence.Point) int {
	last := points[len(points)-1]
	return slices.IndexFunc(points, func(p evidence.Point) bool {
		exceeds := func(later evidence.Point) bool { return later.Cores > p.Cores && later.Rate >= leastGain*p.Rate }
		return last.Cores >= 2*p.Cores && !slices.ContainsFunc(points, exceeds)
	})
}

// keepsPace reports whether each core of p has at least half the rate that it has at the first point.
func keepsPace(first, p evidence.Point) bool {
	return 2*p.Rate/float64(p.Cores) >= first.Rate/float64(first.Cores)
}
