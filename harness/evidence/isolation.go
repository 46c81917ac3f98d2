package evidence

import (
	"errors"
	"fmt"
)

// Isolation is which anomalies transactions on a store showed at each isolation
// level, over each manager.
type Isolation struct {
	Seed          uint64     `json:"seed"`
	BudgetSeconds float64    `json:"budget_s"` // of all subjects together
	WallSeconds   float64    `json:"wall_s"`
	Workloads     []string   `json:"workloads"`
	Subjects      []Surveyed `json:"subjects"`
}

// A Surveyed is one manager.
type Surveyed struct {
	Subject   string  `json:"subject"`
	Levels    []Level `json:"levels"`
	Left      int     `json:"left"`                // runs of the first round that there was no time for
	Violation string  `json:"violation,omitempty"` // what a level forbids and showed, in a line; "" if nothing
}

// A Level is what one isolation level showed.
type Level struct {
	Name       string    `json:"name"`     // "snapshot-isolation"
	Expected   string    `json:"expected"` // what it has to show and what it must not, in words
	Supported  bool      `json:"supported"`
	Blind      bool      `json:"blind"` // it did not show what it has to, or did not run: nothing is proved
	Runs       int       `json:"runs"`
	Committed  int       `json:"committed"`  // transactions
	Conflicts  int       `json:"conflicts"`  // transactions that a write conflict or a duplicate key ended
	Refused    int       `json:"refused"`    // transactions that could not be serialized
	Operations int       `json:"operations"` // of all of them
	Anomalies  []Anomaly `json:"anomalies,omitempty"`
	Skipped    []string  `json:"skipped,omitempty"` // workloads that need a capability which the manager lacks
}

// Unsupported reports whether the manager could run no workload at this level. Older files
// clear Supported as soon as it could not run one.
func (l *Level) Unsupported() bool { return !l.Supported && l.Runs == 0 }

// An Anomaly is one kind of anomaly that was seen.
type Anomaly struct {
	Name      string   `json:"name"`      // "G2-item", "lost-update", ...
	Runs      int      `json:"runs"`      // that showed it
	Forbidden bool     `json:"forbidden"` // at this level
	Because   []string `json:"because"`   // one of them, in sentences
}

func (l *Isolation) check() error {
	if len(l.Subjects) == 0 {
		return errors.New("nothing was surveyed")
	}
	for i := range l.Subjects {
		s := &l.Subjects[i]
		if s.Subject == "" {
			return fmt.Errorf("subject %d has no name", i)
		}
		for _, level := range s.Levels {
			if level.Name == "" || level.Runs < 0 || level.Committed < 0 {
				return fmt.Errorf("%s has a level that cannot be: %q, %d runs", s.Subject, level.Name, level.Runs)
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
