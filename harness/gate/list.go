package gate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
)

// A status is what one iteration of a benchmark showed on one side.
type status int

const (
	absent status = iota
	works
	skips
	fails
	unlisted // the budget ended first
)

// An entry is a benchmark on one side. Any status but works also covers the
// sub-benchmarks that have no entry.
type entry struct {
	name   string
	status status
	reason string
	cost   time.Duration // of a process that runs one iteration of it
}

// A listing is the entries of one test binary, in the order in which it runs them.
type listing []entry

// within reports whether name is parent or one of its sub-benchmarks. The parent "" is
// the whole package.
func within(name, parent string) bool {
	rest, ok := strings.CutPrefix(name, parent)
	return ok && (rest == "" || rest[0] == '/' || parent == "")
}

// function returns the top-level benchmark of a name.
func function(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}

// find returns the entry of that name, or the one that covers it.
func (l listing) find(name string) (found entry) {
	for _, x := range l {
		if x.name == name {
			return x
		}
		if x.status != works && within(name, x.name) && len(x.name) >= len(found.name) {
			found = x
		}
	}
	return found
}

var errTimeUp = errors.New("not measured: -budget is too small for it")

// A pass is one process that runs each selected benchmark for one iteration.
type pass struct {
	runner
	out transcript

	mu        sync.Mutex // watch reads what event writes
	entries   listing
	functions []string      // that were started
	open      listing       // started and not known to have ended, outermost first; cost is that of the set-up
	running   bool          // the last of open is executing
	ended     bool          // all benchmarks have run
	last      time.Time     // of the last event
	overhead  time.Duration // before the first benchmark and after the last
}

func (p *pass) event(kind, name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	if p.running {
		p.open[len(p.open)-1].cost += now.Sub(p.last)
	} else if len(p.functions) == 0 {
		p.overhead += now.Sub(p.last)
	}
	p.last = now
	switch kind {
	case "=== RUN":
		p.open = slices.DeleteFunc(p.open, func(x entry) bool { return !within(name, x.name) })
		p.open, p.running = append(p.open, entry{name: name}), true
		if name == function(name) {
			p.functions = append(p.functions, name)
		}
	case "=== NAME": // without a name, it follows a result
		if name == "" && p.running && p.out.result != nil {
			p.end(entry{name: p.open[len(p.open)-1].name, status: works})
		}
	case "--- SKIP":
		p.end(entry{name: name, status: skips, reason: p.out.skipReason()})
	case "--- FAIL":
		inherited := slices.ContainsFunc(p.entries, func(x entry) bool { return x.status == fails && within(x.name, name) })
		if !inherited || p.running || len(p.out.logged) > 0 {
			p.end(entry{name: name, status: fails, reason: cmp.Or(p.out.messages(), "it failed without a message")})
		}
	case "PASS", "FAIL":
		p.open, p.running, p.ended = nil, false, true
	}
}

func (p *pass) end(x entry) {
	for _, parent := range p.open {
		x.cost += parent.cost
	}
	p.entries = append(p.entries, x)
	p.open, p.running = slices.DeleteFunc(p.open, func(o entry) bool { return within(o.name, x.name) }), false
}

// mainTimeouts is how many timeouts TestMain may take: it starts servers and loads data.
const mainTimeouts = 3

// watch applies the timeout to each benchmark, not to the whole process.
func (p *pass) watch() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	what, limit := "it", p.timeout
	if len(p.functions) == 0 || p.ended {
		what, limit = "TestMain or package initialization", mainTimeouts*p.timeout
	}
	if p.now().Sub(p.last) > limit {
		return timedOut(what, limit)
	}
	return nil
}

// A query selects benchmarks of one binary.
type query struct {
	bench, skip string
	functions   []string // that the patterns select, according to the sources
	without     []string // names to leave out too
}

func (r runner) pass(ctx context.Context, q query, limit *budget, args ...string) (*pass, error) {
	p := &pass{runner: r, last: r.now()}
	if limit.left() <= 0 {
		return p, errTimeUp
	}
	p.out.event = p.event
	// Package testing uses the first alternative that matches, even in part. Sorting puts
	// a parent before its sub-benchmarks.
	var skip []string
	for _, name := range slices.Sorted(slices.Values(q.without)) {
		skip = append(skip, Benchmark{Bench: name}.pattern())
	}
	if q.skip != "" {
		skip = append(skip, q.skip)
	}
	watch := func() error {
		err := p.watch()
		// A benchmark that may be hanging gets its whole timeout.
		if err == nil && limit.left() <= -r.timeout {
			return errTimeUp
		}
		return err
	}
	_, err := r.run(ctx, &p.out, watch, append(args, "-test.v=test2json", "-test.benchtime=1x", "-test.bench="+q.bench, "-test.skip="+strings.Join(skip, "|"))...)
	limit.excuse(err)
	if p.ended {
		p.overhead += r.now().Sub(p.last)
	}
	for i := range p.entries {
		p.entries[i].cost += p.overhead
	}
	return p, err
}

// list returns an entry for every selected benchmark. When one hangs or ends the process,
// another process continues without it.
func (r runner) list(ctx context.Context, q query, limit *budget) (all listing, err error) {
	seen := map[string]bool{}
	add := func(entries ...entry) {
		for _, x := range entries {
			if !seen[x.name] {
				all, seen[x.name] = append(all, x), true
			}
		}
	}
	// rest accounts for the functions that no process has completed.
	rest := func(s status, reason string) listing {
		for _, name := range q.functions {
			if !slices.Contains(q.without, name) {
				add(entry{name: name, status: s, reason: reason})
			}
		}
		return all
	}
	q.without = slices.Clone(q.without)
	for {
		p, err := r.pass(ctx, q, limit)
		failure, failed := errors.AsType[*failedError](err)
		if err != nil && !failed && err != errTimeUp {
			return nil, err
		}
		add(p.entries...)
		completed := p.functions[:len(p.functions)-min(len(p.open), 1)]
		repeated := slices.ContainsFunc(p.functions, func(name string) bool { return slices.Contains(q.without, name) })
		q.without = append(q.without, completed...)
		switch {
		case err == errTimeUp:
			return rest(unlisted, err.Error()), nil
		case failed && len(p.functions) == 0:
			return rest(fails, failure.why), nil
		case p.ended || len(p.functions) == 0:
			// A failure after the last benchmark recurs in the calibration of those that cause it.
			return rest(skips, p.out.cause(0, "TestMain did not run it")), nil
		case !failed:
			failure = &failedError{why: p.out.cause(0, "it ended the process with exit status 0")}
		}
		if repeated || len(q.without) > len(q.functions)+mostRestarts {
			return rest(fails, failure.why), nil
		}
		if len(completed) > 0 && failure.hung == 0 || len(p.open) == 0 {
			continue // a goroutine of an earlier function may have crashed: try without those
		}
		culprit := entry{name: p.open[len(p.open)-1].name, status: fails, reason: failure.why}
		if p.running && len(p.entries) > 0 && failure.hung == 0 { // or one of an earlier sibling
			s, err := r.sample(ctx, Benchmark{Bench: culprit.name}, iterations(1))
			if err == nil {
				culprit = entry{name: culprit.name, status: works, cost: s.wall}
			} else if err != errNoResult {
				culprit.reason = err.Error()
			}
		}
		add(culprit)
		q.without = append(q.without, culprit.name)
	}
}

// mostRestarts ends a listing whose crashing sub-benchmarks cannot be left out, for
// instance because their names are random.
const mostRestarts = 200
