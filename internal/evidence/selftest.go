package evidence

import (
	"errors"
	"fmt"
)

// SelfTest holds the gate's error rates on two builds of the same sources. In unchanged runs no
// benchmark should FAIL; in the other runs a third of the benchmarks are slowed, and those should
// FAIL.
type SelfTest struct {
	Threshold     float64 `json:"threshold"`     // the gate's threshold, as a fraction
	Alpha         float64 `json:"alpha"`         // the gate's limit on the probability of a false FAIL
	Slowdown      float64 `json:"slowdown"`      // the injected slowdown, as a fraction
	BudgetSeconds float64 `json:"budget_s"`      // time limit of one run
	SliceSeconds  float64 `json:"slice_s"`       // duration of one sample
	Seed          uint64  `json:"seed"`          // seed of the first run
	MeanSeconds   float64 `json:"mean_s"`        // mean duration of a run
	Records       string  `json:"records"`       // the file that records each run; "" if none was kept
	Wanted        int     `json:"wanted"`        // number of runs requested
	Verdict       string  `json:"verdict"`       // the self-test's verdict: PASS, FAIL or INCONCLUSIVE
	MostFalse     float64 `json:"most_false"`    // maximum allowed rate of false FAILs
	MostLost      float64 `json:"most_lost"`     // maximum allowed rate of false PASSes
	SameRuns      Tally   `json:"same_runs"`     // verdicts of the runs without a slowdown; each FAIL is a false alarm
	SlowedRuns    Tally   `json:"slowed_runs"`   // verdicts of the runs with a slowdown; each PASS is a missed slowdown
	SlowedBench   Tally   `json:"slowed_bench"`  // verdicts of the slowed benchmarks, over all runs
	OtherBench    Tally   `json:"other_bench"`   // verdicts of the unchanged benchmarks; each FAIL is a false alarm
	Benchmarks    []Bench `json:"benchmarks"`    // results per benchmark
	BlocksPerRun  float64 `json:"blocks_mean"`   // mean number of blocks (groups of four samples) in a run
	DroppedShare  float64 `json:"dropped_share"` // fraction of blocks dropped because of external load

	LongSeconds float64 `json:"long_s,omitempty"`  // duration of a long sample
	Periodic    Tally   `json:"periodic,omitzero"` // verdicts of further runs with a periodic cost; each PASS is a missed slowdown
	OneTime     Tally   `json:"one_time,omitzero"` // verdicts of further runs with a one-time cost; each FAIL is a false alarm
}

// A Tally counts verdicts.
type Tally struct {
	Pass         int `json:"pass"`
	Fail         int `json:"fail"`
	Inconclusive int `json:"inconclusive"`
}

// All returns the total number of verdicts.
func (t Tally) All() int { return t.Pass + t.Fail + t.Inconclusive }

// A Bench counts the verdicts of one benchmark over all runs.
type Bench struct {
	Name   string `json:"name"`
	Same   Tally  `json:"same"`   // verdicts in the runs in which the benchmark was not slowed
	Slowed Tally  `json:"slowed"` // verdicts in the runs in which the benchmark was slowed
}

func (s *SelfTest) check() error {
	for _, t := range []Tally{s.SameRuns, s.SlowedRuns, s.SlowedBench, s.OtherBench, s.Periodic, s.OneTime} {
		if t.Pass < 0 || t.Fail < 0 || t.Inconclusive < 0 {
			return fmt.Errorf("a count is negative: %+v", t)
		}
	}
	if s.SameRuns.All()+s.SlowedRuns.All()+s.Periodic.All() == 0 {
		return errors.New("there was no run")
	}
	for i, b := range s.Benchmarks {
		if b.Name == "" {
			return fmt.Errorf("benchmark %d has no name", i)
		}
	}
	return nil
}
