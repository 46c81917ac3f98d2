package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"xidlab/core"
	"xidlab/internal/lag"
)

// A Mix is a built-in [Load]: a named mix of manager operations. Its zero value is not usable; see
// [All] and [Find].
type Mix struct {
	name, summary string
	unit          string
	active        int  // transactions that stay open while the workers run
	sessions      bool // it makes no plain call but OldestRequired
	work          time.Duration

	prepare func(r *mixRun, rng *rand.Rand) error         // may be nil
	equip   func(r *mixRun, w *mixWorker, rng *rand.Rand) // may be nil
	step    func(w *mixWorker, c *calls, s *Sampler) int
	finish  func(r *mixRun) ([]Metric, error) // may be nil
}

// Name returns the name used in results and on the command line.
func (l *Mix) Name() string { return l.name }

// Summary returns the one-line description that xbench list prints.
func (l *Mix) Summary() string { return l.summary }

// Unit names what the mix counts as one unit of work, such as "transaction".
func (l *Mix) Unit() string { return l.unit }

// Start implements [Load]. The error wraps [ErrUnsupported] if the manager lacks a capability that the
// mix requires.
func (l *Mix) Start(m core.Manager, workers int, seed uint64) (Run, error) {
	r := &mixRun{mix: l, calls: newCalls(m), lags: core.HorizonLags(unwrapped(m)), workers: make([]*mixWorker, workers)}
	rng := rand.New(rand.NewPCG(seed, 0))
	writers := workers
	if l.sessions && NeedOpen(m, 2) != nil {
		r.mix, r.turn, writers = l.inTurns(), new(sync.Mutex), 1
	}
	err := NeedOpen(m, l.active+writers)
	if !l.sessions {
		err = cmp.Or(NeedPlainCalls(m), err)
	}
	if err == nil {
		r.idle, err = r.beginAll(l.active)
	}
	if err == nil && l.prepare != nil {
		err = l.prepare(r, rng)
	}
	if err := cmp.Or(err, NeedOpen(m, len(r.idle)+writers)); err != nil {
		return nil, fmt.Errorf("workload %s: %w", l.name, err)
	}
	for i := range r.workers {
		w := &mixWorker{run: r, index: i, plain: newCalls(For(m, i))}
		if l.equip != nil {
			l.equip(r, w, rand.New(rand.NewPCG(seed, uint64(i)+1)))
		}
		r.workers[i] = w
	}
	return r, nil
}

// mixRun is read-only while the workers run.
type mixRun struct {
	calls
	mix     *Mix
	lags    bool        // the horizon need not be exact
	turn    *sync.Mutex // nil unless the manager allows only one writer
	workers []*mixWorker
	idle    []core.Xid // stay active until Finish
	idlers  []idler    // likewise, in sessions
	old     []core.Xid // committed before the workers start, below everything active
	young   []decided  // above something active
	pages   []page     // of mixes whose workers scan the same rows
	stored  storeRun   // of mixes on a store
	rounds  int        // of cpuwork.Compute in a unit, on average
}

// An idler is a session whose transaction stays open.
type idler struct {
	session core.Session
	xid     core.Xid
}

// decided is an Xid whose state does not change while the workers run.
type decided struct {
	xid       core.Xid
	committed bool
}

// ringSize is how many of its latest xids a worker remembers, a power of two.
const ringSize = 64

// mixWorker belongs to one goroutine. It is padded so that no two workers share
// a cache line, nor a pair of lines that the processor fetches together.
type mixWorker struct {
	_     [128]byte
	run   *mixRun
	index int // as of [Run.Worker]
	plain calls
	timed calls    // plain, timed by sampler
	by    *Sampler // of timed
	err   error    // the first broken promise

	ring [ringSize]core.Xid // the latest xids that it committed
	n    uint               // how many it ever committed

	stamp core.Xid // of its latest commit, if the manager writes back; the ring then has stamps

	probes []probe // a tape of xids to ask about; see nextProbes
	kinds  []mixed // a tape of what to do next
	blocks []block // a tape of xids to ask one snapshot about
	at     uint    // where the tapes stand
	snap   core.Snapshot
	rows   []core.RowKey // a tape of rows
	guard  longRead      // of mixes that hold one
	table  *table        // of mixes that scan
	stored storeWorker
	tick   uint // counts units, where something happens once in many

	lengths  rand.PCG // of its stretches of work
	computed uint64   // keeps the compiler from removing the work

	rolled  uint64 // how many it rolled back
	pruned  uint64 // how many its prunes forgot
	lag     float64
	lagged  uint64 // how many horizons lag adds up
	horizon core.Xid
	meter   lag.Meter
	_       [128]byte
}

// Step implements [Worker].
func (w *mixWorker) Step(s *Sampler) int {
	if s == nil {
		return w.run.mix.step(w, &w.plain, nil)
	}
	if w.by != s {
		w.timed, w.by = w.plain.timed(s), s
	}
	return w.run.mix.step(w, &w.timed, s)
}

// broken notes a broken promise; Finish reports the first of each worker.
func (w *mixWorker) broken(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
	}
}

// committed notes that x has committed, or that it was refused.
func (w *mixWorker) committed(x core.Xid, err error) {
	if err != nil {
		w.broken("the manager rejected an operation on an open transaction: %w", err)
	}
	w.ring[w.n%ringSize] = x
	w.n++
}

// latest returns the Xid committed i commits ago (0: the last one), None
// before there was one.
func (w *mixWorker) latest(i uint) core.Xid { return w.ring[(w.n-1-i)%ringSize] }

// Worker implements [Run].
func (r *mixRun) Worker(i int) Worker { return r.workers[i] }

// Finish implements [Run]. Besides what workers noticed it checks, with
// nothing else running, that every transaction ended as it was told.
func (r *mixRun) Finish() ([]Metric, error) {
	var errs []error
	s, end, err := r.finalSnapshot()
	if err != nil {
		return nil, fmt.Errorf("workload %s: a session rejected a valid call: %w", r.mix.name, err)
	}
	seen := map[core.Xid]bool{}
	for i, w := range r.workers {
		if w.plain.session != nil {
			w.plain.session.Close()
		}
		if w.err != nil {
			errs = append(errs, fmt.Errorf("worker %d: %w", i, w.err))
		}
		for k := range min(w.n, ringSize) {
			x := w.latest(k)
			if seen[x] && w.stamp == core.None { // transactions may share a stamp
				errs = append(errs, fmt.Errorf("worker %d: xid %d was allocated twice", i, x))
			}
			seen[x] = true
			if !s.Includes(x) {
				errs = append(errs, fmt.Errorf("worker %d: a snapshot taken after the run does not include xid %d, which committed", i, x))
			}
		}
	}
	for _, d := range r.young {
		if s.Includes(d.xid) != d.committed {
			errs = append(errs, fmt.Errorf("a snapshot answers %v for xid %d, which is %v", !d.committed, d.xid, r.m.Status(d.xid)))
		}
	}
	for _, x := range r.idle {
		if s.Includes(x) {
			errs = append(errs, fmt.Errorf("a snapshot includes xid %d, which never finished", x))
		}
		if err := r.m.Commit(x); err != nil {
			errs = append(errs, fmt.Errorf("finishing an idle transaction: %w", err))
		}
	}
	for _, idle := range r.idlers {
		if s.Includes(idle.xid) {
			errs = append(errs, fmt.Errorf("a snapshot includes xid %d, which never finished", idle.xid))
		}
		idle.session.Close()
	}
	end()
	var metrics []Metric
	if r.mix.finish != nil {
		var err error
		metrics, err = r.mix.finish(r)
		errs = append(errs, err)
	}
	if err := errors.Join(few(errs)...); err != nil {
		return metrics, fmt.Errorf("workload %s: %w", r.mix.name, err)
	}
	return metrics, nil
}

// few returns the first of the errors, and how many more there are: one mistake
// may show at each of thousands of transactions.
func few(errs []error) []error {
	const most = 3
	errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	if more := len(errs) - most; more > 0 {
		errs = append(errs[:most], fmt.Errorf("and %d more", more))
	}
	return errs
}
