package command

import (
	"path/filepath"
	"testing"

	"xidlab/harness/trace"
)

func TestSplitTraceLosesNothing(t *testing.T) {
	whole, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	const size = 2000
	left := map[string][]trace.Op{} // by session
	for _, op := range whole.Ops {
		left[whole.Sessions[op.Session]] = append(left[whole.Sessions[op.Session]], op)
	}
	ops := 0
	for i, part := range splitTrace(whole, size) {
		if err := part.Validate(); err != nil || len(part.Ops) > 3*size {
			t.Fatalf("part %d has %d operations; error %v", i, len(part.Ops), err)
		}
		for _, op := range part.Ops {
			name := part.Sessions[op.Session]
			want := left[name][0]
			if want.Session, want.Tx = op.Session, op.Tx; op != want {
				t.Fatalf("part %d has %+v, want %+v", i, op, want)
			}
			left[name], ops = left[name][1:], ops+1
		}
	}
	if ops != len(whole.Ops) {
		t.Errorf("the parts have %d operations of %d", ops, len(whole.Ops))
	}
}

func TestVerdictOfATraceNamesItsParts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.trace")
	whole, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	if err := trace.WriteFile(file, splitTrace(whole, 500)[0]); err != nil {
		t.Fatal(err)
	}
	_, out, _ := command(t, "check", "-variant", "rwmutex", "-trace", file, "-duration", "50ms", "-pinned=false", "-clock", "counter")
	contains(t, out, "Not checked: the trace as a whole (each recording replays one part")
}
