package report

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"testing"

	"xidlab/harness/report/sheet"
	"xidlab/harness/result"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
)

// sweepOf returns a run with two variants, in which one parameter has so many values.
func sweepOf(values int) *measured.Run {
	r := sample.Run()
	for i := range values {
		sample.Add(r, sample.Work{
			Workload: "txn", Params: []measured.Param{{Key: "active", Value: strconv.Itoa(i)}}, Threads: 1, Slices: 2,
			Times: map[string]float64{sample.Variants[0]: 100, sample.Variants[1]: 50},
		})
	}
	return r
}

func writeReport(r *measured.Run, write func(io.Writer, *Report) error) error {
	page, err := New([]File{{Path: "run.json", Run: r}}, Options{})
	if err != nil {
		return err
	}
	return write(io.Discard, page)
}

// A search of all rows for each row builds their names, so it shows in the number of allocations.
func TestAllocationsAreLinearInRows(t *testing.T) {
	few, many := sweepOf(50), sweepOf(200)
	for name, output := range map[string]func(*measured.Run) error{
		"report": func(r *measured.Run) error { return writeReport(r, WriteMarkdown) },
		"tables": func(r *measured.Run) error { return result.WriteTables(io.Discard, r) },
		"CSV": func(r *measured.Run) error {
			if sheet.CSV([]*measured.Run{r}) == nil {
				return errors.New("no table")
			}
			return nil
		},
	} {
		allocations := func(r *measured.Run) float64 {
			return testing.AllocsPerRun(1, func() {
				if err := output(r); err != nil {
					t.Fatal(err)
				}
			})
		}
		if growth := allocations(many) / allocations(few); growth > 5 {
			t.Errorf("%s: four times the rows take %.1f times the allocations", name, growth)
		}
	}
}

// The time for each row must not grow with the number of rows.
func BenchmarkRows(b *testing.B) {
	for _, values := range []int{600, 2400, 9600} {
		r := sweepOf(values)
		b.Run(fmt.Sprint("rows=", len(r.Rows)), func(b *testing.B) {
			for b.Loop() {
				if err := writeReport(r, WriteHTML); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(r.Rows)), "ns/row")
		})
	}
}
