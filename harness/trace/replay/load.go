package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/internal/tally"
)

// A Load replays a trace as a [workload.Load]. The sessions are distributed over the workers, and each
// worker replays its sessions repeatedly with fresh xids. A unit of work is a finished transaction.
//
// Each worker checks the answers that it can verify alone. A snapshot must include its own writes and
// the worker's earlier commits, must exclude the worker's other xids, and must never change its answer
// for any xid. Horizons must not move backwards, nor pass the worker's active xids or the xids that
// are invisible to its guards. The run's Finish returns any contract violation as an error.
type Load struct {
	name    string
	trace   *trace.Trace
	pace    float64
	busiest []uint32 // sessions that do something, by falling number of operations
	weight  []int    // operations, by session
	stats   tally.Stats

	reduced  bool
	skipHeap bool
	last     *atomic.Pointer[compiled]
}

// compiled holds the read-only tapes of one seed. Variants are measured one after
// another with the same seed, and compiling takes longer than a sample.
type compiled struct {
	seed    uint64
	reduced bool
	tapes   []tape // by worker
}

var _ workload.Load = (*Load)(nil)

// NewLoad returns a load that replays t, which must be valid and have operations. A pace of 0
// replays as fast as possible, 1 at the recorded speed, and 2 twice as fast. With a pace above 0,
// the latency of an operation is measured from its scheduled start.
func NewLoad(name string, t *trace.Trace, pace float64) (*Load, error) {
	if err := t.Validate(); err != nil {
		return nil, fmt.Errorf("replay: %w", err)
	}
	if len(t.Ops) == 0 {
		return nil, errors.New("replay: the trace has no operations")
	}
	if !(pace >= 0 && pace <= 1e6) {
		return nil, fmt.Errorf("replay: a pace of %v: want 0 (as fast as possible) or a factor up to 1e6", pace)
	}
	l := &Load{name: name, trace: t, pace: pace, weight: make([]int, len(t.Sessions)), stats: tally.Of(t), last: new(atomic.Pointer[compiled])}
	for _, op := range t.Ops {
		l.weight[op.Session]++
	}
	for s, n := range l.weight {
		if n > 0 {
			l.busiest = append(l.busiest, uint32(s))
		}
	}
	slices.SortStableFunc(l.busiest, func(a, b uint32) int { return cmp.Compare(l.weight[b], l.weight[a]) })
	return l, nil
}

// Name returns the name that NewLoad was given.
func (l *Load) Name() string { return l.name }

// Start distributes the sessions so that all workers have about the same number of operations; the
// seed breaks ties. If there are more workers than sessions, further copies of all sessions are
// replayed.
func (l *Load) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	if workers < 1 {
		return nil, fmt.Errorf("replay: %d workers: want at least 1", workers)
	}
	if err := workload.NeedPlainCalls(m); err != nil && l.needsPlainCalls() {
		return nil, err
	}
	if err := l.checkRoom(m, workers, seed); err != nil {
		return nil, err
	}
	r := &run{load: l, m: m}
	for i, tp := range l.tapes(workers, seed) {
		r.workers = append(r.workers, newWorker(r, workload.For(m, i), tp))
		r.allDraws += tp.draws
	}
	if !l.skipHeap {
		r.heap = liveHeap()
	}
	return r, nil
}

// WithoutHeapGrowth returns a load that does not report the metric heap-growth-B. This avoids the
// garbage collections that Start and Finish otherwise force in order to measure it.
func (l *Load) WithoutHeapGrowth() workload.Load {
	without := *l
	without.skipHeap = true
	return &without
}

func (l *Load) tapes(workers int, seed uint64) []tape {
	if c := l.last.Load(); c != nil && c.seed == seed && c.reduced == l.reduced && len(c.tapes) == workers {
		return c.tapes
	}
	l.last.Store(nil) // the old tapes may be large
	c := &compiled{seed: seed, reduced: l.reduced}
	for _, sessions := range l.spread(workers, seed) {
		tp := compile(l.trace, sessions)
		if l.reduced {
			tp.reduce()
		}
		c.tapes = append(c.tapes, tp)
	}
	l.last.Store(c)
	return c.tapes
}

// spread returns the sessions of each worker: the longest first, each to the
// worker that has the least so far.
func (l *Load) spread(workers int, seed uint64) [][]uint32 {
	out, load := make([][]uint32, workers), make([]int, workers)
	rng := rand.New(rand.NewPCG(seed, 0))
	copies := (workers + len(l.busiest) - 1) / len(l.busiest)
	for range copies {
		for _, s := range l.busiest {
			w := rng.IntN(workers)
			for i := range load {
				if load[i] < load[w] {
					w = i
				}
			}
			out[w] = append(out[w], s)
			load[w] += l.weight[s]
		}
	}
	return out
}

// A run is what the workers share: the manager, and how far they have pruned.
type run struct {
	load    *Load
	m       core.Manager
	workers []*worker
	heap    uint64 // live bytes before the first operation

	allDraws int // xids in one pass of every worker's tape

	// pruned is the largest bound that PruneAborted was called with, raised
	// before the call: what aborted below it may count as committed. It is
	// written once in many transactions and read only when an aborted xid
	// turns up in a snapshot.
	_      [64]byte
	pruned atomic.Uint64
	_      [64]byte
}

func (r *run) Worker(i int) workload.Worker { return r.workers[i] }

// Finish reports the metrics; counts are sums over the workers.
//
//   - horizon-lag-*: how many transactions with an xid OldestRequired had not passed, sampled
//     every 128 transactions of a worker (OldestActive, if that is all there is)
//   - serializable-as-snapshot-isolation-*: sessions of the trace, and
//     transactions replayed, if the manager is no core.Serializer
//   - serializable-*, if it is one: transactions that committed; that were
//     refused at a commit that the trace has; that rolled back, as in the trace,
//     where the server had refused them or the client gave up, and how many of
//     these would have been refused then
//   - savepoints-with-parent-xid, allocate-committed-by-begin-and-commit,
//     transaction-snapshots-unguarded, prunes-skipped: substitutes for
//     capabilities that the manager lacks
//   - answers-too-old: what unguarded snapshots declined to answer
//   - visibility-checks: what snapshots were asked
//   - pruned-xids: what PruneAborted forgot at once
//   - heap-growth-B: live heap after the run less before it, of the process
//   - behind-max-ns: at a pace, the largest delay of an operation's start
func (r *run) Finish() ([]workload.Metric, error) {
	var growth []workload.Metric
	if !r.load.skipHeap {
		growth = []workload.Metric{{Name: "heap-growth-B", Value: max(float64(liveHeap())-float64(r.heap), 0)}}
	}
	lag := hdrhistogram.New(1, int64(core.MaxXid), 3)
	var sum counts
	var behind int64
	var errs []error
	for i, w := range r.workers {
		for k := range w.live {
			w.live[k].conn.Close()
		}
		lag.Merge(w.lag)
		sum.add(w.counts)
		behind = max(behind, w.behind)
		if w.err != nil {
			errs = append(errs, fmt.Errorf("replay: worker %d: %w", i, w.err))
		}
	}
	// Lags are recorded one higher: the histogram knows no 0.
	asSnapshots := 0
	if _, ok := r.m.(core.Serializer); !ok {
		asSnapshots = r.load.stats.SerializableSessions
	}
	metrics := []workload.Metric{
		{Name: "horizon-lag-median-xids", Value: float64(max(lag.ValueAtQuantile(50)-1, 0))},
		{Name: "horizon-lag-max-xids", Value: float64(max(lag.Max()-1, 0))},
		{Name: "horizon-samples", Value: float64(lag.TotalCount())},
		{Name: "serializable-as-snapshot-isolation-sessions", Value: float64(asSnapshots)},
		{Name: "serializable-as-snapshot-isolation-txns", Value: float64(sum.serializable)},
		{Name: "serializable-committed-txns", Value: float64(sum.serialCommits)},
		{Name: "serializable-refused-txns", Value: float64(sum.serialRefused)},
		{Name: "serializable-rolled-back-as-recorded-txns", Value: float64(sum.serialAbandoned)},
		{Name: "serializable-rolled-back-and-dangerous-txns", Value: float64(sum.serialDangerous)},
		{Name: "savepoints-with-parent-xid", Value: float64(sum.sharedSavepoints)},
		{Name: "allocate-committed-by-begin-and-commit", Value: float64(sum.allocatedByBegin)},
		{Name: "transaction-snapshots-unguarded", Value: float64(sum.unguarded)},
		{Name: "prunes-skipped", Value: float64(sum.unpruned)},
		{Name: "answers-too-old", Value: float64(sum.tooOld)},
		{Name: "visibility-checks", Value: float64(sum.checks)},
		{Name: "pruned-xids", Value: float64(sum.forgotten)},
	}
	metrics = append(metrics, growth...)
	if r.load.pace > 0 {
		metrics = append(metrics, workload.Metric{Name: "behind-max-ns", Value: float64(behind)})
	}
	runtime.KeepAlive(r.m) // it counts
	return metrics, errors.Join(errs...)
}

// liveHeap returns the bytes of the heap that are in use, after a collection.
func liveHeap() uint64 {
	var st runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&st)
	return st.HeapAlloc
}

// counts are what a worker has done, beside finishing transactions.
type counts struct {
	serializable     int // transactions begun that no Serializer knows
	serialCommits    int // those that one does: committed
	serialRefused    int // … refused at their commit, and rolled back
	serialAbandoned  int // … rolled back, as in the trace
	serialDangerous  int // … of these, those that would have been refused
	sharedSavepoints int // savepoints that wrote with their parent's xid
	allocatedByBegin int
	unguarded        int // transaction snapshots, as the manager retains none
	unpruned         int // horizons that no prune followed, as the manager is no Pruner
	tooOld           int // refused answers of unguarded snapshots
	checks           int
	forgotten        int
}

func (c *counts) add(o counts) {
	c.serializable += o.serializable
	c.serialCommits += o.serialCommits
	c.serialRefused += o.serialRefused
	c.serialAbandoned += o.serialAbandoned
	c.serialDangerous += o.serialDangerous
	c.sharedSavepoints += o.sharedSavepoints
	c.allocatedByBegin += o.allocatedByBegin
	c.unguarded += o.unguarded
	c.unpruned += o.unpruned
	c.tooOld += o.tooOld
	c.checks += o.checks
	c.forgotten += o.forgotten
}
