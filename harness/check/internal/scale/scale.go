// Package scale checks a manager at the sizes at which the store ranks it. A recorded history of that size would take
// too long to check, so each reader checks its own answers; see reader.
//
// Each phase of the check has a new manager. In the first, many workers read and commit at once. Each later one ages
// something that the manager must remember: a guard, the snapshot of a transaction, a writer, an abort, a pin or an
// unfinished commit.
package scale

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stack"
)

// A Config describes one check.
type Config struct {
	New      func() core.Manager
	Workers  int           // at least 2; a manager's MaxOpen lowers it
	Budget   time.Duration // the workers and the old reader get half each; the other ages add up to a half
	Commits  int           // if positive, each phase ends after so many commits; it then ignores the time if Budget is 0
	Patience time.Duration // after this time without progress, the manager counts as blocked
	Heap     func() int64  // returns the live heap in bytes
}

// A Result says how far the check went, and what it found.
type Result struct {
	Workers, Readers int // the most sessions and guards that were open at once
	Age              int // the commits that the oldest reader has outlasted
	Ages             Ages

	Violation string // its first line has the cause; "" if there is none
	Where     string // the phase of the violation, such as "with 256 workers"

	// Failure is the violation in the calls of an engine behind an adapter, or nil if there is none. Of
	// any other manager, it tells only whether the violation is a lag.
	Failure *calllog.Failure

	Blocked bool   // a call has not returned
	Warning string // why there were fewer workers, if the manager has a limit that it does not declare
}

// Ages count the later transactions that each thing has outlasted. They are 0 if the manager has no such thing.
type Ages struct{ Writer, Abort, Pin, Commit int }

// A manager may have fixed tables of these sizes, and cannot declare them. It may refuse a further session or guard.
const leastSessions, leastGuards = 16, 100

// Run returns early if ctx ends. The goroutines of a manager that blocks cannot be ended, and stay behind.
func Run(ctx context.Context, cfg Config) (r Result) {
	if limit := lifecycle.Ask(cfg.New, core.MaxOpen); limit > 1 {
		cfg.Workers = min(cfg.Workers, limit)
	}
	cfg.Budget /= 2
	p, found := perform(ctx, cfg, (*phase).manyWorkers)
	for found.kind == noRoom {
		r.Warning = cmp.Or(r.Warning, fmt.Sprintf("it has no room for %d workers (%s)", cfg.Workers, found.text))
		cfg.Workers /= 2
		p, found = perform(ctx, cfg, (*phase).manyWorkers)
	}
	r.Workers, r.Readers = int(p.sessions.peak.Load()), int(p.guards.peak.Load())
	where := fmt.Sprintf("with %d workers", r.Workers)
	// A failure of the workers lists no calls, so an engine goes on until one goroutine shows a failure too.
	untold := found.kind == unsafe && p.engine != nil
	// age runs a further phase, which gets one of so many parts of the first phase's time.
	age := func(body func(*phase), parts time.Duration, reached *int, after string) {
		if own := cfg; (found.kind < unsafe || untold) && ctx.Err() == nil {
			own.Budget /= parts
			p, later := perform(ctx, own, body)
			if *reached = int(p.age.Load()); later.kind == noRoom {
				r.Warning = cmp.Or(r.Warning,
					fmt.Sprintf("it has no room for over %d commits (%s)", *reached, later.text))
			} else if later.kind > found.kind || later.kind == unsafe && later.inEngine != nil {
				found, where, untold = later, fmt.Sprintf(after, *reached), false
			}
		}
	}
	if (found.kind < unsafe || untold) && ctx.Err() == nil { // or else p may have no manager
		_, only := core.AsSessionsOnly(p.manager)
		_, pins := p.manager.(core.Pinner)
		parts := time.Duration(3) // the old writers need two
		if pins = pins && !only && p.horizon != nil; pins {
			parts++
		}
		if p.hasOwners() {
			parts++
			age(oldOwner.run, parts, new(int), "after the snapshot of a transaction was open for %d commits")
		}
		age(oldReader.run, 1, &r.Age, "after a reader was open for %d commits")
		if p.engine.HasXids() && p.room >= 4 || p.engine == nil && p.room >= 5 { // the limit may count sessions
			age(oldWriters.run, parts, &r.Ages.Writer, "after a writer was open for %d transactions")
		}
		if !only || p.engine != nil && p.engine.KeepsAborts {
			age(oldAborts.run, parts, &r.Ages.Abort, "after %d transactions without a vacuum")
		}
		if pins {
			age(oldPin.run, parts, &r.Ages.Pin, "after an xid was pinned for %d transactions")
		}
		if p.room >= 4 && p.stamps.Load() && !untold {
			age((*phase).unfinishedCommits, 4, &r.Ages.Commit, "after a commit was unfinished during %d later ones")
		}
	}
	if found.kind != nothing {
		r.Violation, r.Blocked = where+": "+found.text+found.frames, found.kind == stuck
		asItIs := &calllog.Failure{Promise: calllog.Returns, Text: found.text + found.frames}
		r.Where, r.Failure = where, cmp.Or(found.inEngine, asItIs)
	}
	return r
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
	oldWriter *version        // or nil
	pruned    core.Xid        // the manager may have forgotten the aborts below it

	stamps       atomic.Bool  // the manager has written a stamp back
	clock, begun atomic.Int64 // see moment
	horizonRose  atomic.Pointer[moment]

	called, returned atomic.Int64 // they count the calls of Commit
	recent           [1024]atomic.Pointer[version]
	highestHorizon   maximum
	highestMark      maximum

	sessions, guards gauge
	age              atomic.Int64

	stop  atomic.Bool
	found atomic.Pointer[finding] // the first
	end   context.CancelFunc      // ends the wait for the phase, since a panic may have left a lock held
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
	if cause := stack.Recovered(recover()); cause != nil {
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
		if cause := recover(); cause != nil {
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
