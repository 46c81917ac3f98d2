package variants

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/variants/hekaton"
)

func horizonOf(m core.Manager) func() {
	if only, ok := m.(core.SessionsOnly); ok {
		return func() { only.Design.Horizon() }
	}
	r := m.(core.Retainer)
	return func() { r.OldestRequired() }
}

// BenchmarkChoosing measures what many connections cost each design; see docs/choosing.md.
func BenchmarkChoosing(b *testing.B) {
	const sessions = 10_000
	for _, v := range slices.Concat(All, SessionsOnly) {
		b.Run("variant="+v.Name, func(b *testing.B) {
			_, only := core.AsSessionsOnly(v.Small())
			if _, retains := v.Small().(core.Retainer); !retains && !only {
				b.Skip("the variant has no horizon")
			}
			var idle []float64
			for b.Loop() {
				m := v.New()
				horizon, all := horizonOf(m), make([]core.Session, sessions)
				for i := range all {
					all[i] = core.Open(m)
				}
				write := func(s core.Session) { begin(s); must(s.Commit()) }
				for _, s := range all {
					retain(s)
					write(s)
					must(s.Release())
				}
				horizon()
				idle = append(idle, timeAfterGC(500, func(int) { write(all[0]); horizon() }))
				for _, s := range all {
					s.Close()
				}
			}
			b.ReportMetric(0, "ns/op") // suppresses the column
			b.ReportMetric(median(idle), "ns/horizon")
		})
	}
}

// stampsTwice pays for write-back a second time.
type stampsTwice struct{ core.SessionManager }

func (m stampsTwice) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return m.SessionManager.Open(func(x, stamp core.Xid) { writeBack(x, stamp); writeBack(x, stamp) })
}

// BenchmarkWriteBack estimates the share of write-back in a transaction of four updates, as BenchmarkForcedCosts does.
func BenchmarkWriteBack(b *testing.B) {
	const rows, batch = 1024, 4096
	transact := func(design core.SessionManager) func(int) {
		store := mvcc.Open[int](core.SessionsOnly{Design: design}, mvcc.Options{})
		conn := store.Connect()
		return func(i int) {
			txn, err := conn.Begin(mvcc.Snapshot)
			must(err)
			for k := range 4 {
				_, err = txn.Put(mvcc.Row(core.RowKey{Collection: "rows", ID: uint64(4*i+k) % rows}), i)
				must(err)
			}
			if must(txn.Commit()); i%(rows/4) == 0 {
				store.Vacuum()
			}
		}
	}
	once, twice := transact(hekaton.New()), transact(stampsTwice{hekaton.New()})
	var ratios []float64
	for b.Loop() {
		before, both, after := timeEach(batch, once), timeEach(2*batch, twice), timeEach(batch, once)
		ratios = append(ratios, 2*both/(before+after))
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(ratios), "ratio")
}
