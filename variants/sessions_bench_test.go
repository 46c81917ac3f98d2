package variants

import (
	"testing"

	"xidlab/core"
)

// BenchmarkIdleSessions compares a transaction and a horizon beside 1,000 and 10,000 idle sessions,
// which all had a guard at once. It prints MISSED above the growth target. The first horizon, which
// may pass each session once, is not timed.
func BenchmarkIdleSessions(b *testing.B) {
	cost := func(m fullManager, n int) float64 {
		sessions := make([]core.Session, n)
		for i := range sessions {
			sessions[i] = core.Open(m)
			begin(sessions[i])
			retain(sessions[i])
			must(sessions[i].Commit())
		}
		for _, s := range sessions {
			must(s.Release())
			defer s.Close()
		}
		m.OldestRequired()
		return timeAfterGC(2000, func(int) { must(m.Commit(m.Begin())); m.OldestRequired() })
	}
	onVariants(b, "required", func(b *testing.B, open func() fullManager) {
		var few, many []float64
		sample(b, func() { few, many = append(few, cost(open(), 1000)), append(many, cost(open(), 10_000)) })
		b.ReportMetric(median(few), "ns@1000")
		b.ReportMetric(median(many), "ns@10000")
		reportRatio(b, median(many)/median(few), maxGrowth)
	})
}

func begin(s core.Session)  { _, err := s.Begin(); must(err) }
func retain(s core.Session) { _, err := s.Retain(); must(err) }
