package endure

import (
	"runtime"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/rank"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants/epoch"
)

// A yielding manager's sessions give up their CPU before one Begin in every so many, or never if that is 0.
type yielding struct {
	*epoch.Manager
	every int
}

type yieldingSession struct {
	core.Session
	every, begun int
	_            [128]byte // keeps the sessions of different threads on separate cache lines
}

func (m yielding) Open() core.Session {
	return &yieldingSession{Session: m.Manager.Open(), every: m.every}
}

func (s *yieldingSession) Begin() (core.Xid, error) {
	if s.begun++; s.begun == s.every {
		s.begun = 0
		runtime.Gosched()
	}
	return s.Session.Begin()
}

// BenchmarkYield reports what a yield between transactions does for epoch among 64 busy goroutines. An iteration is one
// endurance run with the yield and one without it, in alternating order. Heap and stall are the largest of all runs.
func BenchmarkYield(b *testing.B) {
	const goroutines, length = 64, 5 * time.Second
	var rates [2]rank.Series
	var worst [2]measured.Endurance
	for round := 0; b.Loop(); round++ {
		for _, i := range []int{round % 2, 1 - round%2} {
			e, err := Run(b.Context(), Config{
				New:    func() core.Manager { return yielding{epoch.New(), 1024 * i} },
				Length: length, Goroutines: goroutines, Cap: DefaultCap(goroutines), Patience: time.Minute,
				StallLimit: StallLimit(goroutines, runtime.GOMAXPROCS(0)),
				Clock:      pin.NewClock(), Heap: lifecycle.LiveHeap, Progress: func(float64) {},
			})
			if err != nil || e.Violation != "" {
				b.Fatal(err, e.Violation)
			}
			rates[i] = append(rates[i], float64(e.Transactions)/e.Seconds)
			worst[i].PeakHeap = max(worst[i].PeakHeap, e.PeakHeap)
			worst[i].LongestStall = max(worst[i].LongestStall, e.LongestStall)
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(rates[1].Over(rates[0]).Median, "yield/none")
	for i, name := range []string{"none", "yield"} {
		b.ReportMetric(float64(worst[i].PeakHeap)/(1<<20), name+"-MiB")
		b.ReportMetric(1e3*worst[i].LongestStall, name+"-stall-ms")
	}
}
