package workload

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"xidlab/core"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
)

// Stored returns the mixes whose transactions read and write rows of an MVCC store (package mvcc), at
// the serializable level and, for comparison, at weaker levels. They run only when named.
func Stored() []*Mix {
	return []*Mix{
		stored("ssi/keys=uniform", mvcc.Serializable, 0),
		stored("ssi/keys=zipf", mvcc.Serializable, zipfSkew),
		stored("ssi/keys=uniform/level=snapshot-isolation", mvcc.Snapshot, 0),
		stored("ssi/keys=uniform/level=read-committed", mvcc.ReadCommitted, 0),
	}
}

const (
	storedRows              = 1000
	storedReads, storedPuts = 4, 2
	zipfSkew                = 0.99

	// overlap is how many transactions each worker keeps open, in turn a step of
	// each: with one or two workers there would be next to none that overlap.
	overlap = 4

	// A vacuum comes after so many transactions of a worker.
	storedVacuum = 1024

	// judged is how many transactions are run, from the seed, step by step, when
	// the measurement is over, to tell which refusals are needless: by the manager,
	// and by levels.PivotRule.
	judged, judgedWorkers = 2000, 8
)

// These interfaces keep the store's type out of the exported type Mix. Otherwise the compiler compiles the generic
// store again in every package that imports this one (https://go.dev/issue/56718).
type (
	storeRun interface {
		finish(*mixRun) ([]Metric, error)
	}
	storeWorker interface{ step(*Sampler) (int, error) }
)

// A storedRun is what the workers of a stored mix share.
type storedRun struct {
	store *mvcc.Store[int64]
	keys  []mvcc.Key
	level mvcc.Level
	skew  float64
	seed  uint64
}

// storedWorker is a worker's part.
type storedWorker struct {
	run  *storedRun
	rows []uint32 // a tape
	at   int
	open [overlap]storedTxn

	attempts, commits, conflicts, refused uint64
	vacuum                                int
}

type storedTxn struct {
	*mvcc.Txn[int64]
	rows []uint32 // of the tape
	step int      // how many it has taken
}

func stored(name string, level mvcc.Level, skew float64) *Mix {
	draws := "chosen uniformly"
	if skew > 0 {
		draws = fmt.Sprintf("row i chosen with weight 1/i^%g", skew)
	}
	return &Mix{
		name: name,
		summary: fmt.Sprintf("%v transactions on a store: each reads %d of %d rows and writes %d others, %s; each worker keeps %d transactions open",
			level, storedReads, storedRows, storedPuts, draws, overlap),
		unit: "commit",
		prepare: func(r *mixRun, rng *rand.Rand) error {
			if _, ok := r.m.(core.Serializer); level == mvcc.Serializable && !ok {
				return fmt.Errorf("core.Serializer: %w", ErrUnsupported)
			}
			run := &storedRun{store: mvcc.Open[int64](r.m, mvcc.Options{}), level: level, skew: skew, seed: rng.Uint64()}
			r.stored = run
			x, err := run.store.Begin(mvcc.ReadCommitted)
			for id := range uint64(storedRows) {
				k := mvcc.Row(core.RowKey{Collection: "rows", ID: id})
				run.keys = append(run.keys, k)
				if err == nil {
					_, err = x.Put(k, 0)
				}
			}
			if err != nil {
				return err
			}
			return x.Commit()
		},
		equip: func(r *mixRun, w *mixWorker, rng *rand.Rand) {
			w.stored = newStoredWorker(r.stored.(*storedRun), rng)
		},
		step: func(w *mixWorker, _ *calls, s *Sampler) int {
			n, err := w.stored.step(s)
			if err != nil {
				w.broken("%w", err)
				return 1
			}
			return n
		},
		finish: func(r *mixRun) ([]Metric, error) { return r.stored.finish(r) },
	}
}

func newStoredWorker(r *storedRun, rng *rand.Rand) *storedWorker {
	const txns = 1 << 12
	w := &storedWorker{run: r}
	zipf := levels.NewZipf(storedRows, r.skew)
	for range txns {
		w.rows = append(w.rows, zipf.Distinct(rng, storedReads+storedPuts)...)
	}
	return w
}

// step takes steps of the open transactions until some have committed, and returns
// how many.
func (w *storedWorker) step(s *Sampler) (commits int, err error) {
	for commits == 0 {
		for range storedReads + storedPuts + 2 {
			for i := range w.open {
				committed, err := w.advance(&w.open[i], s)
				if err != nil {
					return commits, err
				}
				if committed {
					commits++
				}
			}
		}
	}
	return commits, nil
}

// advance takes the next step of one transaction.
func (w *storedWorker) advance(t *storedTxn, s *Sampler) (committed bool, err error) {
	if t.Txn == nil {
		const n = storedReads + storedPuts
		t.rows, t.step = w.rows[w.at:w.at+n], 0
		if w.at += n; w.at == len(w.rows) {
			w.at = 0
		}
		w.attempts++
		if w.vacuum++; w.vacuum == storedVacuum {
			w.vacuum = 0
			w.run.store.Vacuum()
		}
		due, start := s.Due(), int64(0)
		if due {
			start = s.Now()
		}
		t.Txn, err = w.run.store.Begin(w.run.level)
		if due {
			s.Record(OpBegin, start)
		}
		return false, err
	}
	step := t.step
	t.step++
	switch {
	case step < storedReads:
		_, err = t.Get(w.run.keys[t.rows[step]])
		return false, err
	case step < storedReads+storedPuts:
		_, err = t.Update(w.run.keys[t.rows[step]], increment)
		if errors.Is(err, mvcc.ErrConflict) {
			w.conflicts++
			err = t.Rollback()
			t.Txn = nil
		}
		return false, err
	}
	due, start := s.Due(), int64(0)
	if due {
		start = s.Now()
	}
	err = t.Commit()
	if due {
		s.Record(OpCommit, start)
	}
	t.Txn = nil
	if errors.Is(err, core.ErrSerialization) {
		w.refused++
		return false, nil
	}
	if err == nil {
		w.commits++
	}
	return err == nil, err
}

// increment counts the writes of a row that have committed.
func increment(n *int64) int64 { return *n + 1 }

// finish checks that each write of a commit is there, and ends what is open, and then runs as many transactions as tell how many
// refusals are needless: with others beside, and a recorder, it would be another
// measurement.
func (r *storedRun) finish(run *mixRun) ([]Metric, error) {
	var attempts, commits, conflicts, refused uint64
	for _, worker := range run.workers {
		w := worker.stored.(*storedWorker)
		attempts += w.attempts
		commits += w.commits
		conflicts += w.conflicts
		refused += w.refused
		for _, t := range w.open {
			if t.Txn != nil {
				if err := t.Rollback(); err != nil {
					return nil, err
				}
			}
		}
	}
	x, err := r.store.Begin(mvcc.ReadCommitted)
	if err != nil {
		return nil, err
	}
	rows, err := x.Scan(mvcc.Collection("rows"))
	if err != nil {
		return nil, err
	}
	sum := int64(0)
	for _, row := range rows {
		sum += row.Value
	}
	if want := int64(commits) * storedPuts; sum != want {
		return nil, fmt.Errorf("%d row writes committed, but the store has %d", want, sum)
	}
	percent := func(n, of uint64) float64 { return 100 * float64(n) / float64(max(of, 1)) }
	metrics := []Metric{{"write-conflicts-percent", percent(conflicts, attempts)}}
	if r.level != mvcc.Serializable {
		return metrics, nil
	}
	metrics = append(metrics, Metric{"refused-percent", percent(refused, attempts)})
	judge := func(m core.Manager, who string) error {
		res, err := levels.Run(m, levels.Config{
			Workload: levels.Rows(storedReads, storedPuts, r.skew), Level: r.level,
			Workers: judgedWorkers, Txns: judged, Keys: storedRows, Seed: r.seed,
		})
		if err != nil {
			return err
		}
		n, err := levels.Needless(&res.History, res.Refused)
		if err != nil {
			return err
		}
		all := uint64(res.Attempts)
		metrics = append(metrics,
			Metric{fmt.Sprintf("%srefused-of-%d-workers-percent", who, judgedWorkers), percent(uint64(len(res.Refused)), all)},
			Metric{who + "needless-percent", percent(uint64(n.Needless), all)},
			Metric{who + "avoidable-percent", percent(uint64(n.Avoidable), all)})
		return nil
	}
	err = judge(run.m, "")
	if m, ok := run.m.(levels.Capable); ok && err == nil {
		err = judge(levels.PivotRule(m), "pivot-rule-")
	}
	return metrics, err
}
