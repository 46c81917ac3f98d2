package report

import (
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/verdict"
	"xidlab/internal/measured"
)

func (m *model) otherRuns() *section {
	var plots []block
	for _, r := range m.runs[min(len(m.runs), 1):] {
		if f := m.overview(r.Without(m.failed())); f != nil {
			plots = append(plots, f)
		}
	}
	return measuredSection("runs", "Other runs", "These runs do not affect the recommendation.", plots)
}

func (m *model) response() *section {
	const caption = "Response time: p50 / p99 / p99.9. A dash means too few samples; ? marks an unreliable measurement."
	return measuredSection("response", "Response times",
		"At a fixed rate, response time counts from a request's scheduled start, which avoids coordinated omission.",
		m.figures("response"), m.measures("", caption, func(r *measured.Run, row *measured.Row) (list []measure) {
			for _, x := range row.Responses {
				c := percentiles(x.Latency, r.Disturbed(row, x.Slices...))
				if x.Saturated() {
					c = tableCell{"saturated: " + c.Text, doubtful}
				}
				list = append(list, measure{x.Loop(), c})
			}
			return list
		}))
}

func (m *model) failures() *section {
	return measuredSection("refused", "Serialization failures",
		"A false positive aborts a transaction that could have committed serializably. False positives come from a deterministic simulation.",
		m.measures("", "Failed transactions and reads.", metrics(
			"refused-percent", "serialization failures, % of commit attempts",
			"needless-percent", "false positives, % of transactions",
			"pivot-rule-needless-percent", "false positives if every pivot aborted, %",
			"serializable-refused-txns", "serialization failures in the trace",
			"answers-too-old", "snapshot-too-old errors in the trace")))
}

func (m *model) horizon() *section {
	return measuredSection("horizon", "Horizon lag",
		"Lag is counted in transactions, not in time. A faster variant can therefore show more lag, because it begins more transactions while a reader stalls.", m.figures("horizon"))
}

func (m *model) collector() *section {
	return measuredSection("gc", "Go garbage collector",
		"Pauses appear only for cases in which a GC cycle ran.", m.figures("memory-pauses", "memory-collected"))
}

func (m *model) counters() *section {
	var meanings terms
	blocks := m.measures("", "Events per 1000 operations. A gauge is the value at the end of a sample.", func(_ *measured.Run, row *measured.Row) (list []measure) {
		for _, c := range row.Counters {
			if term := (term{literal(c.Name), literal(c.Meaning)}); !slices.Contains(meanings, term) {
				meanings = append(meanings, term)
			}
			if c.Gauge {
				c.Name += " (gauge)"
			}
			list = append(list, measure{c.Name, tableCell{Text: counted(c.Value)}})
		}
		return list
	})
	if len(blocks) > 0 {
		blocks = append(blocks, meanings)
	}
	return measuredSection("why", "Event counters", "Retries, waits and other events that explain a variant's cost.", blocks)
}

func (m *model) glossary() *section {
	terms := terms{
		{"Sample", "The work of all threads in one short time window."},
		{"Speed-up", "The median throughput ratio of samples taken next to each other in random order."},
		{"Best other design", "The fastest variant of another design in the same setting. The epoch variants count as one design."},
		{"Unreliable", "In at least half of the samples, external load interfered or the threads may not have overlapped."},
		{"Pinned", "Each thread is bound to one CPU."},
		{"gc ballast, gc off", "The Go GC runs with a live heap as ballast, or is off during samples."},
		{"CSN", "Commit sequence number."},
		{"Horizon", "The oldest xid that a transaction or registered snapshot still needs. Vacuum can remove versions superseded before it."},
	}
	seen := map[string]bool{}
	for _, r := range m.runs {
		for _, row := range slices.Concat(r.Measured(), verdict.StoreCases(r).Measured()) {
			name := row.FullName()
			if seen[name] {
				continue
			}
			seen[name] = true
			if row.Facts.Kind == measured.KindTrace {
				terms = append(terms, term{code(name), "replay of a recorded trace"})
			} else if l, _ := oltp.Find(name); l != nil {
				terms = append(terms, term{code(name), literal(l.Summary())})
			} else if found, err := workload.Find(name); err == nil {
				terms = append(terms, term{code(name), literal(found[0].Summary())})
			}
		}
	}
	return &section{ID: "glossary", Title: "Glossary and workloads", Blocks: []block{terms}}
}
