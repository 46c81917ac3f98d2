package measure

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/measure/internal/sample"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestCurveOverWork(t *testing.T) {
	p := planOf(t, "")
	var names []string
	for _, l := range p.onStore[workStage].Loads {
		names = append(names, strings.TrimPrefix(l.Name(), "ycsb-a/rows=100000/"))
	}
	if got := strings.Join(names, " "); got != "work=0 work=5us work=20us work=100us" {
		t.Errorf("the curve has %s", got)
	}
	if d := p.expected(new(measured.Run)); d > 219*time.Second {
		t.Errorf("the default run is expected to take %v", d)
	}
	for args, want := range map[string]time.Duration{"-duration 8m": time.Minute, "-quick": 0, "-slices 7": 0,
		"-duration 20s": 0, "-workload ycsb-a -store": 0, "-variant epoch": 0} {
		p, got := planOf(t, args), time.Duration(0)
		if cfg := p.onStore[workStage]; cfg != nil {
			got = cfg.Budget
		}
		noted := strings.Contains(strings.Join(p.notes, "\n"), "no curve over work")
		if got != want || noted != (args == "-duration 20s") || want > 0 && p.sampling() != 8*want {
			t.Errorf("%s: the curve has %v of %v, with the notes %q", args, got, p.sampling(), p.notes)
		}
	}
}

func TestNoteNamesADurationWithACurve(t *testing.T) {
	for _, args := range []string{"-duration 5s", "-duration 70s -variant rwmutex,epoch,hekaton,pipeline"} {
		notes := strings.Join(planOf(t, args).notes, " ")
		_, advice, _ := strings.Cut(notes, "so little time: give ")
		if advice == "" || planOf(t, args+" "+advice).onStore[workStage] == nil {
			t.Errorf("%s: the advice %q gives no curve", args, advice)
		}
	}
}

func TestSweptKeys(t *testing.T) {
	for workloads, want := range map[string]string{
		"ycsb-a/work=0,20us": "work", "ycsb-a,ycsb-a/work=5us": "work", "ycsb-a/ops=1,4/work=0,1us": "ops,work",
		"ycsb-a,ycsb-a/ops=4": "", "ycsb-a/ops=1,ycsb-a/reads=9": "", "ycsb-a,ycsb-b": "", "txn-snapshot": "",
		"ycsb-a,tpc-b/work=1us": "work",
	} {
		keys := strings.Split(planOf(t, "-workload "+workloads).facts.Swept, ",")
		if slices.Sort(keys); strings.Join(keys, ",") != want {
			t.Errorf("%s sweeps %q, want %q", workloads, keys, want)
		}
	}
}

func TestOnlyAdaptedEnginesHaveTimestamps(t *testing.T) {
	var known evidence.Designs
	for _, v := range inspect.Own {
		known = append(known, evidence.Design{Variant: v.Name})
	}
	for _, d := range designsOf(known, inspect.Own) {
		if d.Facts.Timestamps != (d.Variant == "pipeline") || d.Facts.Adapted {
			t.Errorf("%s has the facts %+v", d.Variant, d.Facts)
		}
	}
}

// The curve measures the finalists into its own list, and before the final, which ends all other sampling.
func TestCurveHasTheFinalists(t *testing.T) {
	var speeds []scorecardtest.Design
	for i, v := range inspect.Own[:7] {
		speeds = append(speeds, scorecardtest.Design{Name: v.Name, Alone: 1, Trace: 1, Store: float64(1 + i/5)})
	}
	s := staged(t, configOf(t, twoCPUs, ""))
	s.rec = recorderOf(t, *scorecardtest.Run(speeds...))
	var stages []string
	s.measure = func(_ context.Context, cfg sample.Config, _ *result.Recorder) ([]string, error) {
		var st measured.Stages
		if cfg.Into != nil && (cfg.Into(&st) == &st.Work || cfg.Into(&st) == &st.Final) {
			stages = append(stages, fmt.Sprint(cfg.Into(&st) == &st.Work, len(cfg.Variants), cfg.Threads, cfg.MinRounds))
		}
		return nil, nil
	}
	if err := s.sampleAll(t.Context()); err != nil || fmt.Sprint(stages) != "[true 3 [2 256] 6 false 3 [2 256] 6]" {
		t.Errorf("%q, %v", stages, err)
	}
}
