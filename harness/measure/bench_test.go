package measure

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"time"

	"xidlab/harness/internal/summary"
	"xidlab/internal/evidence"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// BenchmarkAA is a default run in which all five variants are the same design, so
// every true speed-up is 1. Run it on an idle machine, with -benchtime 1x.
func BenchmarkAA(b *testing.B) {
	for _, design := range []string{"rwmutex", "epoch"} {
		b.Run(design, func(b *testing.B) {
			s := runCopies(b, design)
			var intervals, covered, ranked float64
			for _, p := range s.Panels {
				for _, c := range append(p.Cases, p.Overall) {
					if slices.ContainsFunc(c.Cells, func(cell summary.Cell) bool { return cell.Fastest }) {
						ranked++
					}
					for _, cell := range c.Cells[1:] {
						intervals++
						if cell.Speedup.Lo <= 1 && cell.Speedup.Hi >= 1 {
							covered++
						}
					}
				}
			}
			width, _ := s.HalfWidth()
			b.ReportMetric(intervals, "intervals")
			b.ReportMetric(covered, "covering")
			b.ReportMetric(ranked, "false-winners")
			b.ReportMetric(100*width, "half-width-%")
		})
	}
}

func runCopies(b *testing.B, design string) *summary.Summary {
	c := Config{Endure: new(time.Duration), Store: new(false), Dir: b.TempDir(), Seed: rand.Uint64(),
		Machine: host.Real(), Display: new(transcript), Judge: func(r *measured.Run, _ string) *measured.Run { return r }}
	v := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == design })]
	for i := range 5 {
		v.Name = fmt.Sprint("copy", i)
		c.Variants, c.Designs = append(c.Variants, v), append(c.Designs, evidence.Design{Variant: v.Name})
	}
	r, err := Run(b.Context(), c)
	if err != nil {
		b.Fatal(err)
	}
	return summary.New(r.File.Run())
}
