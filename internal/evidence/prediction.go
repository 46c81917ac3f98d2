package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/internal/format"
)

// A Prediction is the throughput of variants on a simulated machine. Nothing in it was measured.
type Prediction struct {
	Machine Profile `json:"machine"`
	Seed    uint64  `json:"seed"`
	Seeds   int     `json:"seeds"` // number of simulations of each point, each with its own seed
	Length  float64 `json:"length"`

	Curves   []Curve    `json:"curves"`
	Skipped  []Skip     `json:"skipped,omitempty"`
	Failures []Failure  `json:"failures,omitempty"` // a variant that failed has no curve for that workload
	Withheld []Withheld `json:"withheld,omitempty"`

	// Others has the workloads with work on further machines. Failures includes those that were found there.
	Others []*Prediction `json:"others,omitempty"`
}

// A Withheld is the end of a curve, or all of it, that has no figures because the model is not
// shown to hold there. The simulations ran, and found no failure.
type Withheld struct {
	Variant  string `json:"variant"`
	Workload string `json:"workload"`
	From     int    `json:"from_cores"`
	To       int    `json:"to_cores"`
	Reason   string `json:"reason"`
}

// Longest returns the first of the curves with the most points. The others have its first core counts.
func Longest(curves []Curve) Curve {
	return slices.MaxFunc(curves, func(a, b Curve) int { return len(a.Points) - len(b.Points) })
}

// A Curve is the predicted throughput of one variant on one workload, by core count.
type Curve struct {
	Variant  string  `json:"variant"`
	Workload string  `json:"workload"`
	Unit     string  `json:"unit"`
	Points   []Point `json:"points"` // in ascending order of core count
	// Hypothetical is set if the variant read a time stamp counter that the machine does not have.
	Hypothetical bool `json:"hypothetical,omitempty"`
	// Work is the CPU time that the workload adds to each unit, outside the manager.
	Work time.Duration `json:"work_ns,omitempty"`
}

func (c Curve) hypothetical() bool { return c.Hypothetical }

// A Point is the predicted number of operations per second, of all cores together.
type Point struct {
	Cores int     `json:"cores"`
	Rate  float64 `json:"predicted_rate"` // the median over the seeds
	// Low and High are the ends of the error band. They start as the lowest and highest rates over all
	// seeds, where the second half of each simulation also counts as a rate of its own. They are then
	// widened by the profile's error factor.
	Low  float64 `json:"low"`
	High float64 `json:"high"`

	// Unsteady means that the rate drifted or differed widely between seeds, or that a simulation
	// reached its memory limit early.
	Unsteady bool `json:"unsteady,omitempty"`

	Line *HotLine `json:"line,omitempty"` // the cache line for which cores waited longest; nil if no core waited
}

// A HotLine is the cache line for which cores wait longest. The waiting times of all instances of
// the same field are added up.
type HotLine struct {
	Field     string  `json:"field"`
	Transfers float64 `json:"transfers_per_op"`
	Waiting   float64 `json:"waiting"` // share of the cores' time spent waiting for the line, or for a lock on it
}

// LimitingShare is the share of waiting time at or above which a cache line counts as limiting throughput.
const LimitingShare = 0.05

// Limit returns the cache line that limits throughput, or nil.
func (p Point) Limit() *HotLine {
	if p.Line == nil || p.Line.Waiting < LimitingShare {
		return nil
	}
	return p.Line
}

// Last returns the point with the most cores.
func (c Curve) Last() Point { return c.Points[len(c.Points)-1] }

// At returns the point with that many cores.
func (c Curve) At(cores int) (Point, bool) {
	i := slices.IndexFunc(c.Points, func(p Point) bool { return p.Cores == cores })
	if i < 0 {
		return Point{}, false
	}
	return c.Points[i], true
}

// Workloads returns the curves grouped by workload, in order of appearance.
func (p *Prediction) Workloads() [][]Curve {
	return groupBy(p.Curves, func(c Curve) string { return c.Workload })
}

// Variants returns the variants that have a curve, in order of appearance.
func (p *Prediction) Variants() []string {
	return format.Distinct(p.Curves, func(c Curve) string { return c.Variant })
}

func groupBy[S ~[]E, E Curve | Case | Withheld](list S, key func(E) string) (groups []S) {
	at := map[string]int{}
	for _, e := range list {
		if _, seen := at[key(e)]; !seen {
			at[key(e)], groups = len(groups), append(groups, nil)
		}
		groups[at[key(e)]] = append(groups[at[key(e)]], e)
	}
	return groups
}

// A Crossover names the variant that is fastest at the highest core count, and gives the core
// count from which it leads.
type Crossover struct {
	Variant  string
	From     int
	Overtook string   // the variant that is fastest just below From cores; "" if Variant leads at every core count
	Tied     []string // other variants that are within 5 % of Variant at the highest core count
	Clear    int      // core count from which Variant's error band lies above all others; 0 if it never does
	Ended    []string // variants that are not compared, because their curves end earlier
}

const tiedWithin = 1.05

// Crossover compares the curves of one workload of p. It needs at least two that reach the highest core count. It
// leaves the hypothetical curves out, and counts the variants without any figure as ended.
func (p *Prediction) Crossover(of []Curve) (x Crossover, ok bool) {
	all := slices.DeleteFunc(slices.Clone(of), Curve.hypothetical)
	var curves []Curve
	for _, c := range all {
		if len(c.Points) == len(Longest(all).Points) {
			curves = append(curves, c)
		} else {
			x.Ended = append(x.Ended, c.Variant)
		}
	}
	if len(curves) < 2 {
		return x, false
	}
	separate := true
	for i, pt := range slices.Backward(curves[0].Points) {
		leader := slices.MaxFunc(curves, func(a, b Curve) int { return cmp.Compare(a.Points[i].Rate, b.Points[i].Rate) })
		if x.Variant != "" && leader.Variant != x.Variant {
			x.Overtook = leader.Variant
			break
		}
		x.Variant, x.From = leader.Variant, pt.Cores
		separate = separate && !slices.ContainsFunc(curves, func(c Curve) bool {
			return c.Variant != x.Variant && c.Points[i].High >= leader.Points[i].Low
		})
		if separate {
			x.Clear = pt.Cores
		}
	}
	best := curves[slices.IndexFunc(curves, func(c Curve) bool { return c.Variant == x.Variant })].Last().Rate
	for _, c := range curves {
		if c.Variant != x.Variant && c.Last().Rate*tiedWithin >= best {
			x.Tied = append(x.Tied, c.Variant)
		}
	}
	for _, w := range p.Withheld {
		hasCurve := slices.ContainsFunc(of, func(c Curve) bool { return c.Variant == w.Variant })
		if w.Workload == of[0].Workload && !hasCurve {
			x.Ended = append(x.Ended, w.Variant)
		}
	}
	return x, true
}

func (p *Prediction) check() error {
	if err := p.Machine.Check(); err != nil {
		return fmt.Errorf("its machine: %w", err)
	}
	if len(p.Curves)+len(p.Failures)+len(p.Withheld) == 0 {
		return errors.New("nothing was predicted")
	}
	for _, c := range p.Curves {
		longest := Longest(p.Curves).Points
		ends := slices.ContainsFunc(p.Withheld, func(w Withheld) bool { return w.Variant == c.Variant && w.Workload == c.Workload })
		if c.Variant == "" || c.Workload == "" || len(c.Points) == 0 || len(c.Points) != len(longest) && !ends {
			return fmt.Errorf("the curve of %q on %q lacks a name or points", c.Variant, c.Workload)
		}
		below := 0
		for i, pt := range c.Points {
			if pt.Cores <= below || pt.Cores != longest[i].Cores || !(minRate <= pt.Low && pt.Low <= pt.Rate && pt.Rate <= pt.High && pt.High <= maxRate) {
				return fmt.Errorf("the data point for %s on %s with %d cores is invalid", c.Variant, c.Workload, pt.Cores)
			}
			below = pt.Cores
		}
	}
	for _, other := range p.Others {
		if other == nil {
			return errors.New("one of its other machines is null")
		}
		if err := other.check(); err != nil {
			return fmt.Errorf("on %q: %w", other.Machine.Name, err)
		}
	}
	return nil
}

// The range of a plausible rate.
const minRate, maxRate = 1e-6, 1e18
