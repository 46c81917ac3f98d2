package oltp

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/workload"
	"xidlab/variants"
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
		for _, v := range variants.All {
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

type losesCommit struct{ *rwmutex.Manager }

func (m losesCommit) Commit(x core.Xid) error {
	if x == 10 {
		return m.Rollback(x)
	}
	return m.Manager.Commit(x)
}

type panicsInPrune struct{ *rwmutex.Manager }

func (m panicsInPrune) PruneAborted(below core.Xid) int {
	if below > 2 { // after the setup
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
	for name, want := range map[string]string{"tpc-b": "tpc-b/rows=100000", "ycsb-b/rows=5000": "ycsb-b/rows=5000"} {
		if l, err := Find(name); err != nil || l.Name() != want {
			t.Errorf("%s: %v, %v", name, l, err)
		}
	}
	for _, name := range []string{"tpc-b/", "tpc-b/5000", "tpc-b/rows=0", "tpc-b/rows=x", "tpc-b/rows=10000001"} {
		if _, err := Find(name); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
	if l, err := Find("txn"); l != nil || err != nil {
		t.Errorf("txn: %v, %v", l, err)
	}
}
