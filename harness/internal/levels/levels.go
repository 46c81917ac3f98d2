package levels

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/mvcc"
)

// A Config says what to run.
type Config struct {
	Workload Workload
	Level    mvcc.Level
	Workers  int // the number of workers; default 8
	Txns     int // the number of transaction attempts, summed over all workers; default 1000
	Keys     int // the number of keys of each kind; 0 selects the workload's default
	Seed     uint64
	Parallel bool // each worker is a goroutine, so runs are not reproducible

	// Vacuum is the number of transactions that end between two vacuums. The default is 16.
	Vacuum int

	// Handover makes some transactions read through another worker's snapshot. The
	// history records them as starting when the transaction that took the snapshot
	// started. Handover applies only at level mvcc.Snapshot.
	Handover bool

	// Hints runs the store as the benchmarks do; see [mvcc.Options]. The history then tests the manager's CSNs
	// and its list of guards. Without it, readers ask the manager about every version, including those of
	// aborted transactions.
	Hints bool
}

// A Result summarizes a run.
type Result struct {
	History isolation.History

	Attempts, Committed int   // the numbers of transactions attempted and committed
	RolledBack          int   // transactions that the workload chose to roll back
	Conflicts           int   // attempts ended by mvcc.ErrConflict
	Duplicates          int   // attempts ended by mvcc.ErrDuplicate
	Retreats            int   // rollbacks to a savepoint after mvcc.ErrConflict or mvcc.ErrDuplicate
	Refused             []int // serialization failures, as indices into History.Txns
	Removed             int   // versions removed by vacuum
}

// Run runs a workload on a new store over the manager m. The manager may have been
// used before. It returns an error if the store or the manager visibly violates its
// contract during the run, or lacks a capability that the level needs
// ([errors.ErrUnsupported]).
func Run(m core.Manager, cfg Config) (*Result, error) {
	cfg.Workers, cfg.Txns = cmp.Or(cfg.Workers, 8), cmp.Or(cfg.Txns, 1000)
	cfg.Handover = cfg.Handover && cfg.Level == mvcc.Snapshot
	cfg.Keys, cfg.Vacuum = cmp.Or(cfg.Keys, cfg.Workload.keys), cmp.Or(cfg.Vacuum, 16)
	if cfg.Keys < cfg.Workload.least {
		return nil, fmt.Errorf("levels: %s needs %d keys, not %d", cfg.Workload.Name, cfg.Workload.least, cfg.Keys)
	}
	if room := core.MaxOpen(m); room < cfg.Workers*(1+cfg.Workload.savepoints)+1 {
		return nil, fmt.Errorf("levels: %s needs room for more than %d open transactions: %w", cfg.Workload.Name, room, errors.ErrUnsupported)
	}
	opt := mvcc.Options{Buried: true, Hints: cfg.Hints, Intervals: cfg.Hints, KeepAborted: !cfg.Hints}
	r := &run{keySpace: keySpace{cfg: cfg}, store: mvcc.Open[value](m, opt)}
	r.lay(cfg)
	for i := range cfg.Workers {
		r.workers = append(r.workers, &worker{run: r, conn: r.store.Connect(), id: i, rng: rand.New(rand.NewPCG(cfg.Seed, uint64(i)+1))})
	}
	var err error
	if cfg.Parallel {
		err = r.parallel()
	} else {
		err = r.interleaved()
	}
	for _, w := range r.workers {
		err = cmp.Or(err, w.conn.Close())
	}
	if err == nil {
		_, retains := m.(core.Retainer) // without one the vacuum removes little
		_, only := core.AsSessionsOnly(m)
		l, ok := m.(interface{ HorizonLags() bool })
		err = r.last(retains || only, ok && l.HorizonLags())
	}
	if err != nil {
		return nil, fmt.Errorf("levels: %s at %v, seed %d: %w", cfg.Workload.Name, cfg.Level, cfg.Seed, err)
	}
	return r.result(), nil
}

// A value is what the store holds: of a list its elements, of a row with a unique
// key its name, of a register nothing, whose versions are told apart by the store.
type value struct {
	list []int64
	name string
}

// A keySpace is the part of a run that a Workload sees. It must not refer to the store. Otherwise the compiler
// compiles the generic store again in every package that imports this one (https://go.dev/issue/56718).
type keySpace struct {
	cfg    Config
	keys   []mvcc.Key // by index of History.Keys
	names  map[mvcc.Key]uint32
	scopes []mvcc.Key
	kinds  [kinds][2]int // of keys: the first index, and how many
	rows   *Zipf         // which of the registers
	hist   isolation.History
}

// A run is the state that workers share.
type run struct {
	keySpace
	store   *mvcc.Store[value]
	workers []*worker

	clock   atomic.Int64 // of invocations and completions
	started atomic.Int64 // attempts
	ended   atomic.Int64
	shared  atomic.Pointer[handover]
}

// A handover is a snapshot that somebody else may read through.
type handover struct {
	snap    core.Snapshot
	invoked int64
}

// interleaved runs the workers' transactions step by step.
func (r *run) interleaved() error {
	rng := rand.New(rand.NewPCG(r.cfg.Seed, 0))
	open := append([]*worker(nil), r.workers...)
	for len(open) > 0 {
		i := rng.IntN(len(open))
		more, err := open[i].step()
		if err != nil {
			return err
		}
		if !more {
			open = append(open[:i], open[i+1:]...)
		}
	}
	return nil
}

// parallel lets the workers run. They give way often, so that they overlap also
// where there are fewer processors.
func (r *run) parallel() error {
	errs := make([]error, len(r.workers))
	var failed atomic.Bool
	var wg sync.WaitGroup
	for i, w := range r.workers {
		wg.Go(func() {
			for more := true; more && !failed.Load(); {
				if more, errs[i] = w.step(); errs[i] != nil {
					failed.Store(true)
				}
				if w.rng.IntN(4) == 0 {
					runtime.Gosched()
				}
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// last looks at what is left, with nothing else running: a transaction reads
// everything, and, after a vacuum, there is one version of each key that has a
// value, and none of others.
func (r *run) last(retains, lags bool) error {
	w := &worker{run: r, id: r.cfg.Workers}
	r.workers = append(r.workers, w)
	read := func() (values int, err error) {
		if w.tx, err = r.store.Begin(r.cfg.Level); err != nil {
			return 0, err
		}
		w.rec = isolation.Txn{Name: "last", Process: int32(w.id), Level: r.level(), Invoked: r.clock.Add(1)}
		for k := range r.keys {
			if err := w.read(uint32(k)); err != nil {
				return 0, err
			}
		}
		for i := range r.scopes {
			if err := w.scan(uint32(i)); err != nil {
				return 0, err
			}
		}
		values = w.values
		if err := w.tx.Commit(); err != nil {
			return 0, fmt.Errorf("with nothing else running: %w", err)
		}
		w.finish(isolation.Committed)
		w.tx = nil
		return values, nil
	}
	if _, err := read(); err != nil || !retains {
		return err
	}
	w.removed += r.store.Vacuum()
	w.values = 0
	values, err := read()
	if n := r.store.Versions(); err == nil && (n < values || n > values && !lags) {
		err = fmt.Errorf("after the last vacuum the store holds %d versions for %d values, want one version per value", n, values)
	}
	return err
}

func (r *run) level() isolation.Level {
	return [...]isolation.Level{isolation.ReadCommitted, isolation.SnapshotIsolation, isolation.Serializable}[r.cfg.Level]
}

func (r *run) result() *Result {
	res := &Result{History: r.hist}
	for _, w := range r.workers {
		for _, i := range w.refused {
			res.Refused = append(res.Refused, len(res.History.Txns)+i)
		}
		res.History.Txns = append(res.History.Txns, w.done...)
		res.Committed += w.committed
		res.RolledBack += w.rolledBack
		res.Conflicts += w.conflicts
		res.Duplicates += w.duplicates
		res.Retreats += w.retreats
		res.Removed += w.removed
	}
	res.Committed -= r.workers[len(r.workers)-1].committed // of last
	res.Attempts = res.Committed + res.RolledBack + res.Conflicts + res.Duplicates + len(res.Refused)
	res.History.Title = fmt.Sprintf("%s at %v, seed %d", r.cfg.Workload.Name, r.cfg.Level, r.cfg.Seed)
	return res
}
