package evidence

import (
	"errors"
	"fmt"
)

// Isolation is the result of xbench check -isolation: the anomalies that transactions on an MVCC store
// showed, by manager and isolation level.
type Isolation struct {
	Seed          uint64     `json:"seed"`
	BudgetSeconds float64    `json:"budget_s"` // total time for all managers
	WallSeconds   float64    `json:"wall_s"`
	Workloads     []string   `json:"workloads"`
	Subjects      []Surveyed `json:"subjects"`
}

// A Surveyed is the isolation result for one manager.
type Surveyed struct {
	Subject   string  `json:"subject"`
	Levels    []Level `json:"levels"`
	Left      int     `json:"left"`                // runs that were skipped because time ran out during the first round
	Violation string  `json:"violation,omitempty"` // a forbidden anomaly that occurred, in one line; "" if none did
}

// A Level is the result for one isolation level.
type Level struct {
	Name       string    `json:"name"`     // the level's name, such as "snapshot-isolation"
	Expected   string    `json:"expected"` // describes the anomalies that must and must not occur
	Supported  bool      `json:"supported"`
	Blind      bool      `json:"blind"` // the check is vacuous: the level did not run, or an expected anomaly did not occur
	Runs       int       `json:"runs"`
	Committed  int       `json:"committed"`  // committed transactions
	Conflicts  int       `json:"conflicts"`  // transactions aborted by a write conflict or a duplicate key
	Refused    int       `json:"refused"`    // transactions aborted by a serialization failure
	Operations int       `json:"operations"` // operations of all transactions
	Anomalies  []Anomaly `json:"anomalies,omitempty"`
	Skipped    []string  `json:"skipped,omitempty"` // workloads that need a capability which the manager lacks
}

// An Anomaly is one kind of anomaly that was seen.
type Anomaly struct {
	Name      string   `json:"name"`      // "G2-item", "lost-update", ...
	Runs      int      `json:"runs"`      // number of runs in which it occurred
	Forbidden bool     `json:"forbidden"` // the level forbids it
	Because   []string `json:"because"`   // explanation of one occurrence
}

func (l *Isolation) check() error {
	if len(l.Subjects) == 0 {
		return errors.New("no manager was checked")
	}
	for i := range l.Subjects {
		s := &l.Subjects[i]
		if s.Subject == "" {
			return fmt.Errorf("subject %d has no name", i)
		}
		for _, level := range s.Levels {
			if level.Name == "" || level.Runs < 0 || level.Committed < 0 {
				return fmt.Errorf("%s has an invalid level: %q, %d runs", s.Subject, level.Name, level.Runs)
			}
			for _, a := range level.Anomalies {
				if a.Name == "" || a.Runs < 1 || a.Runs > level.Runs {
					return fmt.Errorf("%s at %s shows %q in %d of %d runs", s.Subject, level.Name, a.Name, a.Runs, level.Runs)
				}
			}
		}
	}
	return nil
}
