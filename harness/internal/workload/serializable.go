package workload

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"xidlab/core"
)

const (
	serializableRows   = 1 << 20 // of one collection, uniform
	serializableReads  = 4
	serializableWrites = 2
	rowTape            = 1 << 12 // a power of two
)

// serializable is the bare manager's part of a serializable transaction: what a
// store would do beside is left out. What is refused is rolled back, and counts.
func serializable() *Mix {
	return &Mix{
		name: "serializable",
		summary: fmt.Sprintf("serializable transactions: Begin, BeginSerializable, %d RecordRead, CommitSerializable with %d writes; rows chosen uniformly from %d",
			serializableReads, serializableWrites, serializableRows),
		unit:    "transaction",
		prepare: func(r *mixRun, _ *rand.Rand) error { return r.needSerializer() },
		equip: func(_ *mixRun, w *mixWorker, rng *rand.Rand) {
			w.rows = make([]core.RowKey, rowTape+serializableWrites)
			for i := range w.rows {
				w.rows[i] = core.RowKey{Collection: "rows", ID: rng.Uint64N(serializableRows)}
			}
		},
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			const batch = 8
			for range batch {
				x := c.m.Begin()
				s, err := c.s.BeginSerializable(x)
				if err != nil {
					w.broken("the manager rejected an operation on an open transaction: %w", err)
				}
				if s.Bound() == 0 {
					w.broken("a snapshot has the invalid bound 0")
				}
				for range serializableReads {
					if err := c.s.RecordRead(x, w.nextRows(1)[0]); err != nil {
						w.broken("the manager rejected an operation on an open transaction: %w", err)
					}
				}
				err = c.s.CommitSerializable(x, core.Writes{Rows: w.nextRows(serializableWrites)})
				if err == nil {
					w.committed(x, nil)
					continue
				}
				if !errors.Is(err, core.ErrSerialization) {
					w.broken("the manager rejected an operation on an open transaction: %w", err)
				}
				w.rolled++
				if err := c.m.Rollback(x); err != nil {
					w.broken("the manager rejected an operation on an open transaction: %w", err)
				}
			}
			return batch
		},
		finish: func(r *mixRun) ([]Metric, error) {
			var refused, all float64
			for _, w := range r.workers {
				refused += float64(w.rolled)
				all += float64(w.rolled) + float64(w.n)
			}
			return []Metric{{"refused-ppm", refused / max(all, 1) * 1e6}}, nil
		},
	}
}

// nextRows turns the tape of rows by n.
func (w *mixWorker) nextRows(n uint) []core.RowKey {
	at := w.at % rowTape
	w.at += n
	return w.rows[at : at+n]
}
