package replay_test

import (
	"errors"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

func TestReducedTraceOnSessionsOnly(t *testing.T) {
	full := load(t, part(t), 0)
	reduced := full.Reduced()
	if reduced.Name() != full.Name()+"-reduced" || reduced.Reduced() != reduced {
		t.Errorf("the reduced load is %s", reduced.Name())
	}
	want, err := drive(t, reduced, variants.All[0].New(), 2, 2000, noSampler)
	if err != nil || want["serializable-committed-txns"] > 0 {
		t.Fatal(want, err)
	}
	for _, v := range append([]variants.Variant{{Name: "engine", New: enginetest.Options{}.New}}, variants.SessionsOnly...) {
		if _, err := full.Start(v.New(), 2, 1); !errors.Is(err, workload.ErrUnsupported) {
			t.Errorf("%s starts the full trace: %v", v.Name, err)
		}
		got, err := drive(t, reduced, v.New(), 2, 2000, noSampler)
		skipped := got["savepoints-with-parent-xid"] + got["serializable-as-snapshot-isolation-txns"] + got["prunes-skipped"]
		if err != nil || skipped > 0 || got["horizon-samples"] != want["horizon-samples"] ||
			got["visibility-checks"] < 0.9*want["visibility-checks"] {
			t.Errorf("%s: %v\n got %v\nwant %v", v.Name, err, got, want)
		}
	}
}

// A shifted manager adds to its stamps and its horizons.
type shifted struct {
	core.SessionManager
	stamp, horizon core.Xid
}

func (m shifted) Horizon() core.Xid { return m.SessionManager.Horizon() + m.horizon }

func (m shifted) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return m.SessionManager.Open(func(x, stamp core.Xid) { writeBack(x, stamp+m.stamp) })
}

func TestReplayChecksMarks(t *testing.T) {
	for want, m := range map[string]shifted{"visibility of xid": {stamp: 1}, "too high": {horizon: 1}} {
		m.SessionManager = enginetest.Options{}.New().(core.SessionsOnly).Design
		_, err := drive(t, load(t, part(t), 0).Reduced(), core.SessionsOnly{Design: m}, 1, 2000, noSampler)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestShortSessionsShareAConnection(t *testing.T) {
	tr := &trace.Trace{Sessions: []string{"a", "b", "c"}, Objects: []trace.Object{{Table: "t"}}}
	for i := range uint32(3) {
		tr.Ops = append(tr.Ops, trace.Op{Session: i, Tx: i, Kind: trace.AllocateCommitted})
	}
	open := enginetest.Options{OneWriter: true}.New
	if _, err := drive(t, load(t, tr, 0), open(), 1, 10, noSampler); err != nil {
		t.Error(err)
	}
	if _, err := load(t, tr, 0).Start(open(), 2, 1); !errors.Is(err, workload.ErrUnsupported) {
		t.Errorf("two workers start on one writer: %v", err)
	}
}
