package sample

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stats"
)

// sampleEvery is how many calls lie between those that are timed, in slices for
// latencies. It is a prime, lest it fall into step with a workload.
const sampleEvery = 31

// maxTries is how often a slice is begun anew.
const maxTries = 5

// retainedMetric is the live memory that a unit of work left behind.
const retainedMetric = "retained-B/op"

// cpuMetric is the CPU time of the whole process for a unit of work on the store.
const cpuMetric = "cpu-ns/op"

// retainedEvery: beside a ballast, only one slice in so many measures live memory.
// That takes forced collections, which relieve the slice of the GC's cost.
const retainedEvery = 16

// Measure runs the benchmark cases that cfg specifies and stores them in rec. It saves rec after
// every round and leaves it marked partial; the caller finishes it. The returned notes describe
// anything that was not measured as requested, and why.
//
// If ctx ends, Measure returns its error within one sample, and rec holds the results so far. If a
// variant violates the contract, Measure omits that case, measures the others, and returns an error
// that wraps [exit.ErrBroken]. Any other error means that no useful measurement is possible on this
// machine.
//
// If rec already has results, as after [result.Resume], Measure measures only the missing rounds and
// the latencies.
//
// Measure changes the Go GC settings, so a process should run only one call at a time. The caller sets
// GOMAXPROCS.
func Measure(ctx context.Context, cfg Config, rec *result.Recorder) (notes []string, err error) {
	if rec.Run().Unpinned && cfg.MayUnpin {
		cfg.unpin()
	}
	m := &measurement{cfg: &cfg, rec: rec, groups: plan(&cfg), limits: readMemoryLimits(), restoreGC: func() {}}
	defer func() { m.restoreGC() }()
	if cfg.Counted {
		m.limits.ballast = 0
	}
	if m.limits.tight() {
		rec.Caveat(fmt.Sprintf("The heap was limited to %d MiB, so the Go GC ran more often; allow 1 GB.", m.limits.always>>20))
	}
	adopt(m.groups, m.earlierRows())
	m.broken = keepFailures(m.groups, rec.Run().Failures)
	m.schedule = newSchedule(&cfg, m.groups, time.Now())
	defer m.closeKept()
	m.load = loadWatch{start: cfg.WatchLoad, clock: cfg.Clock}
	err = m.all(ctx)
	m.load.end()
	if !m.unsaved { // otherwise err says so
		if saveErr := m.save(); saveErr != nil {
			return m.notes, errors.Join(err, saveErr)
		}
	}
	if err == nil && len(m.broken) > 0 {
		err = fmt.Errorf("%w: %w", exit.ErrBroken, errors.Join(m.broken...))
	}
	return m.notes, err
}

type measurement struct {
	cfg      *Config
	rec      *result.Recorder
	groups   []group
	schedule *schedule
	notes    []string
	broken   []error
	unsaved  bool // saving failed
	load     loadWatch

	limits    memoryLimits
	gc        GC // in effect
	restoreGC func()
}

func (m *measurement) closeKept() {
	for _, c := range slices.Concat(m.groups...) {
		if c.kept != nil {
			lifecycle.Close(c.kept.manager)
		}
	}
}

func (m *measurement) earlierRows() []measured.Row {
	if m.cfg.Into != nil {
		return *m.cfg.Into(&m.rec.Run().Stages)
	}
	return m.rec.Run().Rows
}

func (m *measurement) all(ctx context.Context) error {
	s, round := m.schedule, 0
	unchecked := m.cfg.CheckPinning && m.cfg.Headline().Pinned
	for ; s.unfinished(); round++ {
		before := s.done
		if err := m.round(ctx, round, kind{}); err != nil {
			return err
		}
		if s.done == before {
			continue // nothing was due
		}
		if err := m.save(); err != nil {
			m.unsaved = true
			return err
		}
		if unchecked {
			unchecked = false
			if err := m.checkPinning(ctx, m.trial); err != nil {
				return err
			}
		}
		if s.unfinished() {
			s.plan(time.Now())
		}
	}
	for i, k := range m.cfg.extras(max(responseRounds, m.cfg.ResponseSamples)) {
		if err := m.round(ctx, round+i, k); err != nil {
			return err
		}
	}
	return nil
}

// A kind says what slices of a round are for: the throughput, if it is the zero
// value; otherwise latencies of calls, or response times of requests.
type kind struct {
	sample  int // one call in so many is timed
	respond bool
	rate    float64
}

func (k kind) special() bool { return k != kind{} }

// round gives one slice to each cell that is due, or, if it is special, to each cell
// whose latencies are wanted.
func (m *measurement) round(ctx context.Context, round int, k kind) error {
	s := m.schedule
	rng := rand.New(rand.NewPCG(m.cfg.Seed, uint64(round)))
	for _, t := range ordered(s.tasks, rng) {
		if k.special() && len(t.extras) == 0 || !k.special() && !s.due(t, round) {
			continue
		}
		m.setGC(t.group[0].mode.GC)
		seed := rng.Uint64() // the same for all variants
		left := s.left()
		began := time.Now()
		for _, c := range shuffled(t.group, rng) {
			if !k.special() && t.taken < c.rounds {
				continue // it was measured before an interruption
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			if m.cfg.Progress != nil {
				m.cfg.Progress(Progress{Left: left, Row: c.row.Name()})
			}
			if err := m.slice(ctx, c, seed, k, s.window(t, k)); err != nil {
				return err
			}
		}
		s.did(t, k, time.Since(began))
	}
	return nil
}

func (m *measurement) setGC(gc GC) {
	if gc != m.gc {
		m.restoreGC()
		m.gc, m.restoreGC = gc, gc.apply(m.limits)
	}
}

// mostKept is the most memory that a workload's manager may hold between its samples. The Go GC
// would otherwise scan it during the samples of all variants, and without pause at the heap's limit.
const mostKept = 16 << 20

// slice measures one slice of c. Its error ends the measurement.
func (m *measurement) slice(ctx context.Context, c *cell, seed uint64, k kind, window time.Duration) error {
	if c.dropped {
		return nil
	}
	steady := c.mode.GC == GCBallast && (k.special() || len(c.row.Slices)%retainedEvery != 0)
	warm := false
	m.load.begin()
	// A load may be so slow, or paced so, that no unit ends within the window.
	for try := 0; ; try++ {
		r := &sliceRun{
			load: c.load, threads: c.row.Threads, seed: seed, sample: k.sample, respond: k.respond, rate: k.rate, explain: m.cfg.Explained, room: c.room, clock: m.cfg.Clock,
			ramp: ramp(window), window: window, steady: steady,
		}
		if c.mode.Pinned {
			r.cpus = m.cfg.CPUs
		}
		if hold(c.load) > 0 { // its samples span many cycles of the Go GC anyway
			r.heapCap, r.steady = newHeapCap(m.cfg.MemoryCap), false
		}
		if k.sample > 0 && r.crowded() {
			r.sample = 1 // what matters is the tail: the few calls in which a worker lost its CPU
		}
		_, keep := c.load.(reusable)
		keep = keep && !c.heavy
		weigh, before := keep && c.kept == nil && m.cfg.Into == nil, uint64(0)
		if weigh {
			before = readMemory().HeapAlloc
		}
		if c.kept != nil {
			r.manager, r.started = c.kept.manager, c.kept.started
		} else if c.manager != nil {
			r.manager = c.manager()
		}
		if keep {
			c.kept = r
		}
		discard := c.warmUp > 0 && !warm
		if discard {
			r.window, r.steady, r.sample, r.respond = c.warmUp, true, 0, false
		}
		out, err := r.do(ctx)
		if weigh && readMemory().HeapAlloc > before+mostKept {
			c.kept, c.heavy = nil, true
		}
		if c.kept == nil {
			lifecycle.Close(r.manager)
		}
		var broken *brokenError
		switch {
		case errors.Is(err, workload.ErrUnsupported):
			c.dropped = true
			m.rec.Skip(evidence.Skip{Variant: c.row.Variant, Workload: c.row.FullName(), Lacks: workload.Lacks(err)})
			if workload.Lacks(err) != "core.Manager" { // the summary says that once, not for every workload
				m.note("%s does not run %s: %v", c.row.Variant, c.load.Name(), err)
			}
			return nil
		case errors.As(err, &broken) && c.row.Variant == measured.Reference: // an unsafe manager may confuse the store
			if c.dropped = try == maxTries; c.dropped {
				m.note("%s has no figure on the manager that costs nothing: %v", c.row.FullName(), err)
				return nil
			}
		case errors.As(err, &broken):
			c.dropped = true
			m.rec.Fail(&c.row, err)
			m.broken = append(m.broken, fmt.Errorf("%s: %w", c.row.Name(), err))
			return nil
		case errors.Is(err, ErrStuck) && ctx.Err() == nil && c.manager != nil:
			m.rec.Fail(&c.row, err)
			return fmt.Errorf("%w: %s: %w", exit.ErrBroken, c.row.Name(), err)
		case err != nil:
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return fmt.Errorf("%s: %w", c.row.Name(), err)
		case discard:
			warm = true
			try--
		case r.heapCap != nil && out.slice.Ops > 0: // too long to repeat
			if m.load.took(c.add(out, k, m.cfg.Clock)); out.slice.Capped {
				m.rec.Caveat(r.heapCap.caveat(c.row.Variant, out.live))
			}
			return nil
		case out.late && try < maxTries/2 && !r.crowded():
			// As it may be on a busy machine. Where workers take turns some are
			// always late.
		case out.slice.Ops > 0 && try < maxTries && c.lacksRoom(out):
		case out.slice.Ops > 0 && try < maxTries && c.lacksWarmUp(out.bytes, r.ramp+window):
		case out.slice.Ops > 0:
			m.load.took(c.add(out, k, m.cfg.Clock))
			return nil
		case try == maxTries && k.special():
			m.note("%s: nothing was timed within %v", c.row.Name(), window)
			return nil
		case try == maxTries:
			m.note("%s finished no %s within %v: left out", c.row.Name(), c.row.Unit, window)
			if _, long := c.load.(interface{ LongSamples() }); long { // a user's mix can prevent every commit
				m.rec.Skip(evidence.Skip{Variant: c.row.Variant, Workload: c.row.FullName(), Lacks: format.Commits})
			}
			c.dropped = true
			return nil
		default:
			window *= 2
		}
	}
}

// lacksRoom reports whether a slice was slowed by memory that was not mapped, and sees to
// it that the next one has more.
func (c *cell) lacksRoom(out *sliceResult) bool {
	most := c.mode.GC.mostRoom()
	if out.bytes <= uint64(c.room+leastRoom) || c.room >= most {
		return false
	}
	c.room = int64(min(4*out.bytes, uint64(most))) // with it the next slice gets further
	return true
}

func (m *measurement) note(format string, args ...any) {
	if n := fmt.Sprintf(format, args...); !slices.Contains(m.notes, n) {
		m.notes = append(m.notes, n)
	}
}

// add takes a slice into the row. One in which something was timed is slower than it
// would be, and gives nothing else. markBusy marks that slice later.
func (c *cell) add(out *sliceResult, k kind, clock pin.Clock) (markBusy func()) {
	if k.respond {
		kept := c.respond(k.rate, out)
		return func() { kept.slice.Busy = true }
	}
	if k.sample > 0 {
		slice := out.slice // on its own: out holds the histograms of all workers
		c.row.Sampled = &slice
		c.row.Latencies = nil
		for op := range workload.NumOps {
			h := out.samplers[0].Histogram(op)
			for _, s := range out.samplers[1:] {
				h.Merge(s.Histogram(op))
			}
			if h.TotalCount() > 0 {
				c.row.Latencies = append(c.row.Latencies, NewLatency(op.String(), h, clock.Nanoseconds))
			}
		}
		return func() { slice.Busy = true }
	}
	index := len(c.row.Slices)
	c.row.Slices = append(c.row.Slices, out.slice)
	markBusy = func() {
		if !c.dropped { // such a row has lost its slices
			c.row.Slices[index].Busy = true
		}
	}
	c.mostBytes = max(c.mostBytes, out.bytes)
	c.room = min(c.room, 2*int64(c.mostBytes)) // mapping is most of a slice's overhead
	c.units += float64(out.units)
	c.mallocs += float64(out.mallocs)
	c.bytes += float64(out.bytes)
	c.row.GCCycles += int64(out.cycles)
	c.row.GCPause += out.pause
	if c.manager == nil {
		return markBusy
	}
	c.explained.add(out.counters)
	for _, metric := range out.metrics {
		if _, ok := c.metrics[metric.Name]; !ok {
			c.names = append(c.names, metric.Name)
		}
		c.metrics[metric.Name] = append(c.metrics[metric.Name], metric.Value)
	}
	return markBusy
}

// finished returns the row as it stands.
func (c *cell) finished(clock pin.Clock) measured.Row {
	row := c.row
	row.Metrics = nil
	units := max(c.units, 1) // there are none if nothing is new since an interruption
	// The Go runtime itself allocates a few objects in a slice.
	row.AllocsPerOp = math.Round(c.mallocs/units*1e4) / 1e4
	row.BytesPerOp = math.Round(c.bytes/units*1e2) / 1e2
	for _, name := range c.names {
		row.Metrics = append(row.Metrics, measured.Metric{Name: name, Value: stats.Summarize(c.metrics[name]).Median})
	}
	row.Counters = c.explained.counters(units)
	c.blend(&row)
	if len(c.responding) > 0 {
		row.Responses = nil
	}
	for _, r := range c.responding {
		row.Responses = append(row.Responses, r.finished(clock))
	}
	return row
}

// save puts the rows into the recorder, in the order of the plan, and saves it.
func (m *measurement) save() error {
	put, into := m.rec.Put, m.cfg.Into
	var list []measured.Row // for into
	if into != nil {
		put = func(row measured.Row) error { list = append(list, row); return nil }
	}
	for _, g := range m.groups {
		for _, c := range g {
			if c.dropped {
				c.row.Slices = nil // an earlier round may have saved some
			}
			if c.units > 0 || c.before != nil {
				if err := put(c.finished(m.cfg.Clock)); err != nil {
					return err
				}
			}
		}
	}
	if into != nil {
		m.rec.Update(func(s *measured.Stages) { *into(s) = list })
	}
	return m.rec.Save()
}
