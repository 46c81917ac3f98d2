package result

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"xidlab/internal/measured"

	"golang.org/x/perf/benchfmt"
)

// WriteBench writes the run in the Go benchmark format: one line per sample, under a name such as
//
//	BenchmarkShortTransactions/variant=epoch/threads=2/pinned=true/gc=off-2
//
// Each part of the name can be a column or a filter in benchstat. The configuration lines describe
// only the machine, because benchstat compares only results whose configuration lines are equal.
// Comments at the top describe the run. Metrics and Go GC statistics are on the first line of
// their benchmark case; latencies are only in the JSON file.
func WriteBench(w io.Writer, r *measured.Run) error {
	buf := bufio.NewWriter(w)
	state := "complete"
	if r.Partial {
		state = "PARTIAL"
	}
	fmt.Fprintf(buf, "# xbench %s, schema %d, seed %d, started %s: %s run\n", r.Xbench, r.Schema, r.Seed, r.Started.UTC().Format("2006-01-02 15:04:05Z"), state)
	fmt.Fprintf(buf, "# Times are of a worker: wall time x threads / ops. One line is one slice.\n")
	for _, variant := range r.Failed() {
		fmt.Fprintf(buf, "# %q violated the contract, so this file leaves out its samples.\n", variant)
	}
	r = r.Without(r.Failed())
	for _, sentence := range append(r.Designs.Notes(r.Variants()), r.Incomparable()...) {
		fmt.Fprintln(buf, "#", sentence)
	}

	out := benchfmt.NewWriter(buf)
	for _, u := range []struct{ unit, key, value string }{
		{"ns/op", "better", "lower"},
		{"ops/s", "better", "higher"},
		{"B/op", "better", "lower"},
		{"allocs/op", "better", "lower"},
	} {
		if err := out.Write(&benchfmt.UnitMetadata{UnitMetadataKey: benchfmt.UnitMetadataKey{Unit: u.unit, Key: u.key}, OrigUnit: u.unit, Value: u.value}); err != nil {
			return err
		}
	}
	fmt.Fprintln(buf)
	config := benchConfig(r)
	for _, row := range benchRows(r) {
		// Always with the suffix, so that a name that ends in -4 is not
		// taken for one.
		name := benchfmt.Name(row.Name() + "-" + strconv.Itoa(max(r.Env.GOMAXPROCS, 1)))
		for n, s := range row.Slices {
			rec := &benchfmt.Result{Config: config, Name: name, Iters: int(s.Ops)}
			add := func(value float64, unit string) {
				rec.Values = append(rec.Values, benchfmt.Value{Value: round(value), Unit: unit})
			}
			add(s.NsPerOp(), "ns/op")
			add(s.Rate(), "ops/s")
			if row.BytesPerOp != measured.NotMeasured {
				add(row.BytesPerOp, "B/op")
			}
			if row.AllocsPerOp != measured.NotMeasured {
				add(row.AllocsPerOp, "allocs/op")
			}
			if n == 0 {
				if row.GCCycles > 0 {
					add(float64(row.GCCycles), "gc-cycles")
					add(float64(row.GCPause.Nanoseconds()), "gc-pause-ns")
				}
				for _, m := range row.Metrics {
					add(m.Value, unit(m.Name))
				}
			}
			if err := out.Write(rec); err != nil {
				return err
			}
		}
	}
	return buf.Flush()
}

// unit returns the name of a metric as the unit of a benchmark, which may be a
// quotient, but has no spaces.
func unit(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.IsControl(r) {
			return '_'
		}
		return r
	}, name)
}

// benchRows returns the rows with those of the baseline first, because benchstat
// compares with the column that it sees first, and the reference rows last.
func benchRows(r *measured.Run) []*measured.Row {
	rank := func(row *measured.Row) int {
		switch row.Variant {
		case r.BaselineName():
			return 0
		case measured.Reference:
			return 2
		}
		return 1
	}
	rows := make([]*measured.Row, len(r.Rows))
	for i := range rows {
		rows[i] = &r.Rows[i]
	}
	slices.SortStableFunc(rows, func(a, b *measured.Row) int { return rank(a) - rank(b) })
	return rows
}

func benchConfig(r *measured.Run) []benchfmt.Config {
	e := r.Env
	var config []benchfmt.Config
	for _, c := range [][2]string{
		{"goos", e.OS},
		{"goarch", e.Arch},
		{"cpu", e.IdentifyingCPU()}, // benchstat compares only files that agree in these lines
		{"fingerprint", e.Fingerprint()},
		{"cpus", e.Allowed},
		{"kernel", e.Kernel},
		{"toolchain", e.Go},
	} {
		config = append(config, benchfmt.Config{Key: c[0], Value: []byte(c[1]), File: true})
	}
	return config
}

// round keeps six significant digits: more is noise, and slows the reader down.
func round(x float64) float64 {
	if x == 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return x
	}
	short, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 6, 64), 64)
	if err != nil {
		return x
	}
	return short
}
