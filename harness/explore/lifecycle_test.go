package explore

import (
	"strings"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/spectest"
)

// unguarded lets the horizon ignore guards.
type unguarded struct{ *spec.Manager }

func (m unguarded) OldestRequired() (core.Xid, bool) { return m.PeekNext(), false }

func TestDeclaredLagAndLimit(t *testing.T) {
	for _, c := range []struct {
		declared, unsafe bool
		text, want       string
	}{
		{true, false, "g=Retain AllocateCommitted; Release(g) OldestRequired CheckpointProjection", ""},
		{false, false, "AllocateCommitted; OldestRequired", "too low: look for a guard that was kept"},
		{false, false, "AllocateCommitted; PeekNext", "OldestRequired is 1, want 2; too low: look for a guard that was kept"},
		{true, true, "Retain x=Begin Commit(x); OldestRequired", "too high: vacuum would remove"},
		{true, true, "Retain x=Begin; Commit(x)", "too high: vacuum would remove"},
		{true, false, "x=Begin Commit(x) Begin; Begin", ""},
		{true, false, "Begin Begin; AllocateCommitted", "room for more than 2 open transactions"},
	} {
		var closed atomic.Int64
		r, err := Run(t.Context(), func() core.Manager {
			e := &spectest.Engine{Full: spec.New(), Period: 1, Sessions: 2, Declared: c.declared, Closed: &closed}
			if c.unsafe {
				e.Full = unguarded{spec.New()}
			}
			return e
		}, Program{Text: c.text}, Config{})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(r.Lacks, "")
		if r.Violation != nil {
			got = r.Violation.Kind + strings.Join(r.Violation.Report.Witness, "")
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || int(closed.Load()) <= r.Stats.Executions {
			t.Errorf("%s: %q, want %q; %d closed", c.text, got, c.want, closed.Load())
		}
	}
}

// blind is an unordered manager whose snapshots include nothing.
type blind struct{ *spec.Manager }

type blindView struct{ core.View }

func (blind) Ordered() bool                             { return false }
func (blindView) Lookup(core.Xid, uint64) (bool, error) { return false, nil }

func (m blind) Snapshot(self core.Xid) core.Snapshot {
	view, owner, low, high, at := m.Manager.Snapshot(self).Parts()
	return core.NewSnapshot(blindView{view}, owner, low, high, at)
}

func TestReservationDoesNotHideAReplayedXid(t *testing.T) {
	p := Program{Text: "Begin ObserveCommitted(5) s=Snapshot Includes(s, 5)", Asked: true}
	if r, err := Run(t.Context(), func() core.Manager { return blind{spec.New()} }, p, Config{}); err != nil || r.Violation == nil {
		t.Errorf("%+v, %v", r, err)
	}
}
