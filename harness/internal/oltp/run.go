package oltp

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/harness/internal/oltp/floor"
	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
)

const accounts, tellers, branches, history = "accounts", "tellers", "branches", "history"

const (
	stripes     = 256 // latches of each table
	vacuumSteps = 256 // steps of all workers together between two vacuums, at the usual length

	// These two keep the driver from limiting a large machine. A worker counts its steps in the shared counter
	// only so often. A yield takes the global lock of Go's scheduler, so above yieldingCPUs the workers together
	// yield no more often than on that many.
	countedSteps = 8
	yieldingCPUs = 4
)

// A run is a Load on one manager.
type run struct {
	load    *Load
	store   *mvcc.Store[int64]
	workers []*worker
	period  int64       // steps between two vacuums
	pause   int64       // transactions of a worker between two yields
	rounds  int         // of cpuwork.Compute, before each operation
	held    *heldReader // or nil
	lossy   bool        // its manager is the floor, which may lose updates
	turn    *sync.Mutex // of the transactions that write; nil unless the manager allows only one

	_         [128]byte
	steps     atomic.Int64
	vacuuming sync.Mutex // held while a vacuum runs; guards the fields below
	removed   int        // versions
	readers   []*longReader
	vacuumErr error
}

func key(table string, id int) mvcc.Key {
	return mvcc.Row(core.RowKey{Collection: table, ID: uint64(id)})
}

// Supports returns an error that wraps workload.ErrUnsupported if m cannot run these workloads. Without a
// horizon the store would take no guards and remove no old versions.
func Supports(m core.Manager, workers int) error {
	_, only := core.AsSessionsOnly(m)
	if _, ok := m.(core.Retainer); !ok && !only {
		return fmt.Errorf("core.Retainer: %w", workload.ErrUnsupported)
	}
	if hasOneWriter(m) { // its writers take turns
		return nil
	}
	return workload.NeedOpen(m, workers)
}

func hasOneWriter(m core.Manager) bool { return workload.NeedOpen(m, 2) != nil }

// Start fills a new store with zeros.
func (l *Load) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	if err := Supports(m, workers+l.readers+int(min(l.hold, 1))); err != nil {
		return nil, err
	}
	opt := mvcc.Options{Stripes: stripes, Hints: l.hints, Intervals: true, Unlatched: true}
	r := &run{load: l, store: mvcc.Open[int64](m, opt)}
	_, r.lossy = m.(*floor.Manager)
	if hasOneWriter(m) {
		r.turn = new(sync.Mutex)
	}
	r.period = int64(max(vacuumSteps*int(l.ops)/l.length, 1)) // the same number of operations at every length
	if l.single {
		r.period *= stepTransactions
	}
	r.rounds = l.roundsPerOperation(cpuwork.RoundsPerSecond)
	r.pause = pause(min(workers, runtime.GOMAXPROCS(0)))
	for _, t := range l.tables(workers) {
		if err := r.store.Fill(t.name, t.rows, 0); err != nil {
			return nil, err
		}
	}
	r.store.Vacuum() // lets the horizon pass the setup
	ops, rng := l.operations(), rand.New(rand.NewPCG(seed, 0))
	for i := range workers {
		at := rng.IntN(len(ops))
		r.workers = append(r.workers, &worker{run: r, conn: r.store.Connect(), index: i, ops: ops, at: at,
			owed: float64(at % 100), uncounted: int64(i % countedSteps)})
	}
	if l.hold > 0 {
		if err := r.startHeldReader(); err != nil {
			return nil, err
		}
	}
	return r, r.startReaders()
}

// pause returns the transactions of a worker between two yields, if so many workers run at once.
func pause(running int) int64 { return stepTransactions * int64(max(running/yieldingCPUs, 1)) }

func (r *run) Worker(i int) workload.Worker { return r.workers[i] }

// stepped starts a vacuum if one is due and none is running. The vacuum has its own goroutine,
// so no worker blocks in a prune. It is due by count, so each variant does the same work per
// transaction.
func (r *run) stepped(steps int64) {
	if r.load.scan {
		r.scanAgain()
	}
	due := r.steps.Add(steps)%r.period < steps // the count has passed a multiple of the period
	if !due || !r.vacuuming.TryLock() {
		return
	}
	go func() {
		defer r.vacuuming.Unlock()
		defer func() {
			if p := recover(); p != nil {
				r.vacuumErr = fmt.Errorf("panic in the vacuum: %v", p)
			}
		}()
		if r.vacuumErr == nil {
			r.vacuumErr = r.renewReaders()
		}
		r.removed += r.store.Vacuum()
	}()
}

// Finish checks that the sum of each table is that of the committed updates.
func (r *run) Finish() ([]workload.Metric, error) {
	r.vacuuming.Lock()
	defer r.vacuuming.Unlock()
	if r.vacuumErr != nil {
		return nil, r.vacuumErr
	}
	for _, reader := range r.readers {
		if err := cmp.Or(reader.end(), reader.conn.Close()); err != nil {
			return nil, err
		}
	}
	var want int64
	for _, w := range r.workers {
		if err := cmp.Or(w.err, w.conn.Close()); err != nil {
			return nil, fmt.Errorf("worker %d: %w", w.index, err)
		}
		want += w.added
	}
	var held []workload.Metric
	if r.held != nil {
		var err error
		if held, err = r.endHeldReader(); err != nil {
			return nil, err
		}
	}
	if r.lossy {
		return r.metrics(), nil
	}
	txn, err := r.store.Begin(mvcc.Snapshot)
	if err != nil {
		return nil, err
	}
	for _, t := range r.load.tables(len(r.workers)) {
		err = errors.Join(err, checkSum(txn, t, want))
	}
	return append(r.metrics(), held...), errors.Join(err, txn.Commit())
}

func (r *run) metrics() []workload.Metric {
	var attempts, commits, conflicts, flushes int64
	var waited time.Duration
	for _, w := range r.workers {
		attempts, commits, conflicts = attempts+w.attempts, commits+w.commits, conflicts+w.conflicts
		flushes, waited = flushes+w.flushes, waited+w.waited
	}
	metrics := []workload.Metric{
		{Name: "write-conflicts-percent", Value: 100 * float64(conflicts) / float64(max(attempts, 1))},
		{Name: "vacuumed-versions/op", Value: float64(r.removed) / float64(max(commits, 1))},
	}
	if flushes > 0 {
		metrics = append(metrics, workload.Metric{Name: "flush-wait-us",
			Value: 1e6 * waited.Seconds() / float64(flushes)})
	}
	return metrics
}

func checkSum(txn *mvcc.Txn[int64], t table, want int64) error {
	sum := int64(0)
	for id := range t.rows { // their order in memory
		value, err := read(txn, t.name, id)
		if err != nil {
			return err
		}
		sum += value
	}
	if sum != want {
		return fmt.Errorf("the table %s sums to %d, but committed transactions added %d", t.name, sum, want)
	}
	return nil
}

var errLostRow = errors.New("which was never deleted")

func read(txn *mvcc.Txn[int64], table string, id int) (int64, error) {
	k := key(table, id)
	value, ok, err := txn.Value(&k)
	if err == nil && !ok {
		err = fmt.Errorf("a snapshot sees no version of row %d of %s, %w", id, table, errLostRow)
	}
	return value, err
}
