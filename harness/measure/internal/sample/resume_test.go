package sample

import (
	"context"
	"errors"
	"math"
	"reflect"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// TestResume interrupts a run in the middle of its third round, and goes on with it.
func TestResume(t *testing.T) {
	second := good()
	second.Name = "second"
	cfg := small(t, []variants.Variant{good(), second}, "txn", "retain")
	cfg.Slices, cfg.Explained = 4, true
	perRound := 0
	for _, g := range plan(&cfg) {
		perRound += len(g)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	taken := 0
	cfg.Progress = func(Progress) {
		if taken++; taken == 2*perRound+4 {
			cancel()
		}
	}
	rec := newRecorder(t, t.TempDir(), cfg)
	if _, err := Measure(ctx, cfg, rec); !errors.Is(err, context.Canceled) {
		t.Fatalf("it was not interrupted: %v", err)
	}
	before := rec.Run()

	rec, err := result.Resume(rec.BenchPath())
	if err != nil {
		t.Fatal(err)
	}
	taken, cfg.Progress = 0, func(Progress) { taken++ }
	if _, err := Measure(t.Context(), cfg, rec); err != nil {
		t.Fatal(err)
	}
	if err := rec.Finish(time.Now()); err != nil {
		t.Fatal(err)
	}
	r, err := result.Load(rec.JSONPath())
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Rows) != len(before.Rows) || r.Partial {
		t.Errorf("%d rows, %d before; partial %v", len(r.Rows), len(before.Rows), r.Partial)
	}
	sampled := 0
	for i, row := range r.Rows {
		old := before.Rows[i]
		kept := 0
		for kept < len(old.Slices) && reflect.DeepEqual(old.Slices[kept], row.Slices[kept]) {
			kept++
		}
		// Of the group in which it was interrupted the last slices are gone.
		if row.Name() != old.Name() || len(row.Slices) != 4 || kept < 2 {
			t.Errorf("%s: %d slices, the first %d of which are those of %s before", row.Name(), len(row.Slices), kept, old.Name())
		}
		if row.Variant != measured.Reference {
			sampled++
			if row.Sampled == nil || len(row.Latencies) == 0 || len(row.Metrics) != len(old.Metrics) || math.IsNaN(row.AllocsPerOp) {
				t.Errorf("%s: %+v", row.Name(), row)
			}
		}
	}
	if most := 2*perRound + sampled; taken > most {
		t.Errorf("%d slices were measured to go on, want at most %d", taken, most)
	}
	// Of all rounds done, and nothing but the latencies to measure, figures stay.
	again := &measured.Run{Rows: r.Rows}
	groups := plan(&cfg)
	adopt(groups, again.Rows)
	for _, g := range groups {
		for _, c := range g {
			row := c.finished(cfg.Clock)
			if c.rounds != 4 || row.AllocsPerOp != c.before.AllocsPerOp || !reflect.DeepEqual(row.Metrics, c.before.Metrics) || !reflect.DeepEqual(row.Latencies, c.before.Latencies) {
				t.Errorf("%s changed by nothing: %+v, was %+v", row.Name(), row, *c.before)
			}
		}
	}
}

// TestAdopt: slices of a group stay pairs.
func TestAdopt(t *testing.T) {
	second, third := good(), good()
	second.Name, third.Name = "second", "third"
	cfg := small(t, []variants.Variant{good(), second, third}, "txn", "retain", "mixed")
	cfg.Threads = []int{1}
	groups := plan(&cfg)
	rowsOf := func(g group, n ...int) (rows []measured.Row) {
		for i, c := range g {
			row := c.row
			for range n[i] {
				row.Slices = append(row.Slices, measured.Slice{Ops: 1, Seconds: 1, WorkerOps: []int64{1}})
			}
			rows = append(rows, row)
		}
		return rows
	}
	rows := rowsOf(groups[1], 4, 3, 4)                 // the last round was not finished
	rows = append(rows, rowsOf(groups[2], 4, 0, 4)...) // one does not run this
	rows = append(rows, rowsOf(groups[3], 1, 1, 0)...) // the first round was not finished
	adopt(groups, rows)
	for i, want := range [][]int{{0, 0, 0}, {3, 3, 3}, {4, 0, 4}, {0, 0, 0}} {
		for k, c := range groups[i][:3] {
			if c.rounds != want[k] || len(c.row.Slices) != want[k] {
				t.Errorf("%s goes on after %d rounds with %d slices, want %d", c.row.Name(), c.rounds, len(c.row.Slices), want[k])
			}
		}
	}
}

func TestBlend(t *testing.T) {
	c := &cell{before: &measured.Row{
		AllocsPerOp: 1, Metrics: []measured.Metric{{Name: "a", Value: 1}, {Name: "old", Value: 7}},
		Counters: []measured.Counter{{Name: "x", Value: 4}, {Name: "gone", Value: 8}},
	}, rounds: 3}
	c.row.Slices = make([]measured.Slice, 4)
	row := measured.Row{
		AllocsPerOp: 5, Metrics: []measured.Metric{{Name: "a", Value: 5}},
		Counters: []measured.Counter{{Name: "x", Value: 0.4}, {Name: "new", Value: 8}},
	}
	c.blend(&row)
	want := measured.Row{
		AllocsPerOp: 2, Metrics: []measured.Metric{{Name: "a", Value: 2}, {Name: "old", Value: 7}},
		Counters: []measured.Counter{{Name: "x", Value: 3.1}, {Name: "new", Value: 2}, {Name: "gone", Value: 6}},
	}
	if !reflect.DeepEqual(row, want) {
		t.Errorf("%+v, want %+v: three quarters are from before", row, want)
	}
}

func TestResumeKeepsAFailure(t *testing.T) {
	cfg := small(t, []variants.Variant{good(), {Name: "flaky", New: func() core.Manager { return hasty{rwmutex.New()} }}}, "txn")
	cfg.Threads, cfg.Untimed = []int{1}, true
	rec := newRecorder(t, t.TempDir(), cfg)
	for range 2 {
		_, err := Measure(t.Context(), cfg, rec)
		if !errors.Is(err, exit.ErrBroken) {
			t.Errorf("got %v, want exit.ErrBroken", err)
		}
		if rec, err = result.Resume(rec.JSONPath()); err != nil {
			t.Fatal(err)
		}
		cfg.Variants[1].New = good().New
	}
	r := rec.Run()
	if len(r.Failures) != 1 || rowOf(r, "txn", "flaky", 1) != nil || len(rowOf(r, "txn", "rwmutex", 1).Slices) != cfg.Slices {
		t.Errorf("failures %+v, rows %+v", r.Failures, r.Measured())
	}
}
