package measured

import (
	"slices"
	"strconv"
)

// A Latency is the distribution of the time that one kind of manager call took,
// from a sample of the calls.
type Latency struct {
	Op        string     `json:"op"`        // such as "commit"
	Count     int64      `json:"count"`     // number of sampled calls
	Quantiles []Quantile `json:"quantiles"` // in ascending order
	Max       float64    `json:"max_ns"`    // the longest sampled call, in nanoseconds
}

// A Quantile is the latency that a fraction Q of the calls did not exceed.
type Quantile struct {
	Q           float64 `json:"q"`
	Nanoseconds float64 `json:"ns"`
}

// At returns the latency in nanoseconds at quantile q. q must be one of the quantiles that
// were kept. If there were enough calls, these include 0.5, 0.9, 0.99 and 0.999.
func (l Latency) At(q float64) (ns float64, ok bool) {
	for _, have := range l.Quantiles {
		if have.Q == q {
			return have.Nanoseconds, true
		}
	}
	return 0, false
}

// A Response is the distribution of the response times of requests, each of which is
// a batch of ops.
//
// In a closed loop, a worker starts a request when its previous one ends, and the response time counts
// from that start. A stalled worker issues no requests, so a stall counts once. At a fixed rate,
// requests are scheduled whether or not a worker is free, and the response time counts from the
// scheduled start. A stall then counts for every request that it delayed.
type Response struct {
	Rate     float64 `json:"rate"`     // target rate in ops per second, over all workers; 0 means a closed loop
	Requests int64   `json:"requests"` // number of requests served
	// Unserved counts the requests that were scheduled but never served because the rate was too high.
	// Latency includes these requests, with the time that they had waited.
	Unserved int64   `json:"unserved,omitempty"`
	Latency  Latency `json:"latency"`
	Slices   []Slice `json:"slices"`            // the samples from which Latency was computed; every request in them was timed
	Dropped  int     `json:"dropped,omitempty"` // number of samples dropped because of external load

	// Samples has p50 and p99 of each sample, including the dropped ones, if an interval was asked for.
	Samples []Latency `json:"samples,omitempty"`
}

// Loop describes how requests were issued: "closed loop", or a rate such as "100000/s".
func (r Response) Loop() string {
	switch {
	case r.Rate == 0:
		return "closed loop"
	case r.Rate >= 1e6:
		return strconv.FormatFloat(r.Rate/1e6, 'g', 4, 64) + " million/s"
	}
	return strconv.FormatFloat(r.Rate, 'g', -1, 64) + "/s"
}

// Ops returns the mean number of ops per request.
func (r Response) Ops() float64 {
	ops := int64(0)
	for _, s := range r.Slices {
		ops += s.Ops
	}
	return float64(ops) / float64(max(r.Requests, 1))
}

// Saturated reports whether the variant could not sustain the rate. Response times then grow with the
// length of the run, and show only the overload.
func (r Response) Saturated() bool {
	// After a short window, workers can clear the backlog and leave nothing unserved.
	keptUp := func(s Slice) bool { return s.Rate() >= 0.9*r.Rate }
	return r.Unserved > 0 || len(r.Slices) > 0 && !slices.ContainsFunc(r.Slices, keptUp)
}

// Doubtful reports whether the response times are unreliable: all samples were affected by external
// load, or their workers may never have run at the same time.
func (r Response) Doubtful() bool {
	for _, s := range r.Slices {
		if s.Contaminated() != "" || s.Apart() {
			return true
		}
	}
	return false
}
