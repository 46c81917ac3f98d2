package explore

import (
	"context"
	"errors"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
	"xidlab/sim/hook"
)

// Wait asks the specification again whenever another call has run.
func (m *toy) Wait(ctx context.Context, x core.Xid) error {
	for {
		ended := ctx.Err()
		m.mu.Lock()
		if returns, err := m.WaitResult(x, ended); returns {
			m.mu.Unlock()
			return err
		}
		woken := make(chan struct{})
		m.asleep = append(m.asleep, func() { hook.Close(woken) })
		m.mu.Unlock()
		hook.Select(hook.From(woken), hook.From(ctx.Done()))
		if m.mistake == waitsOnce {
			return nil
		}
	}
}

// unlock ends a call that may have finished a transaction.
func (m *toy) unlock() {
	if m.mistake != neverWakes {
		for _, wake := range m.asleep {
			wake()
		}
		m.asleep = nil
	}
	m.mu.Unlock()
}

// Without its Commit, the program would deadlock on every manager, so the minimiser must keep that.
func TestLostWakeUpKeepsItsCommit(t *testing.T) {
	r := mustRun(t, neverWakes, Program{Text: "x=Begin Begin; Wait(c, x) Status(x) || Snapshot Commit(x)"}, sched.Config{})
	if r.Violation == nil {
		t.Fatal("the lost wake-up was not found")
	}
	const want = "x=Begin; Wait(c, x) || Commit(x)"
	if v := r.Violation; v.Kind != sched.Deadlock.String() || v.Program.Text != want {
		t.Errorf("got a %s in %q, want a deadlock in %q", v.Kind, v.Program.Text, want)
	}
}

func TestEarlyReturnOfWait(t *testing.T) {
	r := mustRun(t, waitsOnce, Program{Text: "x=Begin; Wait(c, x) || Cancel(c)"}, sched.Config{})
	if r.Violation == nil {
		t.Fatal("a wait has returned nil for an active transaction, unnoticed")
	}
	if witness := strings.Join(r.Violation.Report.Witness, " "); !strings.Contains(witness, "context canceled") {
		t.Errorf("the witness %q does not name the right result", witness)
	}
}

func TestEndlessWaitBlamesTheProgram(t *testing.T) {
	for _, text := range []string{
		"x=Begin; Wait(c, x) || Status(x)",
		"x=Begin; Wait(c, x) || Cancel(d)",
		"x=Begin y=Begin; Wait(c, x) Commit(y) || Wait(c, y) Commit(x)",
		"x=Begin y=Begin Rollback(y); Wait(c, x) || CommitGroup(x, y)",
		"x=Begin Wait(c, x); Commit(x)",
		"x=Begin; Status(x); Wait(c, x)",
	} {
		_, err := Run(t.Context(), newToy(none), Program{Text: text}, sched.Config{})
		if !errors.Is(err, errEndlessWait) || !errors.Is(err, ErrNoVerdict) { // Any other error counts against the manager.
			t.Errorf("%s: got %v, want %v", text, err, errEndlessWait)
		}
	}
}
