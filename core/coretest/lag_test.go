package coretest

import (
	"math"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/internal/test/spectest"
	"xidlab/variants/rwmutex"
)

func TestEngineThatDeclaresItsLimits(t *testing.T) {
	t.Parallel()
	for _, sessions := range []int{1, 4, 24} {
		var opened, closed atomic.Int64
		r := Run(t.Context(), func() core.Manager {
			opened.Add(1)
			return &spectest.Engine{Full: rwmutex.New(), Period: 7, Sessions: sessions, Declared: true, Closed: &closed}
		}, time.Hour)
		if len(r.Failures) > 0 || len(r.Skipped) == 0 || sessions > 1 && r.Passed < len(r.Skipped) || closed.Load() != opened.Load() {
			t.Errorf("%d sessions: %d passed, %d skipped, %d of %d closed; %v", sessions, r.Passed, len(r.Skipped), closed.Load(), opened.Load(), r.Failures)
		}
	}
}

// The next three forget what holds the horizon back. A lag hides that from short programs.
type (
	forgetsGuards   struct{ *rwmutex.Manager }
	forgetsPins     struct{ *rwmutex.Manager }
	forgetsRetained struct{ *rwmutex.Manager }
)

func (m forgetsGuards) OldestRequired() (core.Xid, bool) {
	if x, ok := m.OldestActive(); ok {
		return x, true
	}
	return m.PeekNext(), false
}

func (forgetsPins) Pin(core.Xid) error { return nil }

func (m forgetsRetained) RetainSnapshot(core.Snapshot) (core.Guard, error) {
	return m.Retain(core.None), nil
}

func TestWrongLag(t *testing.T) {
	t.Parallel()
	right := func() spectest.Full { return rwmutex.New() }
	for _, c := range []struct {
		inner    func() spectest.Full
		period   int
		declared bool
		want     string
	}{
		{right, 50, false, "too low: look for a guard that was kept; only a core.Lagger may"},
		{right, math.MaxInt, true, "it must advance"},
		{func() spectest.Full { return forgetsGuards{rwmutex.New()} }, 5000, true, "too high: vacuum would remove"},
		{func() spectest.Full { return forgetsPins{rwmutex.New()} }, 200, true, "too high: vacuum would remove"},
		{func() spectest.Full { return forgetsRetained{rwmutex.New()} }, 200, true, "RetainSnapshot"},
	} {
		synctest.Test(t, func(t *testing.T) {
			open := func() core.Manager { return &spectest.Engine{Full: c.inner(), Period: c.period, Declared: c.declared} }
			_, layers := suiteFor(open, false)
			for _, check := range layers[0].checks {
				if found := record("", check, open).failures; len(found) > 0 && strings.Contains(found[0].Text, c.want) {
					return
				}
			}
			t.Errorf("%T, period %d: no failure with %q", c.inner(), c.period, c.want)
		})
	}
}

func TestLongDiaryKeepsTheGuardAndTheCommit(t *testing.T) {
	found := record("", check{run: func(t *trial) {
		t.retain(core.None)
		for range 50 {
			t.commit(t.begin())
		}
		t.required(1)
	}}, func() core.Manager { return forgetsGuards{rwmutex.New()} }).failures
	if len(found) != 1 || !strings.HasPrefix(found[0].Text, "s1 = Retain(None); Commit(1); (60 operations)") {
		t.Error(found)
	}
}

// stalling has a watermark that only every other of some calls moves.
type stalling struct {
	core.Manager
	core.Retainer
	moves     string // the names of those calls
	calls     int
	watermark core.Xid
}

func (m *stalling) called(name string) {
	if strings.Contains(m.moves, name) {
		if m.calls++; m.calls%2 == 0 {
			m.watermark = m.PeekNext()
		}
	}
}

func (m *stalling) HorizonLags() bool { return true }

func (m *stalling) Commit(x core.Xid) error {
	m.called("Commit")
	return m.Manager.Commit(x)
}

func (m *stalling) Rollback(x core.Xid) error {
	m.called("Rollback")
	return m.Manager.Rollback(x)
}

func (m *stalling) Retain(x core.Xid) core.Guard {
	m.called("Retain")
	return m.Retainer.Retain(x)
}

func (m *stalling) OldestRequired() (core.Xid, bool) {
	h, _ := m.Retainer.OldestRequired()
	h = min(h, max(m.watermark, 1))
	return h, h < m.PeekNext()
}

func TestLagInEachMix(t *testing.T) {
	t.Parallel()
	for moves, want := range map[string]mix{"Retain": commitsOnly, "Commit Retain": abortsOnly, "Commit Rollback": readersOnly, "Commit Rollback Retain": ""} {
		synctest.Test(t, func(t *testing.T) {
			got := ""
			for _, c := range lagging[:4] {
				found := record("", c, func() core.Manager {
					m := rwmutex.New()
					return &stalling{Manager: m, Retainer: m, moves: moves}
				})
				if len(found.failures) > 0 {
					t.Errorf("a horizon that moves in %s keeps the contract, but: %v", moves, found.failures)
				}
				if calls, warned := strings.CutPrefix(found.lacks, warningPrefix+"the horizon stalls while transactions call only "); warned {
					got, _, _ = strings.Cut(calls, ",")
					break
				}
			}
			if got != string(want) {
				t.Errorf("a horizon that moves in %s stalls beside %q, want %q", moves, got, want)
			}
		})
	}
}

func TestHorizonThatNeverMovesIsNoWarning(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		found := record("", check{run: func(t *trial) { advancesBeside(t, readersOnly) }}, func() core.Manager {
			m := rwmutex.New()
			return &stalling{Manager: m, Retainer: m}
		})
		if len(found.failures) != 1 || !strings.Contains(found.failures[0].Text, "it must advance") {
			t.Errorf("%+v", found)
		}
	})
}

func TestWarningIsNeitherPassNorFailure(t *testing.T) {
	var r Report
	r.await(t.Context(), "Lag/x", time.Hour, nil, func() outcome {
		return record("", check{run: func(t *trial) { t.warn("stalls") }}, func() core.Manager { return rwmutex.New() })
	})
	if want := (Report{Warnings: []Failure{{Check: "Lag/x", Text: "stalls"}}}); !reflect.DeepEqual(r, want) {
		t.Errorf("got %+v, want %+v", r, want)
	}
}
