package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/stats"
)

// A Validation compares the simulated machine with measurements.
type Validation struct {
	Seed uint64 `json:"seed"`

	// Published has a trial for each chip with published measurements.
	Published []Trial `json:"published"`
	// Run compares the simulation with the user's own measurements, from a result file that
	// "xbench run" wrote. It is nil if no file was given.
	Run *Trial `json:"run,omitempty"`
}

// A Trial tests the simulation on one machine. It fits a [Profile] to some of the machine's
// measurements, and predicts the remaining ones.
type Trial struct {
	Machine Profile  `json:"machine"`
	Cases   []Case   `json:"cases"`
	Omitted []string `json:"omitted,omitempty"` // omitted measurements and the reasons, one sentence each
	// BusyLocks are the unpinned cases of a run in which goroutines wait for locks that are taken
	// very often. They decide up to how many cores the profile gives figures for such locks.
	BusyLocks Cases `json:"busy_locks,omitempty"`
}

// A Case is a measured and a predicted throughput, in operations per second.
type Case struct {
	Workload  string  `json:"workload"`
	Subject   string  `json:"subject"` // the variant, or the source of a published measurement
	Threads   int     `json:"threads"`
	Measured  float64 `json:"measured_rate"`
	Predicted float64 `json:"predicted_rate"`
	Fitted    bool    `json:"fitted"`            // the case was used to fit the profile, so it is excluded from validation
	Private   bool    `json:"private,omitempty"` // the threads share no memory, and the case was not simulated
	Locks     bool    `json:"locks,omitempty"`   // goroutines wait for a Mutex or RWMutex; in a run, for one that is taken very often

	// Samples is the number behind Measured, or 0 if it is unknown. Low and High are the ends of its
	// 95 % interval or, with too few samples for one, of their range.
	Samples int     `json:"samples,omitempty"`
	Low     float64 `json:"measured_low,omitempty"`
	High    float64 `json:"measured_high,omitempty"`
}

// Error returns the prediction's error relative to the measurement, with its sign.
func (c Case) Error() float64 { return c.Predicted/c.Measured - 1 }

// Factor returns the larger of the measured and predicted rates, divided by the smaller.
func (c Case) Factor() float64 { return max(c.Predicted/c.Measured, c.Measured/c.Predicted) }

// The accuracy targets of a validation.
const (
	MaxMedianError = 0.25
	MaxFactor      = 2 // largest allowed error factor on TargetChip, and for Go's locks
	TargetChip     = "graviton2"
	OrderedFrom    = 2 // variants measured at least this factor apart must be predicted in the right order
)

// Cases is a list of validation cases.
type Cases []Case

// Judged returns the cases that were simulated, and not used for the fit.
func (t *Trial) Judged() Cases {
	return Cases(t.Cases).Without(func(c Case) bool { return c.Fitted || c.Private })
}

// Without returns the cases for which drop is false.
func (cases Cases) Without(drop func(Case) bool) Cases {
	return slices.DeleteFunc(slices.Clone(cases), drop)
}

// GroupBy splits the cases by a key, in order of appearance.
func (cases Cases) GroupBy(key func(Case) string) []Cases { return groupBy(cases, key) }

// MedianError returns the median of the absolute errors. cases must not be empty.
func (cases Cases) MedianError() float64 {
	var errs []float64
	for _, c := range cases {
		errs = append(errs, math.Abs(c.Error()))
	}
	return stats.Summarize(errs).Median
}

// ByFactor returns the cases sorted by [Case.Factor], the worst prediction first.
func (cases Cases) ByFactor() Cases {
	return slices.SortedStableFunc(slices.Values(cases), func(a, b Case) int { return cmp.Compare(b.Factor(), a.Factor()) })
}

// Band returns the error factor (see [Case.Factor]) that nine in ten cases do not exceed. cases
// must not be empty.
func (cases Cases) Band() float64 { return cases.ByFactor()[len(cases)/10].Factor() }

// Order checks whether the model ranks variants correctly. It counts the pairs of variants whose
// measured rates are at least a factor of [OrderedFrom] apart, on the same workload and thread
// count, and differ significantly. It also returns the pairs that the model ranks wrongly, each with the variant that was
// measured to be faster first.
func (cases Cases) Order() (pairs int, wrong [][2]Case) {
	for _, a := range cases {
		for _, b := range cases {
			if a.Workload == b.Workload && a.Threads == b.Threads && a.Measured >= OrderedFrom*b.Measured && a.significantlyAbove(b) {
				if pairs++; a.Predicted <= b.Predicted {
					wrong = append(wrong, [2]Case{a, b})
				}
			}
		}
	}
	return pairs, wrong
}

// significantlyAbove reports whether the intervals of two measurements are disjoint. The ranges
// of four samples each are disjoint by chance in 1 of 35 cases; with three it would be 1 of 10.
func (c Case) significantlyAbove(other Case) bool {
	return c.Samples == 0 || min(c.Samples, other.Samples) >= 4 && c.Low > other.High
}

// A Target is one criterion of a validation.
type Target struct {
	Name, Wanted, Found string
	Met                 bool
}

// Verdict returns "met" or "MISSED".
func (t Target) Verdict() string {
	if t.Met {
		return "met"
	}
	return "MISSED"
}

// Targets evaluates the validation against each accuracy target.
func (v *Validation) Targets() (targets []Target) {
	median := func(name string, cases Cases) {
		e := cases.MedianError()
		targets = append(targets, Target{fmt.Sprintf("%s: median error over %s", name, format.Plural(len(cases), "case")), "≤ " + format.Percent(MaxMedianError), format.Percent(e), e <= MaxMedianError})
	}
	var published Cases
	for _, t := range v.Published {
		published = append(published, t.Judged()...)
	}
	median("published data", published)
	for _, t := range v.Published {
		if worst := t.Judged().ByFactor()[0].Factor(); t.Machine.Name == TargetChip {
			targets = append(targets, Target{TargetChip + ": worst case", fmt.Sprintf("≤ %d×", MaxFactor), fmt.Sprintf("%.2f×", worst), worst <= MaxFactor})
		}
	}
	if locks := published.Without(func(c Case) bool { return !c.Locks }); len(locks) > 0 {
		within := len(locks.Without(func(c Case) bool { return c.Factor() > MaxFactor }))
		targets = append(targets, Target{fmt.Sprintf("published data: waiting for Go's locks, within %d×", MaxFactor), "all", fmt.Sprintf("%d of %d", within, len(locks)), within == len(locks)})
	}
	if v.Run != nil {
		median("result file", v.Run.Judged())
		if pairs, wrong := v.Run.Judged().Order(); pairs > 0 {
			targets = append(targets, Target{"result file: pairs at least 2× apart, ranked correctly", "all", fmt.Sprintf("%d of %d", pairs-len(wrong), pairs), wrong == nil})
		}
	}
	return targets
}

func (v *Validation) check() error {
	if len(v.Published) == 0 {
		return errors.New("it has no published measurements")
	}
	trials := slices.Clone(v.Published)
	if v.Run != nil {
		trials = append(trials, *v.Run)
	}
	for _, t := range trials {
		if err := t.Machine.Check(); err != nil {
			return fmt.Errorf("a machine: %w", err)
		}
		if len(t.Judged()) == 0 {
			return fmt.Errorf("no case of %s was validated", t.Machine.Name)
		}
		for _, c := range slices.Concat(Cases(t.Cases), t.BusyLocks) {
			if !(min(c.Measured, c.Predicted) >= minRate && max(c.Measured, c.Predicted) <= maxRate) {
				return fmt.Errorf("the rates of %s on %s are invalid", c.Subject, c.Workload)
			}
		}
	}
	return nil
}
