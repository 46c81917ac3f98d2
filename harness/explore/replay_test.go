package explore

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
)

// A rounder is not ordered. After an observed xid it reserves the next one, and may give it up.
type rounder struct {
	*toy
	givesUp bool
}

func (rounder) Ordered() bool { return false }

func (m rounder) ObserveCommitted(x core.Xid) error {
	defer m.hold()()
	err := m.Manager.ObserveCommitted(x)
	m.Reserve(x + 2)
	if m.givesUp {
		m.GiveUp(x + 1)
	}
	return err
}

func TestReplayFixesTheBound(t *testing.T) {
	for _, c := range []struct {
		text                  string
		asked, givesUp, wrong bool
	}{
		{"ObserveCommitted(4)", false, false, true},
		{"Begin; ObserveCommitted(4)", false, true, true},
		{"ObserveCommitted(4) || Status(5)", true, false, true},
		{"ObserveCommitted(4) || Status(5)", true, true, true},
		{"ObserveCommitted(4) OldestRequired", true, true, true},
		{"ObserveCommitted(4) ReservesUniqueKey(1, 5)", true, true, true},
		{"ObserveCommitted(4) s=Snapshot ObserveCommitted(5) Includes(s, 5)", true, true, true},
		{"ObserveCommitted(4) s=Snapshot Begin Includes(s, 5)", true, true, true},
		{"Begin PeekNext ObserveCommitted(4) Status(5)", true, true, true},
		// A Begin may have reserved 5.
		{"ObserveCommitted(4) Begin Status(5)", true, true, false},
		{"Begin ObserveCommitted(4) Status(5)", true, true, false},
	} {
		open := func() core.Manager { return rounder{newToy(none)().(*toy), c.givesUp} }
		r, err := Run(t.Context(), open, Program{Text: c.text, Asked: c.asked}, sched.Config{})
		if err != nil || (r.Violation != nil) != c.wrong {
			t.Errorf("%+v: got %+v, %v", c, r, err)
		}
	}
}
