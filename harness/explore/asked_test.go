package explore

import (
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/sched"
)

// TestAsked: a mistake that the program does not ask about is passed over; one that it
// asks about is found, and what is shown is what was asked.
func TestAsked(t *testing.T) {
	const blind = "x=Begin Snapshot Commit(x); Snapshot || Begin"
	if r := mustRun(t, cachesForEver, Program{Text: blind}, sched.Config{}); r.Violation == nil {
		t.Error("a snapshot that is out of date was not found, and everything was looked at")
	}
	if r := mustRun(t, cachesForEver, Program{Text: blind, Asked: true}, sched.Config{}); r.Violation != nil || !r.Stats.Complete {
		t.Errorf("found by a program that does not ask: %+v", r.Violation)
	}
	const asks = "x=Begin Snapshot Commit(x); s=Snapshot Includes(s, x) || Begin"
	r := mustRun(t, cachesForEver, Program{Text: asks, Asked: true}, sched.Config{})
	v := r.Violation
	if v == nil {
		t.Fatal("not found")
	}
	if v.Program.Text != "x=Begin Snapshot Commit(x); s=Snapshot Includes(s, x)" || !v.Program.Asked {
		t.Errorf("minimised to %+v", v.Program)
	}
	if why := strings.Join(v.Report.Witness, " "); !strings.Contains(why, "s=Snapshot -> a snapshot: A: Includes(s, x) -> false, want true.") {
		t.Errorf("%s", why)
	}
	again, err := Replay(newToy(cachesForEver), v.Program, v.Schedule)
	if err != nil || again.Failure != NotLinearizable {
		t.Errorf("replayed: %+v, %v", again, err)
	}
}

// TestAskedFalseAlarms: nothing is wrong with a manager that is right, whatever of it
// is not looked at.
func TestAskedFalseAlarms(t *testing.T) {
	for _, name := range []string{"snapshot", "begin", "late-owner", "in-progress", "allocate", "retain", "retain-snapshot", "serial-skew", "observe", "prune", "checkpoint"} {
		p, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		p.Asked = true
		if r := mustRun(t, none, p, sched.Config{}); r.Violation != nil || !r.Stats.Complete {
			t.Errorf("%s: %+v", name, r.Violation)
		}
	}
}

// TestMoves: the moves of a report are its calls, accesses and returns, in order.
func TestMoves(t *testing.T) {
	r := mustRun(t, cachesForEver, mustFind(t, "cached-commit"), sched.Config{}).Violation.Report
	accesses := 0
	state := map[int]string{} // by operation
	for i, m := range r.Moves() {
		was, seen := state[m.Call]
		switch {
		case m.Kind == evidence.MoveAccess && (m.On == "" || m.What == ""):
			t.Errorf("access %d: %+v", i, m)
		case m.Kind == evidence.MoveCall && seen, m.Kind != evidence.MoveCall && !seen, seen && was == evidence.MoveReturn:
			t.Errorf("move %d is out of order: %+v", i, m)
		}
		if state[m.Call] = m.Kind; m.Kind == evidence.MoveAccess {
			accesses++
		}
	}
	if accesses != len(r.Events) || len(state) != len(r.Ops) {
		t.Errorf("%d accesses of %d, %d operations of %d", accesses, len(r.Events), len(state), len(r.Ops))
	}
}
