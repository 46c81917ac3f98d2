package replay_test

import (
	"testing"

	"xidlab/core"
	"xidlab/harness/trace"
	"xidlab/variants"
)

// One session keeps a snapshot while another one writes. The marks of osic have a slot number in their low bits.
func TestLagCountsTransactionsOnEveryDesign(t *testing.T) {
	const writes = 1000
	tr := &trace.Trace{Sessions: []string{"reader", "writer"}, Objects: []trace.Object{{Table: "t"}},
		Ops: []trace.Op{{Kind: trace.Begin, Isolation: trace.RepeatableRead}, {Kind: trace.Snapshot}}}
	for i := range uint32(writes / 2) { // every second one rolls back
		tr.Ops = append(tr.Ops, trace.Op{Kind: trace.AllocateCommitted, Session: 1, Tx: 2*i + 1},
			trace.Op{Kind: trace.Begin, Session: 1, Tx: 2*i + 2, Isolation: trace.RepeatableRead},
			trace.Op{Kind: trace.Draw, Session: 1, Tx: 2*i + 2}, trace.Op{Kind: trace.Rollback, Session: 1, Tx: 2*i + 2})
	}
	tr.Ops = append(tr.Ops, trace.Op{Kind: trace.Read}, trace.Op{Kind: trace.Commit})
	for _, v := range variants.SessionsOnly {
		got, err := drive(t, load(t, tr, 0), v.New(), 1, 3*writes, noSampler)
		if lag := got["horizon-lag-max-xids"]; err != nil || lag < writes-200 || lag > writes+1 {
			t.Errorf("%s: a lag of %v behind a reader that overlaps %d writes; %v", v.Name, lag, writes, err)
		}
	}
}

// Each of two workers writes half of the transactions, and a third one only reads.
func TestLagCountsTheTransactionsOfAllWorkers(t *testing.T) {
	tr := &trace.Trace{Sessions: []string{"a", "b", "reader"}, Objects: []trace.Object{{Table: "t"}}}
	for i := range uint32(10) {
		tr.Ops = append(tr.Ops, trace.Op{Kind: trace.AllocateCommitted, Session: i % 2, Tx: i})
	}
	tr.Ops = append(tr.Ops, trace.Op{Kind: trace.Begin, Session: 2, Tx: 10, Isolation: trace.RepeatableRead},
		trace.Op{Kind: trace.Commit, Session: 2, Tx: 10})
	m := variants.SessionsOnly[0].New()
	run, err := load(t, tr, 0).Start(m, 3, 1)
	if err != nil {
		t.Fatal(err)
	}
	holder := core.Open(m)
	if _, err := holder.Retain(); err != nil {
		t.Fatal(err)
	}
	defer holder.Close()
	const each = 2000
	for done := [3]int{}; min(done[0], done[1], done[2]) < each; {
		for i := range done {
			if done[i] < each {
				done[i] += run.Worker(i).Step(nil)
			}
		}
	}
	metrics, err := run.Finish()
	if median, most := metrics[0].Value, metrics[1].Value; err != nil || most < 1.8*each || most > 2.2*each ||
		median < 0.8*each || median > 1.2*each {
		t.Errorf("%v, %v; the two writers have run %d transactions each", metrics[:2], err, each)
	}
}
