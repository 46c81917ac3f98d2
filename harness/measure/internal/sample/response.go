package sample

import (
	"runtime"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stats"
)

// responseRounds is how many slices of each rate there are.
const responseRounds = 5

// grace is how long a worker goes on after its window, at least, to serve what was due
// in it: a machine that others use too may stop it for so long.
const grace = 100 * time.Millisecond

// closed is the rate of a closed loop: each worker begins a request when its last
// one has ended.
const closed = 0

// A request is a step of the load, which is a batch of units; where a step has none,
// steps until there is one.
//
// serve measures the response times of requests, from rampEnd to windowEnd. At a
// rate, a request is due when as many units as were done before it should have been
// done, whether or not the worker is free then, and its response time counts from
// there: who stands still makes all wait that are due meanwhile, and each of them
// counts (no coordinated omission; Tene, How NOT to Measure Latency, 2013). The
// workers are due by turns, evenly. A worker that has nothing to do looks at the
// clock, as waking it would take longer than most requests.
//
// Beyond what the manager can do, requests are late the more the longer it lasts. A
// worker gives up some time after the end of the window; what is due until windowEnd
// and not served by then counts with the time that it has waited so far.
func (w *worker) serve() {
	r := w.run
	defer r.caught(w)
	now := r.clock.Now()
	for now < r.rampEnd && !r.stop.Load() {
		w.total += int64(w.w.Step(nil))
		now = r.clock.Now()
	}
	w.start, w.end = r.rampEnd, r.rampEnd
	second := 1e9 / r.clock.Nanoseconds(1) // in ticks
	interval := 0.0                        // in ticks, between the units of this worker
	if r.rate != closed {
		interval = float64(r.threads) / r.rate * second
	}
	overhead, limit := r.clock.Overhead(), r.windowEnd+max(r.windowEnd-r.rampEnd, int64(second*grace.Seconds()))
	due := float64(r.rampEnd) + interval*float64(w.index)/float64(r.threads)
	units := int64(1) // of the last request
	for !r.stop.Load() {
		if r.rate == closed {
			due = float64(now)
		}
		if due >= float64(r.windowEnd) {
			break
		}
		for now < int64(due) && !r.stop.Load() {
			if r.crowded() {
				runtime.Gosched()
			}
			now = r.clock.Now()
		}
		if now >= limit {
			for ; due < float64(r.windowEnd); due += interval * float64(units) {
				w.responded(now - int64(due))
				w.unserved++
			}
			break
		}
		for units = 0; units == 0 && !r.stop.Load(); {
			units = int64(w.w.Step(nil))
		}
		now = r.clock.Now()
		w.responded(now - int64(due) - overhead)
		w.requests++
		w.units += units
		due += interval * float64(units)
	}
	w.end = max(now, r.windowEnd)
	w.total += w.units
	r.finished.Add(1)
	if r.rate == closed && !r.crowded() {
		r.linger(w)
	}
}

// responded notes a response time in ticks.
func (w *worker) responded(ticks int64) {
	_ = w.responses.RecordValue(min(max(ticks, 1), longest)) // in range by the clamp
}

// longest is the largest response time, in ticks, that is told from others.
const longest = 1 << 42

func newResponses() *hdrhistogram.Histogram { return hdrhistogram.New(1, longest, 3) }

// A responding is the response times of a row at a rate, in the making: what came of
// each slice.
type responding struct {
	rate   float64
	slices []*sliceResult

	typical bool // each quantile is the median of the samples, so that one stall of the machine does not decide it
	precise bool // see Config.ResponseSamples
}

// respond takes a slice into the row.
func (c *cell) respond(rate float64, out *sliceResult) (kept *sliceResult) {
	for _, h := range out.responses[1:] {
		out.responses[0].Merge(h)
	}
	kept = &sliceResult{slice: out.slice, responses: slices.Clone(out.responses[:1]), requests: out.requests, unserved: out.unserved}
	for _, r := range c.responding {
		if r.rate == rate {
			r.slices = append(r.slices, kept)
			return kept
		}
	}
	c.responding = append(c.responding, &responding{rate, []*sliceResult{kept}, c.typical, c.precise})
	return kept
}

// finished merges the slices that nobody disturbed, or, if there are none, all. It
// does not look at the times.
func (r *responding) finished(clock pin.Clock) measured.Response {
	var merged []*hdrhistogram.Histogram
	merge := func(wanted func(measured.Slice) bool) (out measured.Response, hist *hdrhistogram.Histogram) {
		hist = newResponses()
		out.Rate = r.rate
		for _, s := range r.slices {
			if !wanted(s.slice) {
				out.Dropped++
				continue
			}
			out.Slices = append(out.Slices, s.slice)
			out.Requests += s.requests
			out.Unserved += s.unserved
			hist.Merge(s.responses[0])
			merged = append(merged, s.responses[0])
		}
		return out, hist
	}
	out, hist := merge(func(s measured.Slice) bool { return s.Contaminated() == "" && !s.Apart() })
	if len(out.Slices) == 0 {
		out, hist = merge(func(measured.Slice) bool { return true })
	}
	out.Latency = NewLatency("request", hist, clock.Nanoseconds)
	for i := 0; r.typical && i < len(out.Latency.Quantiles); i++ {
		q := &out.Latency.Quantiles[i]
		var times []float64
		for _, h := range merged {
			times = append(times, clock.Nanoseconds(h.ValueAtQuantile(100*q.Q)))
		}
		q.Nanoseconds = stats.Summarize(times).Median
	}
	for i := 0; r.precise && i < len(r.slices); i++ {
		h := r.slices[i].responses[0]
		l := measured.Latency{Op: out.Latency.Op, Count: h.TotalCount(), Max: clock.Nanoseconds(h.Max())}
		for _, q := range []float64{0.5, 0.99} {
			ns := clock.Nanoseconds(h.ValueAtQuantile(100 * q))
			l.Quantiles = append(l.Quantiles, measured.Quantile{Q: q, Nanoseconds: ns})
		}
		out.Samples = append(out.Samples, l)
	}
	return out
}
