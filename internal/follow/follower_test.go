package follow

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// A line is a call that is made on the specification. spoil, if set, changes that manager or its answer afterwards.
type line struct {
	Call
	spoil func(*spec.Manager, *Answer)
}

func do(op Op, xs ...core.Xid) line { return line{Call: Call{Op: op, Xids: xs}} }

func (l line) of(slot int) line { l.Of = slot; return l }
func (l line) to(slot int) line { l.Dst = slot; return l }

func (l line) but(spoil func(*spec.Manager, *Answer)) line { l.spoil = spoil; return l }

func (l line) gives(a Answer) line { return l.but(func(_ *spec.Manager, got *Answer) { *got = a }) }

func (l line) fails(err error) line {
	return l.but(func(_ *spec.Manager, a *Answer) { a.Clear(); a.Refuse(err) })
}

// rejection returns why a follower rejects the lines, or "". It uses the follower as the conformance suite does.
func rejection(of Traits, lines []line) string {
	m, client, f := spec.New(), NewClient(of, 3, 0), New(of, 3, 0)
	client.Reset(m)
	f.Explain = true
	watch := func() bool {
		if !of.Watched {
			return true
		}
		_, ok := f.Watch(m)
		return ok
	}
	answers := make([]Answer, len(lines))
	for i, l := range lines {
		a := &answers[i]
		if client.Do(&l.Call, a); l.spoil != nil {
			l.spoil(m, a)
		}
		if l.Op.Allocates() && !of.Watched {
			f.Known = append(f.Known, a.X)
		}
		if l.Op.ShowsReserved() && !watch() || !f.Alone(&l.Call, a) || !watch() {
			return f.Reason
		}
	}
	return ""
}

// A follower that guesses must excuse what a reserved xid may explain. One that watches knows better.
func TestGuessingAndWatching(t *testing.T) {
	reserving := do(Begin).but(func(m *spec.Manager, _ *Answer) { m.Reserve(4) }) // 2 and 3
	discards := func(m *spec.Manager, a *Answer) { m.GiveUp(2); a.Set = core.XidSet{1, 3} }
	twoErrors := errors.Join(core.ErrNotActive, core.FinishError("commit", 1, core.Unallocated))
	snap := do(Snapshot).to(1)
	for _, c := range []struct {
		name               string
		lines              []line
		guessing, watching string // in the reason
	}{
		{"a reserved xid", []line{reserving, do(Status, 2), do(Commit, 2), do(CheckpointExcluded)}, "", ""},
		{"a checkpoint discards one", []line{reserving, do(CheckpointExcluded).but(discards), do(Status, 2)}, "", ""},
		{"it counts as committed too early", []line{reserving, do(Status, 2).gives(Answer{Status: core.Committed})},
			"", "reserved"},
		{"it is visible", []line{reserving, snap, do(Includes, 2).of(1).gives(Answer{Yes: true})}, "", "false"},
		{"it is not excluded", []line{reserving, do(CheckpointExcluded).gives(Answer{X: 4, Set: core.XidSet{1}})},
			"", "{1 2 3} below 4"},
		{"it is replayed", []line{reserving, do(ObserveCommitted, 3), do(Status, 3), do(Status, 2)}, "", ""},
		{"its replay is refused", []line{reserving,
			do(ObserveCommitted, 2).gives(Answer{Refused: Refusal{NotCommitted, 2, core.Reserved}})}, "ok", "ok"},
		{"it is reserved above the bound", []line{do(Status, 5).gives(Answer{Status: core.Reserved})}, "", "unallocated"},
		{"a snapshot is above the bound", []line{snap.gives(Answer{X: 9})}, "", "bound 1"},
		{"a horizon is above the bound", []line{do(OldestRequired).gives(Answer{X: 9})}, "", "exactly 1"},
		{"the bound is required", []line{do(OldestRequired).gives(Answer{X: 1, Yes: true})}, "", "exactly 1"},
		{"a replay reserves", []line{do(AllocateCommitted), do(ObserveCommitted, 1).but(reserving.spoil)},
			"", "that ObserveCommitted set"},
		{"a finished xid is in progress",
			[]line{do(Begin), do(Rollback, 1), snap, do(InProgress).of(1).gives(Answer{Set: core.XidSet{1}})}, "", "{}"},
		{"a later xid is in progress",
			[]line{snap, do(Begin), do(InProgress).of(1).gives(Answer{Set: core.XidSet{1, 2}})}, "", ""},
		{"an active xid is not in progress", []line{do(Begin), snap, do(InProgress).of(1).gives(Answer{})}, "{1}", "{1}"},
		{"a set is not sorted", []line{snap, do(InProgress).of(1).gives(Answer{Set: core.XidSet{3, 2}})},
			"ascending", "ascending"},
		{"an xid comes twice", []line{do(Begin), do(Begin).gives(Answer{X: 1})}, "1 is active", "1 is active"},
		{"the horizon moves back", []line{reserving, do(Commit, 1), do(OldestRequired), do(Begin).gives(Answer{X: 2}),
			do(OldestRequired).gives(Answer{X: 2, Yes: true})}, "not below an earlier", "not below an earlier"},
		{"a guard is too old", []line{do(Retain).to(1), do(AllocateCommitted),
			do(Includes, 1).of(1).gives(Answer{Refused: Refusal{Kind: TooOld}})}, "false", "false"},
		{"a foreign snapshot is too old",
			[]line{do(RetainSnapshot).of(2).gives(Answer{Refused: Refusal{Kind: TooOld}})}, "manager", "manager"},
		{"a finished xid is a duplicate", []line{do(AllocateCommitted),
			do(CommitGroup, 1, 1).gives(Answer{Refused: Refusal{Duplicate, 1, core.Committed}})}, "", ""},
		{"a horizon is too low", []line{do(AllocateCommitted), do(OldestRequired).gives(Answer{X: 1, Yes: true})},
			"too low", "too low"},
		{"an error wraps a second one", []line{do(Commit, 1).fails(twoErrors), do(CommitGroup, 1).fails(twoErrors)},
			"", ""},
		{"both are wrong", []line{do(Begin), do(Commit, 1).fails(twoErrors)}, "ok", "ok"},
		{"it names another xid", []line{do(Commit, 2).fails(twoErrors)}, "2 is unallocated", "2 is unallocated"},
		{"too old wraps a second error", []line{snap, do(AllocateCommitted),
			do(RetainSnapshot).of(1).to(2).fails(errors.Join(core.ErrNotActive, core.ErrTooOld))}, "", ""},
		{"a single xid is a duplicate", []line{do(Begin),
			do(CommitGroup, 1).gives(Answer{Refused: Refusal{Duplicate, 1, core.Active}})}, "ok", "ok"},
	} {
		for watched, want := range map[bool]string{false: c.guessing, true: c.watching} {
			got := rejection(Traits{Watched: watched}, c.lines)
			if (got == "") != (want == "") || !strings.Contains(got, want) {
				t.Errorf("%s (watched: %v): the reason is %q, want %q", c.name, watched, got, want)
			}
		}
	}
}

func TestOrderedXidsIncrease(t *testing.T) {
	second := do(Begin).but(func(m *spec.Manager, a *Answer) { m.Reserve(3); a.X = 2 })
	lines := []line{second, do(Begin).gives(Answer{X: 1})}
	for _, of := range []Traits{{}, {Watched: true}, {Ordered: true}, {Ordered: true, Watched: true}} {
		if got := rejection(of, lines); strings.Contains(got, "increasing") != of.Ordered {
			t.Errorf("%+v: the reason is %q", of, got)
		}
	}
}

// A scribbler overwrites its arguments, and fails.
type scribbler struct{ *spec.Manager }

func (scribbler) CommitGroup(xs ...core.Xid) error {
	clear(xs)
	return errors.New("disk full")
}

func TestManagerCannotChangeACall(t *testing.T) {
	client, call := Client{Manager: scribbler{}}, Call{Op: CommitGroup, Xids: []core.Xid{1, 2}}
	var a Answer
	if client.Do(&call, &a); !slices.Equal(call.Xids, []core.Xid{1, 2}) {
		t.Errorf("the call now has %v", call.Xids)
	}
}

func TestTextQuotesAnErrorThatNamesNoXid(t *testing.T) {
	for err, want := range map[error]string{
		errors.New("disk full"): `an error that the contract does not define: "disk full"`,
		core.ErrNotActive:       `the error "not active", which is no *core.XidError`,
		core.ErrTooOld:          core.ErrTooOld.Error(),
	} {
		var a Answer
		if a.Refuse(err); a.Text(Commit) != want {
			t.Errorf("got %s, want %s", a.Text(Commit), want)
		}
	}
}

func TestEveryOpHasItsOwnName(t *testing.T) {
	for op := range Ops {
		if op.String() == "" || slices.Index(opNames[:], op.String()) != int(op) {
			t.Errorf("operation %d is called %q", op, op)
		}
	}
}
