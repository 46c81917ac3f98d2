package evidence

import (
	"fmt"
	"slices"
)

// An Interleaving is an execution of a program that violates the contract. It is minimized: the
// violation needs all of its operations and thread switches.
type Interleaving struct {
	Subject string `json:"subject"`
	Program string `json:"program,omitempty"` // name of the program in which it was found
	About   string `json:"about,omitempty"`   // the bug that the program is designed to find
	Text    string `json:"text"`              // source of the minimized program
	Kind    string `json:"kind"`              // "not linearizable", "not serializable", ...
	Failure string `json:"failure"`           // the violation, in one line

	// Why explains why no serial order of the calls produces their answers. It names the real-time
	// ordering that contradicts the answers, and says how many of the calls the specification can
	// match.
	Why []string `json:"why"`

	Mistake string `json:"mistake,omitempty"` // the injected bug, if the subject is a mutant

	Before []Call `json:"before,omitempty"` // calls made sequentially before the threads start
	Calls  []Call `json:"calls"`            // the threads' calls; Moves refers to them
	After  []Call `json:"after,omitempty"`  // calls made sequentially after the threads end
	Moves  []Move `json:"moves"`            // the steps of the execution, in order

	Schedule   string `json:"schedule"`   // the schedule that replays the execution
	Found      string `json:"found"`      // the strategy that found it, and after how many executions
	Executions int    `json:"executions"` // executions until it was found
	Replay     string `json:"replay,omitempty"`
}

// A Call is one operation.
type Call struct {
	Thread   int    `json:"thread"` // counted from 0; printed as A, B, ...
	Text     string `json:"text"`   // such as "s=Snapshot"
	Answer   string `json:"answer,omitempty"`
	Called   bool   `json:"called"`
	Returned bool   `json:"returned"`
	Stopped  bool   `json:"stopped,omitempty"` // by the checker, which found the failure during the call
	Failing  bool   `json:"failing,omitempty"` // this call's answer shows the violation
}

// The kinds of a Move.
const (
	MoveCall   = "call"
	MoveAccess = "access" // an access to shared memory
	MoveReturn = "return"
)

// A Move is one step of one thread.
type Move struct {
	Thread int    `json:"thread"`
	Call   int    `json:"call"` // index of Interleaving.Calls; -1 outside operations
	Kind   string `json:"kind"`
	What   string `json:"what,omitempty"`  // describes a memory access, such as "Load() = 5"
	On     string `json:"on,omitempty"`    // the variable, or the lock
	Where  string `json:"where,omitempty"` // the source position, such as "epoch.go:120"
}

// Threads returns how many threads there are.
func (x *Interleaving) Threads() (n int) {
	for _, c := range x.Calls {
		n = max(n, c.Thread+1)
	}
	for _, m := range x.Moves { // the manager's goroutines make no calls
		n = max(n, m.Thread+1)
	}
	return n
}

// mostThreads is how many have a letter of their own.
const mostThreads = 26

func (x *Interleaving) check() error {
	if x.Text == "" || x.Subject == "" || x.Kind == "" {
		return fmt.Errorf("an interleaving needs a subject, a program and a kind; it has %q, %q and %q", x.Subject, x.Text, x.Kind)
	}
	for i, c := range x.Calls {
		if c.Thread < 0 || c.Thread >= mostThreads {
			return fmt.Errorf("call %d has the invalid thread %d", i, c.Thread)
		}
	}
	for i, m := range x.Moves {
		switch {
		case !slices.Contains([]string{MoveCall, MoveAccess, MoveReturn}, m.Kind):
			return fmt.Errorf("move %d has the unknown kind %q", i, m.Kind)
		case m.Call < -1 || m.Call >= len(x.Calls) || m.Call == -1 && m.Kind != MoveAccess:
			return fmt.Errorf("move %d refers to the invalid call %d", i, m.Call)
		case m.Call >= 0 && x.Calls[m.Call].Thread != m.Thread, m.Thread < 0 || m.Thread >= mostThreads:
			return fmt.Errorf("move %d has the invalid thread %d", i, m.Thread)
		}
	}
	return nil
}
