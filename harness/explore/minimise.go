package explore

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/internal/sched"
)

// A minimiser makes a violation smaller: it drops operations as long as a
// search still finds a violation of the same kind, and then looks for a schedule
// with as few switches as will do, in which the calls are where the witness
// needs them. When ctx ends it keeps the smallest so far: a search that is broken
// off finds nothing, as one that may not begin.
type minimiser struct {
	ctx  context.Context
	open func() core.Manager
	cfg  sched.Config
	kind string

	maxOpen int
	engine  bool // see traits
	cut     bool // the time for dropping operations has run out
}

const (
	dropExecutions   = 20_000 // for each operation that might be dropped
	switchExecutions = 50_000 // for each number of switches
	mostSwitches     = 6
	mostMerged       = 10 // operations whose steps fit on a screen

	resamples, leastSamples = 10, 1000 // in place of dropExecutions, after a short random search
)

func (m *minimiser) minimise(s *script, schedule sched.Schedule) (*script, sched.Schedule) {
	search := m.cfg
	search.MaxExecutions, search.Part, search.Parts = dropExecutions, 0, 0
	if sampled := m.cfg.MaxExecutions; sampled > 0 && (search.Strategy == sched.PCT || search.Strategy == sched.Random) {
		search.MaxExecutions = min(dropExecutions, max(resamples*sampled, leastSamples)) // such a search never ends early
	}
	whole := m.ctx
	if deadline, ok := whole.Deadline(); ok { // a fifth of the time is kept for the schedule
		var cancel context.CancelFunc
		m.ctx, cancel = context.WithTimeout(whole, time.Until(deadline)*4/5)
		defer cancel()
	}
	// drop tries once to leave out each operation below an index, the last first. It reports whether one could go.
	drop := func(below int) (dropped bool) {
		for i := below - 1; i >= 0; i-- {
			if smaller := s.without(i); smaller != nil {
				if found := m.search(smaller, search, false); found != nil {
					s, schedule, dropped = smaller, found, true
				}
			}
		}
		return dropped
	}
	if len(s.setup) > maxOps {
		drop(len(s.setup))
	}
	// asThread tries some steps as the only thread. Only a thread shows the accesses of its calls.
	asThread := func(steps []step) {
		if alone, err := parse(s.sequence(steps)); err == nil {
			alone.asked = s.asked
			if found := m.search(alone, search, false); found != nil {
				s, schedule = alone, found
			}
		}
	}
	if len(schedule) == 0 && len(s.setup) > 0 { // it has failed in the setup
		asThread(s.setup)
	}
	for drop(len(s.setup) + len(s.stepsOfThreads()) + len(s.end)) {
	}
	if all := slices.Concat(s.setup, slices.Concat(s.threads...), s.end); m.engine && len(all) <= mostMerged {
		asThread(all)
	}
	m.ctx, m.cut = whole, m.ctx.Err() != nil
	for bound := range mostSwitches + 1 {
		dfs := sched.Config{Strategy: sched.DFS, Bound: bound, MaxExecutions: switchExecutions, MaxSteps: m.cfg.MaxSteps}
		if found := m.search(s, dfs, true); found != nil {
			return s, found
		}
	}
	return s, schedule
}

func (m *minimiser) search(s *script, cfg sched.Config, literal bool) sched.Schedule {
	if m.ctx.Err() != nil {
		return nil
	}
	if s.mostOpen() > m.maxOpen { // the operation that was dropped has finished a transaction
		return nil
	}
	e := newExplorer(s, m.open)
	e.literal = literal
	if found := e.search(m.ctx, cfg); found != nil && found.kind == m.kind && e.confirm(found) == nil {
		return append(sched.Schedule{}, found.schedule...) // not nil, even for a failure before the first step
	}
	return nil
}

// without returns s without its operation number n, in the order of the text;
// nil if nothing remains for a thread to do, or if the rest misuses a session.
func (s *script) without(n int) *script {
	gone := map[int]bool{} // variables
	i := -1
	kept := func(steps []step) string {
		var texts []string
		for k := range steps {
			st := &steps[k]
			i++
			drop := i == n
			for a := range st.args {
				drop = drop || operations[st.Op].takes(a) != key && st.args[a].v >= 0 && gone[st.args[a].v]
			}
			if !drop {
				texts = append(texts, s.text(st))
			} else if st.Dst >= 0 {
				gone[st.Dst] = true
			}
		}
		return strings.Join(texts, " ")
	}
	setup := kept(s.setup)
	var threads []string
	for _, t := range s.threads {
		if text := kept(t); text != "" {
			threads = append(threads, text)
		}
	}
	if len(threads) == 0 {
		return nil
	}
	w, err := parse(setup + ";" + strings.Join(threads, "||") + ";" + kept(s.end))
	if errors.Is(err, errSessionMisuse) {
		return nil
	} else if err != nil {
		panic("explore: a minimised program is invalid: " + err.Error())
	}
	w.asked = s.asked
	return w
}
