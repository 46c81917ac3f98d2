package sample

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

// newContamination summarizes the external load during a sample with the given wall time and thread
// count. For pinned workers, usages holds each worker's change in [pin.ThreadUsage] over the sample,
// and process the change in [pin.ProcessUsage]. Unpinned workers have no threads of their own, so
// usages then holds only the usage of the process.
func newContamination(wall time.Duration, threads int, usages []pin.Usage, process pin.Usage, machine pin.Disturbance) measured.Contamination {
	c := measured.Contamination{Steal: machine.Steal, Pressure: machine.Pressure, CoRun: pin.Unknown}
	if len(usages) == 0 {
		c.RunDelay, c.Voluntary, c.Involuntary, c.Faults = pin.Unknown, pin.Unknown, pin.Unknown, pin.Unknown
		return c
	}
	workers := time.Duration(0)
	for _, u := range usages {
		workers = plus(workers, u.CPU)
	}
	if process.CPU != pin.Unknown && workers != pin.Unknown {
		c.Own = max(process.CPU-workers, 0)
	}
	each := wall * time.Duration(threads) / time.Duration(len(usages))
	for _, u := range usages {
		c.RunDelay = plus(c.RunDelay, u.RunDelay)
		c.Voluntary = plus(c.Voluntary, u.Voluntary)
		c.Involuntary = plus(c.Involuntary, u.Involuntary)
		c.Faults = plus(c.Faults, u.Faults)
		if share := u.Share(each); share != pin.Unknown && (c.CoRun == pin.Unknown || share < c.CoRun) {
			c.CoRun = share
		}
	}
	return c
}

func plus[T ~int64](a, b T) T {
	if a == pin.Unknown || b == pin.Unknown {
		return pin.Unknown
	}
	return a + b
}

// ladder are the quantiles that are kept, for a plot by the number of nines.
var ladder = []float64{0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.98, 0.99, 0.995, 0.998, 0.999, 0.9995, 0.9999, 0.99999, 0.999999}

// NewLatency summarises the merged histograms of all workers. It keeps a quantile only if at least
// ten sampled calls exceed it; a higher quantile would say no more than the maximum does. The
// argument nanoseconds converts the histogram's values to nanoseconds.
func NewLatency(op string, h *hdrhistogram.Histogram, nanoseconds func(ticks int64) float64) measured.Latency {
	l := measured.Latency{Op: op, Count: h.TotalCount()}
	if l.Count == 0 {
		return l
	}
	l.Max = nanoseconds(h.Max())
	for _, q := range ladder {
		if q > 0.5 && float64(l.Count)*(1-q) < 10 {
			break
		}
		l.Quantiles = append(l.Quantiles, measured.Quantile{Q: q, Nanoseconds: nanoseconds(h.ValueAtQuantile(q * 100))})
	}
	return l
}
