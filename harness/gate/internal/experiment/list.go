package experiment

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"xidlab/internal/foreign"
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
	name    string
	status  status
	reason  string
	printed foreign.Text  // see [failedError]
	hung    bool          // it failed by a timeout
	cost    time.Duration // of a process that runs one iteration of it
	sample  Slice         // of that iteration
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

// parent returns the name without its last part.
func parent(name string) string { return name[:max(strings.LastIndex(name, "/"), 0)] }

// An index is a listing by name.
type index map[string]entry

func (l listing) index() index {
	byName := make(index, len(l))
	for _, x := range l {
		byName[x.name] = x
	}
	return byName
}

// find returns the entry of that name, or the one that covers it.
func (byName index) find(name string) entry {
	x := byName[name]
	for x.status == absent && name != "" {
		name = parent(name)
		if parent := byName[name]; parent.status != works {
			x = parent
		}
	}
	return x
}

var errTimeUp = errors.New("not measured: -budget is too small for it")

// list returns an entry for every selected benchmark. When one hangs or ends the process,
// another process continues without it.
func (r runner) list(ctx context.Context, q query, limit *budget) (all listing, err error) {
	at := map[string]int{}
	add := func(entries ...entry) {
		for _, x := range entries {
			if i, seen := at[x.name]; !seen {
				at[x.name], all = len(all), append(all, x)
			} else if x.reason == sameName {
				all[i] = x
			}
		}
	}
	// rest accounts for the functions that no process has completed.
	rest := func(s status, cause *failedError) listing {
		for _, name := range q.functions {
			if !slices.Contains(q.without, name) {
				add(cause.entry(name, s))
			}
		}
		return all
	}
	q.without = slices.Clone(q.without)
	for restarts := 0; ; restarts++ {
		p, err := r.pass(ctx, q, limit)
		failure, crashed := errors.AsType[*failedError](err)
		if err != nil && !crashed && err != errTimeUp {
			return nil, err
		}
		add(p.entries...)
		completed := p.completed(q.functions)
		repeated := slices.ContainsFunc(p.functions, func(name string) bool { return slices.Contains(q.without, name) })
		q.without = append(q.without, completed...)
		switch {
		case err == errTimeUp:
			return rest(unlisted, &failedError{why: err.Error()}), nil
		case crashed && len(p.functions) == 0:
			return rest(fails, failure), nil
		case p.ended || len(p.functions) == 0:
			// A failure after the last benchmark recurs in the calibration of those that cause it.
			return rest(skips, failed("TestMain did not run it", p.out.Cause(0))), nil
		case !crashed:
			failure = failed("it ended the process with exit status 0", p.out.Cause(0))
		}
		if repeated || restarts == mostRestarts {
			return rest(fails, failure), nil
		}
		if len(completed) > 0 && failure.hung == 0 || len(p.open) == 0 {
			continue // a goroutine of an earlier function may have crashed: try without those
		}
		culprit := failure.entry(p.open[len(p.open)-1].name, fails)
		if p.running && len(p.entries) > 0 && failure.hung == 0 { // or one of an earlier sibling
			s, err := r.sample(ctx, Benchmark{Bench: culprit.name}, q.benchtime())
			if err == nil {
				culprit = entry{name: culprit.name, status: works, cost: s.wall, sample: s.Slice}
			} else if alone, ok := errors.AsType[*failedError](err); ok && alone != errNoResult {
				culprit.reason, culprit.printed = alone.why, alone.printed
			}
		}
		add(culprit)
		q.without = append(q.without, culprit.name)
	}
}

// mostRestarts ends a listing whose crashing sub-benchmarks cannot be left out, for
// instance because their names are random.
const mostRestarts = 200
