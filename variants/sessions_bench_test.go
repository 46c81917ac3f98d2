package variants

import (
	"fmt"
	"testing"

	"xidlab/core"
)

// BenchmarkSessions runs each pattern of calls through a session, and as plain calls.
func BenchmarkSessions(b *testing.B) {
	for _, c := range []struct {
		name    string
		plain   func(fullManager)
		session func(fullManager, core.Session)
	}{
		{"txn",
			func(m fullManager) { must(m.Commit(m.Begin())) },
			func(_ fullManager, s core.Session) { begin(s); must(s.Commit()) }},
		{"retain",
			func(m fullManager) { m.Retain(core.None).Release() },
			func(_ fullManager, s core.Session) { retain(s); must(s.Release()) }},
		{"guarded",
			func(m fullManager) { x := m.Begin(); g := m.Retain(x); must(m.Commit(x)); g.Release() },
			func(_ fullManager, s core.Session) { begin(s); retain(s); must(s.Commit()); must(s.Release()) }},
		{"horizon",
			func(m fullManager) { must(m.Commit(m.Begin())); m.OldestRequired() },
			func(m fullManager, s core.Session) { begin(s); must(s.Commit()); m.OldestRequired() }},
	} {
		for _, calls := range []string{"plain", "session"} {
			onVariants(b, fmt.Sprintf("%s/calls=%s", c.name, calls), func(b *testing.B, open func() fullManager) {
				m, plain := open(), calls == "plain"
				b.ReportAllocs()
				b.RunParallel(func(pb *testing.PB) {
					s := core.Open(m)
					defer s.Close()
					for pb.Next() {
						if plain {
							c.plain(m)
						} else {
							c.session(m, s)
						}
					}
				})
			})
		}
	}
}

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
