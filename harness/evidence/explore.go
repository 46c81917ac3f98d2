package evidence

import (
	"errors"
	"fmt"
	"slices"
)

// Explore is what a search of the interleavings of small programs has seen.
type Explore struct {
	Seed           uint64   `json:"seed"` // of the strategies that draw
	Processes      int      `json:"processes"`
	BudgetSeconds  float64  `json:"budget_s"` // as asked for
	WallSeconds    float64  `json:"wall_s"`   // as it took
	Searches       []Search `json:"searches"`
	Waits          []Wait   `json:"waits,omitempty"` // progress: what waits for what
	ProgramsChosen bool     `json:"programs_chosen"` // the command named programs: these are not all
}

// The states of a search.
const (
	Complete    = "complete"     // every interleaving has been judged, and none is wrong
	Bounded     = "bounded"      // every schedule with at most Bound preemptions
	Cut         = "cut"          // as far as the strategy, or the budget, went
	Lacks       = "lacks"        // the subject lacks an interface that the program needs
	Wrong       = "wrong"        // an interleaving is not allowed by the contract
	NotSearched = "not searched" // there was no time for it, or it has no verdict
)

// A Search is one program on one manager, the parts of its search together.
type Search struct {
	Program string `json:"program"` // its name, "" if the command gave a text
	Text    string `json:"text"`    // the program
	About   string `json:"about,omitempty"`
	Subject string `json:"subject"` // a variant or a mutant

	Asked    bool   `json:"asked,omitempty"` // only what the program asks for was judged
	State    string `json:"state"`           // Complete, ...
	Strategy string `json:"strategy"`        // of the search: dpor, dfs, pct, random
	Bound    int    `json:"bound"`           // of dfs, in preemptions, -1 for any number; of pct its depth

	Executions int     `json:"executions"` // judged, one for each order of dependent accesses if dpor
	Redundant  int     `json:"redundant"`  // that led to an order seen before
	CutOff     int     `json:"cut_off"`    // executions that were longer than permitted
	Steps      int     `json:"steps"`      // accesses, of all executions
	Longest    int     `json:"longest"`    // accesses of the longest execution
	Seconds    float64 `json:"seconds"`    // of its processes together

	Lacks     []string      `json:"lacks,omitempty"`      // interfaces
	Violation *Interleaving `json:"violation,omitempty"`  // minimised, if the state is Wrong
	Error     string        `json:"error,omitempty"`      // why the process of the search failed
	NoVerdict string        `json:"no_verdict,omitempty"` // why the search, or a part of it, decided nothing
}

// A Wait is what stopping one thread for ever did to one operation of a manager,
// in all programs that call it.
type Wait struct {
	Subject    string `json:"subject"`
	Program    string `json:"program"`
	Operation  string `json:"operation"`
	Steps      int    `json:"steps"`             // the most accesses of one call that returned
	Blocked    string `json:"blocked,omitempty"` // how it waited for ever, "" if it never did
	On         string `json:"on,omitempty"`      // for what: a lock, or another variable
	Measured   bool   `json:"measured,omitempty"`
	Rounds     int    `json:"rounds,omitempty"` // of interference, if Measured
	Executions int    `json:"executions"`
	Complete   bool   `json:"complete"`
}

// Find returns the search of a program on a subject, nil if there is none.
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
			return fmt.Errorf("search %d is %q, which its violation contradicts", i, s.State)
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
