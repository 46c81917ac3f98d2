package sample

import (
	"math"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

func TestNewContamination(t *testing.T) {
	workers := []pin.Usage{
		{CPU: 90, RunDelay: 10, Voluntary: 1, Involuntary: 2, Faults: 5},
		{CPU: 50, RunDelay: 50, Voluntary: 3, Involuntary: 4, Faults: 6},
	}
	got := newContamination(100, 2, workers, pin.Usage{CPU: 165}, pin.Disturbance{Steal: 5, Pressure: pin.Unknown})
	want := measured.Contamination{RunDelay: 60, Own: 25, Voluntary: 4, Involuntary: 6, Faults: 11, Steal: 5, Pressure: pin.Unknown, CoRun: 0.5}
	if got != want {
		t.Errorf("pinned: %+v, want %+v", got, want)
	}
	process := []pin.Usage{{CPU: 150, RunDelay: pin.Unknown, Voluntary: 1, Involuntary: 2}}
	if got := newContamination(100, 2, process, process[0], pin.Disturbance{}); got.Own != 0 || got.CoRun != 0.75 || got.RunDelay != pin.Unknown {
		t.Errorf("unpinned: %+v, want 150 of 200 ns", got)
	}
	if got := newContamination(100, 2, nil, pin.Usage{CPU: pin.Unknown}, pin.Disturbance{}); got.CoRun != pin.Unknown || got.Voluntary != pin.Unknown {
		t.Errorf("no usage: %+v", got)
	}
}

func TestNewLatency(t *testing.T) {
	h := hdrhistogram.New(1, 1<<40, 3)
	for i := range int64(2000) {
		if err := h.RecordValue(i + 1); err != nil {
			t.Fatal(err)
		}
	}
	l := NewLatency("commit", h, func(ticks int64) float64 { return float64(ticks) / 2 })
	if l.Op != "commit" || l.Count != 2000 || math.Abs(l.Max-1000) > 1 {
		t.Errorf("%+v", l)
	}
	for q, want := range map[float64]float64{0.5: 500, 0.9: 900, 0.99: 990} {
		if got, ok := l.At(q); !ok || math.Abs(got-want) > want/500 {
			t.Errorf("quantile %v: %v, %v; want %v", q, got, ok, want)
		}
	}
	if ns, ok := l.At(0.999); ok {
		t.Errorf("2 calls beyond the quantile .999, and yet it is %v", ns)
	}
	if l := NewLatency("commit", hdrhistogram.New(1, 10, 1), nil); l.Count != 0 || l.Quantiles != nil {
		t.Errorf("of nothing: %+v", l)
	}
}
