package experiment

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"xidlab/harness/gate/internal/benchout"
)

// A pass is one process that runs each selected benchmark once.
type pass struct {
	runner
	out benchout.Transcript

	mu        sync.Mutex // watch reads what event writes
	entries   listing
	functions []string                 // that were started
	open      listing                  // started and not known to have ended, outermost first; cost is that of the set-up
	running   bool                     // the last of open is executing
	ended     bool                     // all benchmarks have run
	last      time.Time                // of the last event
	overhead  time.Duration            // before the first benchmark and after the last
	between   map[string]time.Duration // by function: set-up between its sub-benchmarks
}

func (p *pass) event(kind, name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	if p.running {
		p.open[len(p.open)-1].cost += now.Sub(p.last)
	} else if len(p.functions) == 0 {
		p.overhead += now.Sub(p.last)
	} else {
		p.between[p.functions[len(p.functions)-1]] += now.Sub(p.last)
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
		if name == "" && p.running && p.out.Result != nil {
			p.end(entry{name: p.open[len(p.open)-1].name, status: works, sample: sliceOf(p.out.Result)})
		}
	case "--- SKIP":
		x := entry{name: name, status: skips, printed: p.out.Printed()}
		if !x.printed.Empty() {
			x.reason = "the log has the reason"
		}
		p.end(x)
	case "--- FAIL":
		inherited := slices.ContainsFunc(p.entries, func(x entry) bool { return x.status == fails && within(x.name, name) })
		if !inherited || p.running || p.out.Logged {
			p.end(failed("it failed", p.out.Printed()).entry(name, fails))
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

const sameName = "another benchmark has its name, or TestMain runs it twice: give each a unique name"

// completed returns the functions that have run to their end as often as they are declared.
// A package and its external tests may declare the same name.
func (p *pass) completed(declared []string) (names []string) {
	left := map[string]int{}
	for _, name := range declared {
		left[name]++
	}
	for _, name := range p.functions[:len(p.functions)-min(len(p.open), 1)] {
		if left[name]--; left[name] <= 0 {
			names = append(names, name)
		}
	}
	return names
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
	functions   []string       // that the patterns select, according to the sources
	without     []string       // names to leave out too
	units       benchout.Units // if set, receives the Unit lines
	length      time.Duration  // of each sample; 0: one iteration
}

func (q query) benchtime() string {
	if q.length == 0 {
		return iterations(1)
	}
	return q.length.String()
}

func (r runner) pass(ctx context.Context, q query, limit *budget, args ...string) (*pass, error) {
	p := &pass{runner: r, last: r.now(), between: map[string]time.Duration{}}
	if limit.left() <= 0 {
		return p, errTimeUp
	}
	p.out.Event, p.out.Units = p.event, q.units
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
	_, err := r.run(ctx, &p.out, watch, append(args, "-test.v=test2json", "-test.benchtime="+q.benchtime(), "-test.bench="+q.bench, "-test.skip="+strings.Join(skip, "|"))...)
	limit.excuse(err)
	if failure, ok := errors.AsType[*failedError](err); ok && failure.hung > 0 && p.running {
		err = timedOut("it", r.timeout) // watch may have been ahead of the output
	}
	if p.ended {
		p.overhead += r.now().Sub(p.last)
	}
	first := map[string]int{}
	for i, x := range p.entries {
		p.entries[i].cost += p.overhead + p.between[function(x.name)]
		if at, ok := first[x.name]; ok {
			p.entries[at] = entry{name: x.name, status: fails, reason: sameName}
		} else {
			first[x.name] = i
		}
	}
	return p, err
}
