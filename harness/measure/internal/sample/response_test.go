package sample

import (
	"math"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/harness/internal/workload"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// stalling takes 100 ticks a step of two units, and once 100000.
type stalling struct {
	clock  *tickClock
	steps  int
	stalls bool
}

func (w *stalling) Step(*workload.Sampler) int {
	w.steps++
	w.clock.now.Add(99) // and one for the look at its end
	if w.stalls && w.steps == 200 {
		w.clock.now.Add(100_000)
	}
	return 2
}

// served has one worker serve a window of a million ticks at a rate, in units per
// second.
func served(rate float64, stalls bool) (*worker, *stalling) {
	clock := &tickClock{perRead: 1}
	step := &stalling{clock: clock, stalls: stalls}
	r := &sliceRun{threads: 1, respond: true, rate: rate, clock: clock, rampEnd: 1000, windowEnd: 1_001_000}
	w := &worker{run: r, w: step, responses: newResponses()}
	w.serve()
	return w, step
}

func share(w *worker, of int64) float64 {
	more := int64(0)
	for _, bar := range w.responses.Distribution() {
		if bar.From >= of {
			more += bar.Count
		}
	}
	return float64(more) / float64(w.responses.TotalCount())
}

// TestResponseTimes is about one stall of a tenth of the window. In a closed loop it
// is one request in thousands. At a rate, a tenth of the requests are due while it
// lasts: each waits for the rest of it. (A worker that counts from when it begins
// fails here.)
func TestResponseTimes(t *testing.T) {
	at, _ := served(1e3, true) // a request of 2 units is due every 2000 ticks
	if n := at.responses.TotalCount(); n != 500 || at.requests != n || at.units != 2*n || at.unserved != 0 {
		t.Errorf("%d response times, %d requests of %d units, %d unserved; want 500, each once", n, at.requests, at.units, at.unserved)
	}
	if got := share(at, 1000); math.Abs(got-0.1) > 0.01 {
		t.Errorf("at a rate %v of the requests waited for the stall, want a tenth", got)
	}
	if got := share(at, 50_000); math.Abs(got-0.05) > 0.005 {
		t.Errorf("at a rate %v of the requests waited for half of the stall, want a twentieth", got)
	}
	if p50 := at.responses.ValueAtQuantile(50); p50 < 98 || p50 > 101 {
		t.Errorf("the median is %d, want the 100 ticks of a request", p50)
	}
	loop, _ := served(closed, true)
	if got := share(loop, 1000); got > 0.001 || got == 0 {
		t.Errorf("in a closed loop %v of the requests met the stall, want one in thousands", got)
	}
	if n := loop.requests; n < 8000 {
		t.Errorf("%d requests in a closed loop: it waits", n)
	}
}

// TestSaturated: nothing that is due in the window is left out, though the worker
// does half of it.
func TestSaturated(t *testing.T) {
	w, step := served(4e4, false) // a request of 2 units is due every 50 ticks, and takes 100
	if n := w.responses.TotalCount(); n < 19_990 || n > 20_010 {
		t.Errorf("%d response times, want those of all 20000 that were due", n)
	}
	if w.unserved == 0 && w.end < 1_990_000 {
		t.Errorf("all served by %d, in %d steps", w.end, step.steps)
	}
	w, _ = served(16e4, false) // every 12.5 ticks
	if got := float64(w.unserved) / float64(w.responses.TotalCount()); math.Abs(got-0.75) > 0.01 || w.responses.TotalCount() < 79_000 {
		t.Errorf("%v of %d requests were never served, want three quarters of 80000", got, w.responses.TotalCount())
	}
	if most := w.responses.Max(); most < 1_700_000 || most > 2_000_000 {
		t.Errorf("the longest has waited for %d, want nearly two windows", most)
	}
}

// TestDisturbedResponses: the response times are of the slices that nobody disturbed, and
// of all if there is none.
func TestDisturbedResponses(t *testing.T) {
	slice := func(ticks int64, moved bool) *sliceResult {
		out := &sliceResult{responses: []*hdrhistogram.Histogram{newResponses()}, requests: 1}
		out.slice.Contamination = measured.Contamination{CoRun: 1, Moved: moved}
		if err := out.responses[0].RecordValue(ticks); err != nil {
			t.Fatal(err)
		}
		return out
	}
	clean, spoilt := slice(10, false), slice(1000, true)
	for _, c := range []struct {
		slices            []*sliceResult
		requests, dropped int
	}{{[]*sliceResult{clean, spoilt, clean}, 2, 1}, {[]*sliceResult{spoilt, spoilt}, 2, 0}} {
		r := responding{slices: c.slices}
		if got := r.finished(new(tickClock)); got.Requests != int64(c.requests) || got.Dropped != c.dropped || len(got.Slices) != c.requests {
			t.Errorf("%+v; want %d requests, %d slices dropped", got, c.requests, c.dropped)
		}
	}
}

// TestServeStops: a worker that has nothing to do comes back.
func TestServeStops(t *testing.T) {
	clock := &tickClock{perRead: 1}
	r := &sliceRun{threads: 1, respond: true, rate: 1, clock: clock, windowEnd: math.MaxInt64 / 4}
	w := &worker{run: r, w: &stalling{clock: clock}, responses: newResponses()}
	r.stop.Store(true)
	w.serve()
	if w.units != 0 {
		t.Errorf("%d units after the stop", w.units)
	}
	r.stop.Store(false)
	w.w = panicking{}
	w.serve()
	if w.panicked == nil || !r.stop.Load() {
		t.Error("a panic is not noticed")
	}
}

type panicking struct{}

func (panicking) Step(*workload.Sampler) int { panic("no") }

// TestMeasureResponses measures with real threads.
func TestMeasureResponses(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn", "retain")
	setProcs(t, 2)
	cfg.Rates = []float64{200_000}
	r := mustMeasure(t, cfg)
	rows := 0
	for _, row := range r.Rows {
		if row.Variant == measured.Reference {
			if row.Responses != nil {
				t.Errorf("%s has response times", row.Name())
			}
			continue
		}
		rows++
		if len(row.Responses) != 2 || row.Responses[0].Rate != 0 || row.Responses[1].Rate != 200_000 {
			t.Errorf("%s: %+v, want a closed loop and a rate", row.Name(), row.Responses)
			continue
		}
		for _, response := range row.Responses {
			if response.Requests == 0 || response.Latency.Count != response.Requests+response.Unserved || len(response.Slices)+response.Dropped != responseRounds || response.Ops() < 1 {
				t.Errorf("%s: %+v", row.Name(), response)
			}
		}
	}
	if rows == 0 {
		t.Error("no rows")
	}
}

func TestTypicalResponseIgnoresOneStall(t *testing.T) {
	for typical, want := range map[bool]float64{false: 1000e3, true: 20e3} {
		r := responding{rate: 1, typical: typical}
		for _, ticks := range []int64{10, 1000, 20} {
			out := new(sliceResult)
			out.responses = append(out.responses, newResponses())
			if err := out.responses[0].RecordValues(ticks, 1000); err != nil {
				t.Fatal(err)
			}
			r.slices = append(r.slices, out)
		}
		if got, _ := r.finished(new(tickClock)).Latency.At(0.99); got != want {
			t.Errorf("typical %v: p99 is %v, want %v", typical, got, want)
		}
	}
}
