//go:build sim

package search

import (
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/harness/explore/internal/progen"
	"xidlab/internal/sched"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

var engineKinds = []enginetest.Options{{}, {Lags: true}, {OneWriter: true}}

func TestSessionFamiliesPassCorrectEngines(t *testing.T) {
	for _, kind := range engineKinds {
		for _, f := range progen.Families {
			cfg := sched.Config{Strategy: sched.Random, MaxExecutions: 3}
			if o := searchEach(t.Context(), kind.New, explore.Program{Name: f.Name}, cfg); o.ended() || o.Stats.Executions == 0 {
				t.Errorf("%s on %+v: %+v, %+v", f.Name, kind, o, o.Violation)
			}
		}
	}
}

func TestListProgramsCheckAnEngine(t *testing.T) {
	for _, bug := range []enginetest.Bug{"", enginetest.LateList} {
		engine := enginetest.Options{Lists: true, Offset: 1 << 58, Bug: bug}
		ran, found := 0, false
		for _, p := range explore.Programs {
			if strings.Contains(p.Text, "GuardCSNs") {
				o, err := explore.Run(t.Context(), engine.New, p, sched.Config{Strategy: sched.DPOR})
				if err != nil {
					t.Fatal(err)
				}
				ran, found = ran+min(o.Stats.Executions, 1), found || o.Violation != nil
			}
		}
		if ran < 5 || found != (bug != "") {
			t.Errorf("with the bug %q, %d programs ran; a violation was found: %v", bug, ran, found)
		}
	}
}

func TestSessionFamiliesFindBugs(t *testing.T) {
	for _, kind := range engineKinds {
		for _, kind.Bug = range enginetest.Bugs {
			if kind.Lags && kind.Bug == enginetest.StaleCache { // a lagging horizon may wait for the next commit
				continue
			}
			o := searchEach(t.Context(), kind.New, explore.Program{Name: "generated-pairs"}, onePreemption)
			if o.Violation == nil {
				o = searchEach(t.Context(), kind.New, explore.Program{Name: "generated-rounds"}, onePreemption)
			}
			if o.Violation == nil {
				t.Errorf("%+v survives: %+v", kind, o)
				continue
			}
			if kind.Lags { // each failure of a lagging horizon takes core.MaxHorizonLag transactions
				continue
			}
			o.Violation.Minimise(t.Context(), kind.New, onePreemption)
			failure := o.Violation.Report.Failure
			behind := kind.Bug == enginetest.LostRelease || kind.Bug == enginetest.StaleCache
			if strings.Contains(failure, "panic") || strings.Contains(failure, "stays behind") != behind {
				t.Errorf("%+v: %s", kind, failure)
			}
		}
	}
}

func TestSessionFamiliesGetTheTimeOfSkippedPrograms(t *testing.T) {
	subject := jobOf(variants.Variant{Name: "mine", New: enginetest.Options{}.New})
	jobs := (&plan{Subjects: []searchJob{subject}, Programs: Programs(), Deepen: true, Progress: true}).Jobs()
	times, left := newTimetable(workerPool{Processes: 1, Budget: time.Minute}, jobs), time.Minute
	for i := times.take(left); i >= 0; i = times.take(left) {
		if jobs[i].isFamily() {
			left -= jobs[i].Limit
		}
	}
	if left > time.Second {
		t.Errorf("%v of a minute are unused", left)
	}
}

type threeSlots struct{ core.SessionManager }

func (threeSlots) MaxOpen() int { return 3 }

func TestProgramsStayWithinTheSlots(t *testing.T) {
	open := func() core.Manager {
		return core.SessionsOnly{Design: threeSlots{enginetest.Options{}.New().(core.SessionsOnly).Design}}
	}
	for setup, skipped := range map[string]bool{"g=a.Retain": false, "g=a.Retain h=b.Retain": true} {
		o := search(t.Context(), open, explore.Program{Text: setup + "; i=c.Retain || j=d.Retain"}, onePreemption)
		if o.failed() || (len(o.Lacks) > 0) != skipped {
			t.Errorf("%s: %+v", setup, o)
		}
	}
}
