package sample

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/internal/measured"
	"xidlab/variants"
)

func TestDistortedBy(t *testing.T) {
	for _, c := range []struct {
		unpinned []float64 // all must be asked for; the pinned rate is 1
		want     float64
	}{
		{[]float64{1, 1}, 0},
		{[]float64{7, 7, 7, 7, 7, 7}, 7},
		{[]float64{7, 1, 7, 7, 7, 7, 7}, 7},
		{[]float64{7, 7, 1, 7, 7, 7, 1}, 0},
		{[]float64{7, 0}, 0},
	} {
		asked := 0
		got, err := distortedBy(func(pinned bool) (float64, error) {
			if pinned {
				return 1, nil
			}
			asked++
			return c.unpinned[asked-1], nil
		})
		if got != c.want || err != nil || asked != len(c.unpinned) {
			t.Errorf("%v: %v, %v after %d pairs", c.unpinned, got, err, asked)
		}
	}
}

// afterFirstRound returns a measurement whose workers have slept most of the time.
func afterFirstRound(t *testing.T, cfg *Config) *measurement {
	m := &measurement{cfg: cfg, rec: newRecorder(t, t.TempDir(), *cfg), groups: plan(cfg), gc: GCOff}
	m.schedule = newSchedule(cfg, m.groups, time.Time{})
	for _, task := range m.schedule.tasks {
		task.taken = 1
		for _, c := range task.group {
			sleepy := measured.Contamination{Voluntary: 50_000}
			c.row.Slices, c.units = []measured.Slice{{Ops: 1, Seconds: 1, WorkerOps: []int64{1}, Contamination: sleepy}}, 1
		}
	}
	return m
}

func TestWaitingVariantIsRankedUnpinned(t *testing.T) {
	waits := good()
	waits.Name = "waits"
	for _, c := range []struct {
		ratio            float64
		mayUnpin, unpins bool
		want             string
	}{
		{7, true, true, "ranked unpinned, because pinning slows waits (7"},
		{7, false, false, "Pinning slows waits (7"},
		{2, true, false, "Pinning slows waits (2"},
		{1, true, false, ""},
	} {
		cfg := small(t, []variants.Variant{good(), waits}, "txn")
		cfg.Modes, cfg.CPUs, cfg.Threads, cfg.Slices = []Mode{{Pinned: true, GC: GCOff}}, []int{0}, []int{1}, 1
		cfg.Loads, cfg.MayUnpin, cfg.Untimed = loads(t, "txn", "session-txn"), c.mayUnpin, true
		resumed := cfg
		m := afterFirstRound(t, &cfg)
		err := m.checkPinning(t.Context(), func(_ context.Context, of *cell, pinned bool) (float64, error) {
			if pinned && of.row.Variant == "waits" {
				return 1, nil
			}
			return c.ratio, nil
		})
		if err != nil || m.all(t.Context()) != nil || m.save() != nil { // only the unpinned cases lack a sample
			t.Fatal(err, m.rec.Run().Failures)
		}
		r := m.rec.Run()
		if text := strings.Join(r.Caveats, " "); !strings.Contains(text, c.want) {
			t.Errorf("caveats: %s", text)
		}
		if err := m.checkPinning(t.Context(), nil); err != nil || !r.Facts.PinningChecked { // no new trial
			t.Errorf("%+v, %v", r.Facts, err)
		}
		pinned := slices.DeleteFunc(r.Measured(), func(row *measured.Row) bool { return !row.Pinned })
		if rows := r.Headline(); len(rows) != 4 || rows[0].Pinned == c.unpins || len(pinned) != 4 {
			t.Fatalf("%d pinned rows, and the headline %v", len(pinned), rows)
		}
		for _, row := range r.Rows { // as if it was interrupted before the first unpinned sample
			if row.Pinned {
				continue
			}
			row.Slices = nil
			if err := m.rec.Put(row); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := Measure(t.Context(), resumed, m.rec); err != nil || m.rec.Run().Headline()[0].Pinned == c.unpins {
			t.Errorf("a resumed run has changed its headline mode: %v", err)
		}
	}
}

func TestTrialLeavesNoSample(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	m := afterFirstRound(t, &cfg)
	c := m.groups[len(m.groups)-1][0]
	if rate, err := m.trial(t.Context(), c, false); rate <= 0 || err != nil || len(c.row.Slices) != 1 {
		t.Errorf("rate %v, %v, %d samples", rate, err, len(c.row.Slices))
	}
}

func TestPinningAdviceKeepsTheGC(t *testing.T) {
	for gc, want := range map[GC]string{GCOff: "-pinned=false.", GCBallast: "-pinned=false -gc=ballast."} {
		cfg := small(t, []variants.Variant{good()}, "txn")
		cfg.Modes, cfg.CPUs, cfg.Threads = []Mode{{Pinned: true, GC: gc}}, []int{0}, []int{1}
		m := afterFirstRound(t, &cfg)
		m.gc = gc
		err := m.checkPinning(t.Context(), func(_ context.Context, _ *cell, pinned bool) (float64, error) {
			return map[bool]float64{true: 1, false: 2}[pinned], nil
		})
		if caveats := m.rec.Run().Caveats; err != nil || len(caveats) != 1 || !strings.HasSuffix(caveats[0], want) {
			t.Errorf("gc %s: %q, %v", gc, caveats, err)
		}
	}
}
