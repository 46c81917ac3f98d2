package workload

import "testing"

// TestSampler: one call in three is timed, less what the clock costs.
func TestSampler(t *testing.T) {
	now := int64(0)
	s := NewSampler(3, func() int64 { now += 7; return now }, 7)
	for range 9 {
		if s.Due() {
			start := s.Now()
			now += 100 // the call
			s.Record(OpCommit, start)
		}
	}
	if h := s.Histogram(OpCommit); h.TotalCount() != 3 || h.Min() != 100 || h.Max() != 100 {
		t.Errorf("%d samples, %d to %d ticks; want 3 of 100", h.TotalCount(), h.Min(), h.Max())
	}
}
