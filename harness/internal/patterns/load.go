// Package patterns defines the usage patterns: small workloads that together call every operation of package core.
// They show where a manager is slow outside the usual workloads. Unlike the mixes of package workload, they check only
// that no call fails, and they record no latencies.
//
// To add a pattern, add a row to table.go. The row gives a name, the usual size or 0, the capabilities that the pattern
// needs, its untimed preparation and its operation. A manager that lacks one of these capabilities skips the pattern.
package patterns

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
)

// A pattern is one row of the table.
type pattern struct {
	name    string // it ends in "/KEY=" if the pattern has a size
	size    int    // the usual one, or 0
	needs   need
	prepare func(r *run) // it is not timed, and may be nil
	step    step
}

// A step is the i'th operation of a worker.
type step func(w *worker, i int)

// A need is a set of capabilities. A pattern can call only those that it names.
type need uint

const (
	guards need = 1 << iota
	pins
	prunes
	recovery
	checkpoints
	keys
	groups
	ssi
	room // for the pattern's size plus requestBatch open transactions in each worker

	vacuums = guards | prunes
)

// All returns the mixes that count as patterns, and then each row of the table at its size and at ten times that.
func All() (all []workload.Load) {
	for _, mix := range slices.Concat(workload.All(), workload.Operations()) {
		if slices.Contains(mixes, mix.Name()) {
			all = append(all, mix)
		}
	}
	for i, p := range table {
		if all = append(all, &Load{i, p.size}); p.size > 0 {
			all = append(all, &Load{i, 10 * p.size})
		}
	}
	return all
}

// A Load is a pattern at one size. It names its row by an index, because the type of a row leads to the generic store,
// which every importer would then compile again.
type Load struct{ row, size int }

// Name implements [workload.Load].
func (l *Load) Name() string {
	if l.size == 0 {
		return table[l.row].name
	}
	return table[l.row].name + strconv.Itoa(l.size)
}

// Unit names what a pattern counts as one unit of work.
func (*Load) Unit() string { return "operation" }

// Start implements [workload.Load]. The run leaves transactions and guards open, so m is of no use afterwards.
func (l *Load) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	p, open := table[l.row], 2*workers+1
	if p.needs&room != 0 {
		open = (l.size + requestBatch) * workers
	}
	r := &run{name: l.Name(), n: l.size, seed: seed}
	r.check(cmp.Or(workload.NeedPlainCalls(m), workload.NeedOpen(m, open), r.connect(m, p.needs, new(failure))))
	for i := range workers {
		w := &worker{run: r, index: i, step: p.step}
		r.check(w.connect(workload.For(m, i), p.needs, r.failure))
		r.workers = append(r.workers, w)
	}
	if r.err == nil && p.prepare != nil {
		p.prepare(r)
	}
	if _, err := r.Finish(); err != nil {
		return nil, err
	}
	return r, nil
}

// A failure keeps the first error of a run.
type failure struct {
	once sync.Once
	err  error
}

func (f *failure) check(err error) {
	if err != nil {
		f.once.Do(func() { f.err = err })
	}
}

// A client is a manager with the capabilities that a pattern needs. The others are nil.
type client struct {
	core.Manager
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.KeyReserver
	core.GroupCommitter
	core.Serializer
	*failure
	collapses bool

	// A pattern falls back on other calls if one of these is nil.
	allocator core.CommittedAllocator
	sequencer core.Sequencer
	lister    core.GuardLister
}

func (c *client) connect(m core.Manager, needs need, f *failure) error {
	c.Manager, c.failure, c.sequencer, c.lister = m, f, core.SequencerOf(m), core.GuardListerOf(m)
	c.collapses = core.Collapses(m)
	c.allocator, _ = workload.Capability[core.CommittedAllocator](m)
	return cmp.Or(bind(&c.Retainer, m, needs&guards), bind(&c.Pinner, m, needs&pins), bind(&c.Pruner, m, needs&prunes),
		bind(&c.Recoverer, m, needs&recovery), bind(&c.Checkpointer, m, needs&checkpoints),
		bind(&c.KeyReserver, m, needs&keys), bind(&c.GroupCommitter, m, needs&groups), bind(&c.Serializer, m, needs&ssi))
}

// bind sets a capability of a client, if that is needed.
func bind[T comparable](capability *T, m core.Manager, needed need) error {
	if needed == 0 {
		return nil
	}
	var offered bool
	if *capability, offered = workload.Capability[T](m); !offered {
		return fmt.Errorf("%v: %w", reflect.TypeFor[T](), workload.ErrUnsupported)
	}
	return nil
}

// A run has what the workers share. Of its fields, they write only turn, row and the failure.
type run struct {
	client
	name    string
	n       int // the size
	seed    uint64
	workers []*worker

	old      []core.Xid    // from before the workers start
	snapshot core.Snapshot // a guard protects it
	csns     []uint64      // of the guards that it holds
	page     []core.Version
	tape     []int // of clients, in the order of their calls
	store    *mvcc.Store[int]

	_    [128]byte
	turn atomic.Int64 // counts the calls of workers in lockstep
	_    [128]byte
	row  hotRow
}

// Worker implements [workload.Run].
func (r *run) Worker(i int) workload.Worker { return r.workers[i] }

// Finish implements [workload.Run].
func (r *run) Finish() ([]workload.Metric, error) {
	for _, w := range r.workers {
		w.requests.Wait()
	}
	if r.err != nil {
		return nil, fmt.Errorf("workload %s: %w", r.name, r.err)
	}
	return nil, nil
}

// A worker belongs to one goroutine. The padding keeps workers on separate cache lines.
type worker struct {
	_ [128]byte
	client
	run       *run
	index     int
	step      step
	steps     int
	uncounted bool // the latest step has completed no operation

	xids     []core.Xid
	calls    []int // of each client
	guards   []core.Guard
	sessions []core.Session
	visible  []bool
	csns     []uint64
	requests sync.WaitGroup
	_        [128]byte
}

// Step implements [workload.Worker]. It performs only one operation, because a slow manager may need milliseconds for that.
func (w *worker) Step(*workload.Sampler) int {
	w.step(w, w.steps)
	if w.steps++; w.uncounted {
		return 0
	}
	return 1
}

// padded returns n elements that share no cache line with the next such slice.
func padded[T core.Xid | int | bool](n int) []T { return make([]T, n+128)[:n] }
