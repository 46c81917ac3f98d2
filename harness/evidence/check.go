package evidence

import (
	"errors"
	"fmt"
)

// Check is what real threads did to managers, recorded and judged.
type Check struct {
	Seed          uint64    `json:"seed"`
	BudgetSeconds float64   `json:"budget_s"` // of all subjects together
	WallSeconds   float64   `json:"wall_s"`
	Workloads     []string  `json:"workloads"`
	Modes         []string  `json:"modes"` // "2 workers, pinned", ...
	Clocks        []Clock   `json:"clocks"`
	BytesPerOp    int       `json:"bytes_per_op"`     // of a recording
	BytesPerXid   int       `json:"bytes_per_answer"` // more, for each xid of a set and each answer of a snapshot
	Subjects      []Checked `json:"subjects"`
}

// A Clock stamps the calls and returns of recordings.
type Clock struct {
	Name string `json:"name"`
	// WideningNanoseconds is by how much operations are made longer at either end,
	// as the CPUs may disagree by twice that; 0: the stamps are exact.
	WideningNanoseconds float64 `json:"widening_ns"`
}

// A Checked is one manager: what was recorded of it. What did not happen has not
// been tested.
type Checked struct {
	Subject    string `json:"subject"`
	Recordings int    `json:"recordings"`
	Operations int    `json:"operations"`
	Answers    int    `json:"answers"`    // of snapshots, each about one xid
	Overlapped int    `json:"overlapped"` // operations during which another worker was in one
	Snapshots  int    `json:"snapshots"`  // taken while another worker's transaction finished
	Horizons   int    `json:"horizons"`   // asked for while another worker's guard came or went
	Raced      int    `json:"raced"`      // finishes of one transaction by two workers at once
	Refused    int    `json:"refused"`    // operations
	TooOld     int    `json:"too_old"`    // snapshots that could not be asked, or retained, any more
	Outlasted  int    `json:"outlasted"`  // guards that lived while the horizon moved
	Undecided  int    `json:"undecided"`  // answers that got the benefit of the doubt

	RecordingSeconds float64  `json:"recording_s"` // by all workers at once
	JudgingSeconds   float64  `json:"judging_s"`
	MemoryBytes      int      `json:"memory_bytes"` // that the logs of one recording reserve, at most
	Left             int      `json:"left"`         // recordings of the first round that there was no time for
	Idle             bool     `json:"idle"`         // hardly anything overlapped: nothing is proved
	Notes            []string `json:"notes,omitempty"`
	Violation        string   `json:"violation,omitempty"` // the broken promise, in a line; "" if none was
	In               string   `json:"in,omitempty"`        // the recording that shows it

	Conformance *Conformance `json:"conformance,omitempty"` // nil if the suite was not run
	Lacks       []string     `json:"lacks,omitempty"`       // interfaces of package core whose operations were skipped
}

// Conformance counts the checks of the conformance suite.
type Conformance struct {
	Passed  int      `json:"passed"`
	Failed  int      `json:"failed"`
	Skipped []string `json:"skipped,omitempty"` // each with the capabilities that it needs
}

// Rate returns the operations that are judged in a second of judging.
func (c *Checked) Rate() float64 {
	if c.JudgingSeconds <= 0 {
		return 0
	}
	return float64(c.Operations) / c.JudgingSeconds
}

func (c *Check) check() error {
	if len(c.Subjects) == 0 {
		return errors.New("nothing was checked")
	}
	for i := range c.Subjects {
		s := &c.Subjects[i]
		switch {
		case s.Subject == "":
			return fmt.Errorf("subject %d has no name", i)
		case s.Recordings < 0 || s.Operations < 0 || s.Answers < 0 || s.Overlapped < 0 || s.Overlapped > s.Operations || !(s.JudgingSeconds >= 0):
			return fmt.Errorf("the figures of %s cannot be: %d operations, %d of them overlapped", s.Subject, s.Operations, s.Overlapped)
		}
	}
	return nil
}
