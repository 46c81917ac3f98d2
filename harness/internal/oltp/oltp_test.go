package oltp

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
	"xidlab/internal/test/varianttest"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
)

// drive takes enough steps for one vacuum.
func drive(l *Load, m core.Manager, workers int) ([]workload.Metric, error) {
	r, err := l.Start(m, workers, 1)
	if err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	for i := range workers {
		wg.Go(func() {
			for range 3 * vacuumSteps / 2 / workers {
				r.Worker(i).Step(nil)
			}
		})
	}
	wg.Wait()
	return r.Finish()
}

func TestSumsHoldOnEveryVariant(t *testing.T) {
	for _, l := range All(MinRows + 1) { // the last branch has one account
		for _, v := range varianttest.With[varianttest.Guarded](t, variants.All) {
			if _, err := drive(l, v.New(), 16); err != nil {
				t.Errorf("%s on %s: %v", l.Name(), v.Name, err)
			}
		}
		metrics, err := drive(l, rwmutex.New(), 1)
		if err != nil || metrics[0].Value != 0 || metrics[1].Value == 0 {
			t.Errorf("%s with one worker: %v, %v; want no conflicts, and vacuumed versions", l.Name(), metrics, err)
		}
	}
}

// TestLength counts the operations of the transactions, and the vacuums that they cause.
func TestLength(t *testing.T) {
	for name, want := range map[string]struct{ length, period int }{
		"ycsb-a": {4, 256}, "ycsb-a/ops=1": {1, 1024}, "ycsb-b/ops=10": {10, 102}, "tpc-b": {1, 256}, "tpc-b/ops=3": {3, 85}, "tpc-b/ops=300": {300, 1},
	} {
		l, err := Find(name + "/rows=1000")
		if err != nil {
			t.Fatal(err)
		}
		started, err := l.Start(rwmutex.New(), 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		r := started.(*run)
		w := r.workers[0]
		w.at = 0
		commits := w.Step(nil)
		if _, err := r.Finish(); err != nil || commits != stepTransactions || w.at != commits*want.length || r.period != int64(want.period) {
			t.Errorf("%s: %d operations in %d commits, a vacuum every %d steps, %v; want %+v", name, w.at, commits, r.period, err, want)
		}
	}
}

type losesCommit struct{ *rwmutex.Manager }

func (m losesCommit) Commit(x core.Xid) error {
	if x == 10 {
		return m.Rollback(x)
	}
	return m.Manager.Commit(x)
}

type panicsInPrune struct{ *rwmutex.Manager }

func (m panicsInPrune) PruneAborted(below core.Xid) int {
	if below > 5 { // after the setup
		panic("prune")
	}
	return 0
}

func TestFaultyManagersFail(t *testing.T) {
	for _, l := range All(MinRows) {
		for want, m := range map[string]core.Manager{
			"the table accounts sums to": losesCommit{rwmutex.New()},
			"panic in the vacuum":        panicsInPrune{rwmutex.New()},
		} {
			if _, err := drive(l, m, 1); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", l.Name(), err, want)
			}
		}
		if _, err := drive(l, struct{ core.Manager }{rwmutex.New()}, 1); !errors.Is(err, workload.ErrUnsupported) {
			t.Errorf("%s without guards: %v", l.Name(), err)
		}
	}
}

func TestFind(t *testing.T) {
	for name, want := range map[string]string{"tpc-b": "tpc-b/rows=100000", "ycsb-b/rows=5000": "ycsb-b/rows=5000",
		"ycsb-a/ops=10": "ycsb-a/rows=100000/ops=10", "tpc-b/ops=2/rows=5000": "tpc-b/rows=5000/ops=2"} {
		if l, err := Find(name); err != nil || l.Name() != want {
			t.Errorf("%s: %v, %v", name, l, err)
		}
	}
	for _, name := range []string{"tpc-b/", "tpc-b/5000", "tpc-b/rows=0", "tpc-b/rows=x", "tpc-b/rows=10000001",
		"ycsb-a/ops=0", "ycsb-a/ops=1025", "ycsb-a/ops=", "ycsb-a/ops=1/ops=2", "ycsb-a/op=1"} {
		if _, err := Find(name); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
	if l, err := Find("txn"); l != nil || err != nil {
		t.Errorf("txn: %v, %v", l, err)
	}
}

// A second connection holds every row, so each transaction that writes meets a conflict.
func TestOnlyCommitsCount(t *testing.T) {
	for name, want := range map[string]struct {
		held               bool
		commits, conflicts int64
	}{
		"ycsb-a/reads=0": {true, 0, 8}, "tpc-b": {true, 0, 8}, "ycsb-a/reads=100": {true, 8, 0},
		"tpc-b/aborts=25": {false, 6, 0},
	} {
		l, _ := Find(name + "/rows=1000")
		started, err := l.Start(rwmutex.New(), 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		r := started.(*run)
		other, err := r.store.Begin(mvcc.Snapshot)
		for id := 0; want.held && id < l.rows && err == nil; id++ {
			_, err = other.Put(key(accounts, id), 1)
		}
		w := r.workers[0]
		commits := w.Step(nil)
		if err = errors.Join(err, other.Rollback()); err != nil {
			t.Fatal(err)
		}
		metrics, err := r.Finish()
		if err != nil || int64(commits) != want.commits || w.commits != want.commits ||
			metrics[0].Value != float64(100*want.conflicts/stepTransactions) {
			t.Errorf("%s: %d commits, %v, %v; want %+v", name, commits, metrics, err, want)
		}
	}
}

// hinting counts the store's requests for a CSN hint.
type hinting struct {
	*epoch.Manager
	asked int
}

func (m *hinting) Sequences(of core.Sequencer) bool { return of == m }

func (m *hinting) OldestCSN() uint64 { m.asked++; return m.Manager.OldestCSN() }

func TestTheStoreUsesHints(t *testing.T) {
	for load, want := range map[*Load]bool{
		All(MinRows)[0]: true, small(t, "tpc-b/hints=true"): true, small(t, "ycsb-a/hints=false"): false,
	} {
		m := &hinting{Manager: epoch.New()}
		if _, err := drive(load, m, 1); err != nil || (m.asked > 0) != want {
			t.Errorf("%s: %d requests, %v", load.Name(), m.asked, err)
		}
	}
}
