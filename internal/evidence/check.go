package evidence

import (
	"errors"
	"fmt"

	"xidlab/internal/format"
)

// Check is the result of xbench check, which records and checks histories of real threads.
type Check struct {
	Seed          uint64    `json:"seed"`
	BudgetSeconds float64   `json:"budget_s"` // total time for all managers
	WallSeconds   float64   `json:"wall_s"`
	Workloads     []string  `json:"workloads"`
	Modes         []string  `json:"modes"` // the configurations that were run, such as "2 workers, pinned"
	Clocks        []Clock   `json:"clocks"`
	BytesPerOp    int       `json:"bytes_per_op"`     // memory per recorded operation
	BytesPerXid   int       `json:"bytes_per_answer"` // additional memory for each xid in a recorded set, and for each visibility check
	Subjects      []Checked `json:"subjects"`
}

// A Clock describes a source of timestamps for recorded calls and returns.
type Clock struct {
	Name string `json:"name"`
	// WideningNanoseconds is how far each operation's time interval is extended at both ends, because
	// the CPUs' clocks may differ by twice that amount. It is 0 if the timestamps are exact.
	WideningNanoseconds float64 `json:"widening_ns"`
}

// A Checked is the result for one manager. Its counts show which situations the check covered.
type Checked struct {
	Subject    string `json:"subject"`
	Recordings int    `json:"recordings"`
	Operations int    `json:"operations"`
	Answers    int    `json:"answers"`    // visibility checks, each of one xid in one snapshot
	Overlapped int    `json:"overlapped"` // operations that ran concurrently with another worker's
	Snapshots  int    `json:"snapshots"`  // snapshots taken while another worker committed or aborted
	Horizons   int    `json:"horizons"`   // horizon queries while another worker acquired or released a guard
	Raced      int    `json:"raced"`      // concurrent attempts to commit or abort one transaction
	Refused    int    `json:"refused"`    // operations that the manager rejected with an error
	TooOld     int    `json:"too_old"`    // snapshots that were too old to query or retain
	Outlasted  int    `json:"outlasted"`  // guards that were held while the horizon advanced
	Undecided  int    `json:"undecided"`  // answers that the checker could neither confirm nor refute

	RecordingSeconds float64  `json:"recording_s"` // wall time spent recording
	JudgingSeconds   float64  `json:"judging_s"`
	MemoryBytes      int      `json:"memory_bytes"` // peak memory reserved for one recording
	Left             int      `json:"left"`         // recordings that were skipped because time ran out during the first round
	Idle             bool     `json:"idle"`         // the check is vacuous: hardly any operations overlapped
	Notes            []string `json:"notes,omitempty"`
	Violation        string   `json:"violation,omitempty"` // the contract violation, in one line; "" if there was none
	In               string   `json:"in,omitempty"`        // the recording that contains the violation

	Conformance *Conformance `json:"conformance,omitempty"` // nil if the suite was not run
	Lacks       []string     `json:"lacks,omitempty"`       // optional interfaces of package core that the manager lacks; their operations were skipped

	// These say how far the scale check went. They are 0 if it did not run.
	Workers   int  `json:"workers,omitempty"`
	Readers   int  `json:"readers,omitempty"`    // open at once
	ReaderAge int  `json:"reader_age,omitempty"` // of the oldest, in commits
	Ages      Ages `json:"ages,omitzero"`
}

// Conformance counts the checks of the conformance suite.
type Conformance struct {
	Passed  int      `json:"passed"`
	Failed  int      `json:"failed"`
	Skipped []string `json:"skipped,omitempty"` // the skipped checks, each with the capabilities that it needs

	Warnings []string `json:"warnings,omitempty"` // the checks that found a weakness which the contract allows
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
			return fmt.Errorf("invalid counts for %s: %d operations, %d of them overlapped", s.Subject, s.Operations, s.Overlapped)
		}
	}
	return nil
}

// Ages count the later transactions that each thing has outlasted in the scale check. One that was not aged has 0.
type Ages struct {
	Writer int `json:"writer,omitempty"`
	Abort  int `json:"abort,omitempty"`
	Pin    int `json:"pin,omitempty"`
	Commit int `json:"commit,omitempty"` // that has not finished

	Crowds [3]Crowd `json:"crowds,omitzero"`
}

// A Crowd is the readers and the open writers that have grown old together. It is zero if it did not run.
type Crowd struct {
	Readers int `json:"readers"`
	Writers int `json:"writers"`
	Age     int `json:"age"` // in transactions after the last of them has begun
}

func (c Crowd) String() string {
	if c.Writers == 0 {
		return format.Plural(c.Readers, "reader")
	}
	return format.Plural(c.Readers, "reader") + " with " + format.Plural(c.Writers, "writer")
}
