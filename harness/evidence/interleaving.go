package evidence

import (
	"fmt"
	"slices"
)

// An Interleaving is an execution of a program that the contract does not allow,
// minimised: no operation can be left out, and no fewer switches will do.
type Interleaving struct {
	Subject string `json:"subject"`
	Program string `json:"program,omitempty"` // the name of the one it was found in
	About   string `json:"about,omitempty"`   // what that program is there to find
	Text    string `json:"text"`              // the program, minimised
	Kind    string `json:"kind"`              // "not linearizable", "not serializable", ...
	Failure string `json:"failure"`           // what is wrong, in one line

	// Why says, in sentences, why no serial order explains the answers: what of the
	// real-time order contradicts them, and how far the specification can follow.
	Why []string `json:"why"`

	Mistake string `json:"mistake,omitempty"` // of a mutant

	Before []Call `json:"before,omitempty"` // one after the other, before the threads start
	Calls  []Call `json:"calls"`            // of the threads; Moves refers to them
	After  []Call `json:"after,omitempty"`  // one after the other, when the threads have ended
	Moves  []Move `json:"moves"`            // what happened, in this order

	Schedule   string `json:"schedule"`   // with which it can be replayed
	Found      string `json:"found"`      // how: the strategy, and after how many executions
	Executions int    `json:"executions"` // until then
	Replay     string `json:"replay,omitempty"`
}

// A Call is one operation.
type Call struct {
	Thread   int    `json:"thread"` // from 0; people see A, B, ...
	Text     string `json:"text"`   // such as "s=Snapshot"
	Answer   string `json:"answer,omitempty"`
	Called   bool   `json:"called"`
	Returned bool   `json:"returned"`
	Failing  bool   `json:"failing,omitempty"` // its answer is the one to look at
}

// The kinds of a Move.
const (
	MoveCall   = "call"
	MoveAccess = "access" // of memory that threads share
	MoveReturn = "return"
)

// A Move is one thing that one thread does.
type Move struct {
	Thread int    `json:"thread"`
	Call   int    `json:"call"` // index of Interleaving.Calls; -1 outside operations
	Kind   string `json:"kind"`
	What   string `json:"what,omitempty"`  // of an access: "Load() = 5"
	On     string `json:"on,omitempty"`    // the variable, or the lock
	Where  string `json:"where,omitempty"` // "epoch.go:120"
}

// Threads returns how many threads there are.
func (x *Interleaving) Threads() (n int) {
	for _, c := range x.Calls {
		n = max(n, c.Thread+1)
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
			return fmt.Errorf("call %d is of thread %d", i, c.Thread)
		}
	}
	for i, m := range x.Moves {
		switch {
		case !slices.Contains([]string{MoveCall, MoveAccess, MoveReturn}, m.Kind):
			return fmt.Errorf("move %d is a %q", i, m.Kind)
		case m.Call < -1 || m.Call >= len(x.Calls) || m.Call == -1 && m.Kind != MoveAccess:
			return fmt.Errorf("move %d is of call %d", i, m.Call)
		case m.Call >= 0 && x.Calls[m.Call].Thread != m.Thread, m.Thread < 0 || m.Thread >= x.Threads():
			return fmt.Errorf("move %d is of thread %d", i, m.Thread)
		}
	}
	return nil
}
