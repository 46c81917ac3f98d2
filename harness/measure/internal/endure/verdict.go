package endure

import (
	"slices"
	"time"

	"xidlab/core"
	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/measured"
)

const (
	// Less growth than leakBytes is noise.
	leakBytes = 1 << 20
	// A linear leak ends at four times its median over the first half, while a cache that
	// filled early ends at that median.
	leakFactor  = 1.5
	levelFactor = 1.25

	// A run is too short if a leak of so many bytes in each transaction would count as noise.
	leastLeak = 8
)

// noise returns the growth that is no leak. The Go runtime keeps its records of threads and of
// blocked goroutines after a run, and on a big machine those alone exceed leakBytes.
func (r *run) noise() int64 { return max(leakBytes, 512*int64(r.Goroutines)) }

// StallLimit returns how long the horizon may stall. A preempted transaction rightly holds it
// until every other goroutine has had a time slice of up to 20 ms, and so does a guard taken
// just before that transaction's commit. The limit is five such rounds, and at least a second
// for managers that compute their horizon periodically.
func StallLimit(goroutines, cpus int) time.Duration {
	return max(time.Second, 5*20*time.Millisecond*time.Duration(goroutines)/time.Duration(cpus))
}

// summarize fills in the latencies and the time series. An interval without a reading joins the
// next one.
func (r *run) summarize(e *measured.Endurance, elapsed time.Duration) {
	all, part, began := newHDR(), newHDR(), time.Duration(0)
	for i, p := range r.monitor.peaks {
		h := r.latencies[i].hdr()
		all.Merge(h)
		part.Merge(h)
		end := min(r.Length*time.Duration(i+1)/intervals, elapsed)
		if i == intervals-1 {
			end = elapsed
		}
		if !p.read || end <= began {
			continue
		}
		e.Intervals = append(e.Intervals, measured.Interval{
			End: end.Seconds(), Rate: float64(part.TotalCount()) / (end - began).Seconds(), Heap: p.heap, LagTransactions: p.lag,
			P999: r.Clock.Nanoseconds(part.ValueAtQuantile(99.9)), Max: r.Clock.Nanoseconds(part.Max()),
		})
		part.Reset()
		began = end
	}
	e.Latency = sample.NewLatency("transaction", all, r.Clock.Nanoseconds)
}

// judge sets the verdicts. finalHeap was read when the workers stopped, and the resting heap after
// further transactions.
//
// A rising heap alone is no growth, because a correct manager keeps what preempted transactions
// need. The manager grows if it reaches the cap, if it is halfway there and still rising, or if it
// rose and does not free the memory at rest. A level heap swings widely, so a rise must show in most of
// the second half. One that shows only at the end leaves the run undecided.
//
// If the process has lost a share of its CPU time, a preempted transaction waits correspondingly longer.
// A finding that this or a lowered cap may explain leaves the run undecided.
func (r *run) judge(e *measured.Endurance, finalHeap, further int64) {
	m, limit := &r.monitor, time.Duration(float64(r.StallLimit)/(1-r.lost))
	if r.noVacuum {
		m.longest, m.behind, m.early = 0, 0, core.None
	}
	e.PeakHeap = max(r.initialHeap, finalHeap, e.RestingHeap)
	firstHalf, secondHalf := []float64{0}, []float64{0}
	for i, p := range m.peaks {
		e.PeakHeap = max(e.PeakHeap, p.heap)
		if p.read && i < intervals/2 {
			firstHalf = append(firstHalf, float64(p.heap-r.initialHeap))
		} else if p.read {
			secondHalf = append(secondHalf, float64(p.heap-r.initialHeap))
		}
	}
	slices.Sort(firstHalf)
	slices.Sort(secondHalf)
	peak, final, kept := e.PeakHeap-r.initialHeap, finalHeap-r.initialHeap, e.RestingHeap-r.initialHeap
	median := firstHalf[len(firstHalf)/2]
	endsHigh := r.Length > r.StallLimit && final > r.Cap/2 && float64(final) > leakFactor*slices.Max(firstHalf)
	rising := endsHigh && secondHalf[len(secondHalf)/2] > leakFactor*median
	switch e.Capped = peak > r.Cap; {
	case kept > r.noise() && float64(kept) > leakFactor*median:
		e.Grows, e.BytesPerTxn = true, float64(kept)/float64(e.Transactions+further)
	case !r.CapLowered && (e.Capped || rising && r.Length > limit):
		e.Grows, e.BytesPerTxn = true, float64(peak)/float64(max(e.Transactions, 1))
	}
	e.LongestStall, e.Stalls = m.longest.Seconds(), max(m.longest, m.behind) >= limit
	e.Limited = !e.Stalls && max(m.longest, m.behind) >= r.StallLimit || !e.Grows && (e.Capped || rising)
	// A stall over half of the run might have reached the limit in a longer one.
	e.Short = r.Length <= r.StallLimit || m.longest > r.Length/2 || m.horizon < m.early || e.Transactions < r.noise()/leastLeak
	e.Short = e.Short || e.Limited || endsHigh && !e.Grows
	// Memory that stays at rest is a cache only if the heap was level at about that size. Otherwise
	// the heap under load may hide a slow leak.
	if !e.Grows && kept > r.noise() && (median > leakFactor*float64(kept) || float64(final) > levelFactor*median) {
		e.Short = true
	}
}

// DefaultCap grows with the goroutines, because a manager may keep a record of every transaction
// since the oldest preempted one began.
func DefaultCap(goroutines int) int64 { return int64(max(goroutines, 64)) * CapPerGoroutine }

// CapPerGoroutine is in bytes.
const CapPerGoroutine = 2 << 20
