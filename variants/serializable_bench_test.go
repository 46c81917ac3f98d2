package variants

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"xidlab/core"
)

// BenchmarkSerializable is a serializable transaction: begin, four reads, two
// writes, commit, of rows of one collection, uniform over many.
func BenchmarkSerializable(b *testing.B) {
	const rows = 1 << 20
	for _, v := range All {
		v := v.Resolve(CheckHardwareClock)
		b.Run(v.Name, func(b *testing.B) {
			m := v.New()
			s := m.(core.Serializer)
			var seed atomic.Uint64
			b.ReportAllocs()
			b.RunParallel(func(pb *testing.PB) {
				rng := rand.New(rand.NewPCG(seed.Add(1), 0))
				written := make([]core.RowKey, 2)
				for pb.Next() {
					x := m.Begin()
					if _, err := s.BeginSerializable(x); err != nil {
						b.Error(err)
						return
					}
					for range 4 {
						if err := s.RecordRead(x, core.RowKey{Collection: "rows", ID: rng.Uint64N(rows)}); err != nil {
							b.Error(err)
							return
						}
					}
					for i := range written {
						written[i] = core.RowKey{Collection: "rows", ID: rng.Uint64N(rows)}
					}
					if err := s.CommitSerializable(x, core.Writes{Rows: written}); err != nil {
						m.Rollback(x)
					}
				}
			})
		})
	}
}
