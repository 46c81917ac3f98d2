package runcmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func planOf(t *testing.T, args string, begun *measured.Run) *runPlan {
	t.Helper()
	f, fs := newRunFlags()
	if err := fs.Parse(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	return planAfter(t, machineOf(2, 1), f, begun)
}

func TestCurveOverWork(t *testing.T) {
	p := planOf(t, "", new(measured.Run))
	var names []string
	for _, l := range p.onStore[workStage].Loads {
		names = append(names, strings.TrimPrefix(l.Name(), "ycsb-a/rows=100000/"))
	}
	if got := strings.Join(names, " "); got != "work=0 work=5us work=20us work=100us" {
		t.Errorf("the curve has %s", got)
	}
	// Release 0.6.0 announced 3m38s on this machine. A sample cannot be split, which costs the second.
	if d := p.expected(new(measured.Run)); d > 219*time.Second {
		t.Errorf("the default run is expected to take %v", d)
	}
	for args, want := range map[string]time.Duration{"-duration 8m": time.Minute, "-quick": 0, "-slices 7": 0,
		"-duration 20s": 0, "-workload ycsb-a -store": 0, "-variant epoch": 0} {
		p, got := planOf(t, args, new(measured.Run)), time.Duration(0)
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
		notes := strings.Join(planOf(t, args, new(measured.Run)).notes, " ")
		_, advice, _ := strings.Cut(notes, "so little time: give ")
		if advice == "" || planOf(t, args+" "+advice, new(measured.Run)).onStore[workStage] == nil {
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
		keys := strings.Split(planOf(t, "-workload "+workloads, new(measured.Run)).facts.Swept, ",")
		if slices.Sort(keys); strings.Join(keys, ",") != want {
			t.Errorf("%s sweeps %q, want %q", workloads, keys, want)
		}
	}
}

func TestOnlyAdaptedEnginesHaveTimestamps(t *testing.T) {
	for _, d := range designsOf(&base.Invocation{Variants: base.OwnVariants}, base.OwnVariants) {
		if d.Facts.Timestamps != (d.Variant == "pipeline") || d.Facts.Adapted {
			t.Errorf("%s has the facts %+v", d.Variant, d.Facts)
		}
	}
}

// The curve measures the finalists into its own list, and before the final, which ends all other sampling.
func TestCurveHasTheFinalists(t *testing.T) {
	var speeds []scorecardtest.Design
	for i, v := range base.OwnVariants[:7] {
		speeds = append(speeds, scorecardtest.Design{Name: v.Name, Alone: 1, Trace: 1, Store: float64(1 + i/5)})
	}
	begun := scorecardtest.Run(speeds...)
	rec, err := result.Create(t.TempDir(), *begun)
	if err != nil {
		t.Fatal(err)
	}
	s := &stagedRun{Invocation: commandtest.Invocation(io.Discard, io.Discard), rec: rec}
	s.plan = planOf(t, "", new(measured.Run))
	var stages []string
	s.Measure = func(_ context.Context, cfg harness.Config, _ *result.Recorder) ([]string, error) {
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
