package evidence

import (
	"errors"
	"fmt"
	"slices"
)

// Explore is the result of xbench explore, which model checks small programs.
type Explore struct {
	Seed           uint64   `json:"seed"` // seed of the randomized strategies
	Processes      int      `json:"processes"`
	BudgetSeconds  float64  `json:"budget_s"` // the requested time limit
	WallSeconds    float64  `json:"wall_s"`   // the time actually taken
	Searches       []Search `json:"searches"`
	Waits          []Wait   `json:"waits,omitempty"` // results of the progress check; see [Wait]
	ProgramsChosen bool     `json:"programs_chosen"` // the command selected a subset of the programs
}

// The states of a search.
const (
	Complete    = "complete"     // every interleaving was checked, with no violation
	Bounded     = "bounded"      // every schedule with at most Bound preemptions was checked
	Cut         = "cut"          // incomplete: limited by the strategy or the budget
	Lacks       = "lacks"        // the manager lacks an interface that the program needs
	Wrong       = "wrong"        // an interleaving violates the contract
	NotSearched = "not searched" // the search was skipped for lack of time, or has no verdict
)

// A Search is the result of model checking one program on one manager, summed over all parts of the search.
type Search struct {
	Program string `json:"program"` // the program's name; "" if it was given as text
	Text    string `json:"text"`    // the program's source
	About   string `json:"about,omitempty"`
	Subject string `json:"subject"` // a variant or a mutant

	Asked    bool   `json:"asked,omitempty"` // only the answers to the program's own calls were checked (xbench explore -asked)
	State    string `json:"state"`           // one of the states above, such as Complete
	Strategy string `json:"strategy"`        // the search strategy: dpor, dfs, pct or random
	Bound    int    `json:"bound"`           // for dfs, the maximum number of preemptions (-1: no limit); for pct, the bug depth

	Executions int     `json:"executions"` // executions checked; with dpor, one per order of dependent accesses
	Redundant  int     `json:"redundant"`  // executions that repeated an order of accesses that was already checked
	CutOff     int     `json:"cut_off"`    // executions that exceeded the step limit
	Steps      int     `json:"steps"`      // memory accesses in all executions
	Longest    int     `json:"longest"`    // memory accesses in the longest execution
	Seconds    float64 `json:"seconds"`    // time taken, summed over the search's processes

	Lacks     []string      `json:"lacks,omitempty"`      // interfaces that the manager lacks
	Violation *Interleaving `json:"violation,omitempty"`  // the minimized counterexample, if State is Wrong
	Error     string        `json:"error,omitempty"`      // why the search's process failed
	NoVerdict string        `json:"no_verdict,omitempty"` // why the search, or a part of it, reached no verdict

	// Told is set for the shortest violation of each subject and kind. It has the failure as xbench explore prints it,
	// which for an engine behind an adapter is in the engine's own calls.
	Told string `json:"told,omitempty"`
}

// A Wait is the result of the progress check for one operation of a manager: how the operation behaves
// while another thread is stalled, over all programs that call it.
type Wait struct {
	Subject    string `json:"subject"`
	Program    string `json:"program"`
	Operation  string `json:"operation"`
	Steps      int    `json:"steps"`             // the most memory accesses in one call that returned
	Blocked    string `json:"blocked,omitempty"` // how the operation blocked; "" if it never did
	On         string `json:"on,omitempty"`      // the lock or other variable that it blocked on
	Measured   bool   `json:"measured,omitempty"`
	Rounds     int    `json:"rounds,omitempty"` // rounds of interference by other threads, if Measured
	Executions int    `json:"executions"`
	Complete   bool   `json:"complete"`
}

// Find returns the search of a program on a variant or mutant, or nil if there is none.
func (e *Explore) Find(program, subject string) *Search {
	for i := range e.Searches {
		if s := &e.Searches[i]; s.Program == program && s.Subject == subject {
			return s
		}
	}
	return nil
}

func (e *Explore) check() error {
	seen := map[[3]string]bool{}
	for i := range e.Searches {
		s := &e.Searches[i]
		key := [3]string{s.Program, s.Text, s.Subject}
		switch {
		case s.Subject == "" || s.Text == "":
			return fmt.Errorf("search %d has no subject or no program", i)
		case seen[key]:
			return fmt.Errorf("search %d repeats %s on %s", i, s.Program, s.Subject)
		case !slices.Contains([]string{Complete, Bounded, Cut, Lacks, Wrong, NotSearched}, s.State):
			return fmt.Errorf("search %d has the state %q", i, s.State)
		case s.State != Wrong && (s.Violation != nil || s.Error != ""), s.State == Wrong && s.Violation == nil && s.Error == "":
			return fmt.Errorf("search %d has the state %q, which does not match its violation field", i, s.State)
		case s.Executions < 0 || s.Redundant < 0 || s.Steps < 0 || !(s.Seconds >= 0):
			return fmt.Errorf("search %d has negative figures", i)
		}
		seen[key] = true
		if s.Violation != nil {
			if err := s.Violation.check(); err != nil {
				return fmt.Errorf("search %d: %w", i, err)
			}
		}
	}
	for i := range e.Waits {
		if w := &e.Waits[i]; w.Subject == "" || w.Operation == "" || w.Steps < 0 {
			return fmt.Errorf("wait %d has no subject or no operation", i)
		}
	}
	if len(e.Searches)+len(e.Waits) == 0 {
		return errors.New("nothing was searched")
	}
	return nil
}
