package levels_test

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/invariants"
	"xidlab/internal/test/testsize"
)

func read(key uint32, version int64) isolation.Op {
	return isolation.Op{Kind: isolation.ReadRegister, Key: key, Value: version}
}

func write(key uint32, version, over int64) isolation.Op {
	return isolation.Op{Kind: isolation.Write, Key: key, Value: version, Over: over, Knew: true}
}

func txn(from, to int64, ops ...isolation.Op) isolation.Txn {
	return isolation.Txn{Level: isolation.Serializable, Invoked: from, Completed: to, Ops: ops}
}

// TestNeedlessByHand: the last transaction is the one that was refused.
func TestNeedlessByHand(t *testing.T) {
	for _, c := range []struct {
		name string
		txns []isolation.Txn
		want levels.Count
	}{
		{"write skew", []isolation.Txn{
			txn(1, 10, read(0, 0), write(1, 1, 0)),
			txn(2, 11, read(1, 0), write(0, 1, 0)),
		}, levels.Count{}},
		{"a pivot alone", []isolation.Txn{
			txn(1, 10, write(1, 1, 0)),
			txn(2, 11, read(0, 0)),
			txn(3, 12, read(1, 0), write(0, 1, 0)),
		}, levels.Count{Needless: 1, Avoidable: 1}},
		{"the read-only anomaly", []isolation.Txn{
			txn(1, 10, write(1, 1, 0)),
			txn(11, 12, read(1, 1), read(0, 0)),
			txn(2, 13, read(1, 0), write(0, 1, 0)),
		}, levels.Count{}},
		{"it was read before by who comes later", []isolation.Txn{
			txn(1, 10, write(1, 1, 0)),
			txn(2, 11, read(1, 0), write(0, 1, 0)),
			// And then somebody reads both, as the refused one left them.
			txn(20, 21, read(1, 1), read(0, 0)),
		}, levels.Count{Avoidable: 1}},
	} {
		h := &isolation.History{Keys: []isolation.Key{{Name: "x"}, {Name: "y"}}, Txns: c.txns}
		refused := len(c.txns) - 1
		if strings.HasPrefix(c.name, "it was read") {
			refused = 1
		}
		h.Txns[refused].Status = isolation.Aborted
		got, err := levels.Needless(h, []int{refused})
		if err != nil || got != c.want {
			t.Errorf("%s: %+v, %v, want %+v", c.name, got, err, c.want)
		}
	}
	h := &isolation.History{Keys: []isolation.Key{{Name: "x"}, {Name: "y"}}, Txns: []isolation.Txn{
		txn(1, 10, read(0, 0), write(1, 1, 0)), txn(2, 11, read(1, 0), write(0, 1, 0)),
	}}
	if _, err := levels.Needless(h, nil); err == nil {
		t.Error("write skew that committed passes for serializable")
	}
	h = &isolation.History{Keys: []isolation.Key{{Name: "x"}}, Txns: []isolation.Txn{txn(1, 2, isolation.Op{Kind: isolation.ReadList})}}
	if _, err := levels.Needless(h, nil); err == nil {
		t.Error("a history of lists is understood")
	}
}

// TestNeedlessByTheChecker: whom Needless calls needless, the checker of isolation
// finds nothing against, had they committed; and the other way round.
func TestNeedlessByTheChecker(t *testing.T) {
	w := levels.Rows(2, 1, 0)
	agree := [2]int{}
	for seed := range uint64(40) {
		m := pivots.New() // it refuses most
		r, err := levels.Run(m, levels.Config{Workload: w, Level: mvcc.Serializable, Txns: 200, Keys: 60, Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		type version struct {
			key  uint32
			over int64
		}
		replaced := map[version]bool{}
		for _, x := range r.History.Txns {
			for _, o := range x.Ops {
				if x.Status == isolation.Committed && o.Kind == isolation.Write {
					replaced[version{o.Key, o.Over}] = true
				}
			}
		}
		for _, i := range r.Refused {
			x := &r.History.Txns[i]
			if o := x.Ops[len(x.Ops)-1]; replaced[version{o.Key, o.Over}] {
				continue // two would replace one version, which the checker takes amiss
			}
			n, err := levels.Needless(&r.History, []int{i})
			if err != nil {
				t.Fatal(err)
			}
			x.Status = isolation.Committed
			v, err := isolation.Check(&r.History)
			if err != nil {
				t.Fatal(err)
			}
			fits := true
			for _, a := range v.Anomalies {
				fits = fits && !isolation.Serializable.Forbids(&a, false)
			}
			if fits != (n.Needless == 1) {
				t.Errorf("seed %d, %s: needless %d, and the checker says it fits: %v", seed, r.History.TxnName(i), n.Needless, fits)
			}
			agree[n.Needless]++
			x.Status = isolation.Aborted
		}
	}
	if agree[0] < 10 || agree[1] < 10 {
		t.Errorf("%d needed and %d needless refusals: too few to tell", agree[0], agree[1])
	}
}

// TestRefusals: 8 workers, 1000 rows, 4 reads and 2 writes. The rates are those of
// the seed, on any machine.
func TestRefusals(t *testing.T) {
	txns := 3000
	if !testsize.Long() || invariants.Enabled {
		txns = 1000
	}
	if *long {
		txns = 20_000
	}
	for _, c := range []struct{ skew, needless float64 }{{0, 0.5}, {0.99, 4}} {
		measure := func(m core.Manager) (refused, needless, avoidable float64) {
			r, err := levels.Run(m, levels.Config{Workload: levels.Rows(4, 2, c.skew), Level: mvcc.Serializable, Txns: txns, Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			n, err := levels.Needless(&r.History, r.Refused)
			if err != nil {
				t.Fatal(err)
			}
			percent := func(n int) float64 { return 100 * float64(n) / float64(r.Attempts) }
			return percent(len(r.Refused)), percent(n.Needless), percent(n.Avoidable)
		}
		plainly, needlessly, avoidably := measure(pivots.New())
		t.Logf("skew %v, %s: %.2f %% are refused, %.2f %% needlessly, %.2f %% avoidably", c.skew, pivots.Name, plainly, needlessly, avoidably)
		for _, v := range serializers(t) { // of usual size: small ones remember more reads as of the whole
			refused, needless, avoidable := measure(v.New())
			t.Logf("skew %v, %s: %.2f %% are refused, %.2f %% needlessly, %.2f %% avoidably", c.skew, v.Name, refused, needless, avoidable)
			if needless > c.needless {
				t.Errorf("%s with skew %v refuses %.2f %% needlessly, want at most %v %%", v.Name, c.skew, needless, c.needless)
			}
			if refused >= plainly || avoidable >= avoidably {
				t.Errorf("%s with skew %v refuses %.2f %%, no better than %.2f %% by the plain rule", v.Name, c.skew, refused, plainly)
			}
		}
	}
}
