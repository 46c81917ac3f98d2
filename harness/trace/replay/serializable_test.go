package replay_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/trace"
)

// skewed is a trace of two serializable transactions, each of which reads what the
// other writes. Script is their operations: "1 read x", "2 commit".
func skewed(t *testing.T, script string) *trace.Trace {
	t.Helper()
	tr := &trace.Trace{Sessions: []string{"1", "2"}}
	objects := map[string]uint32{}
	for _, line := range strings.Split(script, ",") {
		var session int
		var what, object string
		if n, err := fmt.Sscan(line, &session, &what, &object); n < 2 {
			t.Fatal(line, err)
		}
		op := trace.Op{Session: uint32(session - 1), Tx: uint32(session - 1)}
		for k := trace.Begin; k <= trace.AllocateCommitted; k++ {
			if k.String() == what {
				op.Kind = k
			}
		}
		switch op.Kind {
		case trace.Begin:
			op.Isolation = trace.Serializable
		case trace.Read, trace.Write:
			if _, ok := objects[object]; !ok {
				objects[object] = uint32(len(tr.Objects))
				table, key, _ := strings.Cut(object, ".")
				tr.Objects = append(tr.Objects, trace.Object{Table: table, Key: key})
			}
			op.Object = objects[object]
		case trace.Savepoint, trace.RollbackTo, trace.Draw, trace.Release:
			fmt.Sscan(object, &op.Level)
		}
		tr.Ops = append(tr.Ops, op)
	}
	if err := tr.Validate(); err != nil {
		t.Fatal(err)
	}
	return tr
}

const both = "1 begin, 1 snapshot, 2 begin, 2 snapshot, "

// TestSerializable: conflicts of rows and of whole tables lead to refusals;
// what was not in conflict, or was rolled back to a savepoint, does not.
func TestSerializable(t *testing.T) {
	for _, c := range []struct {
		name, script                             string
		committed, refused, abandoned, dangerous float64 // in a lap
	}{
		{"write skew", "1 read t.x, 2 read t.y, 1 draw, 1 write t.y, 2 draw, 2 write t.x, 1 commit, 2 commit", 1, 1, 0, 0},
		{"rolled back instead", "1 read t.x, 2 read t.y, 1 draw, 1 write t.y, 2 draw, 2 write t.x, 1 commit, 2 rollback", 1, 0, 1, 1},
		{"one way", "1 read t.x, 2 read t.z, 1 draw, 1 write t.y, 2 draw, 2 write t.x, 1 commit, 2 commit", 2, 0, 0, 0},
		{"rolled back one way", "1 read t.x, 2 read t.z, 1 draw, 1 write t.y, 2 draw, 2 write t.x, 1 commit, 2 rollback", 1, 0, 1, 0},
		{"phantoms", "1 read t, 2 read u, 1 draw, 1 write u, 2 draw, 2 write t, 1 commit, 2 commit", 1, 1, 0, 0},
		{"other tables", "1 read t, 2 read u, 1 draw, 1 write v, 2 draw, 2 write w, 1 commit, 2 commit", 2, 0, 0, 0},
		{"the same row", "1 draw, 1 write t.x, 2 draw, 2 write t.x, 1 commit, 2 commit", 1, 1, 0, 0},
		{"read only", "1 read t.x, 2 read t.x, 1 commit, 2 commit", 2, 0, 0, 0},
		{"a savepoint", "1 read t.x, 2 read t.y, 1 savepoint 1, 1 draw, 1 draw 1, 1 write t.y, 1 rollback-to 1, 2 draw, 2 write t.x, 1 commit, 2 commit", 2, 0, 0, 0},
		{"a released savepoint", "1 read t.x, 2 read t.y, 1 savepoint 1, 1 draw, 1 draw 1, 1 write t.y, 1 release 1, 2 draw, 2 write t.x, 1 commit, 2 commit", 1, 1, 0, 0},
	} {
		tr := skewed(t, both+c.script)
		const laps = 32 // what a Step does
		got, err := drive(t, load(t, tr, 0), spec.New(), 1, 2*laps, noSampler)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		done := (got["serializable-committed-txns"] + got["serializable-refused-txns"] + got["serializable-rolled-back-as-recorded-txns"]) / 2
		for name, want := range map[string]float64{
			"serializable-committed-txns":                 c.committed,
			"serializable-refused-txns":                   c.refused,
			"serializable-rolled-back-as-recorded-txns":   c.abandoned,
			"serializable-rolled-back-and-dangerous-txns": c.dangerous,
		} {
			// The last lap may be half done.
			if got[name] < want*(done-1) || got[name] > want*(done+1) {
				t.Errorf("%s: %s = %v in %v laps, want %v in each", c.name, name, got[name], done, want)
			}
		}
	}
}

// A refusing manager is the specification with a fault in its Serializer.
type refusing struct {
	*spec.Manager
	unregistered bool // begins register nothing
	fails        bool // commits of registered transactions fail, for no reason
}

func (r *refusing) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	if r.unregistered {
		return r.Snapshot(x), nil
	}
	return r.Manager.BeginSerializable(x)
}

func (r *refusing) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	if r.fails {
		return errors.New("for no reason")
	}
	return r.Manager.CommitSerializable(x, w, subs...)
}

// TestSerializableFaults: what is no refusal is a broken promise.
func TestSerializableFaults(t *testing.T) {
	tr := skewed(t, both+"1 read t.x, 2 read t.y, 1 commit, 2 commit")
	for want, m := range map[string]*refusing{
		"not registered": {Manager: spec.New(), unregistered: true},
		"for no reason":  {Manager: spec.New(), fails: true},
	} {
		if _, err := drive(t, load(t, tr, 0), m, 1, 2, noSampler); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
