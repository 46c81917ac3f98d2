package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"xidlab/core"
	"xidlab/internal/horizon"
)

// horizonBatch is the number of transactions in a step of txn-horizon.
const horizonBatch = 16

func txnOldestRequired() *Mix {
	return &Mix{
		name:    "txn-horizon/oldest=required",
		summary: "a horizon query after each transaction: Begin, Commit, OldestRequired",
		unit:    "transaction",
		prepare: func(r *mixRun, _ *rand.Rand) error { return r.needRetainer() },
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			alone := len(w.run.workers) == 1 && !w.run.lags // the horizon is exact only then
			for range horizonBatch {
				x := c.m.Begin()
				w.committed(x, c.m.Commit(x))
				h, required := c.r.OldestRequired()
				if h < w.horizon {
					w.broken("OldestRequired went back from %d to %d although no guard or transaction held it back", w.horizon, h)
				}
				if alone && (required || h <= x) {
					w.broken("OldestRequired is %d, %v with nothing open; xid %d has committed; "+horizon.TooLow, h, required, x)
				}
				w.horizon = h
			}
			return horizonBatch
		},
		finish: func(r *mixRun) ([]Metric, error) {
			x := r.m.Begin() // as in checkSoleActive
			return nil, cmp.Or(CheckHorizon(r.m, r.r, x), r.m.Commit(x))
		},
	}
}

func txnOldestActive() *Mix {
	return &Mix{
		name:    "txn-horizon/oldest=active",
		summary: "a horizon query after each transaction: Begin, Commit, OldestActive",
		unit:    "transaction",
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			alone := len(w.run.workers) == 1
			for range horizonBatch {
				x := c.m.Begin()
				w.committed(x, c.m.Commit(x))
				if oldest, ok := c.m.OldestActive(); ok && (alone || oldest == x) {
					w.broken("OldestActive is %d, which is not active; xid %d has committed", oldest, x)
				}
			}
			return horizonBatch
		},
		finish: func(r *mixRun) ([]Metric, error) {
			return nil, checkSoleActive(r.m)
		},
	}
}

// checkSoleActive checks, on an idle manager, that OldestActive stops at an open transaction. The
// workers cannot check that, because they ask only after their own commits.
func checkSoleActive(m core.Manager) error {
	x := m.Begin()
	if got, ok := m.OldestActive(); !ok || got != x {
		return fmt.Errorf("OldestActive is %d, %v, though only xid %d is active", got, ok, x)
	}
	return m.Commit(x)
}
