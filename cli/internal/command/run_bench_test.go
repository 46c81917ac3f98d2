package command

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/result"
	"xidlab/harness/verdict/summary"
	"xidlab/internal/exit"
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
	dir := b.TempDir()
	inv := testInvocation(io.Discard, io.Discard, "run", "-plots=false", "-check=false", "-endure=0", "-store=false", "-o", dir, "-seed", fmt.Sprint(rand.Uint64()))
	inv.System, inv.Variants = base.RealSystem(), nil
	v := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == design })]
	for i := range 5 {
		v.Name = fmt.Sprint("copy", i)
		inv.Variants = append(inv.Variants, v)
	}
	if code := inv.execute(b.Context()); code != exit.OK {
		b.Fatalf("exit code %d", code)
	}
	path, err := result.Newest(dir)
	if err != nil {
		b.Fatal(err)
	}
	r, err := result.Load(path)
	if err != nil {
		b.Fatal(err)
	}
	return summary.New(r)
}
