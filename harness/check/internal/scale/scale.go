package scale

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/evidence"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stack"
)

// A Config describes one check.
type Config struct {
	New      func() core.Manager
	Workers  int           // at least 2; a manager's MaxOpen lowers it
	Budget   time.Duration // the workers, the old reader and the crowds share it; the other ages add up to a half
	Commits  int           // if positive, each phase ends after so many commits; it then ignores the time if Budget is 0
	Patience time.Duration // after this time without progress, the manager counts as blocked
	Heap     func() int64  // returns the live heap in bytes
}

// A Result says how far the check went, and what it found.
type Result struct {
	Workers, Readers int // the most sessions and guards that were open at once
	Age              int // the commits that the oldest reader has outlasted
	Ages             evidence.Ages

	Violation string // its first line has the cause; "" if there is none
	Where     string // the phase of the violation, such as "with 256 workers"

	// Failure is the violation in the calls of an engine behind an adapter, or nil if there is none. Of
	// any other manager, it tells only whether the violation is a lag.
	Failure *calllog.Failure

	Blocked bool   // a call has not returned
	Warning string // why there were fewer workers, if the manager has a limit that it does not declare
}

// A manager may have fixed tables of these sizes, and cannot declare them. It may refuse a further session or guard.
// A design with only sessions and no MaxOpen needs leastRoom of both.
const leastSessions, leastGuards, leastRoom = 16, 100, 1100

// Run returns early if ctx ends. The goroutines of a manager that blocks cannot be ended, and stay behind.
func Run(ctx context.Context, cfg Config) Result {
	c := &run{Config: cfg, ctx: ctx}
	if p := c.workers(); c.goesOn() { // or else p may have no manager
		c.ages(p)
	}
	if f := c.found; f.kind != nothing {
		c.Violation, c.Blocked = c.Where+": "+f.text+f.frames, f.kind == stuck
		c.Failure = cmp.Or(f.inEngine, &calllog.Failure{Promise: calllog.Returns, Text: f.text + f.frames})
	}
	return c.Result
}

// A run is the phases of one check.
type run struct {
	Config
	Result
	ctx    context.Context
	found  finding // the gravest
	untold bool    // it lists no calls, so an engine goes on until one goroutine shows a failure too
}

func (c *run) goesOn() bool { return (c.found.kind < unsafe || c.untold) && c.ctx.Err() == nil }

// perform gives a phase a share of the budget.
func (c *run) perform(body func(*phase), share float64) (*phase, finding) {
	cfg := c.Config
	cfg.Budget = time.Duration(share * float64(cfg.Budget))
	return perform(c.ctx, cfg, body)
}

// note takes the finding of a phase. size says what the manager may have had no room for.
func (c *run) note(f finding, size, where string) {
	if f.kind == noRoom {
		c.Warning = cmp.Or(c.Warning, fmt.Sprintf("it has no room for %s (%s)", size, f.text))
	} else if f.kind > c.found.kind || f.kind == unsafe && f.inEngine != nil {
		c.found, c.Where, c.untold = f, where, false
	}
}

// workers halves their number until the manager has room for them.
func (c *run) workers() *phase {
	if limit := lifecycle.Ask(c.New, core.MaxOpen); limit > 1 {
		c.Config.Workers = min(c.Config.Workers, limit)
	}
	for ; ; c.Config.Workers /= 2 {
		p, f := c.perform((*phase).manyWorkers, 0.375)
		c.Result.Workers, c.Readers = int(p.sessions.peak.Load()), int(p.guards.peak.Load())
		c.note(f, fmt.Sprint(c.Config.Workers, " workers"), fmt.Sprintf("with %d workers", c.Result.Workers))
		if f.kind != noRoom {
			c.untold = f.kind == unsafe && p.engine != nil
			return p
		}
	}
}

// ages runs the phases that apply to the manager of p.
func (c *run) ages(p *phase) {
	_, only := core.AsSessionsOnly(p.manager)
	_, pins := p.manager.(core.Pinner)
	writers := p.engine.HasXids() && p.room >= 4 || p.engine == nil && p.room >= 5 // the limit may count sessions
	parts := 3.0                                                                   // the old writers need two
	if pins = pins && !only && p.horizon != nil; pins {
		parts++
	}
	if p.hasOwners() {
		parts++
		c.age(oldOwner, 0.5/parts, "after the snapshot of a transaction was open for %d commits")
	}
	c.Age = c.age(oldReader, 0.375, "after a reader was open for %d commits")
	if writers {
		c.Ages.Writer = c.age(oldWriters, 0.5/parts, "after a writer was open for %d transactions")
	}
	if !only || p.engine != nil && p.engine.KeepsAborts {
		c.Ages.Abort = c.age(oldAborts, 0.5/parts, "after %d transactions without a vacuum")
	}
	if pins {
		c.Ages.Pin = c.age(oldPin, 0.5/parts, "after an xid was pinned for %d transactions")
	}
	if p.room >= 4 && p.stamps.Load() && !c.untold {
		c.Ages.Commit = c.age((*phase).unfinishedCommits, 0.125, "after a commit was unfinished during %d later ones")
	}
	room := p.room - 3 // for the sessions of every ageing
	if p.room == 1 {
		room = math.MaxInt
	}
	for i, size := range crowds {
		if !writers && size.readersEndFirst {
			continue
		} else if !writers {
			size.writers = 0
		}
		c.Ages.Crowds[i] = c.crowd(size.within(cmp.Or(c.Commits, math.MaxInt), room))
	}
}

// age returns the age that a phase has reached.
func (c *run) age(body func(*phase), share float64, after string) int {
	if !c.goesOn() {
		return 0
	}
	p, f := c.perform(body, share)
	age := int(p.age.Load())
	c.note(f, fmt.Sprintf("over %d commits", age), fmt.Sprintf(after, age))
	return age
}

// crowd halves the size until the manager lets it grow old. A full table may refuse a member, or hold it back.
func (c *run) crowd(size crowd) evidence.Crowd {
	for size.readers >= 2 && c.goesOn() {
		p, f := c.perform(size.run, 0.25/float64(len(crowds)))
		ran := evidence.Crowd{Readers: int(p.crowdReaders.Load()), Writers: int(p.crowdWriters.Load()), Age: int(p.age.Load())}
		c.note(f, "over "+ran.String(), fmt.Sprintf("beside %v at the age %d", ran, ran.Age))
		if f.kind != noRoom && ran.Age > 0 {
			return ran
		}
		size = size.within(math.MaxInt, (ran.Readers+ran.Writers)/2)
	}
	return evidence.Crowd{}
}

// A finding ends a phase.
type finding struct {
	kind         kind
	text, frames string
	inEngine     *calllog.Failure // or nil if text says the same
}

// The kinds are in the order of their severity.
type kind int

const (
	nothing kind = iota
	noRoom
	lagging
	unsafe
	stuck
)

// A phase is what the sessions of one manager share.
type phase struct {
	Config
	manager   core.Manager
	engine    *calllog.Engine // or nil
	horizon   func() core.Xid // nil if the manager has no guards
	turn      *sync.Mutex     // of the writers; nil unless the manager allows only one
	unlimited bool            // the conformance suite requires room for hundreds of its sessions and guards
	room      int             // for open transactions
	ordered   bool            // few threads make calls, so that a failure can list those that matter
	watchdog  *watchdog       // of an ageing
	oldWriter *version        // or nil
	pruned    core.Xid        // the manager may have forgotten the aborts below it

	stamps       atomic.Bool  // the manager has written a stamp back
	clock, begun atomic.Int64 // see moment
	horizonRose  atomic.Pointer[moment]

	called, returned atomic.Int64 // they count the calls of Commit
	recent           [1024]atomic.Pointer[version]
	highestHorizon   maximum
	highestMark      maximum

	sessions, guards                gauge
	age, crowdReaders, crowdWriters atomic.Int64

	stop  atomic.Bool
	found atomic.Pointer[finding] // the first
	end   context.CancelFunc      // ends the wait for the phase, since a panic may have left a lock held
	ended <-chan struct{}
}

// perform runs a phase on a new manager. The phase's goroutines descend from one that ends with it, so a later
// [stack.Await] ignores those that a panic has left blocked.
func perform(ctx context.Context, cfg Config, body func(*phase)) (*phase, finding) {
	p := &phase{Config: cfg}
	var wg sync.WaitGroup
	wg.Go(func() { p.supervise(ctx, body) })
	wg.Wait()
	return p, *p.found.Load()
}

func (p *phase) supervise(ctx context.Context, body func(*phase)) {
	ctx, p.end = context.WithCancel(ctx)
	p.ended = ctx.Done()
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer p.catch()
		p.open()
		defer lifecycle.Close(p.manager)
		if p.Commits == 0 {
			defer time.AfterFunc(p.Budget, func() { p.stop.Store(true) }).Stop()
		}
		body(p)
		p.checkIdle()
	}()
	var last int64
	advances := func() bool {
		before := last
		last = p.returned.Load() + p.age.Load()
		return last > before
	}
	if blocked := stack.Await(ctx, done, p.Patience, advances); blocked != "" {
		p.report(finding{kind: stuck, text: blocked})
	}
	p.report(finding{}) // stops the workers after an interruption
}

func (p *phase) open() {
	p.manager = p.New()
	p.engine = calllog.Of(p.manager)
	if only, ok := core.AsSessionsOnly(p.manager); ok {
		p.horizon, p.unlimited = only.Design.Horizon, only.MaxOpen() == 0
	} else if r, ok := p.manager.(core.Retainer); ok {
		p.horizon = func() core.Xid { h, _ := r.OldestRequired(); return h }
	}
	if p.room = core.MaxOpen(p.manager); p.room == 1 {
		p.turn = new(sync.Mutex)
	}
}

// over reports whether the phase ends after so many commits.
func (p *phase) over(commits int64) bool {
	return p.stop.Load() || p.Commits > 0 && commits >= int64(p.Commits)
}

func (p *phase) report(f finding) {
	p.found.CompareAndSwap(nil, &f)
	p.stop.Store(true)
	p.end()
}

func (p *phase) fail(text string, inEngine *calllog.Failure) {
	p.report(finding{kind: unsafe, text: text, inEngine: inEngine})
}

// catch is deferred by each goroutine.
func (p *phase) catch() {
	if cause := stack.Recovered(recover()); cause != nil && cause != (heldBack{}) {
		p.report(finding{kind: unsafe, text: fmt.Sprint("panic: ", cause), frames: stack.Current().Own().Lines()})
	}
}

// catchNoRoom is deferred by a goroutine that exceeds the connections which a manager must allow.
func (p *phase) catchNoRoom() {
	if cause := recover(); cause != nil {
		p.report(finding{kind: noRoom, text: fmt.Sprint(cause)})
	}
}

// A maximum is the highest of some numbers.
type maximum struct{ atomic.Int64 }

func (m *maximum) raise(n int64) (raised bool) {
	old := m.Load()
	for old < n && !m.CompareAndSwap(old, n) {
		old = m.Load()
	}
	return old < n
}

// A gauge counts the sessions or the guards. The number that the manager holds lies between held and asked.
type gauge struct {
	asked, held     atomic.Int64
	mostAsked, peak maximum
}

// acquire makes a call that takes an entry of one of the manager's tables, which must have so much room.
func (p *phase) acquire(g *gauge, room int64, call func()) {
	g.mostAsked.raise(g.asked.Add(1))
	defer func() {
		if p.unlimited || g.mostAsked.Load() <= room {
			return
		}
		if cause := recover(); cause == (heldBack{}) {
			panic(cause)
		} else if cause != nil {
			p.report(finding{kind: noRoom, text: fmt.Sprint(cause)})
			panic(cause)
		}
	}()
	call()
	g.peak.raise(g.held.Add(1))
}

func (g *gauge) release(call func()) {
	g.held.Add(-1)
	call()
	g.asked.Add(-1)
}
