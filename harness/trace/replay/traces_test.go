package replay_test

import (
	"testing"

	"xidlab/harness/trace"
)

func pgbench(t testing.TB) *trace.Trace {
	tr, err := trace.Pgbench()
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

// prefix returns a valid trace of about n operations: the first n of tr, without
// the transactions that do not end among them.
func prefix(t testing.TB, tr *trace.Trace, n int) *trace.Trace {
	t.Helper()
	n = min(n, len(tr.Ops))
	whole := map[uint32]bool{}
	for _, op := range tr.Ops[:n] {
		if op.Kind.Ends() {
			whole[op.Tx] = true
		}
	}
	p := &trace.Trace{Source: tr.Source, Start: tr.Start, Sessions: tr.Sessions, Objects: tr.Objects}
	number := map[uint32]uint32{}
	for _, op := range tr.Ops[:n] {
		if !whole[op.Tx] {
			continue
		}
		if op.Kind.Opens() {
			number[op.Tx] = uint32(len(number))
		}
		op.Tx = number[op.Tx]
		p.Ops = append(p.Ops, op)
	}
	if err := p.Validate(); err != nil {
		t.Fatal(err)
	}
	return p
}

// part is enough of the trace to have savepoints and serializable transactions.
func part(t testing.TB) *trace.Trace { return prefix(t, pgbench(t), 12000) }

// released is a trace whose savepoints commit: the writer's second object is
// written under one.
func released() *trace.Trace {
	tr := &trace.Trace{Sessions: []string{"writer", "reader"}, Objects: []trace.Object{{Table: "a"}, {Table: "b"}}}
	for i := range uint32(200) {
		w, r := 2*i, 2*i+1
		tr.Ops = append(tr.Ops,
			trace.Op{Kind: trace.Begin, Tx: w},
			trace.Op{Kind: trace.Snapshot, Tx: w},
			trace.Op{Kind: trace.Draw, Tx: w},
			trace.Op{Kind: trace.Write, Tx: w},
			trace.Op{Kind: trace.Savepoint, Tx: w, Level: 1},
			trace.Op{Kind: trace.Draw, Tx: w, Level: 1},
			trace.Op{Kind: trace.Write, Tx: w, Object: 1},
			trace.Op{Kind: trace.Begin, Session: 1, Tx: r, Isolation: trace.Isolation(i % 2)},
			trace.Op{Kind: trace.Snapshot, Session: 1, Tx: r},
			trace.Op{Kind: trace.Release, Tx: w, Level: 1},
			trace.Op{Kind: trace.Commit, Tx: w},
		)
		if i%4 < 2 { // read committed or not: a second snapshot
			tr.Ops = append(tr.Ops, trace.Op{Kind: trace.Snapshot, Session: 1, Tx: r})
		}
		tr.Ops = append(tr.Ops,
			trace.Op{Kind: trace.Read, Session: 1, Tx: r},
			trace.Op{Kind: trace.Read, Session: 1, Tx: r, Object: 1},
			trace.Op{Kind: trace.Commit, Session: 1, Tx: r},
		)
	}
	return tr
}
