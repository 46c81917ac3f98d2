package experiment

import (
	"errors"
	"testing"
	"time"
)

// A costModel is a benchmark: a timed cost once, and a timed and an untimed one per iteration.
type costModel struct {
	once, each, untimed time.Duration
	bytes               float64
}

func (m costModel) sampler(spent *time.Duration) sampler {
	return func(n int) (s measurement, err error) {
		if n == byTime {
			n = max(int((30*time.Millisecond-m.once)/m.each), 1)
		}
		s.Bytes = m.bytes
		timed := m.once + time.Duration(n)*m.each
		s.Nanoseconds, s.wall = float64(timed)/float64(n), timed+time.Duration(n)*m.untimed+time.Millisecond
		*spent += s.wall
		return s, nil
	}
}

func TestCalibration(t *testing.T) {
	const us, ms = time.Microsecond, time.Millisecond
	for _, c := range []struct {
		name        string
		base, work  costModel
		least, most int // iterations
		gross       bool
		within      time.Duration
	}{
		{"equal", costModel{each: us}, costModel{each: us}, 30_000, 30_000, false, 300 * ms},
		{"7 µs to 5 ms", costModel{each: 7 * us}, costModel{each: 5 * ms}, 6, 12, true, 300 * ms},
		{"250 ns to 1 ms", costModel{each: 250}, costModel{each: ms}, 30, 60, true, 300 * ms},
		{"5 ms to 7 µs", costModel{each: 5 * ms}, costModel{each: 7 * us}, 6, 6, false, 300 * ms},
		{"longer than a slice", costModel{each: 100 * ms}, costModel{each: 100 * ms}, 1, 1, false, 1200 * ms},
		{"timed set-up", costModel{once: 50 * ms, each: 100}, costModel{once: 50 * ms, each: 100}, 1e6, 3e6, false, 3 * time.Second},
		{"StopTimer", costModel{each: 100, untimed: 50 * us}, costModel{each: 100, untimed: 50 * us}, 2000, 6000, false, 3 * time.Second},
	} {
		var b Subject
		var spent time.Duration
		err := b.calibrate([2]sampler{c.base.sampler(&spent), c.work.sampler(&spent)}, 30*ms, false)
		if err != nil || b.Iterations < c.least || b.Iterations > c.most || b.Gross != c.gross || spent > c.within {
			t.Errorf("%s: %+v in %v, %v", c.name, b, spent, err)
		}
	}
	if n, err := ramp(costModel{once: 200}.sampler(new(time.Duration)), 30*ms, mostIterations); !errors.Is(err, errNoTime) {
		t.Errorf("an empty benchmark: %d iterations, %v", n, err)
	}
}

func TestRunByTime(t *testing.T) {
	for m, want := range map[costModel]bool{
		{each: 5}:                              true,
		{each: 5000}:                           false,
		{each: 5, bytes: 8}:                    false,
		{each: 5, once: 40 * time.Millisecond}: false,
		{each: 100, untimed: time.Millisecond}: false,
	} {
		var b Subject
		run := m.sampler(new(time.Duration))
		if err := b.calibrate([2]sampler{run, run}, 30*time.Millisecond, true); err != nil || b.ByTime != want {
			t.Errorf("%+v: %+v, %v", m, b, err)
		}
	}
}

// A case on two CPUs counts only while two are free, whatever calibration saw.
func TestContentionNeedsFreeCPUs(t *testing.T) {
	for l, counts := range map[load]bool{{100, 10, 2}: true, {100, 50, 2}: false, {100, 50, 8}: true, {}: true} {
		if why := new(Experiment).disturbance(&Subject{Benchmark: Benchmark{CPUs: 2}}, footprint{load: l}); (why == "") != counts {
			t.Errorf("%+v: %q", l, why)
		}
	}
}

func TestOwnWaits(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name    string
		every   int // sample waits
		load    load
		gross   bool
		dropped int // of 200
	}{
		{"idle machine", 2, load{40 * ms, ms, 1}, false, 7},
		{"busy machine", 2, load{40 * ms, 15 * ms, 1}, false, 100},
		{"unknown load", 2, load{}, false, 100},
		{"rare short bursts", 10, load{40 * ms, 3 * ms, 1}, false, 20},
		{"gross slowdown on a busy machine", 2, load{40 * ms, 15 * ms, 1}, true, 0},
	} {
		e := &Experiment{Options: Options{Slice: 30 * ms}, candidates: map[Benchmark]*candidate{{}: {}}}
		dropped := 0
		for i := range 200 {
			used := footprint{Usage: Usage{CoRun: Unknown}, load: c.load}
			if i%c.every == 0 {
				used.RunDelay = 15 * ms
			}
			if e.disturbance(&Subject{Gross: c.gross}, used) != "" {
				dropped++
			}
		}
		if dropped != c.dropped {
			t.Errorf("%s: %d samples dropped, want %d", c.name, dropped, c.dropped)
		}
	}
	before := counters{cpus: 2}
	after := counters{cpus: 2, idle: 20 * ms, steal: 10 * ms, gate: 5 * ms}
	if steal, l := after.since(before, 50*ms, 60*ms); steal != 10*ms || l != (load{100 * ms, 15 * ms, 2}) {
		t.Errorf("steal %v, %+v", steal, l)
	}
}
