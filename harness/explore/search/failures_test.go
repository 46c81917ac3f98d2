//go:build sim

package search

//ci:skip-package race

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/sched"
	"xidlab/internal/test/enginetest"
	"xidlab/sim/hook"
	"xidlab/sim/sync"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// A grouping manager commits in groups. Its leader wakes the followers with wake.
type grouping struct {
	core.Manager
	wake func(*sync.Cond)

	mu      sync.Mutex
	cond    sync.Cond
	queue   []func()
	leading bool
}

func (m *grouping) Commit(x core.Xid) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	done := false
	m.queue = append(m.queue, func() { err, done = m.Manager.Commit(x), true })
	for m.leading && !done {
		m.cond.Wait()
	}
	if done {
		return err
	}
	batch := m.queue
	m.queue, m.leading = nil, true
	m.mu.Unlock() // while the leader writes its log
	m.mu.Lock()
	for _, commit := range batch {
		commit()
	}
	m.leading = false
	m.wake(&m.cond)
	return err
}

func explored(program string, open opener) (searchJob, *outcome) {
	p, _ := FindProgram(program)
	j := searchJob{Layer: layerExplore, Variant: "mine", Program: p, Limit: time.Hour}
	w := worker{Variants: []variants.Variant{{Name: "mine", New: open}}}
	o := w.do(&j)
	return j, &o
}

func TestQueuesFindAForgottenWaiter(t *testing.T) {
	open := func(wake func(*sync.Cond)) opener {
		return func() core.Manager {
			m := &grouping{Manager: rwmutex.New(), wake: wake}
			m.cond.L = &m.mu
			return m
		}
	}
	cfg := sched.Config{Strategy: sched.Random, MaxExecutions: 50}
	if o := searchEach(t.Context(), open((*sync.Cond).Broadcast), explore.Program{Name: "generated-queues"}, cfg); o.ended() || o.LeftOut != "" {
		t.Errorf("with Broadcast: %+v", o)
	}
	j, o := explored("generated-queues", open((*sync.Cond).Signal))
	failures := failures{Dir: t.TempDir(), Command: "xbench explore"}
	for i := range 100 {
		failures.Add(&searchJob{Variant: "mine", Program: explore.Program{Name: fmt.Sprint(i)}}, &outcome{Error: "the setup fails"})
		failures.Add(&j, o)
	}
	var b strings.Builder
	failures.Print(&b)
	want := regexp.MustCompile(`^FAIL generated-queues on mine: deadlock: (?s:.*)Signal\(\) m.cond(?s:.*)\nreplay +xbench explore -replay (?s:.*)\nsimilar +1 failure .*\nalso +100 × `)
	if !want.MatchString(b.String()) || strings.Count(b.String(), "\n") > 52 {
		t.Error(&b)
	}
}

// A queueing manager sends each commit to a goroutine.
type queueing struct {
	core.Manager
	commits chan core.Xid
}

func (m *queueing) Commit(x core.Xid) error {
	hook.Select(hook.To(m.commits)(x))
	return m.Manager.Commit(x)
}

func TestUnfilledChannelIsAGap(t *testing.T) {
	sched.Instrument()
	for size, gap := range map[int]bool{16: false, 100: true} {
		open := func() core.Manager {
			m := &queueing{rwmutex.New(), hook.Named(make(chan core.Xid, size), "channel commits", "channel commits (a.go:1)")}
			hook.Go(func() {
				for range hook.Received(m.commits) {
				}
			})
			return m
		}
		j := searchJob{Layer: layerExplore, Variant: "mine", Program: explore.Program{Name: "generated-queues"}}
		o := searchEach(t.Context(), open, j.Program, sched.Config{Strategy: sched.PCT, Bound: 2, MaxExecutions: 10})
		o.Sizes = sched.Sizes()
		jobs, outcomes := []searchJob{j}, []*outcome{&o}
		gaps := strings.Join(gaps(summarise(jobs, outcomes, ""), jobs, outcomes), "; ")
		if o.ended() || strings.Contains(gaps, "no search filled channel commits (a.go:1)") != gap {
			t.Errorf("capacity %d: %s; %+v", size, gaps, o)
		}
	}
}

func TestSavedFailureIsThePrintedOne(t *testing.T) {
	failures := failures{Dir: t.TempDir(), Command: "xbench explore"}
	var jobs []searchJob
	var outcomes []*outcome
	for _, program := range []string{"generated-sequences", "only-guard", "generated-pairs"} {
		j, o := explored(program, enginetest.Xids{Bug: enginetest.OldestActive}.New)
		failures.Add(&j, o)
		jobs, outcomes = append(jobs, j), append(outcomes, o)
	}
	other, o := explored("only-gap", enginetest.Options{Bug: enginetest.EarlyPublication}.New)
	o.Violation.Kind, o.Violation.Cut = outcomes[0].Violation.Kind, true
	failures.Add(&other, o)
	var printed strings.Builder
	failures.Print(&printed)
	if files, _ := os.ReadDir(failures.Dir); len(files) != 4 || !strings.Contains(printed.String(), "\nalso      1 × StartRead") {
		t.Errorf("two bugs leave %v, and print\n%s", files, &printed)
	}
	e := summarise(jobs, outcomes, "xbench explore")
	failures.Tell(e)
	told := slices.DeleteFunc(slices.Clone(e.Searches), func(s evidence.Search) bool { return s.Told == "" })
	if len(told) != 1 || !strings.HasPrefix(printed.String(), "FAIL: "+told[0].Told+"\n") ||
		!strings.HasPrefix(told[0].Told, "Horizon() returned") ||
		!strings.Contains(printed.String(), told[0].Program+" on mine") {
		t.Errorf("%d of %d searches are told: %+v\n%s", len(told), len(e.Searches), told, &printed)
	}
}
