package study

//ci:skip-package race

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/predict/profile"
	"xidlab/internal/evidence"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
	"xidlab/internal/measured"
	"xidlab/internal/test/testsize"
)

func load(t *testing.T, name string) evidence.Profile {
	t.Helper()
	p, err := profile.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPublishedMeasurements(t *testing.T) {
	testsize.Slow(t)
	trials, err := Published(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	// The misses are those that the manual names.
	for _, trial := range trials {
		for _, c := range trial.Judged() {
			known := c.Workload == "go-mutex" || c.Workload == "atomic-add" && trial.Machine.Name == "graviton1"
			if c.Private || (c.Factor() > evidence.MaxFactor) != known {
				t.Errorf("%s: %+v", trial.Machine.Name, c)
			}
		}
	}
	p, busiest := trials[1].Machine, kernels["go-map-reads-75"]
	alone := trials[1].Cases[slices.IndexFunc(trials[1].Cases, func(c evidence.Case) bool { return c.Workload == "go-map-reads-75" })]
	work, _ := busiest.work(p, alone.Measured)
	if r, err := busiest.simulate(p, work, publishedCores, 1, 1e6); err != nil || r.Exclusive < busyFrom || p.Cores() < publishedCores {
		t.Errorf("the busiest lock that is validated, on %d cores: %+v, %v", p.Cores(), r, err)
	}
	if r, err := kernels["go-mutex"].simulate(p, 0, judgeFrom, 1, 1e6); err != nil || !hasBusyLocks(job.Outcome{Result: r}) {
		t.Errorf("a bare mutex would get a figure: %+v, %v", r, err)
	}
	fitted, shipped := trials[1].Machine, load(t, evidence.TargetChip)
	for i, figure := range []float64{fitted.Levels[0].Transfer, fitted.Hold, fitted.Share, fitted.Costs.Atomic} {
		if want := []float64{shipped.Levels[0].Transfer, shipped.Hold, shipped.Share, shipped.Costs.Atomic}[i]; math.Abs(figure/want-1) > 0.25 {
			t.Errorf("the fit is %+v, but the profile %+v", fitted, shipped)
		}
	}
}

// Rows with many threads are judged, so they must have no influence on the fit.
func TestFitIgnoresJudgedRows(t *testing.T) {
	machineOf := func(factor float64) evidence.Profile {
		s := &series{chip: "x", source: "y", kernel: "atomic-add", rows: []evidence.Case{
			{Threads: 1, Measured: 2e8, Fitted: true}, {Threads: 2, Measured: 5e7, Fitted: true}, {Threads: 8, Measured: 5e7 * factor},
		}}
		p, err := chip{s}.fit(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	if a, b := machineOf(1), machineOf(10); !reflect.DeepEqual(a, b) {
		t.Errorf("%+v\n%+v", a, b)
	}
}

// works are what the variants of formula do in an operation.
var works = map[string]evidence.Work{"ops": {Op: 1000}, "calls": {Op: 100, Call: 200}, "copies": {Op: 100, Line: 500}}

// formula is a Simulator in which everything scales perfectly, and seed n is n times as fast.
func formula(_ context.Context, jobs []job.Job) (outcomes []job.Outcome, _ error) {
	for _, j := range jobs {
		w := works[j.Variant]
		o := job.Outcome{Result: machine.Result{Units: float64(j.Cores) * float64(j.Seed), Time: w.Time(&j.Machine.Costs), Late: 1, Work: w}}
		o.Stalls = []job.Stall{{Field: "f", Transfers: 3 * o.Units, Time: o.Time * float64(j.Cores) / 2}}
		switch {
		case j.Variant == "bare":
			o = job.Outcome{Lacks: "core.Pruner"}
		case j.Variant == "wrong" && j.Cores > 1:
			o = job.Outcome{Failure: "lost a commit"}
		}
		outcomes = append(outcomes, o)
	}
	return outcomes, nil
}

func TestSweep(t *testing.T) {
	s := Settings{Machine: load(t, "xeon"), Seed: 1, Seeds: 3, Length: 1}
	s.Machine.Costs.Op, s.Machine.Band = 1, 2
	p, err := Sweep(t.Context(), formula, s, []string{"bare", "ops", "wrong"}, []Workload{{Name: "w"}}, []int{1, 4})
	if err != nil || len(p.Curves) != 1 || len(p.Skipped) != 1 || len(p.Failures) != 1 || p.Failures[0].Threads != 4 {
		t.Fatalf("%+v, %v", p, err)
	}
	want := evidence.Point{Cores: 4, Rate: 8e6, Low: 2e6, High: 24e6, Unsteady: true, Line: &evidence.HotLine{Field: "f", Transfers: 3, Waiting: 0.5}}
	if got := p.Curves[0].Last(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v with %+v", got, got.Line)
	}
}

func TestDriftWidensTheBand(t *testing.T) {
	for late, want := range map[float64]evidence.Point{1: {Low: 50, High: 200}, 0.25: {Low: 12.5, High: 200, Unsteady: true}} {
		want.Cores, want.Rate = 1, 100
		if got := point(1, 2, []job.Outcome{{Result: machine.Result{Units: 100, Time: 1e9, Late: late}}}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

// measuredOn returns a run of formula's variants on a machine. Its two-thread rows are faster
// than perfect scaling by a factor.
func measuredOn(t *testing.T, p evidence.Profile, factor float64) *measured.Run {
	r := &measured.Run{Env: evidence.Env{Allowed: "0-1", Online: "0-1", GOMAXPROCS: 2}}
	add := func(variant, workload string, threads int, rate float64) {
		slice := measured.Slice{Ops: 1000, Seconds: 1000 / rate, WorkerOps: make([]int64, threads), Contamination: measured.Contamination{CoRun: 1}}
		r.Rows = append(r.Rows, measured.Row{Variant: variant, Workload: workload, Threads: threads, Slices: []measured.Slice{slice}})
	}
	add(measured.Reference, measured.FetchAddPadded, 1, 1e9/p.Costs.Atomic)
	for _, name := range []string{measured.FetchAdd, measured.PingPong} {
		rate, err := kernels[name].rate(p, 0, 2, 7, judgeEvents)
		if err != nil {
			t.Fatal(err)
		}
		add(measured.Reference, name, 2, rate)
	}
	for _, variant := range []string{"ops", "calls", "copies"} {
		w := works[variant]
		for _, workload := range []string{"a", "b", "c", "d"} {
			add(variant, workload, 1, 1e9/w.Time(&p.Costs))
			add(variant, workload, 2, 2*factor*1e9/w.Time(&p.Costs))
		}
	}
	return r
}

func anyRow(_, workload string) (Workload, string) { return Workload{Name: workload}, "" }

func TestCalibration(t *testing.T) {
	truth := load(t, profile.Default)
	truth.Levels[0].Transfer, truth.Costs.Op, truth.Costs.Line = 60, 2*truth.Costs.Op, 3*truth.Costs.Line
	trial := func(factor float64) *evidence.Trial {
		m, err := NewMeasurement(measuredOn(t, truth, factor), anyRow)
		if err != nil {
			t.Fatal(err)
		}
		trial, err := m.Trial(t.Context(), formula, Settings{Machine: load(t, profile.Default), Seed: 1, Seeds: 1, Length: 1})
		if err != nil {
			t.Fatal(err)
		}
		return trial
	}
	right, off := trial(1), trial(3)
	if e, transfer := right.Judged().MedianError(), right.Machine.Levels[0].Transfer; e > 0.08 || math.Abs(transfer/60-1) > 0.1 || len(right.Judged()) != 12 {
		t.Errorf("the error is %.2f with %+v", e, right.Machine)
	}
	if held, failed := right.Machine.Validated.Cores, off.Machine.Validated.Cores; held != publishedCores || failed != 1 {
		t.Errorf("valid up to %d cores after a good run, and %d after a bad one", held, failed)
	}
	// The judged rows set the band and the validity, and change nothing else.
	if off.Machine.Band < 2.5 || off.Judged().MedianError() < 0.6 {
		t.Errorf("the band is %v and the error %v", off.Machine.Band, off.Judged().MedianError())
	}
	if off.Machine.Band, off.Machine.Validated = right.Machine.Band, right.Machine.Validated; !reflect.DeepEqual(off.Machine, right.Machine) {
		t.Errorf("%+v\n%+v", off.Machine, right.Machine)
	}
}

func TestFitKnowsWhetherThereIsACounter(t *testing.T) {
	for _, c := range []struct {
		arch, fallback string
		want           bool
	}{{"amd64", "", false}, {"arm64", "", true}, {"amd64", "the counters differ", true}} {
		r := measuredOn(t, load(t, profile.Default), 1)
		r.Env.Arch, r.Designs, r.Rows = c.arch, evidence.Designs{{Fallback: c.fallback}}, r.Rows[3:5]
		m, err := NewMeasurement(r, anyRow)
		if err != nil {
			t.Fatal(err)
		}
		trial, err := m.Trial(t.Context(), formula, Settings{Machine: load(t, "graviton2"), Seed: 1, Seeds: 1, Length: 1})
		if err != nil || trial.Machine.NoCounter != c.want {
			t.Errorf("%+v: %+v, %v", c, trial, err)
		}
	}
}

func TestUnusableRuns(t *testing.T) {
	for want, drop := range map[string]func(measured.Row) bool{
		"one-thread case": func(r measured.Row) bool { return r.Threads == 1 },
		"several threads": func(r measured.Row) bool { return r.Threads == 2 },
	} {
		r := measuredOn(t, load(t, profile.Default), 1)
		r.Rows = slices.DeleteFunc(r.Rows, drop)
		if _, err := NewMeasurement(r, anyRow); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestCalibrationReportsAFailure(t *testing.T) {
	r := measuredOn(t, load(t, profile.Default), 1)
	r.Rows[len(r.Rows)-1].Variant = "wrong"
	m, _ := NewMeasurement(r, anyRow)
	if _, err := m.Trial(t.Context(), formula, Settings{Machine: load(t, profile.Default), Seed: 1, Seeds: 1, Length: 1}); !errors.Is(err, ErrFailed) {
		t.Errorf("got %v", err)
	}
}

func TestDisturbedReferences(t *testing.T) {
	p := load(t, profile.Default)
	for _, clean := range []int{1, 0} {
		r := measuredOn(t, p, 1)
		row := &r.Rows[2]
		want, disturbed := row.Slices[0].Rate(), row.Slices[0]
		disturbed.Seconds, disturbed.Contamination.CoRun = 100*disturbed.Seconds, 0.01
		row.Slices = append(row.Slices[:clean], disturbed, disturbed, disturbed)
		m, err := NewMeasurement(r, anyRow)
		if err != nil {
			t.Fatal(err)
		}
		trial, err := m.Trial(t.Context(), formula, Settings{Machine: p, Seed: 1, Seeds: 1, Length: 1})
		switch {
		case err != nil:
			t.Error(err)
		case clean > 0 && trial.Cases[1].Measured != want:
			t.Errorf("%+v, want the rate %v", trial.Cases[1], want)
		case clean == 0 && (trial.Machine.Levels[0] != p.Levels[0] || !strings.Contains(fmt.Sprint(trial.Omitted), "not fitted")):
			t.Errorf("%+v, %q", trial.Machine, trial.Omitted)
		}
	}
}

func TestValidUpTo(t *testing.T) {
	good := func(threads int) evidence.Case { return evidence.Case{Threads: threads, Measured: 1, Predicted: 2} }
	bad := evidence.Case{Threads: 8, Measured: 3, Predicted: 1}
	for want, cases := range map[int]evidence.Cases{16: {good(2)}, 96: {good(96), good(2)}, 4: {good(96), bad, good(4)}, 1: {bad}} {
		if got := validUpTo(16, cases); got != want {
			t.Errorf("%+v: %d, want %d", cases, got, want)
		}
	}
}
