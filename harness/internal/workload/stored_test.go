package workload

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/levels"
	"xidlab/variants/rwmutex"
)

func TestStored(t *testing.T) {
	for _, l := range Stored() {
		for _, sampled := range []bool{false, true} {
			metrics, err := drive(t, l, rwmutex.New(), 50, sampled)
			if err != nil {
				t.Errorf("%s: %v", l.Name(), err)
			}
			got := map[string]float64{}
			for _, m := range metrics {
				got[m.Name] = m.Value
			}
			serializable := strings.HasPrefix(l.Summary(), "serializable")
			if _, ok := got["needless-percent"]; ok != serializable {
				t.Errorf("%s: metrics %v", l.Name(), got)
			}
			if serializable && (got["refused-of-8-workers-percent"] == 0 || got["needless-percent"] > got["refused-of-8-workers-percent"] ||
				got["pivot-rule-avoidable-percent"] <= got["avoidable-percent"]) {
				t.Errorf("%s: metrics %v", l.Name(), got)
			}
		}
	}
	if _, err := drive(t, stored("x", 0, 0), levels.PivotRule(rwmutex.New()), 5, false); err != nil {
		t.Error(err)
	}
}

// forgetful loses what transactions have committed.
type forgetful struct{ *rwmutex.Manager }

func (m forgetful) CommitSerializable(x core.Xid, _ core.Writes, _ ...core.Xid) error {
	return m.Manager.Rollback(x)
}

// strict refuses to register what is active.
type strict struct{ *rwmutex.Manager }

func (m strict) BeginSerializable(core.Xid) (core.Snapshot, error) {
	return core.Snapshot{}, core.ErrNotActive
}

func TestStoredNoticesBrokenPromises(t *testing.T) {
	found, err := Find("ssi")
	if err != nil || len(found) != len(Stored()) {
		t.Fatalf("ssi is %d workloads, %v", len(found), err)
	}
	for _, c := range []struct {
		m    core.Manager
		want string
	}{
		{strict{rwmutex.New()}, core.ErrNotActive.Error()},
		{forgetful{rwmutex.New()}, "row writes committed, but the store has 0"},
		{poor{rwmutex.New()}, ErrUnsupported.Error()},
	} {
		r, err := found[0].Start(c.m, 1, 1)
		if err == nil {
			r.Worker(0).Step(nil)
			_, err = r.Finish()
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%T: got %v, want an error with %q", c.m, err, c.want)
		}
	}
}
