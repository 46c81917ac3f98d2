package sample

import (
	"slices"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"xidlab/internal/measured"
	"xidlab/variants"
)

func TestLoadMarksOnePeriod(t *testing.T) {
	clock, periods := new(tickClock), 0
	w := loadWatch{clock: clock, start: func() func() bool {
		periods++
		return func() bool { return periods%2 == 0 }
	}}
	marked := make([]bool, 10)
	for i := range marked {
		w.begin()
		clock.now.Add(loadPeriod.Microseconds()/3 + 1)
		w.took(func() { marked[i] = true })
	}
	w.end()
	if want := []bool{3: true, true, true, 9: true}; !slices.Equal(marked, want) || periods != 4 {
		t.Errorf("%d periods have marked %v, want %v", periods, marked, want)
	}
}

func TestBusySamplesAreStored(t *testing.T) {
	for _, busy := range []bool{false, true} {
		cfg := small(t, []variants.Variant{good()}, "txn")
		cfg.Threads, cfg.Rates = []int{1}, []float64{200_000}
		cfg.WatchLoad = func() func() bool { return func() bool { return busy } }
		row := rowOf(mustMeasure(t, cfg), "txn", "rwmutex", 1)
		samples := slices.Concat(row.Slices, []measured.Slice{*row.Sampled}, row.Responses[1].Slices)
		if slices.ContainsFunc(samples, func(s measured.Slice) bool { return s.Busy != busy }) {
			t.Errorf("busy is %v, but the samples are %+v", busy, samples)
		}
	}
}

func TestAResponseSampleKeepsOneHistogram(t *testing.T) {
	all := []*hdrhistogram.Histogram{newResponses(), newResponses()}
	if kept := new(cell).respond(1, &sliceResult{responses: all}); &kept.responses[0] == &all[0] {
		t.Error("the sample keeps the histograms of all workers alive")
	}
}

func TestOnlyTheHeadlineGetsMoreResponses(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Modes, cfg.Rates, cfg.ResponseSamples = []Mode{{GC: GCOff}, {GC: "100"}}, []float64{200_000}, 7
	for _, row := range mustMeasure(t, cfg).Measured() {
		taken, kept := 0, 0
		for _, r := range row.Responses {
			taken, kept = len(r.Slices)+r.Dropped, len(r.Samples)
		}
		want := [2]int{}
		if row.GC == "off" {
			want[0] = responseRounds
		} else if row.Threads == 2 {
			want = [2]int{7, 7}
		}
		if [2]int{taken, kept} != want {
			t.Errorf("%s has %d samples and keeps %d, want %v", row.Name(), taken, kept, want)
		}
	}
}
